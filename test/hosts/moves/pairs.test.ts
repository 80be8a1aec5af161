// After a move and another command, `volume list` and `why` must show where the newest data is.
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Cluster } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { startHosts } from '../../harness/hosts/hosts.ts';
import { makeClusterWithOwnDisks } from '../../harness/hosts/own-disks.ts';
import { eventually } from '../../harness/wait.ts';
import { printed } from './printed.ts';
import { Writer } from '../../harness/hosts/writer.ts';

let cluster: Cluster;
let plane: Host;
let worker: Host;

const kubectl = (line: string) => plane.kubectl(line.split(' '));
const why = (what: string) => plane.wherryFails(['why', what]);

/** Returns the states and nodes of the folders of a claim. */
async function listed({ name }: Writer): Promise<string> {
  const rows = JSON.parse(await plane.wherryOk(['volume', 'list', '-o', 'json'])) as Record<string, string>[];
  return rows
    .filter(({ claim }) => claim === name)
    .map(({ status, node }) => `${status} ${node}`)
    .join(', ');
}

beforeAll(async () => {
  cluster = await makeClusterWithOwnDisks(await startHosts(2));
  [plane, worker] = cluster.hosts.all as [Host, Host];
  await plane.tryKubectl(['taint', 'node', 'host1', 'node-role.kubernetes.io/control-plane-']);
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await cluster?.hosts[Symbol.asyncDispose]();
});

test('a restore of the store to a time before moves loses no data', async () => {
  const start = (name: string, host = worker) => new Writer(cluster, name).start(host);
  const [pruned, back, taken, dropped] = await Promise.all([
    start('pruned'),
    start('back', plane),
    start('taken'),
    start('dropped'),
  ]);
  const all = [pruned, back, taken, dropped];
  await plane.wherryOk(back.moveTo(worker));
  const store = `${plane.folder}/store.backup`;
  const volumes = `${worker.folder}/volumes.backup`;
  await plane.wherryOk(['backup', store]);
  await worker.wherryOk(['backup', '--volumes', volumes]);
  await plane.wherryOk(['volume', 'move', ...all.map(({ name }) => name), '--to=host1']);
  for (const writer of all) await writer.sh(plane, 'touch newest');
  await plane.wherryOk(['volume', 'prune', 'pruned']);
  await start('young');

  const advice = await plane.wherryOk(['restore', '--in-place', store]);
  expect(advice).toMatch(/does not know these volumes.*\n {2}default\/young on host2/);
  await plane.wherryOk(['restart', 'kubelet']);
  await eventually(async () => expect(await listed(pruned)).toBe('Missing host2, Newest host1'));
  expect(await listed(back)).toBe('Missing host2, Newest host1, Old host2, Old host1');
  await plane.wherryOk(printed(advice, /wherry volume move pruned .*/));
  await plane.wherryOk(printed(await why('deployment/back'), /wherry volume move .*/));

  // With the data of the backup too, both nodes have the volume, and only the owner can choose.
  for (const { name } of [taken, dropped]) await worker.wherryOk(['restore', `--claim=default/${name}`, volumes]);
  await eventually(async () => expect(await listed(taken)).toBe('Bound host2, Diverged host1, Old host2'));
  expect(await plane.wherryFails(taken.moveTo(plane))).toContain('which may be newer');
  await plane.wherryOk(printed(await why('pvc/taken'), /wherry volume move .*/));
  await plane.wherryOk(printed(await why('pvc/dropped'), /wherry volume prune .*/));
  expect(await listed(dropped)).toBe('Bound host2');
  expect((await plane.wherry(['volume', 'list'])).stderr).toContain('volumes lack:\n  default/taken on host2\n\n');
  for (const writer of [pruned, back, taken]) {
    await writer.expectOn(plane);
    await writer.sh(plane, 'ls newest');
    await plane.wherryOk(['why', `pvc/${writer.name}`]);
  }
  await kubectl('delete deployments,pvc --all');
  expect(await plane.wherryFails(['volume', 'prune', 'back'])).toContain('may have its last copy');
  await plane.wherryOk(['volume', 'prune', 'back', '--force', '--dry-run']);
  expect(await back.folders(worker)).toHaveLength(1);
  await plane.wherryOk(['volume', 'prune', 'back', '--force']);
  expect(await back.folders(worker)).toEqual([]);
});

test('the data that a restore replaces is listed, and why brings back a missing folder', async () => {
  const notes = await new Writer(cluster, 'notes').start(worker);
  const file = `${worker.folder}/notes.backup`;
  await kubectl('delete deployment notes --cascade=foreground');
  await worker.wherryOk(['backup', '--claim=default/notes', file]);
  const refusal = await plane.wherryFails(['volume', 'restore', 'notes', `--from=${file}`, '--to=host2']);
  const overwrite = printed(refusal, /wherry restore .*/);
  await worker.wherryOk(overwrite);
  expect(await listed(notes)).toBe('Bound host2, Old host2');

  const loseFolder = async () => {
    await eventually(() => plane.wherryOk(['why', 'pvc/notes']));
    await worker.ok(['rm', '-r', notes.path]);
    return eventually(() => why('pvc/notes'));
  };
  await worker.ok(['mv', ...printed(await loseFolder(), /mv -T .*/)]);
  await worker.wherryOk(printed((await loseFolder()).replace('FILE', file), /wherry restore .*/));
  await worker.wherryOk(overwrite);
  await eventually(() => plane.wherryOk(['volume', 'prune', 'notes']));
  expect(await notes.folders(worker)).toEqual(['']);
});

test('status fails while a moved volume lacks the scheduled backups that it had', async () => {
  const saved = await new Writer(cluster, 'saved').start(plane);
  await plane.wherryOk(['settings', 'set', 'backup.volumes=true']);
  await plane.wherryOk(['backup', '--scheduled']);
  await eventually(async () => expect(await plane.wherryOk(['volume', 'list'])).toMatch(/saved .* ago/));
  await plane.wherryOk(saved.moveTo(worker));
  const status = await plane.wherryFails(['status']);
  expect(status).toContain('the scheduled backups of default/saved have ended with the move to host2');
  await worker.wherryOk(printed(status, /wherry settings set backup.volumes[^"]*/));
  await worker.wherryOk(printed(status, /wherry backup [^"]*/));
  await eventually(async () =>
    expect((await saved.object()).metadata.annotations).toHaveProperty(['backup.wherry.io/scheduled-by'], 'host2'),
  );
  await plane.wherryOk(['drain', 'host2', '--move-volumes', '--pod-selector=app=saved']);
  await kubectl('uncordon host2');
  await plane.wherryOk(['status']);
});

test('after the removal of the target, the old folder can become the volume again', async () => {
  const last = await new Writer(cluster, 'last').start(plane);
  await plane.wherryOk(last.moveTo(worker));
  await worker.powerOff();
  await kubectl('delete node host2');
  expect(await plane.wherryFails(['volume', 'prune', 'last'])).toContain('host1 may have its last copy');
  await plane.wherryOk(printed(await why('pvc/last'), /wherry volume move .*--use-existing/));
  await last.expectOn(plane);
  expect(await listed(last)).toBe('Bound host1');
});
