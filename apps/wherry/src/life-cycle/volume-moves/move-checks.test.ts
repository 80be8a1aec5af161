import { localPathAffinity } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { laterPodsOf, podSpecOrEmpty, type Workload } from '@wherry/diagnosis';
import { expect, test } from 'vitest';
import type { ClusterObjects } from './cluster-objects.ts';
import { moveProblem } from './move-checks.ts';
import { chooseTarget, volumesToDrain } from './plan-drain.ts';

const hostname = 'kubernetes.io/hostname';
const namespace = 'default';
const near = (app: string) => ({
  requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: hostname, labelSelector: { matchLabels: { app } } }],
});

type Lists = Omit<ClusterObjects, 'disks' | 'statefulSets'>;
type Scene = { -readonly [Kind in keyof Lists]: Lists[Kind][number][] } & Pick<ClusterObjects, 'disks'>;

/** The pod db and its claim are on the node a, and the pod web is on b. */
function scene(): Scene {
  const status = () => ({ conditions: [{ type: 'Ready', status: 'True' }], allocatable: { pods: '9', cpu: '1' } });
  const nodes = ['a', 'b'].map((name) => ({
    kind: 'Node',
    metadata: { name, labels: { [hostname]: name } },
    spec: {},
    status: status(),
  }));
  const pod = (name: string, spec: object) => ({
    kind: 'Pod',
    metadata: {
      name,
      namespace,
      uid: name,
      labels: { app: name },
      ownerReferences: [{ kind: 'StatefulSet', name, uid: 'set', controller: true }],
    },
    spec: { containers: [{ name }], ...spec },
  });
  const annotations = {
    'pv.kubernetes.io/provisioned-by': 'wherry.io/local-path',
    'volume.kubernetes.io/selected-node': 'a',
  };
  const claim = { name: 'data', namespace, uid: 'claim' };
  return {
    nodes,
    pods: [
      pod('db', { nodeName: 'a', volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] }),
      pod('web', { nodeName: 'b' }),
    ],
    claims: [{ metadata: claim, spec: {} }],
    volumes: [
      { metadata: { name: 'pv', annotations }, spec: { claimRef: claim, nodeAffinity: localPathAffinity(nodes[0]!) } },
    ],
    workloads: [{ metadata: { uid: 'set' }, spec: { template: { spec: {} } } }],
    namespaces: [],
    classes: [],
    laterPods: [],
    disks: { folders: [], read: ['a', 'b'], unread: [] },
  } as unknown as Scene;
}

const problemOf = (cluster: ClusterObjects, isRestore = false) =>
  moveProblem(cluster, { volumes: cluster.volumes, to: 'b', isRestore, force: false });

test.for<[string, (cluster: Scene) => unknown]>([
  ['the node b does not exist', ({ nodes }) => nodes.pop()],
  ['the node b is not ready', ({ nodes }) => nodes[1]!.status!.conditions!.pop()],
  ['If it is lost for good, run: wherry volume restore data -n default', ({ nodes }) => nodes.shift()],
  ['the node is cordoned', ({ nodes }) => (nodes[1]!.spec.unschedulable = true)],
  ['its nodeSelector requires', ({ pods }) => (pods[0]!.spec.nodeSelector = { [hostname]: 'a' })],
  ['it requests 2 cpu', ({ pods }) => (pods[0]!.spec.containers[0]!.resources = { requests: { cpu: '2' } })],
  ['anti-affinity keeps it away', ({ pods }) => (pods[0]!.spec.affinity = { podAntiAffinity: near('web') })],
  ['away from the pod web', ({ pods }) => (pods[1]!.spec.affinity = { podAntiAffinity: near('db') })],
  ['its affinity requires a pod', ({ pods }) => (pods[0]!.spec.affinity = { podAffinity: near('cache') })],
  ['its template has the nodeName a', ({ workloads }) => (podSpecOrEmpty(workloads[0]!).nodeName = 'a')],
  ['no controller would create the pod db again', ({ pods }) => pods[0]!.metadata.ownerReferences!.pop()],
  [
    'belongs to a pod',
    ({ claims }) => (claims[0]!.metadata.ownerReferences = [{ apiVersion: 'v1', kind: 'Pod', name: 'db', uid: 'db' }]),
  ],
])('a move is refused with "%s"', ([message, change]) => {
  const cluster = scene();
  change(cluster);
  expect(problemOf(cluster)).toContain(message);
});

test('affinities that the target meets do not prevent a move', () => {
  const cluster = scene();
  cluster.pods[0]!.spec.affinity = { podAffinity: near('web'), podAntiAffinity: near('db') };
  expect(problemOf(cluster)).toBeUndefined();
});

test('a restore needs a node that is out of service or deleted', () => {
  const cluster = scene();
  const [lost] = cluster.nodes;
  expect(problemOf(cluster, true)).toContain('is ready');
  lost!.status!.conditions!.pop();
  expect(problemOf(cluster, true)).toContain('may still be running');
  lost!.spec.taints = [{ key: 'node.kubernetes.io/out-of-service', effect: 'NoExecute' }];
  expect(problemOf(cluster, true)).toBeUndefined();
  cluster.nodes.shift();
  expect(problemOf(cluster, true)).toBeUndefined();
});

test('a drain leaves the volume of a pod that stays, and takes one without a pod', () => {
  const cluster = scene();
  expect(volumesToDrain(cluster, 'a', cluster.pods, false)).toEqual([cluster.volumes]);
  expect(volumesToDrain(cluster, 'a', [], false)).toEqual([]);
  cluster.pods = [];
  expect(volumesToDrain(cluster, 'a', [], false)).toEqual([cluster.volumes]);
  expect(volumesToDrain(cluster, 'a', [], true)).toEqual([]);
});

/** Adds the claim `other` on the node a, and a workload. Returns the objection to a move of only the claim data. */
function problemWith(kind: string, fields: object, { other = 'dumps', skipPodChecks = false } = {}) {
  const cluster = scene();
  const data = cluster.volumes[0]!;
  const claimRef = { name: other, namespace, uid: other };
  cluster.claims.push({ metadata: claimRef, spec: {} });
  cluster.volumes.push({ metadata: { ...data.metadata, name: other }, spec: { ...data.spec, claimRef } });
  cluster.workloads.push({ kind, metadata: { name: 'later', namespace, uid: 'later' }, ...fields } as Workload);
  cluster.laterPods = laterPodsOf(cluster);
  return moveProblem(cluster, { volumes: [data], to: 'b', isRestore: false, force: false, skipPodChecks });
}

function templateWith(claims: string[], more: object = {}) {
  const volumes = claims.map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  return { template: { spec: { containers: [], volumes, ...more } } };
}

test('workloads without a pod keep their claims together', () => {
  const spec = templateWith(['data', 'dumps']);
  expect(problemWith('CronJob', { spec: { jobTemplate: { spec } } })).toMatch(
    /CronJob later.*name them all: data dumps/,
  );
  for (const kind of ['Deployment', 'Job', 'StatefulSet'])
    expect(problemWith(kind, { spec })).toContain('name them all');
  const set = { spec: { ...templateWith(['data']), volumeClaimTemplates: [{ metadata: { name: 'log' } }] } };
  expect(problemWith('StatefulSet', set, { other: 'log-later-3' })).toContain('name them all: data log-later-3');
  expect(problemWith('Job', { spec, status: { conditions: [{ type: 'Complete', status: 'True' }] } })).toBeUndefined();
  expect(problemWith('Deployment', { spec }, { skipPodChecks: true })).toBeUndefined();
});

test('a workload without a pod must fit on the target, beside the pods that move', () => {
  const problemOfTemplate = (more: object) => problemWith('Deployment', { spec: templateWith(['data'], more) });
  expect(problemOfTemplate({ nodeSelector: { [hostname]: 'a' } })).toContain('its nodeSelector requires');
  expect(problemOfTemplate({ nodeName: 'a' })).toContain('its template has the nodeName a');
  expect(problemOfTemplate({ affinity: { podAffinity: near('db') } })).toBeUndefined();
});

test('the pod of a Job is evicted only if the Job survives that', () => {
  const problemOfJob = (spec: object, failed = 0) => {
    const job = { kind: 'Job', metadata: { uid: 'set' }, spec, status: { failed } } as Workload;
    return problemOf({ ...scene(), workloads: [job] });
  };
  const onEviction = (action: string) => ({ rules: [{ action, onPodConditions: [{ type: 'DisruptionTarget' }] }] });
  expect(problemOfJob({ backoffLimit: 0 })).toContain('the Job db would fail');
  expect(problemOfJob({ backoffLimit: 2 }, 2)).toContain('would fail');
  expect(problemOfJob({ backoffLimit: 6, podFailurePolicy: onEviction('FailJob') })).toContain('would fail');
  expect(problemOfJob({ backoffLimit: 2 }, 1)).toBeUndefined();
  expect(problemOfJob({ backoffLimit: 0, podFailurePolicy: onEviction('Ignore') })).toBeUndefined();
});

test.for<[string, string, (cluster: Scene) => unknown]>([
  ['b', 'no preference', () => undefined],
  [
    'c',
    'a taint that it should avoid',
    ({ nodes }) => (nodes[1]!.spec.taints = [{ key: 'k', effect: 'PreferNoSchedule' }]),
  ],
  [
    'c',
    'a preferred anti-affinity',
    ({ pods }) => {
      const podAffinityTerm = { topologyKey: hostname, labelSelector: { matchLabels: { app: 'web' } } };
      const podAntiAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm }] };
      pods[0]!.spec.affinity = { podAntiAffinity };
    },
  ],
  [
    'c',
    'another replica of its StatefulSet',
    ({ pods, workloads }) => {
      pods[1]!.metadata.labels = { app: 'db' };
      const spec = { selector: { matchLabels: { app: 'db' } }, template: { spec: {} } };
      workloads.push({ kind: 'StatefulSet', metadata: { name: 'db', namespace }, spec } as unknown as Workload);
    },
  ],
])('when b has the most space, a drain chooses %s for a pod with %s', async ([target, , change]) => {
  const cluster = scene();
  cluster.nodes.push({ ...structuredClone(cluster.nodes[1]!), metadata: { name: 'c', labels: { [hostname]: 'c' } } });
  change(cluster);
  const request = async ({ path }: { path: string }) => ({
    node: { fs: { availableBytes: path.includes('/b/') ? 9 : 1 } },
  });
  const plan = { volumes: cluster.volumes, isRestore: false, force: false };
  expect(await chooseTarget({ request } as unknown as RestClient, cluster, 'a', plan)).toBe(target);
});
