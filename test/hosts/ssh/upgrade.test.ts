// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadPeerImage } from '../../harness/hosts/cluster.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { HttpLoad } from '../../harness/hosts/load.ts';
import { Agent, controlPort, peerPod } from '../../harness/hosts/peers.ts';
import { buildTarball, changeTarball, Owner } from '../../harness/hosts/ssh-hosts.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { wherry } from '../../harness/programs.ts';
import { releasedVersion } from '../../harness/released.ts';
import { start } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const released = releasedVersion();
let hosts: Hosts;
let owner: Owner;
let oldTarball: string;
let newTarball: string;
let oldVersion: string;
let outside: Agent;
let clients: HttpLoad[] = [];

beforeAll(async () => {
  [hosts, oldTarball, newTarball] = await Promise.all([startHosts(4), buildTarball(released.root), buildTarball()]);
  owner = new Owner(hosts);
  await owner.setUp();
  owner.describe(oldTarball);
  await owner.applyOk();
  // On a busy machine, the released version builds a tarball that does not know its commit.
  oldVersion = (await readVersions())[0]!;
  await loadPeerImage(hosts.all.slice(3));
  await owner.kubectl(
    ['create', '-f', '-'],
    JSON.stringify({ apiVersion: 'v1', kind: 'Pod', ...peerPod({ name: 'web' }) }),
  );
  await owner.kubectl(['create', 'service', 'nodeport', 'web', `--tcp=80:${controlPort}`, '--node-port=30080']);
  outside = await Agent.on(hosts.outside);
  const urls = hosts.all.map(({ address }) => `http://${address}:30080/ready`);
  for (const url of urls) await eventually(async () => expect(await outside.http(url, 2_000)).toMatch(/^200 /));
  clients = urls.map((url) => new HttpLoad(outside, url).start());
});
afterAll(async () => {
  await Promise.all(clients.map((client) => client.stop()));
  await outside?.[Symbol.asyncDispose]();
  await hosts?.[Symbol.asyncDispose]();
});

async function readVersions(): Promise<string[]> {
  const path = String.raw`{range .items[*]}{.metadata.annotations.wherry\.io/version}{"\n"}{end}`;
  return (await owner.kubectl(['get', 'nodes', `--output=jsonpath=${path}`])).trim().split('\n');
}

async function countOldNodes(): Promise<number> {
  return (await readVersions()).filter((one) => one === oldVersion).length;
}

/** Returns a tarball of this version whose kube-proxy, the last daemon of a host, does not start. */
function brokenTarball(files: { build: string; formats?: string }): Promise<string> {
  const program = "process.exit(process.argv.includes('--check-flags') ? 0 : 1);";
  return changeTarball(newTarball, { 'lib/kube-proxy.mjs': program, ...files });
}

test('an upgrade stops at the first host that fails, and takes it back', async () => {
  owner.describe(await brokenTarball({ build: 'broken' }));
  const { code, stderr } = await owner.apply();
  console.log(stderr);
  expect(stderr).toMatch(/error: host1: kube-proxy[^]*stopped at host1, which runs \S+ as before/);
  expect(stderr).not.toContain('host2');
  expect(code).toBe(1);
  expect(await countOldNodes()).toBe(4);
  await eventually(() => owner.ssh('host1', 'sudo wherry status'));
  owner.describe(oldTarball);
  expect((await owner.applyOk('--dry-run')).match(/ none /g)).toHaveLength(4);
});

test('a host is not taken back to a version that has other formats', async () => {
  owner.describe(await brokenTarball({ build: 'later', formats: 'store=99' }));
  expect((await owner.apply()).stderr).toContain('stopped at host1, which keeps the new version');
  await eventually(async () => expect(await countOldNodes()).toBe(3));
});

test('the same command takes a backup and upgrades all hosts, control planes first, also if it is interrupted', async () => {
  owner.describe(newTarball);
  const killed = start('setsid', [wherry, ...owner.applyArgs]);
  const hasReachedWorker = () => / upgrade$/m.test(hosts.all[3]!.read('/var/log/sudo.log'));
  await eventually(() => killed.child.exitCode !== null || hasReachedWorker(), 900_000);
  expect(killed.child.exitCode, killed.output()).toBeNull();
  process.kill(-killed.child.pid!, 'SIGKILL');
  const output = killed.output() + (await owner.applyOk());
  console.log(output);
  const steps = output.match(/(?<=ok +)(backup|upgrade host\d)/g)!.join(', ');
  expect(steps).toBe('backup, upgrade host1, upgrade host2, upgrade host3, backup, upgrade host4');
  await owner.ssh('host1', `sudo wherry etcd snapshot status ${/\S+\.backup/.exec(output)![0]}`);
  expect(await countOldNodes()).toBe(0);
  for (const { name } of hosts.all) await eventually(() => owner.ssh(name, 'sudo wherry status'));
  expect((await owner.applyOk('--dry-run')).match(/ none /g)).toHaveLength(4);
});

test('the Service has answered every request on every host', () => {
  expect(clients.flatMap(({ failures }) => failures)).toEqual([]);
  for (const { answeredMs } of clients) expect(answeredMs.length).toBeGreaterThan(10);
});

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all, 'since the upgrade'));
