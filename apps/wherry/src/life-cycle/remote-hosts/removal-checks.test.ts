import type { Node, PersistentVolume, Pod } from '@wherry/api';
import { expect, test } from 'vitest';
import { type RemovalFacts, removalProblems } from './removal-checks.ts';

const hostname = 'kubernetes.io/hostname';

function node(name: string, status = 'True'): Node {
  return {
    metadata: { name, labels: { [hostname]: name } },
    spec: {},
    status: { conditions: [{ type: 'Ready', status }] },
  };
}

/** A member with a question mark does not answer. */
function members(text: string): RemovalFacts['members'] {
  return text.split(' ').map((word) => ({
    id: word,
    name: word[0]!,
    endpoint: '',
    learner: false,
    term: word.endsWith('?') ? undefined : 1,
  }));
}

function volume(values: string[], spec: PersistentVolume['spec'] = {}, phase = 'Bound'): PersistentVolume {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: hostname, operator: 'In', values }] }];
  const claimRef = { namespace: 'default', name: 'data' };
  return {
    metadata: { name: 'pv' },
    spec: { claimRef, nodeAffinity: { required: { nodeSelectorTerms } }, ...spec },
    status: { phase },
  } as PersistentVolume;
}

function problems(facts: Partial<RemovalFacts>, abandonVolumes = false): string[] {
  const healthy = { members: members('a b c'), nodes: [node('a'), node('b')], volumes: [], pods: [] };
  const disks = { folders: [], read: [], unread: [] };
  return removalProblems({ nodeName: 'a', whyNoReset: undefined, disks, ...healthy, ...facts }, abandonVolumes);
}

test.for(['a b', 'a b c', 'a? b c', 'a b c d?', 'a? b? c d e', 'b c d?'])('a may leave the members %s', (text) => {
  expect(problems({ members: members(text) })).toEqual([]);
});

test.for(['a b c?', 'a b c? d? e'])('the members %s need a', (text) => {
  expect(problems({ members: members(text) })).toEqual([
    expect.stringContaining('no majority without a; first start or remove c'),
  ]);
});

test('a host that cannot be reset must be dead', () => {
  const dead = { whyNoReset: 'no login', nodes: [node('a', 'Unknown')], members: members('a? b c') };
  expect(problems(dead)).toEqual([]);
  expect(problems({ ...dead, nodes: [node('a')] })).toEqual([expect.stringContaining('a still runs')]);
  expect(problems({ ...dead, members: members('a b c') })).toEqual([expect.stringContaining('a still runs')]);
});

const directory = volume([], { nodeAffinity: undefined, hostPath: { path: '/data' } });
const exported = {
  ...volume([], { nodeAffinity: undefined }),
  metadata: { name: 'pv', annotations: { 'shared.wherry.io/node': 'a' } },
};
const user: Pod = {
  metadata: { name: 'db', namespace: 'default' },
  spec: { containers: [], volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
};

test.for<[string, Partial<RemovalFacts>]>([
  ['is bound to the node', { volumes: [volume(['a'])] }],
  ['belongs to a deleted Node', { volumes: [volume(['a'])], nodes: [node('b')] }],
  ['is retained', { volumes: [volume(['a'], { persistentVolumeReclaimPolicy: 'Retain' }, 'Released')] }],
  ['the node exports', { volumes: [exported] }],
  ['is a directory of a pod on the node', { volumes: [directory], pods: [user] }],
])('a volume that %s keeps the host, unless it is abandoned', ([, facts]) => {
  expect(problems(facts)).toEqual([expect.stringContaining('only copy of these volumes: pv (claim default/data)')]);
  expect(problems(facts, true)).toEqual([]);
});

test.for<[string, PersistentVolume]>([
  ['is on another node', volume(['b'])],
  ['another node reaches', volume(['a', 'b'])],
  ['was never claimed', volume(['a'], { claimRef: undefined }, 'Available')],
  ['waits for its deletion', volume(['a'], { persistentVolumeReclaimPolicy: 'Delete' }, 'Released')],
])('a volume that %s does not keep the host', ([, one]) => {
  expect(problems({ volumes: [one] })).toEqual([]);
});

test('the volumes of a living host are moved, and those of a dead one are restored', () => {
  const volumes = [volume(['a'])];
  expect(problems({ volumes })).toEqual([expect.stringContaining('"wherry drain a --move-volumes"')]);
  for (const nodes of [[node('a', 'Unknown')], []])
    expect(problems({ volumes, nodes })).toEqual([expect.stringContaining('"wherry volume restore CLAIM')]);
});

test('a host stays if it has data of a move that the store has forgotten', () => {
  const annotations = {
    'pv.kubernetes.io/provisioned-by': 'wherry.io/local-path',
    'volume.kubernetes.io/selected-node': 'b',
  };
  const volumes = [{ ...volume(['b']), metadata: { name: 'pv', annotations } }];
  const problemsWith = (role: 'current' | 'old') => {
    const folders = [{ node: 'a', volume: 'pv', claim: 'default/data', path: '/pv', role, isMissing: false }];
    return problems({ volumes, disks: { folders, read: ['a'], unread: [] } });
  };
  expect(problemsWith('current')).toEqual([expect.stringContaining('"wherry volume list -A"')]);
  expect(problemsWith('old')).toEqual([]);
});
