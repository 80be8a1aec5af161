// Follows the advice of a rehearsal with stock kubectl, and rehearses again.
import type { KubeObject } from '@wherry/apimachinery';
import type { Forecast } from '@wherry/rehearsal/report';
import type { Change } from '@wherry/rehearsal/request';
import { describe, expect, test } from 'vitest';
import { object, workload, type Parts } from './parts.ts';
import { prepare, type SetUp } from './prevention-cluster.ts';

const lose: Change = { action: 'lose', nodes: ['node-0'] };
const drain: Change = { action: 'drain', nodes: ['node-0'] };
const apply = (...objects: KubeObject[]): Change => ({ action: 'apply', objects, namespace: 'default' });

const hostname = 'kubernetes.io/hostname';
const web = (parts?: Parts) => workload('Deployment', parts);
const two = { replicas: 2 };
const recreate = { strategy: { type: 'Recreate' } };
const pinned = { nodeSelector: { [hostname]: 'node-0', 'kubernetes.io/os': 'linux' } };
const firstNode = { matchExpressions: [{ key: hostname, operator: 'In', values: ['node-0'] }] };
const ownPods = { topologyKey: hostname, labelSelector: { matchLabels: { app: 'web' } } };
const required = (type: string, rule: object) => ({
  affinity: { [type]: { requiredDuringSchedulingIgnoredDuringExecution: rule } },
});
const preferred = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference: firstNode }] };
const spread = (whenUnsatisfiable: string, more = {}) => ({
  topologySpreadConstraints: [{ ...ownPods, maxSkew: 1, whenUnsatisfiable, ...more }],
});
const hostPort = { ports: [{ containerPort: 80, hostPort: 80 }] };
const large = { resources: { requests: { cpu: '3' } } };
const password = { env: [{ name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'web', key: 'password' } } }] };
const secret = object('v1', 'Secret', { stringData: { password: 'a' } });
const service = (app: string) => object('v1', 'Service', { spec: { selector: { app }, ports: [{ port: 80 }] } });
const claim = (spec = {}) =>
  object('v1', 'PersistentVolumeClaim', {
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } }, ...spec },
  });
const mounting = (source: object, pod = {}): Parts => ({
  pod: { volumes: [{ name: 'data', ...source }], ...pod },
  container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
});
const withClaim = mounting({ persistentVolumeClaim: { claimName: 'web' } });
const shared = (more = {}) => [
  object('storage.k8s.io/v1', 'StorageClass', {
    provisioner: 'wherry.io/shared',
    parameters: { server: '192.0.2.1', path: '/srv/wherry-shared/volumes', ...more },
  }),
  claim({ storageClassName: 'web', accessModes: ['ReadWriteMany'] }),
];
const autoscaler = object('autoscaling/v2', 'HorizontalPodAutoscaler', {
  spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, maxReplicas: 1 },
});
const taint = 'kubectl taint node node-1 node-role.kubernetes.io/control-plane:NoSchedule';
const scale = 'kubectl scale deployment/web --replicas=2';

interface Case extends SetUp {
  readonly change?: Change;
  readonly reason: string;
}

/** Orders forecasts from the best to the worst. */
function harmOf({ verdict, recovers }: Forecast): number {
  expect(verdict).not.toBe('unknown');
  return 2 * ['unaffected', 'degraded', 'away', 'away-for-good'].indexOf(verdict) + Number(!recovers);
}

function uncommented({ prevention = '' }: Forecast): string {
  return prevention.replaceAll(/^# kubectl/gm, 'kubectl');
}

const withCommands: Record<string, Case & { readonly needsDecision?: true }> = {
  'one replica': { objects: [web()], reason: 'SingleReplica' },
  'one replica in a drain': { objects: [web()], change: drain, reason: 'SingleReplica' },
  'one replica with an autoscaler': { objects: [web(), autoscaler], reason: 'SingleReplica' },
  'one replica with a host port': { objects: [web({ container: hostPort })], reason: 'SingleReplica' },
  'one replica with a full quota': {
    objects: [web()],
    commands: 'kubectl create quota web --hard=pods=1',
    change: drain,
    reason: 'SingleReplica',
  },
  'one replica that prefers its node': {
    objects: [web({ pod: { affinity: { nodeAffinity: preferred } } })],
    reason: 'SingleReplica',
  },
  'replicas on one node': { objects: [web({ spec: two })], reason: 'ReplicasTogether' },
  'replicas with a shared claim': {
    objects: [...shared(), web({ ...withClaim, spec: two })],
    reason: 'ReplicasTogether',
  },
  'replicas that are older than the second node': {
    objects: [web({ spec: two, pod: spread('ScheduleAnyway') })],
    reason: 'ReplicasTogether',
  },
  'a ReplicationController': {
    objects: [workload('ReplicationController', { spec: two })],
    reason: 'ReplicasTogether',
  },
  'a StatefulSet': { objects: [workload('StatefulSet')], reason: 'StuckTerminating', needsDecision: true },
  'a StatefulSet on one node': { objects: [workload('StatefulSet', { spec: two })], reason: 'StuckTerminating' },
  'a Job': {
    objects: [workload('Job', { spec: { backoffLimit: 0 }, container: { command: ['sleep', '99999'] } })],
    reason: 'JobFailed',
  },
  'a CronJob': { objects: [workload('CronJob', { pod: pinned })], reason: 'NodeSelector' },
  'a CronJob and a taint': { objects: [workload('CronJob')], commands: taint, reason: 'Taint' },
  'a toleration of all taints': {
    objects: [web({ pod: { tolerations: [{ operator: 'Exists', effect: 'NoExecute' }] } })],
    reason: 'ToleratesLostNode',
  },
  'a nodeSelector': { objects: [web({ pod: pinned })], reason: 'NodeSelector' },
  'a nodeName': { objects: [web({ pod: { nodeName: 'node-0' } })], reason: 'NodeName' },
  'a node affinity': {
    objects: [web({ pod: required('nodeAffinity', { nodeSelectorTerms: [firstNode] }) })],
    change: drain,
    reason: 'NodeAffinity',
  },
  'too little room': {
    objects: [
      web({ container: large }),
      web({ name: 'other', container: large, pod: { nodeSelector: { [hostname]: 'node-1' } } }),
    ],
    reason: 'InsufficientResources',
  },
  'an anti-affinity': {
    objects: [
      web({
        spec: two,
        pod: { ...required('podAntiAffinity', [ownPods]), terminationGracePeriodSeconds: 9 },
        container: { lifecycle: { preStop: { sleep: { seconds: 5 } } } },
      }),
    ],
    reason: 'PodAntiAffinity',
  },
  'a spread constraint': {
    objects: [web({ pod: spread('DoNotSchedule') })],
    commands: scale,
    reason: 'TopologySpread',
  },
  'a constraint with minDomains': {
    objects: [web({ spec: two, pod: spread('DoNotSchedule', { minDomains: 2 }) })],
    change: drain,
    reason: 'TopologySpread',
  },
  'a taint': { objects: [web()], commands: taint, reason: 'Taint' },
  'a cordoned node': { objects: [web()], commands: 'kubectl cordon node-1', change: drain, reason: 'Cordoned' },
  'a lowered quota': {
    objects: [web()],
    commands: 'kubectl create quota web --hard=pods=0',
    change: drain,
    reason: 'QuotaExceeded',
  },
  'a deleted Secret': {
    objects: [secret, web({ container: password })],
    commands: 'kubectl delete secret web',
    reason: 'MissingSecret',
    needsDecision: true,
  },
  'a deleted account': {
    objects: [object('v1', 'ServiceAccount', {}), web({ pod: { serviceAccountName: 'web' } })],
    commands: 'kubectl delete serviceaccount web',
    reason: 'MissingServiceAccount',
  },
};

describe('the printed commands improve the verdict', () => {
  test.for(Object.entries(withCommands))('for %s', async ([, { change = lose, reason, needsDecision, ...setUp }]) => {
    const { paste, forecast } = await prepare(setUp);
    const first = await forecast(change);
    expect(first).toMatchObject({ reason, prevention: expect.any(String) });
    expect(/^kubectl/m.test(first.prevention!)).toBe(!needsDecision);
    await paste(uncommented(first).replace('AMOUNT', '1'));
    if (first.object.kind === 'Deployment') await paste('kubectl rollout status deployment/web --timeout=20s');
    expect(harmOf(await forecast(change))).toBeLessThan(harmOf(first));
    // The rollout may only have moved the problem.
    expect(harmOf(await forecast({ ...change, nodes: ['node-1'] } as Change))).toBeLessThan(harmOf(first));
  });

  test('a pod that must run alone is replaced sooner', async () => {
    const { paste, forecast } = await prepare({
      objects: [web({ spec: recreate, pod: { affinity: { nodeAffinity: preferred } } })],
    });
    const first = await forecast(lose);
    await paste(first.prevention!);
    const second = await forecast(lose);
    expect(second.pods.before).toBe(1);
    expect(second.awaySeconds).toBeLessThan(first.awaySeconds! - 240);
    expect(second.prevention).toBeUndefined();
  });

  test('a new template starts no second writer', async () => {
    const { paste, forecast } = await prepare({ objects: [...shared(), web(withClaim)], commands: taint });
    const first = await forecast(lose);
    expect(first.prevention).toMatch(/^# kubectl .*Recreate.*^# kubectl .*tolerations/ms);
    await paste(uncommented(first));
    expect(harmOf(await forecast(lose))).toBeLessThan(harmOf(first));
  });
});

const withoutCommands: Record<string, Case> = {
  'a bare pod': { objects: [workload('Pod')], reason: 'NoController' },
  'a DaemonSet on one node': { objects: [workload('DaemonSet', { pod: pinned })], reason: 'DaemonSetNodes' },
  'a local claim': { objects: [claim(), web(withClaim)], reason: 'VolumeOnLostNode' },
  'the only writer of a shared claim': { objects: [...shared(), web(withClaim)], reason: 'SingleReplica' },
  'a lost NFS server': { objects: [...shared({ node: 'node-0' }), web(withClaim)], reason: 'SharedServerLost' },
  'a pod that is pinned to its files': {
    objects: [web(mounting({ hostPath: { path: '/srv' } }, pinned))],
    reason: 'NodeSelector',
  },
  'a host port on each node': { objects: [web({ spec: two, container: hostPort })], reason: 'HostPort' },
  'a cluster without another node': {
    objects: [web()],
    change: { action: 'lose', nodes: ['node-0', 'node-1'] },
    reason: 'NoOtherNode',
  },
  'a preempted pod': {
    objects: [
      object('scheduling.k8s.io/v1', 'PriorityClass', { value: 9 }, 'high'),
      web({ name: 'other', container: large, pod: { priorityClassName: 'high' } }),
      web({ container: large }),
    ],
    reason: 'Preempted',
  },
};

test.for(Object.entries(withoutCommands))(
  '%s gets advice, but no command',
  async ([, { change = lose, reason, ...setUp }]) => {
    const { forecast } = await prepare(setUp);
    const found = await forecast(change);
    expect(found.reason).toBe(reason);
    expect(found.prevention).toMatch(/^# /);
    expect(found.prevention).not.toMatch(/kubectl|_/);
  },
);

// Simulated nodes cannot move volumes. test/hosts/moves runs these two commands.
test('a local claim moves before a drain', async () => {
  const { forecast } = await prepare({ objects: [claim(), web(withClaim)] });
  const lines = (await forecast(drain)).prevention?.split('\n');
  expect(lines).toContain('wherry volume move web -n default --to node-1');
  expect(lines).toContain('# wherry drain node-0 --move-volumes --ignore-daemonsets');
});

test('a Service names its workload, and a workload that is degraded for a while has only a cause', async () => {
  const { forecast } = await prepare({
    objects: [web({ pod: spread('ScheduleAnyway') }), service('web')],
    commands: scale,
  });
  const found = [await forecast(drain, 'Service'), await forecast(drain)];
  expect(found.map(({ cause, prevention }) => [cause, prevention])).toEqual([
    ['It sends its traffic to Deployment web.', undefined],
    ['It has 1 of its 2 pods on node-0.', undefined],
  ]);
});

const rolling = (maxUnavailable: number | string, maxSurge: number) => ({
  strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable, maxSurge } },
});
const updated = (spec: object, container = {}) =>
  web({ spec: { ...two, ...spec }, container: { image: 'app:2', ...container } });

test.for([
  {
    reason: 'Recreate',
    old: { spec: { ...two, ...recreate } },
    wrong: updated(recreate),
    advice: 'maxUnavailable 0 and maxSurge 1',
    right: [updated(rolling(0, 1))],
  },
  {
    reason: 'UpdateStopsAll',
    wrong: updated(rolling('100%', 0)),
    advice: 'maxUnavailable 0 and maxSurge 1',
    right: [updated(rolling(0, 1))],
  },
  { reason: 'ScaledToZero', wrong: updated({ replicas: 0 }), advice: 'replicas to 2', right: [updated(two)] },
  {
    reason: 'MissingSecret',
    wrong: updated({}, password),
    advice: 'add the Secret',
    right: [secret, updated({}, password)],
  },
  {
    reason: 'HostPort',
    old: { container: hostPort },
    wrong: updated({}, hostPort),
    advice: 'maxSurge to 0 and maxUnavailable to 1',
    right: [updated(rolling(1, 0), hostPort)],
  },
  { reason: 'SelectorMatchesNothing', wrong: service('wbe'), advice: 'match the labels', right: [service('web')] },
])('the advised change of a manifest prevents $reason', async ({ reason, old, wrong, advice, right }) => {
  const { forecast } = await prepare({ objects: [web({ spec: two, ...old }), service('web')] });
  const of = wrong.kind === 'Service' ? 'Service' : 'workload';
  const first = await forecast(apply(wrong), of);
  expect(first.reason).toBe(reason);
  expect(first.prevention).toMatch(new RegExp(`^# In the manifest, .*${advice}.*$`));
  expect(harmOf(await forecast(apply(...right), of))).toBeLessThan(harmOf(first));
});
