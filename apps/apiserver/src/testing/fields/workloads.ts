import { testsIn, withStatus, type Table } from './table.ts';

const controllers = 'apps/controller-manager/src';
const scenarios = testsIn(`${controllers}/scenarios.test.ts`);
const sets = testsIn(`${controllers}/sets-scenarios.test.ts`);
const workloads = testsIn(`${controllers}/workloads.integration.test.ts`);
const claims = testsIn(`${controllers}/stateful-set/volume-claims.test.ts`);
const jobs = testsIn(`${controllers}/job/reconcile.test.ts`);
const runningJobs = testsIn(`${controllers}/jobs.integration.test.ts`);
const cron = testsIn(`${controllers}/cron-job/reconcile.test.ts`);

const minReady = workloads('pods of Deployments and ReplicationControllers are available only after minReadySeconds');
const surge = scenarios('a new template: a new set within the surge, and the old one shrinks as far as it may');

const deployment: Table = {
  minReadySeconds: minReady,
  paused: scenarios('paused: scales in proportion, rolls nothing out'),
  progressDeadlineSeconds: scenarios('nothing moves for longer than the deadline'),
  'replicas selector template': surge,
  revisionHistoryLimit: scenarios('complete: sets beyond the history go'),
  strategy: {
    rollingUpdate: {
      'maxSurge maxUnavailable': testsIn(`${controllers}/deployment/rollout.test.ts`)(
        'a rolling update keeps its bounds',
      ),
    },
    type: { Recreate: scenarios('recreate: first all old pods go'), RollingUpdate: surge },
  },
};

const replicaSet: Table = {
  'minReadySeconds replicas template': scenarios('too few: creates what is missing'),
  selector: workloads('a replica set adopts what matches and lets go of what no longer does'),
};

const replicationController: Table = {
  minReadySeconds: minReady,
  'replicas selector template': workloads('a replication controller keeps its pods as a replica set does'),
};

const ordered = sets('the next pod waits until the one before is available');
const firstPod = sets('new: its first revision, and the first pod');

const statefulSet: Table = {
  minReadySeconds: ordered,
  ordinals: { start: firstPod },
  persistentVolumeClaimRetentionPolicy: {
    'whenDeleted whenScaled': { 'Delete Retain': claims('the retention policy selects the owner') },
  },
  podManagementPolicy: { OrderedReady: ordered, Parallel: sets('Parallel: all that are missing') },
  replicas: sets('scaled down, Parallel: all at once'),
  revisionHistoryLimit: sets('revisions beyond the history go, but not one that a pod still has'),
  selector: sets('an orphan of its name is adopted, one of another is not'),
  'serviceName template': firstPod,
  updateStrategy: {
    rollingUpdate: { 'maxUnavailable partition': sets('a new template, two may be missing, the first stays') },
    type: {
      OnDelete: sets('OnDelete: nothing is replaced'),
      RollingUpdate: sets('a new template: from the highest on'),
    },
  },
  volumeClaimTemplates: claims('a claim has the spec, labels, annotations and finalizers of its template'),
};

const oneByOne = sets('a new template: one after another');

const daemonSet: Table = {
  'minReadySeconds revisionHistoryLimit': sets('a DaemonSet applies minReadySeconds and revisionHistoryLimit'),
  'selector template': testsIn(`${controllers}/sets.integration.test.ts`)(
    'a DaemonSet has a pod on every node that fits',
  ),
  updateStrategy: {
    rollingUpdate: { maxSurge: sets('with surge: the new one comes first'), maxUnavailable: oneByOne },
    type: { OnDelete: sets('OnDelete: nothing is replaced'), RollingUpdate: oneByOne },
  },
};

const counted = runningJobs('controllers that die and start again while pods end count each of them once');
const failureRules = jobs('the first rule of a pod failure policy that matches');

const job: Table = {
  activeDeadlineSeconds: jobs('active for too long'),
  backoffLimit: jobs('too many failures: the rest is stopped'),
  backoffLimitPerIndex: jobs('each index has its limit'),
  completionMode: { Indexed: jobs('makes the first indexes that are missing'), NonIndexed: counted },
  'completions template': counted,
  managedBy: runningJobs('a job that another controller manages gets no pods'),
  manualSelector: testsIn('apps/apiserver/src/registry/strategies/workloads.integration.test.ts')(
    'unless the user makes the selector',
  ),
  maxFailedIndexes: jobs('too many indexes have failed'),
  parallelism: jobs('less parallelism: the least valuable goes'),
  podFailurePolicy: {
    rules: {
      action: { 'Count FailJob Ignore': failureRules, FailIndex: jobs('an exit code that fails the index') },
      onExitCodes: { 'containerName values': failureRules, operator: { 'In NotIn': failureRules } },
      onPodConditions: { 'status type': failureRules },
    },
  },
  podReplacementPolicy: {
    Failed: jobs('or is waited for'),
    TerminatingOrFailed: jobs('a pod on its way out counts as failed'),
  },
  selector: jobs('an orphan that matches is adopted'),
  successPolicy: { rules: { 'succeededCount succeededIndexes': jobs('a success policy ends a job') } },
  suspend: runningJobs('a suspended job has no pods until it is resumed'),
  ttlSecondsAfterFinished: runningJobs('a cron job makes a job in time, lists it while it runs, and lets it go'),
};

const cronJob: Table = {
  concurrencyPolicy: {
    Allow: cron('Allow: beside the last one'),
    Forbid: cron('Forbid: not while the last one runs'),
    Replace: cron('Replace: the last one goes first'),
  },
  'failedJobsHistoryLimit successfulJobsHistoryLimit': cron('more are finished than are to be kept'),
  jobTemplate: { metadata: cron('its time has come'), spec: job },
  'schedule timeZone': cron('its time has come, in its zone'),
  startingDeadlineSeconds: cron('too late for the last one, by its deadline'),
  suspend: cron('suspended: makes none'),
};

export const workloadTables = {
  'apps/v1 DaemonSet': { ...withStatus, spec: daemonSet },
  'apps/v1 Deployment': { ...withStatus, spec: deployment },
  'apps/v1 ReplicaSet': { ...withStatus, spec: replicaSet },
  'apps/v1 StatefulSet': { ...withStatus, spec: statefulSet },
  'batch/v1 CronJob': { ...withStatus, spec: cronJob },
  'batch/v1 Job': { ...withStatus, spec: job },
  'v1 ReplicationController': { ...withStatus, spec: replicationController },
};
