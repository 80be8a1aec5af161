// The states that pairs of commands leave, as the kubelets report them. test/hosts/moves/pairs.test.ts runs the commands.
import { localPath, volumeMove, type VolumeFolder } from '@wherry/api';
import { folderOf, startReportedVolumes, type ReportedVolumes } from '@wherry/harness/control-plane/reported-volumes';
import { beforeEach, expect, test } from 'vitest';
import { runCommand } from '../../testing/run-command.ts';
import type { VolumeRow } from './volume-rows.ts';

const ready = { conditions: [{ type: 'Ready', status: 'True' }] };
const silent = { conditions: [{ type: 'Ready', status: 'Unknown' }] };
const current = folderOf('db', { arrivalTime: '2020-01-01T00:00:00Z' });
const arrivedLater = folderOf('db', { arrivalTime: '2999-01-01T00:00:00Z' });
const old = folderOf('db', { role: 'old', path: '/data/db.old-1' });
const staleOnB = `${volumeMove.staleNodesAnnotation}=b`;

let cluster: ReportedVolumes;
beforeEach(async () => {
  cluster = await startReportedVolumes();
  await cluster.addClaim('db', 'a');
  await wherry(`annotate pv db ${localPath.usedAnnotation}=true`);
  return () => cluster[Symbol.asyncDispose]();
});

const wherry = (line: string) =>
  runCommand(line.split(' '), { folder: cluster.folder, env: { KUBECONFIG: cluster.kubeconfig } });

interface State {
  after: string;
  /** The folders of the volume's node, or undefined if that is lost. */
  a: VolumeFolder[] | undefined;
  b: VolumeFolder[];
  annotation?: string;
  rows: string;
  why: string;
  refusal: string;
}

const isOnB = { why: 'wherry volume move db -n default --to b\n', refusal: 'b has the newest data' };

test.for<State>([
  { after: 'a move and a restore of the store', a: [old], b: [current], rows: 'a Missing, b Newest, a Old', ...isOnB },
  { after: 'a move, a prune and a restore', a: [], b: [current], rows: 'a Missing, b Newest', ...isOnB },
  {
    after: 'a drain, the loss of that host and a restore',
    a: undefined,
    b: [current],
    rows: 'a Bound, b Newest',
    ...isOnB,
  },
  {
    after: 'a move back and a restore',
    a: [],
    b: [arrivedLater],
    annotation: staleOnB,
    rows: 'a Missing, b Newest',
    ...isOnB,
  },
  {
    after: 'the restore of a backup that was made during a move',
    a: [],
    b: [current],
    annotation: `${volumeMove.annotation}={"version":1,"step":"copying","from":"a","to":"b"}`,
    rows: 'a Missing, b Newest',
    why: isOnB.why,
    refusal: 'is being moved',
  },
  {
    after: 'a move and a restore with volumes',
    a: [current, old],
    b: [current],
    rows: 'a Bound, b Diverged, a Old',
    why: 'the node b also has its data',
    refusal: 'may have newer data',
  },
  {
    after: 'a move and the loss of its target',
    a: undefined,
    b: [old],
    rows: 'a Bound, b Old',
    why: '--to b --use-existing',
    refusal: 'b may have its last copy',
  },
  {
    after: 'a move and a new disk in its target',
    a: [],
    b: [current],
    annotation: staleOnB,
    rows: 'a Missing, b Stale',
    why: 'is missing on the node a',
    refusal: 'b may have its last copy',
  },
])('after $after, list and why show where the data is, and prune refuses', async (state) => {
  if (state.annotation) await wherry(`annotate pv db ${state.annotation}`);
  await cluster.addNode('a', state.a ?? [], state.a ? ready : silent);
  await cluster.addNode('b', state.b, ready);
  const rows = JSON.parse((await wherry('volume list -o json')).out) as VolumeRow[];
  expect(rows.map(({ node, status }) => `${node} ${status}`).join(', ')).toBe(state.rows);
  expect((await wherry('volume list')).err).not.toContain('prune');
  expect(await wherry('why pvc db')).toMatchObject({ code: 1, out: expect.stringContaining(state.why) });
  expect(await wherry('volume prune db')).toMatchObject({ code: 1, err: expect.stringContaining(state.refusal) });
});

test('once a claim is deleted, its old folder goes only with --force', async () => {
  const own = [current];
  await cluster.addNode('a', own, ready);
  await cluster.addNode('b', [old], ready);
  await wherry('patch pv db -p {"spec":{"persistentVolumeReclaimPolicy":"Delete"}}');
  const expectLastCopy = async () => {
    expect((await wherry('volume prune db')).err).toMatch(/was deleted.* b may have its last copy; use --force/);
    expect((await wherry('volume list')).err).toBe(
      '\nThese old folders may be the last copies of their data:\n  default/db on b\n',
    );
  };
  await wherry('delete pvc/db pv/db --wait=false');
  await expectLastCopy();
  await wherry('patch pvc/db pv/db -p {"metadata":{"finalizers":null}}');
  own.pop();
  await expectLastCopy();
  expect((await wherry('volume prune db --force --dry-run')).out).toBe('b: /data/db.old-1 deleted (dry run)\n');
});

test('an old folder that another volume uses is not pruned', async () => {
  await cluster.addClaim('rescued', { hostPath: { path: old.path } });
  await cluster.addNode('a', [current, old], ready);
  expect(await wherry('volume prune db --force')).toMatchObject({
    code: 0,
    err: 'No old folders of default/db found\n',
  });
});

test('a restore to the node that has the claim fails, and names the command for that case', async () => {
  await cluster.addNode('a', [current], ready);
  expect(await wherry('volume restore db --from saved --to a')).toMatchObject({
    code: 1,
    err: expect.stringContaining('run on a: wherry restore --volumes --claim=default/db --overwrite saved'),
  });
});

test('a move with --use-existing needs a folder, and a kubelet that can use it', async () => {
  await cluster.addNode('a', [current], ready);
  await cluster.addNode('b', [old], ready);
  await cluster.addNode('c', [], ready);
  expect((await wherry('volume move db --use-existing --to a')).err).toContain('is already on a, and keeps its folder');
  expect((await wherry('volume move db --use-existing --to b')).err).toContain('upgrade the host first');
  expect((await wherry('volume move db --use-existing --to c')).err).toContain('c reports no folder');
});
