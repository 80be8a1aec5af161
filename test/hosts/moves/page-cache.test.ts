// These tests run in order, and each moves the volumes to the other host. The power cuts lose the page cache.
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Cluster } from '../../harness/hosts/cluster.ts';
import { healthy } from '../../harness/hosts/daemons.ts';
import type { Host } from '../../harness/hosts/host.ts';
import type { Hosts } from '../../harness/hosts/hosts.ts';
import { makeClusterWithOwnDisks } from '../../harness/hosts/own-disks.ts';
import { cutPower, type Loss, removeHosts, startHostsOnLoopDisks } from '../../harness/hosts/power-cuts.ts';
import { runUntil } from './gate.ts';
import { Writer } from '../../harness/hosts/writer.ts';

const points = ['last-copy', 'activation', 'new-object'] as const;
let hosts: Hosts;
let cluster: Cluster;
let plane: Host;
let worker: Host;
let writers: Writer[];

beforeAll(async () => {
  hosts = await startHostsOnLoopDisks(2);
  cluster = await makeClusterWithOwnDisks(hosts);
  [plane, worker] = hosts.all as [Host, Host];
  await plane.kubectl(['taint', 'node', plane.name, 'node-role.kubernetes.io/control-plane-']);
  writers = await Promise.all(points.map((name) => new Writer(cluster, name).start(plane)));
  for (const writer of writers) await writer.sh(plane, 'sync --file-system .');
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await removeHosts(hosts);
});

test('a second run ends a move after a power cut of both hosts', async () => {
  const runs = await Promise.all(
    points.map((point, index) => runUntil(cluster.client, point, writers[index]!.moveTo(worker))),
  );
  for (const { child } of runs) child.kill('SIGKILL');
  await cutBothHosts('empty files');
  await Promise.all(writers.map((writer) => plane.wherryOk(writer.moveTo(worker))));
  for (const writer of writers) await writer.expectMoved(plane, worker);
});

test('a finished move survives a power cut of both hosts', async () => {
  const writer = writers[0]!;
  await plane.wherryOk(writer.moveTo(plane));
  // The new pod does not flush its own lines, so they may be lost.
  const moved = await writer.sh(plane, `sed '/${worker.name} end/q' log`);
  await cutBothHosts('missing files');
  await writer.expectOn(plane);
  expect((await writer.sh(plane, 'cat log')).slice(0, moved.length)).toBe(moved);
  expect(await writer.folders(worker)).toEqual([expect.stringMatching(/^\.old-/)]);
});

async function cutBothHosts(loss: Loss): Promise<void> {
  await cutPower(hosts.all, loss);
  await healthy({ host: plane, name: 'apiserver' });
  for (const host of hosts.all) {
    const hasBooted = `--for=jsonpath={.status.nodeInfo.bootID}=${host.read('/proc/sys/kernel/random/boot_id')}`;
    for (const condition of [hasBooted, '--for=condition=Ready'])
      await plane.kubectl(['wait', condition, `node/${host.name}`, '--timeout=2m']);
  }
}
