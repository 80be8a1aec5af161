import { type Node, type Pod, sharedVolumes } from '@wherry/api';
import { expect, test } from 'vitest';
import { type HostFacts, planReboot, type RebootFacts, type RebootPlan, type Selection } from './plan.ts';
import type { Cluster } from './read-cluster.ts';

const nowMs = Date.parse('2030-01-10T00:00:00Z');
const names = ['a', 'b', 'c'];
const held = { 'wherry.io/cordoned-by': 'wherry hosts' };

function host(nodeName: string, state: Partial<HostFacts['state']> = {}): HostFacts {
  const usual = { bootId: 'now', hasSystemd: true, isRequired: false, hasJoined: true, isUpgrading: false };
  return { ssh: `root@${nodeName}`, nodeName, state: { ...usual, ...state } };
}

function down(name: string): HostFacts {
  return { ssh: `root@${name}`, nodeName: `root@${name}`, state: undefined };
}

function node(name: string, annotations: Record<string, string> = {}, status = 'True'): Node {
  return {
    metadata: { name, labels: { name }, annotations },
    spec: { unschedulable: 'wherry.io/cordoned-by' in annotations },
    status: { allocatable: { pods: '110' }, conditions: [{ type: 'Ready', status }] },
  };
}

function mark(name: string, bootId: string, startedAt = '2030-01-09T00:00:00Z'): Record<string, string> {
  return { 'wherry.io/reboot': JSON.stringify({ version: 1, startedAt, ssh: `root@${name}`, bootId, ready: {} }) };
}

function pod(name: string, spec: Partial<Pod['spec']> = {}, kind = 'ReplicaSet'): Pod {
  const ownerReferences = kind === '' ? [] : [{ apiVersion: 'apps/v1', kind, name, uid: name, controller: true }];
  return {
    metadata: { name, namespace: 'default', uid: `pod-${name}`, ownerReferences },
    spec: { nodeName: 'a', containers: [], ...spec },
  };
}

/** A member with a question mark does not answer. */
function members(text: string): RebootFacts['members'] {
  return text.split(' ').map(([name = '', silence]) => ({
    id: name,
    name,
    endpoint: name,
    learner: false,
    problem: silence && 'no answer',
  }));
}

function plan(given: Partial<Cluster & RebootFacts & Selection>): RebootPlan {
  const storage = { volumes: [], claims: [], classes: [], csiNodes: [] };
  const nodes = names.map((name) => node(name));
  const cluster = { nodes, pods: [], controllers: [], namespaces: [], ...storage, ...given };
  const facts = { hosts: names.map((name) => host(name)), members: members('a b c'), nowMs, cluster, ...given };
  return planReboot(facts, { names: [], ifRequired: false, ...given });
}

function steps(given: Parameters<typeof plan>[0]): string {
  const due = plan(given).hosts.filter(({ action }) => action !== 'none');
  return due.map(({ action, nodeName }) => `${action} ${nodeName}`).join(', ');
}

function waiting(given: Parameters<typeof plan>[0]): string[] {
  return plan(given).waiting.map(({ nodeName, pod, reason }) => `${pod.metadata.name} for ${nodeName}: ${reason}`);
}

test('all hosts reboot in the order of the file, unless some are named', () => {
  expect(steps({})).toBe('reboot a, reboot b, reboot c');
  expect(steps({ names: ['c', 'root@a'] })).toBe('reboot a, reboot c');
  expect(() => plan({ names: ['d'] })).toThrow('"d" is neither a host in the file');
});

test('--if-required selects the hosts that ask for a reboot, and does not guess', () => {
  const hosts = [host('a'), host('b', { isRequired: true }), host('c', { isRequired: undefined })];
  expect(steps({ hosts, ifRequired: true, names: ['a', 'b'] })).toBe('reboot b');
  expect(() => plan({ hosts, ifRequired: true })).toThrow('root@c has neither dpkg nor needs-restarting');
});

test.each([
  [down('c'), 'ssh cannot log in to root@c'],
  [host('c', { isUpgrading: true }), 'the upgrade of root@c is unfinished'],
  [host('c', { hasSystemd: false }), 'root@c does not run systemd'],
  [host('d'), 'the cluster has no node for it'],
])('a host that cannot be rebooted is refused, unless only others are named: %#', (last, problem) => {
  const hosts = [host('a'), host('b'), last];
  expect(() => plan({ hosts })).toThrow(problem);
  expect(steps({ hosts, names: ['a'] })).toBe('reboot a');
});

test('a host that has not joined is left alone, and refused if it is named', () => {
  const hosts = [host('a'), host('d', { hasJoined: false })];
  expect(steps({ hosts })).toBe('reboot a');
  expect(() => plan({ hosts, names: ['d'] })).toThrow('root@d has not joined');
});

test('a majority that can be kept is never lost', () => {
  expect(() => plan({ members: members('a b c?'), names: ['a'] })).toThrow('a: the store would lose its quorum');
  expect(steps({ members: members('a b c?'), names: ['c'] })).toBe('reboot c');
  expect(steps({ members: members('a b d? e f'), names: ['a'] })).toBe('reboot a');
  expect(steps({ members: members('a b d?'), names: ['c'] })).toBe('reboot c');
});

test.each(['a', 'a b'])('the members "%s" cannot keep a majority, which is a warning', (text) => {
  expect(plan({ members: members(text) }).warnings).toEqual([expect.stringContaining('the API is away')]);
  expect(plan({ members: members(text), names: ['c'] }).warnings).toEqual([]);
});

test('a running pod without a controller is refused', () => {
  const alone = pod('alone', {}, '');
  expect(() => plan({ pods: [alone] })).toThrow('a: no controller would create these pods again: default/alone');
  expect(steps({ pods: [alone], names: ['b'] })).toBe('reboot b');
  expect(steps({ pods: [{ ...alone, status: { phase: 'Succeeded' } }], names: ['a'] })).toBe('reboot a');
});

test('another run first waits for the host that is down, and does not reboot those that are done', () => {
  const interrupted = {
    hosts: [host('a'), down('b'), host('c')],
    nodes: [node('a', mark('a', 'old')), node('b', { ...mark('b', 'old'), ...held }, 'False'), node('c')],
    members: members('a b? c'),
  };
  expect(steps(interrupted)).toBe('finish b, finish a, reboot c');
  expect(() => plan({ ...interrupted, names: ['c'] })).toThrow('c: the store would lose its quorum');
  expect(waiting({ ...interrupted, pods: [pod('web', { nodeName: 'c', nodeSelector: { name: 'b' } })] })).toEqual([]);
});

test('a node that was drained and not rebooted comes first, and is uncordoned even if it is not named', () => {
  const nodes = [node('a'), node('b'), node('c', { ...mark('c', 'now'), ...held })];
  expect(steps({ nodes })).toBe('reboot c, reboot a, reboot b');
  expect(steps({ nodes, names: ['a'] })).toBe('finish c, reboot a');
  expect(steps({ nodes, ifRequired: true })).toBe('finish c');
});

test('the pods of a host that is done do not hold up a run that names other hosts', () => {
  expect(steps({ nodes: [node('a', mark('a', 'old')), node('b'), node('c')], names: ['b'] })).toBe('reboot b');
});

test('a host that is done reboots again if newer updates ask for it', () => {
  const nodes = [node('a', mark('a', 'old'))];
  expect(steps({ nodes, hosts: [host('a', { isRequired: true })], ifRequired: true })).toBe('reboot a');
});

test('an old or damaged mark does not count', () => {
  const nodes = [
    node('a', mark('a', 'old', '2030-01-06T00:00:00Z')),
    node('b', { 'wherry.io/reboot': '{' }),
    node('c'),
  ];
  expect(steps({ nodes })).toBe('reboot a, reboot b, reboot c');
  expect(plan({ nodes }).warnings).toEqual([expect.stringContaining('too old to be continued, so a does not count')]);
});

test('a pod waits if no other node can run it', () => {
  const pods = [pod('free'), pod('pinned', { nodeSelector: { name: 'a' } }), pod('agent', {}, 'DaemonSet')];
  expect(waiting({ pods })).toEqual(['pinned for a: b, c: its nodeSelector requires the label name=a']);
  expect(waiting({ pods: [pod('free')], nodes: [node('a'), node('b', {}, 'False')], hosts: [host('a')] })).toEqual([
    'free for a: no other node is ready',
  ]);
});

test('the owner learns which pods cannot return to a node that stays cordoned', () => {
  const nodes = [{ ...node('a'), spec: { unschedulable: true } }, node('b'), node('c')];
  expect(plan({ nodes, pods: [pod('free'), pod('pinned', { nodeSelector: { name: 'a' } })] }).warnings).toEqual([
    'you have cordoned a, so these pods wait until you uncordon it: default/pinned',
  ]);
});

test('a pod waits if its template names the node', () => {
  const controllers = [{ metadata: { name: 'web', uid: 'web' }, spec: { template: { spec: { nodeName: 'a' } } } }];
  expect(waiting({ pods: [pod('web')], controllers: controllers as never })).toEqual([
    'web for a: its template has a nodeName',
  ]);
});

test('pods on all nodes wait for the server of a shared volume', () => {
  const metadata = { name: 'pv', annotations: { [sharedVolumes.nodeAnnotation]: 'c' } };
  const volumes = [{ metadata, spec: { claimRef: { namespace: 'default', name: 'files' } } }];
  const pods = [pod('web', { volumes: [{ name: 'files', persistentVolumeClaim: { claimName: 'files' } }] })];
  expect(waiting({ pods, volumes })).toEqual(['web for c: the node serves the shared claim default/files']);
});
