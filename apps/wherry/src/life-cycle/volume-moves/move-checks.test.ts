import { localPathAffinity } from '@wherry/api';
import { expect, test } from 'vitest';
import type { ClusterObjects } from './cluster-objects.ts';
import { moveProblem } from './move-checks.ts';
import { volumesToDrain } from './plan-drain.ts';

const hostname = 'kubernetes.io/hostname';
const namespace = 'default';
const near = (app: string) => ({
  requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: hostname, labelSelector: { matchLabels: { app } } }],
});

type Scene = { -readonly [Kind in keyof ClusterObjects]: ClusterObjects[Kind][number][] };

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
  ['its template has the nodeName a', ({ workloads }) => (workloads[0]!.spec.template!.spec!.nodeName = 'a')],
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
