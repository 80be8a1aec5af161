import { expect, test } from 'vitest';
import { createPodInfo, NodeInfo } from '@wherry/scheduling';
import { nodeFixture, podFixture } from '../testing/pod-fixture.ts';
import {
  createBindingArgs,
  createExtenderArgs,
  createPreemptionArgs,
  readBindingResult,
  readFilterResult,
  readPreemptionResult,
  readPrioritizeResult,
} from './messages.ts';

const nodes = ['a', 'b', 'c'].map((name) => {
  const info = new NodeInfo(name);
  info.setNode(nodeFixture({ name }));
  return info;
});
const pod = createPodInfo(podFixture({ name: 'p' }));
const victim = createPodInfo(podFixture({ name: 'v', on: 'a' }));
const candidates = [{ node: 'a', victims: [victim], violations: 1 }];

test('sends nodes, or only their names to extenders with a cache', () => {
  const [first] = nodes;
  expect(createExtenderArgs(pod, nodes.slice(0, 1), false)).toEqual({
    Pod: pod.pod,
    Nodes: { metadata: {}, items: [first?.node] },
    NodeNames: null,
  });
  expect(createExtenderArgs(pod, nodes, true)).toEqual({ Pod: pod.pod, Nodes: null, NodeNames: ['a', 'b', 'c'] });
});

test('reads the rejected nodes with their reasons, whatever the letter case of the fields', () => {
  const rejections = readFilterResult(
    { nodenames: ['a'], failedNodes: { b: 'no licence' }, FailedAndUnresolvableNodes: { c: 'wrong region' } },
    nodes,
    'http://x',
  );
  expect([...rejections]).toEqual([
    ['b', { unresolvable: false, reasons: ['no licence'] }],
    ['c', { unresolvable: true, reasons: ['wrong region'] }],
  ]);
  const items = [{ metadata: { name: 'a' } }, { metadata: { name: 'c' } }];
  expect([...readFilterResult({ Nodes: { items } }, nodes, 'http://x').keys()]).toEqual(['b']);
});

test('refuses errors and unknown nodes', () => {
  expect(() => readFilterResult({ Error: 'out of order' }, nodes, 'http://x')).toThrow('out of order');
  expect(() => readFilterResult({ NodeNames: ['z'] }, nodes, 'http://x')).toThrow(
    'extender "http://x" claims a filtered node "z" which is not found in the input node list',
  );
  expect(() => readBindingResult({ Error: 'no' })).toThrow('no');
  expect(() => readPrioritizeResult({})).toThrow('not a list');
  expect(() => readPrioritizeResult([{ Host: 'a', Score: 'high' }])).toThrow('invalid score "high"');
});

test('reads priorities', () => {
  expect([...readPrioritizeResult([{ Host: 'a', Score: 3 }, { host: 'b' }])]).toEqual([
    ['a', 3],
    ['b', 0],
  ]);
});

test('exchanges the victims of a preemption', () => {
  expect(createPreemptionArgs(pod, candidates, true)).toEqual({
    Pod: pod.pod,
    NodeNameToVictims: null,
    NodeNameToMetaVictims: { a: { Pods: [{ UID: 'pod-v' }], NumPDBViolations: 1 } },
  });
  expect(createPreemptionArgs(pod, candidates, false)['NodeNameToVictims']).toEqual({
    a: { Pods: [victim.pod], NumPDBViolations: 1 },
  });
  const podsOn = (name: string) => (name === 'a' ? [victim] : undefined);
  const read = (victims: object) => readPreemptionResult({ NodeNameToMetaVictims: victims }, podsOn, 'http://x');
  expect(read({ a: { Pods: [{ UID: 'pod-v' }], NumPDBViolations: 1 } })).toEqual(candidates);
  expect(() => read({ a: { Pods: [{ UID: 'other' }] } })).toThrow('the pod is not found on that node');
  expect(() => read({ a: { Pods: [] } })).toThrow('expected at least one victim pod on node "a"');
  expect(() => read({ z: { Pods: [{ UID: 'pod-v' }] } })).toThrow('selected the unknown node "z"');
});

test('sends the identity of a pod and its node to binders', () => {
  expect(createBindingArgs(pod, 'a')).toEqual({ PodName: 'p', PodNamespace: 'default', PodUID: 'pod-p', Node: 'a' });
});
