import type { Node, PersistentVolume, Pod, PodSpec } from '@wherry/api';
import type { StorageObjects } from '@wherry/scheduling';
import { expect, test } from 'vitest';
import { diagnose, whyPodsDoNotFit } from '../../index.ts';

const namespace = 'shop';
const topologyKey = 'topology.kubernetes.io/zone';
const nodes: Node[] = ['a', 'b'].map((name) => ({
  kind: 'Node',
  metadata: { name, labels: { [topologyKey]: name } },
  spec: {},
  status: { allocatable: { pods: '9', cpu: '3' }, conditions: [{ type: 'Ready', status: 'True' }] },
}));

/** The label `app` is the name without its number. */
function pod(name: string, nodeName: string | undefined, spec: Partial<PodSpec> = {}): Pod {
  const metadata = { name, namespace, labels: { app: name.replace(/-\d$/, '') } };
  return { kind: 'Pod', metadata, spec: { nodeName, containers: [{ name: 'app' }], ...spec } };
}

const term = (app: string) => ({ topologyKey, labelSelector: { matchLabels: { app } } });
const required = (app: string) => ({ requiredDuringSchedulingIgnoredDuringExecution: [term(app)] });
const near = (app: string) => ({ affinity: { podAffinity: required(app) } });
const port = (hostIP?: string) => ({
  containers: [{ name: 'app', ports: [{ containerPort: 80, hostPort: 80, hostIP }] }],
});
const spread = {
  topologySpreadConstraints: [{ ...term('db'), maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' as const }],
};

function moveToB(moving: Pod[], staying: Pod[] = [], storage?: StorageObjects) {
  const pods = [...moving.filter(({ spec }) => spec.nodeName), ...staying];
  return whyPodsDoNotFit({ nodes, pods, namespaces: [] }, moving, nodes[1]!, storage);
}

test('a host port is taken only on its address, and only until its pod has ended', () => {
  const db = pod('db', 'a', port('10.0.0.1'));
  const web = pod('web', 'b', port());
  expect(moveToB([db], [pod('idle', 'b'), web])).toBe('the pod db cannot run on b: the pod web uses its host port');
  expect(moveToB([db], [pod('web', 'b', port('10.0.0.2'))])).toBeUndefined();
  expect(moveToB([db], [{ ...web, status: { phase: 'Succeeded' } }])).toBeUndefined();
});

test('topology spread counts a pod on its new node alone', () => {
  expect(moveToB([pod('db-1', 'a', spread)], [pod('db-2', 'b')])).toContain('topology spread');
  expect(moveToB([pod('db-1', 'a', spread)], [pod('db-2', 'a')])).toBeUndefined();
});

test('pods that move together must fit in any order of arrival', () => {
  expect(moveToB([pod('db-1', 'a', spread), pod('db-2', 'a')])).toContain('db-1 cannot run on b: its topology spread');
});

test('a pod may wait for another that moves, unless that one waits too', () => {
  expect(moveToB([pod('web', 'a', near('db')), pod('db', 'a')])).toBeUndefined();
  expect(moveToB([pod('web', 'a', near('db')), pod('db', 'a', near('web'))])).toContain('its affinity requires');
});

test('templates get the requests and host ports of their pods, and count separately under one name', () => {
  const limited = { containers: [{ name: 'app', resources: { limits: { cpu: '2' } } }] };
  const onHost = { hostNetwork: true, containers: [{ name: 'app', ports: [{ containerPort: 80 }] }] };
  const twice = (spec: Partial<PodSpec>) => [pod('dump', undefined, spec), pod('dump', undefined, spec)];
  expect(moveToB(twice(limited))).toContain('it requests 2 cpu, and at most 1 is free');
  expect(moveToB(twice(onHost))).toContain('host port');
});

test('the volumes of the listed claims must be available on the node', () => {
  const volumes = ['moving', 'other'].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const annotations = { 'pv.kubernetes.io/bind-completed': 'yes' };
  const claims = [{ metadata: { name: 'other', namespace, annotations }, spec: { volumeName: 'disk' } }];
  const move = (zone: string, count: number) => {
    const disk: PersistentVolume = {
      metadata: { name: 'disk', labels: { [topologyKey]: zone } },
      spec: { csi: { driver: 'san', volumeHandle: '1' } },
    };
    const drivers = [{ name: 'san', nodeID: 'b', allocatable: { count } }];
    const csiNodes = [{ metadata: { name: 'b' }, spec: { drivers } }];
    return moveToB([pod('db', 'a', { volumes })], [], { claims, volumes: [disk], csiNodes });
  };
  expect(move('b', 1)).toBeUndefined();
  expect(move('a', 1)).toContain('volume zone');
  expect(move('b', 0)).toContain('cannot attach more volumes');
});

test('a pending pod is explained with the rule of each node', () => {
  const message =
    "1 node(s) didn't have free ports for the requested pod ports, 1 node(s) didn't match pod anti-affinity rules";
  const pending: Pod = {
    ...pod('db', undefined, { ...port(), affinity: { podAntiAffinity: required('cache') } }),
    status: {
      phase: 'Pending',
      conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }],
    },
  };
  const objects = [...nodes, pending, pod('web', 'a', port()), pod('cache', 'b')];
  const [finding] = diagnose({ nowMs: 0, objects, lists: [], logs: {}, unreadable: [] });
  expect(finding?.evidence.join('\n')).toMatch(/^a: another pod uses its host port.*\nb: anti-affinity/);
});
