import { expect } from 'vitest';
import { busybox } from '../collected/parts.ts';
import { container, job, service, shell, sleeps, withMetadata, workload } from '../objects.ts';
import { web } from '../set-ups/set-up.ts';
import { problemsOf } from './run-repair.ts';
import { passes, reports, type Case, type FaultTable } from './steps.ts';

const quick = { container: shell('true') };
/** Corrects the program of a CronJob for its later runs. */
const endsAtOnce =
  'patch cronjob web --type=json -p ' +
  JSON.stringify([{ op: 'add', path: '/spec/jobTemplate/spec/template/spec/containers/0/command', value: ['true'] }]);
const usesDocker = reports('nodes', { nodeInfo: { containerRuntimeVersion: 'docker://28.0.0' } });

/** Faults of rollouts, Jobs and CronJobs. */
export const workloadFaults = {
  RolloutStuck: {
    steps: [workload('StatefulSet', 'db', { container: { image: 'A:1:2' } }), 'set image statefulset/db app=a'],
  },
  JobFailed: {
    steps: [job('web', {}, { activeDeadlineSeconds: 2 })],
    edit: 's/DeadlineSeconds: 2/DeadlineSeconds: 99999/',
  },
  ContainerKeepsRunning: {
    steps: [job('web', { pod: { containers: [container('helper', sleeps), container('app', { args: ['true'] })] } })],
  },
  ScaledToZero: { steps: [web({}, { replicas: 0 })] },
  'ScaledToZero behind a Service': { steps: [web({}, { replicas: 0 }), service('web', 'web')] },
  Suspended: { steps: [job('web', {}, { suspend: true })] },
  UpdateStopsAll: { steps: [web({}, { replicas: 2, strategy: { rollingUpdate: { maxUnavailable: 2 } } })] },
  NoHeadlessService: { steps: [workload('StatefulSet', 'db', {}, { replicas: 2, serviceName: 'db' })] },
  'NoHeadlessService but one with an address': {
    steps: [workload('StatefulSet', 'db', {}, { replicas: 2, serviceName: 'db' }), service('db', 'db', 80)],
  },
  DockerLogsNotMounted: {
    steps: [
      web({
        pod: { volumes: [{ name: 'logs', hostPath: { path: '/var/log' } }] },
        container: { volumeMounts: [{ name: 'logs', mountPath: '/var/log' }] },
      }),
      passes('10s'),
      usesDocker,
    ],
    // A simulated node may report its own runtime again, which would end the note too.
    after: [passes('60s'), usesDocker, async ({ commands }) => expect(await problemsOf(commands)).toEqual([])],
  },
  RolloutPaused: { steps: [web({}, { paused: true })] },
  'RolloutStuck of a Deployment': {
    steps: [
      web({ behaviour: { images: { slow: { startMs: 1e9 } } } }, { progressDeadlineSeconds: 20 }),
      'set image deployment/web app=slow',
    ],
  },
  'RolloutStuck in the first revision': {
    steps: [web({ behaviour: { startMs: 1e9 } }, { progressDeadlineSeconds: 20 })],
    after: [web()],
  },
  'JobFailed without its pods': {
    steps: [job('web', { container: shell('exit 3') }), passes('10s'), 'delete pods --all'],
    edit: 's/exit 3/exit 0/',
  },
  JobsOverlap: { steps: [workload('CronJob', 'web', {}, { concurrencyPolicy: 'Allow' })], after: [endsAtOnce] },
  ManualUpdate: {
    steps: [workload('StatefulSet', 'db', {}, { updateStrategy: { type: 'OnDelete' } }), 'set env statefulset/db A=1'],
  },
  'ManualUpdate of a DaemonSet': {
    steps: [workload('DaemonSet', 'db', {}, { updateStrategy: { type: 'OnDelete' } }), 'set env daemonset/db A=1'],
  },
  RunsSkipped: {
    steps: [workload('CronJob', 'web'), passes('720s'), endsAtOnce],
    prints: /Forbid/,
    placeholders: { SECONDS: '50' },
  },
  'RunsSkipped because of a deadline': { steps: [workload('CronJob', 'web', quick, { startingDeadlineSeconds: 0 })] },
  RunsReplaced: {
    steps: [workload('CronJob', 'web', { container: shell('sleep 70') }, { concurrencyPolicy: 'Replace' })],
    after: [endsAtOnce],
  },
  UnusualSchedule: { steps: [workload('CronJob', 'web', quick, { schedule: '* */6 * * *' })] },
  'UnusualSchedule without a date': {
    steps: [workload('CronJob', 'web', quick, { schedule: '0 0 31 4 *' })],
    placeholders: { SCHEDULE: '@monthly' },
  },
  'Suspended by its parallelism': { steps: [job('web', {}, { parallelism: 0 })] },
  'ManualUpdate with a partition': {
    steps: [
      workload('StatefulSet', 'db', {}, { updateStrategy: { rollingUpdate: { partition: 1 } } }),
      'set env statefulset/db A=1',
    ],
  },
  OrderedStart: {
    options: { programs: true },
    steps: [
      service('db', 'db', 80, { clusterIP: 'None', publishNotReadyAddresses: true }),
      workload(
        'StatefulSet',
        'db',
        busybox(
          'until nslookup db-1.db.shop.svc.cluster.local >/dev/null 2>&1; do sleep 5; done; touch /up; sleep 9999',
          { startupProbe: { exec: shell('cat /up'), failureThreshold: 99 } },
        ),
        { serviceName: 'db', replicas: 2 },
      ),
    ],
  },
  'SelectorTooWide in two Deployments': {
    steps: [web(), withMetadata(web(), { name: 'copy' })],
    edit: 's/app: web/app: copy/',
  },
} satisfies FaultTable<Case>;
