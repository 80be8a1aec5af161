// These tests run in order, and each moves the volumes back. One failure hits a move at each of its steps at once.
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Cluster } from '../../harness/hosts/cluster.ts';
import { makeClusterWithOwnDisks } from '../../harness/hosts/own-disks.ts';
import { healthy, pidOf, type Daemon } from '../../harness/hosts/daemons.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { startHosts } from '../../harness/hosts/hosts.ts';
import { isSoak } from '../../harness/soak.ts';
import { eventually } from '../../harness/wait.ts';
import { points, runUntil } from './gate.ts';
import { Writer } from '../../harness/hosts/writer.ts';

type Run = Awaited<ReturnType<typeof runUntil>>;

let cluster: Cluster;
let from: Host;
let to: Host;
let writers: Writer[];

/** These rules stall each new connection to the apiserver after a megabyte, so that a copy stays in its middle. */
const stallRules = [
  'OUTPUT -p tcp --dport 6443 --syn -j CONNMARK --set-mark 7',
  'INPUT -m connmark --mark 7 -m connbytes --connbytes 1000000: --connbytes-dir reply --connbytes-mode bytes -j DROP',
];
const changeRules = (verb: string) => stallRules.map((rule) => `iptables -t mangle ${verb} ${rule}`).join(';');

async function kill(daemon: Daemon): Promise<void> {
  process.kill(await pidOf(daemon), 'SIGKILL');
}

const failures: Record<string, { cause(runs: Run[]): unknown; repair?(): Promise<unknown> }> = {
  'kill -9 of the command': { cause: (runs) => runs.map(({ child }) => child.kill('SIGKILL')) },
  "kill -9 of the source's kubelet": { cause: () => kill({ host: from, name: 'kubelet' }) },
  'kill -9 of the apiserver': { cause: () => kill({ host: cluster.first, name: 'apiserver' }) },
  'a power cut of the target': { cause: () => to.powerOff(), repair: () => to.reboot() },
  ...(isSoak && {
    "kill -9 of the target's kubelet": { cause: () => kill({ host: to, name: 'kubelet' }) },
    'a power cut of the source': { cause: () => from.powerOff(), repair: () => from.reboot() },
  }),
};

beforeAll(async () => {
  cluster = await makeClusterWithOwnDisks(await startHosts(3));
  [from, to] = cluster.workers as [Host, Host];
  writers = await Promise.all(Object.keys(points).map((name) => new Writer(cluster, name).start(from)));
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await cluster?.hosts[Symbol.asyncDispose]();
});

test.for(Object.entries(failures))('a second run ends a move after %s', async ([, { cause, repair }]) => {
  const runs = await Promise.all(writers.map((one) => runUntil(cluster.client, one.name as never, one.moveTo(to))));
  await to.ok(['sh', '-ec', `sysctl -w net.netfilter.nf_conntrack_acct=1; ${changeRules('-I')}`]);
  const copying = new Map<Writer, string>();
  for (const [index, writer] of writers.entries()) {
    if (!writer.name.endsWith('-copy')) continue;
    const name = `a-${Date.now()}`;
    copying.set(writer, await writer.sh(from, `rm -f a-*; head -c 3M /dev/urandom > ${name}; sha256sum a-*`));
    runs[index]!.open();
    await eventually('the copy has begun', () => to.ok(['test', '-s', `${writer.path}.incoming/data/${name}`]));
  }

  await cause(runs);
  for (const { child, open } of runs) if (!child.killed) open();
  await repair?.();
  // A reboot has removed the rules already.
  await to.run(['sh', '-c', changeRules('-D')]);
  const codes = await Promise.all(runs.map(({ exited }) => exited));
  expect(codes.filter((code) => code !== 0).length).toBeGreaterThanOrEqual(copying.size);
  for (const { output } of runs.filter((_, index) => codes[index] === 1))
    expect(output()).toMatch(/run the same command again|The move was cancelled/);
  await healthy({ host: cluster.first, name: 'apiserver' });
  for (const host of [from, to]) await healthy({ host, name: 'kubelet' });
  await cluster.first.kubectl(['wait', '--for=condition=Ready', 'nodes', '--all', '--timeout=2m']);

  await Promise.all(writers.map((writer) => cluster.first.wherryOk(writer.moveTo(to))));
  for (const writer of writers) await writer.expectMoved(from, to);
  for (const [writer, checksum] of copying) expect(await writer.sh(to, 'sha256sum a-*')).toBe(checksum);
  expect(await cluster.first.kubectl(['get', 'pv,pvc,events'])).not.toMatch(/\.replacement|Lost/);
  [from, to] = [to, from];
});
