// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { mkdirSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadPeerImage } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { peerPod, peerSpec } from '../../harness/hosts/peers.ts';
import { buildTarball, changeTarball, Owner, sudoPassword } from '../../harness/hosts/ssh-hosts.ts';
import { wherry } from '../../harness/programs.ts';
import { start } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

/** The worker only claims to have this architecture. Its tarball has the programs of this machine. */
const other = process.arch === 'x64' ? { arch: 'arm64', machine: 'aarch64' } : { arch: 'amd64', machine: 'x86_64' };
const authority = '/etc/wherry/pki/ca.crt';
let hosts: Hosts;
let owner: Owner;
let worker: Host;
let ownTarball: string;
let otherTarball: string;

beforeAll(async () => {
  [hosts, ownTarball] = await Promise.all([startHosts(2), buildTarball()]);
  otherTarball = await changeTarball(ownTarball, { arch: other.arch, build: 'other' });
  worker = hosts.all[1]!;
  owner = new Owner(hosts);
  await owner.setUp();
  await owner.requirePassword(worker);
  const uname = `#!/bin/sh\nif [ "$1" = -m ]; then echo ${other.machine}; else exec /bin/uname "$@"; fi\n`;
  mkdirSync(worker.virtual.pathOf('/var/lib/local/bin'));
  writeFileSync(worker.virtual.pathOf('/var/lib/local/bin/uname'), uname, { mode: 0o755 });
});
afterAll(() => hosts?.[Symbol.asyncDispose]());

function describeHosts({ maxPods = '50', caFile = authority } = {}): void {
  const host2 = {
    role: 'worker',
    nodeRegistration: { kubeletExtraArgs: { 'max-pods': maxPods } },
    hostBackup: { volumes: true, directory: '/var/lib/copies' },
    registries: {
      configs: { 'registry.test': { tls: { ca_file: caFile }, auth: { username: 'ann', password: 'open-sesame' } } },
    },
  };
  owner.describe([otherTarball, ownTarball], { fields: { host1: { hostBackup: { keys: false } }, host2 } });
}

const get = (object: string, path: string) => owner.kubectl(['get', object, `--output=jsonpath={${path}}`]);
const create = (object: object) => owner.kubectl(['create', '-f', '-'], JSON.stringify(object));
const cordonedNodes = () => get('nodes', '.items[?(@.spec.unschedulable)].metadata.name');
const recordOf = (host: Host): unknown => JSON.parse(host.read('/etc/wherry/host.json'));
const workerVersion = () => worker.ok(['readlink', '/usr/local/lib/wherry/current']);

test('new hosts get the tarball of their architecture, and their settings', async () => {
  describeHosts();
  const output = await owner.applyOk('--install-missing');
  console.log(output);
  expect(await workerVersion()).toContain('-other');
  expect(recordOf(hosts.all[0]!)).not.toHaveProperty('hostBackup');
  expect(recordOf(worker)).toHaveProperty('hostBackup', { volumes: true, directory: '/var/lib/copies' });
  expect(worker.read('/etc/docker/certs.d/registry.test/wherry-ca.crt')).toBe(worker.read(authority));
  expect(worker.read('/var/lib/wherry/kubelet/registry-logins.json')).toContain('open-sesame');
  expect(output + worker.read('/var/log/sudo.log')).not.toContain('open-sesame');
  for (const host of hosts.all) expect(host.read('/var/log/sudo.log')).toContain('/dev/stdin --install-missing');
});

test('a second run does nothing', async () => {
  const { stdout, stderr } = await owner.apply('--update-settings', '--drain');
  expect(stderr).toMatch(/^ {2}warn \S+ contains logins for registries, and other users can read it; .*\n$/);
  expect(stdout.match(/ none /g)).toHaveLength(2);
});

test('a later change of a setting needs --update-settings', async () => {
  describeHosts({ maxPods: '60' });
  expect(await owner.applyOk()).toContain('host2: the file differs in kubelet.max-pods; use --update-settings');
  expect(await get('node/host2', '.status.capacity.pods')).toBe('50');
  console.log(await owner.applyOk('--update-settings'));
  await eventually(async () => expect(await get('node/host2', '.status.capacity.pods')).toBe('60'));
});

test('a host that rejects its registries keeps the earlier ones', async () => {
  describeHosts({ caFile: '/missing.pem' });
  expect((await owner.apply('--update-settings')).stderr).toContain('no certificate was read from /missing.pem');
  expect(worker.read('/etc/wherry/registries.yaml')).toContain(authority);
  expect(await worker.ok(['stat', '--format=%a', '/etc/wherry/registries.yaml'])).toContain('600');
});

test('a pod without a controller stops an upgrade with --drain', async () => {
  otherTarball = await changeTarball(otherTarball, { build: 'next' });
  describeHosts({ maxPods: '60' });
  await loadPeerImage([worker]);
  await create({ apiVersion: 'v1', kind: 'Pod', ...peerPod({ name: 'single', node: 'host2' }) });
  expect((await owner.apply('--drain')).stderr).toContain(
    'no controller would create these pods again: default/single;',
  );
  await owner.kubectl(['delete', 'pod', 'single']);
});

test('a PodDisruptionBudget stops it after the time limit, and the host is as before', async () => {
  const labels = { app: 'web' };
  const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: peerSpec() } };
  await create({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec });
  await owner.kubectl(['create', 'pdb', 'web', '--selector=app=web', '--min-available=1']);
  await owner.kubectl(['rollout', 'status', 'deployment/web']);
  const { stderr } = await owner.apply('--drain', '--drain-timeout=6s');
  console.log(stderr);
  expect(stderr).toMatch(/a PodDisruptionBudget has held back default\/web-\S+\n.*host2, which runs \S+ as before/);
  expect(await cordonedNodes()).toBe('');
  expect(await workerVersion()).toContain('-other');
});

test('the next run continues an interrupted drain, and uncordons the node', async () => {
  const pod = await get('pods', '.items[0].metadata.name');
  const { child, output } = start('setsid', [wherry, ...owner.applyArgs, '--drain', '--sudo-password-stdin']);
  child.stdin!.end(sudoPassword);
  await eventually(async () => expect(await cordonedNodes(), output()).toBe('host2'), 300_000);
  process.kill(-child.pid!, 'SIGKILL');
  await owner.kubectl(['delete', 'pdb', 'web']);
  expect(await owner.applyOk('--drain')).toMatch(/ok +drain host2 \(.*\n +ok +upgrade host2/);
  expect(await cordonedNodes()).toBe('');
  await owner.kubectl(['rollout', 'status', 'deployment/web']);
  expect(await get('pods', '.items[*].metadata.name')).not.toContain(pod);
});

test('a node that the owner has cordoned stays so', async () => {
  await owner.kubectl(['cordon', 'host1']);
  ownTarball = await changeTarball(ownTarball, { build: 'last' });
  describeHosts({ maxPods: '60' });
  expect(await owner.applyOk('--drain')).toMatch(/ok +drain host1 \(.*\n +ok +upgrade host1/);
  expect(await cordonedNodes()).toBe('host1');
});
