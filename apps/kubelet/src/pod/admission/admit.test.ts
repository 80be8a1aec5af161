import type { Node, Pod, PodSpec } from '@wherry/api';
import { expect, test } from 'vitest';
import { admitPod, checkPodSize, type AdmissionInput } from './admit.ts';

const node: Node = {
  metadata: { name: 'n', labels: { disk: 'hdd' } },
  spec: {},
  status: {
    allocatable: { cpu: '2', memory: '1Gi', 'ephemeral-storage': '1Gi', pods: '10', 'example.com/dongle': '1' },
  },
};

function pod(name: string, requests: Record<string, string>, spec: Partial<PodSpec> = {}): Pod {
  const containers = [{ name: 'c', image: 'i', resources: { requests } }];
  return { metadata: { name, namespace: 'default', uid: name }, spec: { containers, ...spec } };
}

function withPort(name: string, hostPort: number, hostIP?: string, protocol = 'TCP'): Pod {
  return pod(name, {}, { containers: [{ name: 'c', ports: [{ containerPort: 80, hostPort, hostIP, protocol }] }] });
}

function refusal(subject: Pod, others: Pod[] = [], more: Partial<AdmissionInput> = {}) {
  return admitPod({ pod: subject, others, node, appArmor: false, allowedSysctls: [], pressure: [], ...more });
}

test('a pod that fits is accepted', () => {
  expect(refusal(pod('a', { cpu: '500m' }), [pod('b', { cpu: '1500m' })])).toBeUndefined();
});

test.each([
  ['cpu', '600m', '1500m', 'requested: 600, used: 1500, capacity: 2000'],
  ['memory', '2Ki', '1Gi', 'requested: 2048, used: 1073741824, capacity: 1073741824'],
  ['ephemeral-storage', '1Gi', '1', 'requested: 1073741824, used: 1, capacity: 1073741824'],
  ['example.com/dongle', '1', '1', 'requested: 1, used: 1, capacity: 1'],
])('a pod that needs more %s than is left is refused with the numbers', (name, wanted, used, numbers) => {
  expect(refusal(pod('a', { [name]: wanted }), [pod('b', { [name]: used })])).toEqual({
    reason: `OutOf${name}`,
    message: `Node didn't have enough resource: ${name}, ${numbers}`,
  });
});

test('the overhead of a pod counts', () => {
  expect(refusal(pod('a', { cpu: '1900m' }, { overhead: { cpu: '200m' } }))?.reason).toBe('OutOfcpu');
});

test('an extended resource that the node does not know is a matter of the cluster', () => {
  expect(refusal(pod('a', { 'example.com/licence': '1' }))).toBeUndefined();
});

test('one pod more than the node takes is refused', () => {
  const full = { ...node, status: { allocatable: { ...node.status?.allocatable, pods: '1' } } };
  expect(refusal(pod('a', {}), [pod('b', {})], { node: full })).toEqual({
    reason: 'OutOfpods',
    message: "Node didn't have enough resource: pods, requested: 1, used: 1, capacity: 1",
  });
});

test.each([
  [withPort('b', 8080), true],
  [withPort('b', 8081), false],
  [withPort('b', 8080, undefined, 'UDP'), false],
  [withPort('b', 8080, '10.0.0.1'), true],
])('a port on all addresses of the node conflicts with the same port on any of them', (other, conflicts) => {
  expect(refusal(withPort('a', 8080), [other])?.reason).toBe(conflicts ? 'NodePorts' : undefined);
});

test('two pods can have the same host port on different addresses', () => {
  expect(refusal(withPort('a', 8080, '127.0.0.1'), [withPort('b', 8080, '10.0.0.1')])).toBeUndefined();
  expect(refusal(withPort('a', 8080, '127.0.0.1'), [withPort('b', 8080, '127.0.0.1')])).toEqual({
    reason: 'NodePorts',
    message: "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports",
  });
});

test('a pod is refused if the node does not have the labels that it selects', () => {
  const message = "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector";
  const expected = { reason: 'NodeAffinity', message };
  expect(refusal(pod('a', {}, { nodeSelector: { disk: 'ssd' } }))).toEqual(expected);
  expect(refusal(pod('a', {}, { nodeSelector: { disk: 'hdd' } }))).toBeUndefined();
  const nodeSelectorTerms = [{ matchExpressions: [{ key: 'disk', operator: 'DoesNotExist' }] }];
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
  expect(refusal(pod('a', {}, { affinity }))).toEqual(expected);
});

test('a pod for another operating system is refused', () => {
  expect(refusal(pod('a', {}, { os: { name: 'windows' } }))).toEqual({
    reason: 'PodOSNotSupported',
    message: "Failed to admit pod as the OS field doesn't match node OS",
  });
  const labelled = pod('a', {});
  labelled.metadata.labels = { 'kubernetes.io/os': 'windows' };
  expect(refusal(labelled)?.reason).toBe('PodOSSelectorNodeLabelDoesNotMatch');
  expect(refusal(pod('a', {}, { os: { name: 'linux' } }))).toBeUndefined();
});

test('a taint that evicts pods also keeps them out, unless they tolerate it', () => {
  const tainted = { ...node, spec: { taints: [{ key: 'k', effect: 'NoExecute' }] } };
  expect(refusal(pod('a', {}), [], { node: tainted })).toEqual({
    reason: 'TaintToleration',
    message: "Predicate TaintToleration failed: node(s) had taints that the pod didn't tolerate",
  });
  const tolerations = [{ key: 'k', operator: 'Exists' }];
  expect(refusal(pod('a', {}, { tolerations }), [], { node: tainted })).toBeUndefined();
  const unscheduled = { ...node, spec: { taints: [{ key: 'k', effect: 'NoSchedule' }] } };
  expect(refusal(pod('a', {}), [], { node: unscheduled })).toBeUndefined();
});

test('a pod with an AppArmor profile is refused where there is no AppArmor', () => {
  const profile = (type: string) => pod('a', {}, { securityContext: { appArmorProfile: { type } } });
  expect(refusal(profile('RuntimeDefault'))).toEqual({
    reason: 'AppArmor',
    message: 'Cannot enforce AppArmor: AppArmor is not enabled on the host',
  });
  expect(refusal(profile('Unconfined'))).toBeUndefined();
  expect(refusal(profile('RuntimeDefault'), [], { appArmor: true })).toBeUndefined();
});

test('a node without enough memory rejects pods that request none, and one without disk space rejects all', () => {
  const besteffort = pod('a', {});
  const message = 'The node had condition: [MemoryPressure]. ';
  expect(refusal(besteffort, [], { pressure: ['MemoryPressure'] })).toEqual({ reason: 'Evicted', message });
  expect(refusal(pod('a', { memory: '1Mi' }), [], { pressure: ['MemoryPressure'] })).toBeUndefined();
  const tolerations = [{ key: 'node.kubernetes.io/memory-pressure', operator: 'Exists' }];
  expect(refusal(pod('a', {}, { tolerations }), [], { pressure: ['MemoryPressure'] })).toBeUndefined();
  const full = { pressure: ['MemoryPressure', 'DiskPressure'] };
  expect(refusal(pod('a', { memory: '1Mi' }), [], full)?.message).toBe(
    'The node had condition: [MemoryPressure DiskPressure]. ',
  );
  expect(refusal(pod('a', {}, { priority: 2_000_000_000 }), [], full)).toBeUndefined();
});

test('a pod with more than 500 containers, 1,000 volumes or 1,000 referenced objects is refused', () => {
  const named = (length: number) => Array.from({ length }, (_, index) => ({ name: `n${index}` }));
  expect(checkPodSize(pod('a', {}, { initContainers: named(499), volumes: named(1_000) }))).toBeUndefined();
  expect(checkPodSize(pod('a', {}, { initContainers: named(500) }))?.reason).toBe('TooManyContainers');
  expect(checkPodSize(pod('a', {}, { volumes: named(1_001) }))?.reason).toBe('TooManyVolumes');
  const sources = named(1_001).map((secret) => ({ secret }));
  expect(checkPodSize(pod('a', {}, { volumes: [{ name: 'v', projected: { sources } }] }))?.reason).toBe(
    'TooManyVolumes',
  );
  const containers = [{ name: 'c', envFrom: named(1_001).map((secretRef) => ({ secretRef })) }];
  expect(checkPodSize(pod('a', {}, { containers }))?.reason).toBe('TooManyReferences');
});

test('a static pod need not tolerate the taints of its node', () => {
  const tainted: Node = { ...node, spec: { taints: [{ key: 'k', effect: 'NoExecute' }] } };
  const metadata = { name: 'a', annotations: { 'kubernetes.io/config.source': 'file' } };
  expect(refusal({ ...pod('a', {}), metadata }, [], { node: tainted })).toBeUndefined();
});
