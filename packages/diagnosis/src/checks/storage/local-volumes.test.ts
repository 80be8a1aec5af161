import { lastBackupAnnotations, localPath, replacementRecordName, volumeAnnotations, volumeMove } from '@wherry/api';
import { expect, test } from 'vitest';
import { diagnose, findingsAbout, readSnapshot } from '../../index.ts';

const namespace = 'shop';
const creationTimestamp = '2026-01-01T00:00:00Z';
const saved = lastBackupAnnotations({ time: '2026-01-01T03:00:00Z', file: '/mnt/a.backup', node: 'a' });
const restore = 'wherry volume restore data log -n shop --from FILE --to b';
const move = 'wherry volume move data log -n shop --to b';
const cancel = 'wherry volume move data log -n shop --cancel';

function node(name: string, { ready = 'True', spec = {}, cpu = '4' } = {}) {
  const status = { conditions: [{ type: 'Ready', status: ready }], allocatable: { pods: '9', cpu } };
  return { metadata: { name, creationTimestamp }, spec, status };
}

function volume(name: string, more: object = {}) {
  const annotations = {
    [volumeAnnotations.provisionedBy]: localPath.provisioner,
    [volumeAnnotations.selectedNode]: 'a',
  };
  return { metadata: { name, annotations: { ...annotations, ...more } }, spec: { claimRef: { uid: name } } };
}

const volumes = (annotations?: object) => [volume('data', annotations), volume('log', annotations)];
const moving = (step: string, isRestore = false) =>
  volumes({ [volumeMove.annotation]: JSON.stringify({ version: 1, step, from: 'a', to: 'b', isRestore }) });

/** Returns the findings about a pod with the claims data and log, or about a claim if no pod exists. */
async function why(nodes: object[], persistentvolumes: object[], state: 'waiting' | 'bound' | 'none' = 'waiting') {
  const metadata = (name: string) => ({ name, namespace, uid: name, creationTimestamp });
  const message = "1 node(s) didn't match PersistentVolume's node affinity";
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }];
  const pod = {
    metadata: metadata('db'),
    spec: {
      nodeName: state === 'bound' ? 'a' : undefined,
      containers: [{ name: 'db', resources: { requests: { cpu: '2' } } }],
      volumes: ['data', 'log'].map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
    },
    status: state === 'bound' ? { phase: 'Running' } : { phase: 'Pending', conditions },
  };
  const persistentvolumeclaims = ['data', 'log'].map((name) => ({
    metadata: metadata(name),
    spec: { volumeName: name },
    status: { phase: 'Bound' },
  }));
  const lists: Record<string, object[]> = {
    nodes,
    persistentvolumes,
    persistentvolumeclaims,
    pods: state === 'none' ? [] : [pod],
  };
  const get = async (path: string) => ({ metadata: {}, items: lists[/(\w+)\?/.exec(path)?.[1] ?? ''] });
  const findings = diagnose(await readSnapshot(get, { nowMs: Date.parse('2026-01-01T12:00:00Z') }));
  const about = state === 'none' ? { kind: 'PersistentVolumeClaim', name: 'log' } : { kind: 'Pod', name: 'db' };
  return findingsAbout(findings, { ...about, namespace }).map((finding) => ({
    ...finding,
    commands: finding.repair.match(/^(# )?(kubectl|wherry) .*/gm),
  }));
}

test('a pod on a silent node gets the taint as a comment, and a restore with the age of the data', async () => {
  const [, finding] = await why([node('a', { ready: 'Unknown' }), node('b')], volumes(saved), 'bound');
  expect(finding?.commands).toEqual([expect.stringMatching(/^# kubectl taint node a /), restore]);
  expect(finding?.repair).toMatch(/switched off.*9h old/s);
  expect(finding?.evidence[0]).toContain('/mnt/a.backup');
});

test('after the taint or the deletion of the node, only the restore is left', async () => {
  const spec = { taints: [{ key: 'node.kubernetes.io/out-of-service', effect: 'NoExecute' }] };
  for (const nodes of [
    [node('a', { spec, ready: 'Unknown' }), node('b')],
    [node('small', { cpu: '1' }), node('b')],
  ])
    expect(await why(nodes, volumes(saved))).toMatchObject([{ reason: 'VolumeOnLostNode', commands: [restore] }]);
});

test('claims whose latest backups differ get one command each', async () => {
  expect(await why([node('b')], [volume('data', saved), volume('log')])).toMatchObject([
    { repair: expect.stringMatching(/9h old.*restore data -n/s) },
    { repair: expect.stringMatching(/No backup is known.*restore log -n/s) },
  ]);
});

test('a claim without a pod and without a backup is reported only if its node is lost', async () => {
  expect(await why([node('a')], volumes(), 'none')).toEqual([]);
  expect(await why([node('b')], volumes(), 'none')).toMatchObject([
    { repair: expect.stringMatching(/No backup is known.*# kubectl delete persistentvolumeclaim\/log/s) },
  ]);
});

test('all claims of a pod move away from a node that is cordoned or too small, if another node fits', async () => {
  const cordoned = node('a', { spec: { unschedulable: true } });
  expect(await why([cordoned, node('b')], volumes())).toMatchObject([{ reason: 'Cordoned', commands: [move] }]);
  expect(await why([node('a', { cpu: '1' }), node('b')], volumes())).toMatchObject([{ commands: [move] }]);
  expect(await why([cordoned, node('b', { cpu: '1' })], volumes())).toMatchObject([
    { commands: ['kubectl uncordon a'] },
  ]);
});

test('the target of a move or a restore is the node that the pod prefers', async () => {
  const others = [node('avoided', { spec: { taints: [{ key: 'k', effect: 'PreferNoSchedule' }] } }), node('b')];
  expect(await why([node('a', { cpu: '1' }), ...others], volumes())).toMatchObject([{ commands: [move] }]);
  expect(await why(others, volumes(saved))).toMatchObject([{ commands: [restore] }]);
});

test('volumes on two nodes are brought together on one of them', async () => {
  const split = [volume('data'), volume('log', { [volumeAnnotations.selectedNode]: 'b' })];
  expect(await why([node('c'), node('a'), node('b')], split)).toMatchObject([
    { commands: ['wherry volume move log -n shop --to a'] },
  ]);
});

test('an unfinished move or restore is continued, unless a node that it needs is lost', async () => {
  expect(await why([node('a'), node('b')], moving('stopping'))).toMatchObject([{ commands: [move, `# ${cancel}`] }]);
  expect(await why([node('b')], moving('copying', true))).toMatchObject([{ commands: [restore, `# ${cancel}`] }]);
  expect(await why([node('a')], moving('stopping'))).toMatchObject([{ commands: [cancel] }]);
  expect(await why([node('b')], moving('copying'))).toMatchObject([{ commands: [cancel, restore] }]);
});

test('a move is continued while only its replacement records exist', async () => {
  const records = moving('finishing').map((one) => {
    const annotations = { [volumeMove.replacementAnnotation]: JSON.stringify(one) };
    return { metadata: { name: replacementRecordName(one.metadata.name), annotations }, spec: {} };
  });
  expect(await why([node('a'), node('b')], records)).toMatchObject([
    { reason: 'VolumeMoveUnfinished', commands: [move] },
  ]);
});
