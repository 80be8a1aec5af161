import { inert, testsIn, withStatus, type Table } from './table.ts';

const controllers = 'apps/controller-manager/src';
const scenarios = testsIn(`${controllers}/testing/scenarios.test.ts`);
const sets = testsIn(`${controllers}/testing/sets-scenarios.test.ts`);
const workloads = testsIn(`${controllers}/integration/workloads.slow.test.ts`);
const claims = testsIn(`${controllers}/stateful-set/volume-claims.test.ts`);
const jobs = testsIn(`${controllers}/job/reconcile.test.ts`);
const runningJobs = testsIn(`${controllers}/integration/jobs.integration.test.ts`);
const cron = testsIn(`${controllers}/cron-job/reconcile.test.ts`);

const minReady = workloads('pods of Deployments and ReplicationControllers are available only after minReadySeconds');
const surge = scenarios(
  'a new template: creates a ReplicaSet within maxSurge and scales down the old one within maxUnavailable',
);

const deployment: Table = {
  minReadySeconds: minReady,
  paused: scenarios('paused: scales proportionally and does not roll out'),
  progressDeadlineSeconds: scenarios('no progress within the deadline'),
  'replicas selector template': surge,
  revisionHistoryLimit: scenarios('complete: deletes ReplicaSets above the history limit'),
  strategy: {
    rollingUpdate: {
      'maxSurge maxUnavailable': testsIn(`${controllers}/deployment/rollout.test.ts`)(
        'in any order of events, a rolling update stays within its bounds and ends with the new template',
      ),
    },
    type: { Recreate: scenarios('Recreate: scales down the old ReplicaSet first'), RollingUpdate: surge },
  },
};

const replicaSet: Table = {
  'minReadySeconds replicas template': scenarios('too few pods: creates the missing ones'),
  selector: workloads('a ReplicaSet adopts matching pods and releases pods that no longer match'),
};

const replicationController: Table = {
  minReadySeconds: minReady,
  'replicas selector template': workloads('a ReplicationController scales its pods and reports failed creations'),
};

const ordered = sets('the next pod waits until the previous one is available');
const firstPod = sets('new: creates the first revision and the first pod');

const statefulSet: Table = {
  minReadySeconds: ordered,
  ordinals: { start: firstPod },
  persistentVolumeClaimRetentionPolicy: {
    'whenDeleted whenScaled': { 'Delete Retain': claims('the retention policy selects the owner') },
  },
  podManagementPolicy: { OrderedReady: ordered, Parallel: sets('Parallel: creates all missing pods') },
  replicas: sets('scaled down, Parallel: all at once'),
  revisionHistoryLimit: sets('revisions above the history limit are deleted, unless a pod uses them'),
  selector: sets('an orphan is adopted only if its name belongs to the set'),
  'serviceName template': firstPod,
  updateStrategy: {
    rollingUpdate: { 'maxUnavailable partition': sets('a new template with maxUnavailable 2 and partition 1') },
    type: {
      OnDelete: sets('OnDelete: nothing is replaced'),
      Recreate: inert('Its feature is off, so validation refuses it.'),
      RollingUpdate: sets('a new template: starts with the highest ordinal'),
    },
  },
  volumeClaimTemplates: claims('a claim has the spec, labels, annotations and finalizers of its template'),
};

const oneByOne = sets('a new template: replaces one pod at a time');

const daemonSet: Table = {
  'minReadySeconds revisionHistoryLimit': sets('a DaemonSet applies minReadySeconds and revisionHistoryLimit'),
  'selector template': testsIn(`${controllers}/integration/sets.slow.test.ts`)(
    'a DaemonSet runs a pod on every matching node and rolls out a new template',
  ),
  updateStrategy: {
    rollingUpdate: { maxSurge: sets('with surge: creates the new pod first'), maxUnavailable: oneByOne },
    type: { OnDelete: sets('OnDelete: nothing is replaced'), RollingUpdate: oneByOne },
  },
};

const counted = runningJobs('each finished pod is counted once although the controller restarts');
const failureRules = jobs('the first rule of a pod failure policy that matches');

const job: Table = {
  activeDeadlineSeconds: jobs('the active deadline has passed'),
  backoffLimit: jobs('too many failures: the remaining pods are deleted'),
  backoffLimitPerIndex: jobs('each index has its own limit, and the next pod inherits its failure count'),
  completionMode: { Indexed: jobs('creates pods for the lowest missing indexes'), NonIndexed: counted },
  'completions template': counted,
  managedBy: runningJobs('a job that another controller manages gets no pods'),
  manualSelector: testsIn('apps/apiserver/src/registry/strategies/workloads.integration.test.ts')(
    'cannot set other values for the generated labels, and get none with manualSelector',
  ),
  maxFailedIndexes: jobs('too many indexes have failed'),
  parallelism: jobs('lower parallelism: deletes the lowest-ranked pod'),
  podFailurePolicy: {
    rules: {
      action: { 'Count FailJob Ignore': failureRules, FailIndex: jobs('an exit code that fails the index') },
      onExitCodes: { 'containerName values': failureRules, operator: { 'In NotIn': failureRules } },
      onPodConditions: { 'status type': failureRules },
    },
  },
  podReplacementPolicy: {
    Failed: jobs('podReplacementPolicy Failed: waits for a terminating pod'),
    TerminatingOrFailed: jobs('a terminating pod counts as failed'),
  },
  selector: jobs('a matching orphan is adopted, and an owned pod that does not match is released'),
  successPolicy: { rules: { 'succeededCount succeededIndexes': jobs('a success policy ends a job') } },
  suspend: runningJobs('a suspended job has no pods until it is resumed'),
  ttlSecondsAfterFinished: runningJobs('a CronJob creates a Job on schedule and lists it as active until it finishes'),
};

const cronJob: Table = {
  concurrencyPolicy: {
    Allow: cron('Allow: runs beside the active Job'),
    Forbid: cron('Forbid: waits for the active Job'),
    Replace: cron('Replace: deletes the active Job first'),
  },
  'failedJobsHistoryLimit successfulJobsHistoryLimit': cron('finished Jobs above the history limits are deleted'),
  jobTemplate: { metadata: cron('a run is due'), spec: job },
  'schedule timeZone': cron('a run is due in the time zone of the CronJob'),
  startingDeadlineSeconds: cron('the starting deadline has passed'),
  suspend: cron('suspended: creates no Job'),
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
