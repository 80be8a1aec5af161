// Three packaged control planes of a release, with moved volumes, HTTPS and backups, are upgraded under load.
// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { lastBackupOf, nodes, type Pod, pods } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster, loadPeerImage } from '../../harness/hosts/cluster.ts';
import { type Host, thisCheckout } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { HttpsLoad, type Load, WriteLoad } from '../../harness/hosts/load.ts';
import { peerImage } from '../../harness/hosts/peers.ts';
import { buildTarball, Owner } from '../../harness/hosts/ssh-hosts.ts';
import { loadTraefikImage } from '../../harness/hosts/traefik.ts';
import { Writer } from '../../harness/hosts/writer.ts';
import { type Authority, DnsServer, type Site, startAuthority, visitSite } from '../../harness/network/acme.ts';
import { releasedVersion } from '../../harness/released.ts';
import { eventually } from '../../harness/wait.ts';

const slowMs = 400_000;
const backupFiles = '/var/lib/wherry/backups/wherry-*.backup';
const description = {
  cluster: { backup: { interval: '1m', retention: 100 } },
  fields: { host1: { hostBackup: { volumes: true } }, host2: { hostBackup: { volumes: true } } },
};

interface Period {
  readonly startMs: number;
  readonly endMs: number;
}

let hosts: Hosts;
let host1: Host;
let host2: Host;
let host3: Host;
let owner: Owner;
let cluster: Cluster;
let dns: DnsServer;
let authority: Authority;
/** This volume moves to host2, which backs up volumes. */
let saved: Writer;
/** This volume moves to host3, which backs up no volumes. */
let unsaved: Writer;
let before: Awaited<ReturnType<typeof observe>>;
let writes: WriteLoad;
let visitors: HttpsLoad[] = [];
let upgradedAtMs: number;
let traefikRollout: Period;

const kubectl = (line: string) => owner.kubectl(line.split(' '));
/** Runs the `wherry` that the tarball has installed on a host. */
const wherry = ({ name }: Host, line: string) => owner.ssh(name, `sudo wherry ${line} 2>&1`);
const siteOn = ({ address }: Host): Site => ({ name: 'www', address, rootFile: authority.rootFile });

beforeAll(async () => {
  await installRelease();
  await Promise.all([serveSite(), moveVolumes()]);
  before = await observe();
  await upgradeUnderLoad();
});
afterAll(async () => {
  for (const part of [...visitors, writes, authority, dns, cluster, hosts]) await part?.[Symbol.asyncDispose]();
});

test('all hosts run the new version', async () => {
  expect((await owner.applyOk('--dry-run')).match(/ none /g)).toHaveLength(3);
  for (const version of await readVersions()) expect(before.versions).not.toContain(version);
});

test('every write was acknowledged, and exists', async () => {
  expect(writes.failures).toEqual([]);
  expect(await writes.lost()).toEqual([]);
});

test("the application's containers have not restarted", async () => {
  expect(before.containers).toHaveLength(3);
  expect(await readContainers()).toEqual(before.containers);
});

test('the moved volumes have all their files, and every line that their pods have written', async () => {
  await expectWhole(saved, host2);
  await expectWhole(unsaved, host3);
});

// The pods of 0.4.0 have no preStop hook, so they close their ports while kube-proxy still sends connections to them.
test("no HTTPS request has failed, except while the release's pods of Traefik were replaced", () => {
  const isUnexpected = (failure: string) => {
    const atMs = Date.parse(failure.split(' ')[0]!);
    return atMs < traefikRollout.startMs || atMs > traefikRollout.endMs || /certificate|status/.test(failure);
  };
  expect(visitors.flatMap(({ failures }) => failures).filter(isUnexpected)).toEqual([]);
});

test('the site keeps its certificate, without a new order', async () => {
  for (const { serials } of visitors) expect([...serials]).toEqual([before.serial]);
  // The command returns after the pod has planned its orders, so a needless one would exist by then.
  await wherry(host1, 'addon enable ingress --timeout=5m');
  for (const host of hosts.all) expect(await visitSite(siteOn(host))).toBe(before.serial);
  expect(authority.countOrders()).toBe(1);
});

test("the new version's pods of Traefik are replaced without a failed request", async () => {
  const oldPods = await waitForTraefik();
  await startVisitors();
  await kubectl('-n kube-system rollout restart deployment traefik');
  await waitForRollout(oldPods);
  await stopAndReport(visitors);
  expect(visitors.flatMap(({ failures }) => failures)).toEqual([]);
});

test('status reports the volume that has lost its backups by the move, and the printed commands repair that', async () => {
  const status = await owner.ssh('host1', '! sudo wherry status 2>&1');
  expect(status).toContain('the scheduled backups of default/unsaved have ended with the move to host3');
  const [, ...commands] = /on host3, run "wherry (.+?)" and "wherry (.+?)"/.exec(status)!;
  for (const command of commands) await wherry(host3, command);
  await expectBackupHasVolume(unsaved, host3);
  for (const host of hosts.all) await eventually(() => wherry(host, 'status'));
});

test('the schedule makes a new backup that has the moved volume', () => expectBackupHasVolume(saved, host2));

test('the old backups are unchanged, and the new version verifies them', async () => {
  for (const { host, checksums } of before.backups) {
    await host.ok(['sha256sum', '--check'], { input: checksums });
    for (const file of checksums.match(/\/\S+/g)!) await wherry(host, `etcd snapshot status ${file}`);
  }
});

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all, 'since the upgrade'));

test('the new version restores the moved volume and the store from an old backup', async () => {
  await kubectl('delete deployment saved --cascade=foreground');
  await saved.sh(host2, 'rm -r files log');
  await eventually(() => wherry(host2, `restore --volumes --claim=default/saved --overwrite ${before.backupOfSaved}`));
  expect(await saved.sh(host2, 'cat log')).toBe(await readLogInBackup(saved, host2, before.backupOfSaved));

  for (const host of [host1, host3]) await wherry(host, 'stop apiserver controller-manager scheduler');
  await wherry(host2, `restore --in-place ${before.backupOfSaved}`);
  for (const host of [host1, host3]) await wherry(host, `recover --from=${host2.address}`);
  expect(await writes.lost()).toHaveLength(writes.acknowledged.size);
  await saved.expectMoved(host1, host2);
  for (const host of hosts.all) expect(await eventually(() => visitSite(siteOn(host)))).toBe(before.serial);
});

async function installRelease(): Promise<void> {
  const released = releasedVersion();
  hosts = await startHosts(3);
  [host1, host2, host3] = hosts.all as [Host, Host, Host];
  dns = new DnsServer(hosts.folder, hosts.fabric.address(254));
  await dns.serve({ www: host1.address });
  for (const host of hosts.all) await host.ok(['sh', '-c', `echo nameserver ${dns.address} > /etc/resolv.conf`]);
  owner = new Owner(hosts);
  owner.installation = released;
  const [tarball] = await Promise.all([
    buildTarball(released.root),
    owner.setUp(),
    loadPeerImage(hosts.all),
    ...hosts.all.map(loadTraefikImage),
  ]);
  owner.describe(tarball, description);
  await owner.applyOk();
  cluster = new Cluster(hosts, 3, owner.file('admin.kubeconfig'));
  await kubectl('taint nodes --all node-role.kubernetes.io/control-plane-');
}

async function serveSite(): Promise<void> {
  authority = await startAuthority(hosts.folder, dns);
  const server = 'http.createServer((_,response)=>response.end()).listen(80)';
  await kubectl(`run web --image=${peerImage} --port=80 --expose --command -- node -e ${server}`);
  await kubectl('create ingress www --rule=www.example.com/*=web:80');
  await wherry(host1, `addon enable ingress --timeout=5m --acme-email=owner@example.com ${authority.flags.join(' ')}`);
  await waitForTraefik();
  for (const host of hosts.all) await eventually(() => visitSite(siteOn(host)), slowMs);
}

async function moveVolumes(): Promise<void> {
  saved = await new Writer(cluster, 'saved').start(host1);
  unsaved = await new Writer(cluster, 'unsaved').start(host1);
  await backUpNow(host1);
  await waitForBackup(unsaved, host1, 0);
  await wherry(host1, 'volume move saved --to=host2');
  await wherry(host1, 'volume move unsaved --to=host3');
  await saved.expectMoved(host1, host2);
  await unsaved.expectMoved(host1, host3);
}

/** Makes a backup on each host, and returns the state that the tests compare with. */
async function observe() {
  const startedMs = Date.now();
  const backups = [];
  for (const host of hosts.all) {
    await backUpNow(host);
    backups.push({ host, checksums: await host.ok(['sh', '-c', `sha256sum ${backupFiles}`]) });
  }
  return {
    backups,
    backupOfSaved: await waitForBackup(saved, host2, startedMs),
    containers: await readContainers(),
    serial: await visitSite(siteOn(host1)),
    versions: await readVersions(),
  };
}

/** Upgrades as in docs/hosts-file.md. */
async function upgradeUnderLoad(): Promise<void> {
  owner.installation = thisCheckout;
  owner.describe(await buildTarball(), description);
  const oldPods = await waitForTraefik();
  writes = new WriteLoad(cluster.configFrom(0), 'written', { objectCount: Infinity }).start();
  await startVisitors();
  [traefikRollout] = await Promise.all([waitForRollout(oldPods), owner.applyOk().then(console.log)]);
  upgradedAtMs = Date.now();
  await stopAndReport([writes, ...visitors]);
}

async function startVisitors(): Promise<void> {
  visitors = hosts.all.map((host) => new HttpsLoad(siteOn(host)).start());
  await waitForAnswers(visitors);
}

async function waitForAnswers(loads: readonly Load[]): Promise<void> {
  const sinceMs = performance.now();
  await eventually('each client gets an answer', () => loads.every((load) => load.answeredSince(sinceMs) > 0));
}

async function stopAndReport(loads: readonly Load[]): Promise<void> {
  await waitForAnswers(loads);
  for (const load of loads) {
    await load.stop();
    const figures = `${load.answeredMs.length} answers, longest gap ${load.longestGapMs.toFixed(0)} ms`;
    console.log(`${load.constructor.name}: ${figures}, failures:`, load.failures);
  }
}

function waitForTraefik(): Promise<Pod[]> {
  return cluster.ready('kube-system', 'app.kubernetes.io/name=traefik', 2, slowMs);
}

/** Returns the time from the creation of Traefik's first new pod until no request can go to an old one. */
async function waitForRollout(oldPods: readonly Pod[]): Promise<Period> {
  const oldNames = oldPods.map(({ metadata }) => metadata.name);
  const newPods = await eventually(async () => {
    const ready = await waitForTraefik();
    for (const { metadata } of ready) expect(oldNames).not.toContain(metadata.name);
    for (const host of hosts.all) {
      const targets = (await host.ok(['iptables-save'])).match(/(?<=--to-destination )\S+(?=:8443)/g);
      expect(new Set(targets)).toEqual(new Set(ready.map(({ status }) => status?.podIP)));
    }
    return ready;
  }, slowMs);
  await waitForAnswers(visitors);
  const startMs = Math.min(...newPods.map(({ metadata }) => Date.parse(metadata.creationTimestamp!)));
  return { startMs, endMs: Date.now() };
}

async function readVersions(): Promise<string[]> {
  const { items } = await cluster.client.resource(nodes).list();
  return items.map(({ metadata }) => metadata.annotations!['wherry.io/version']!);
}

async function readContainers(): Promise<object[]> {
  const { items } = await cluster.client.resource(pods).list({ namespace: 'default' });
  return items
    .flatMap(({ status }) => status?.containerStatuses ?? [])
    .map(({ name, containerID, restartCount, state }) => ({ name, containerID, restartCount, state }));
}

/** Expects that the pod still writes, and that its numbered lines since the move have no gap. */
async function expectWhole(writer: Writer, host: Host): Promise<void> {
  await writer.expectMoved(host1, host);
  const readLines = async () => (await writer.sh(host, `grep ^${host.name} log`)).trim().split('\n');
  const lines = await readLines();
  expect(lines).toEqual(lines.map((_, index) => `${host.name} ${index + 1}`));
  await eventually('the pod writes', async () => (await readLines()).length > lines.length);
}

/** The command fails while the timer's backup runs. */
function backUpNow(host: Host): Promise<string> {
  return eventually(() => wherry(host, 'backup --scheduled'));
}

/** Waits until a host reports a backup of the volume, and returns its path. */
function waitForBackup(writer: Writer, { name }: Host, sinceMs: number): Promise<string> {
  const findFile = async () => {
    const backup = lastBackupOf(await writer.object());
    return backup?.node === name && Date.parse(backup.time) >= sinceMs && backup.file;
  };
  return eventually(`${name} has backed up ${writer.name}`, findFile, slowMs);
}

async function expectBackupHasVolume(writer: Writer, host: Host): Promise<void> {
  const file = await waitForBackup(writer, host, upgradedAtMs);
  const log = await readLogInBackup(writer, host, file);
  expect(log).toContain(`${host.name} 1\n`);
  expect(await writer.sh(host, 'cat log')).toContain(log);
}

function readLogInBackup({ volume }: Writer, host: Host, file: string): Promise<string> {
  return host.ok(['sh', '-c', `tar -xOf ${file} volumes/${volume} | tar -xO --wildcards '*log'`]);
}
