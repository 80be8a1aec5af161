// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import type { Node, Pod } from '@wherry/api';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { loadPeerImage } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { HttpLoad } from '../../harness/hosts/load.ts';
import { Agent, controlPort, peerPod, peerSpec } from '../../harness/hosts/peers.ts';
import { type RebootingHosts, startRebootingHosts } from '../../harness/hosts/rebooting-hosts.ts';
import type { Owner } from '../../harness/hosts/ssh-hosts.ts';
import { wherry } from '../../harness/programs.ts';
import { start } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const maxGapMs = 5_000;
const lastTwo = ['host2', 'host3'];
let lab: RebootingHosts;
let owner: Owner;
let host2: Host;
let host3: Host;
let url: string;

beforeAll(async () => {
  lab = await startRebootingHosts();
  owner = lab.owner;
  [, host2, host3] = lab.hosts.all as [Host, Host, Host];
  await loadPeerImage(lab.hosts.all);
  await owner.kubectl(['taint', 'nodes', '--all', 'node-role.kubernetes.io/control-plane-']);
  const address = lab.hosts.fabric.address(100);
  url = `http://${address}/ready`;
  await owner.kubectl(['-nkube-system', 'create', 'configmap', 'load-balancer', `--from-literal=addresses=${address}`]);
  await owner.kubectl(['create', 'service', 'loadbalancer', 'web', `--tcp=80:${controlPort}`]);
  // Both replicas, and the volume, are on host1.
  await owner.kubectl(['cordon', 'host2', 'host3']);
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  await create({ kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: claim });
  await deploy('web', 2, {});
  await deploy('database', 1, { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] });
  await owner.kubectl(['uncordon', 'host2', 'host3']);
  await deploy('printer', 1, { nodeSelector: { 'kubernetes.io/hostname': 'host3' } });
});
beforeEach(() => void lab.boots.splice(0));
afterAll(() => lab?.[Symbol.asyncDispose]());

const create = (object: object) =>
  owner.kubectl(['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', ...object }));

async function deploy(name: string, replicas: number, more: Partial<Pod['spec']>): Promise<void> {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { ...peerSpec(), ...more } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  await create({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec });
  await owner.kubectl(['rollout', 'status', `deployment/${name}`]);
}

/** Returns the cordons and the annotations of the command, by node. Nodes without any are left out. */
async function traces(): Promise<Record<string, string>> {
  const { items } = JSON.parse(await owner.kubectl(['get', 'nodes', '--output=json'])) as { items: Node[] };
  const entries = items.map(({ metadata: { name, annotations = {} }, spec }) => {
    const words = [spec.unschedulable && 'cordoned', annotations['wherry.io/cordoned-by'] && 'held'];
    return [name, [...words, annotations['wherry.io/reboot'] && 'marked'].filter(Boolean).join(', ')] as const;
  });
  return Object.fromEntries(entries.filter(([, text]) => text !== ''));
}

async function reboot(expectedCode: number, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await owner.reboot(...args);
  console.log(`wherry hosts reboot ${args.join(' ')}\n${stdout}${stderr}`);
  expect(code, stderr).toBe(expectedCode);
  return stdout + stderr;
}

test('the plan lists the pods that must wait for their node', async () => {
  const plan = await reboot(0, '--dry-run');
  expect(plan.match(/ reboot /g)).toHaveLength(3);
  expect(plan).toMatch(/^host1 +default\/database-\S+ +the data of the claim default\/data is on this node$/m);
  expect(plan).toMatch(/^host3 +default\/printer-\S+ +host1, host2: its nodeSelector requires \S.*=host3$/m);
  expect(plan).not.toMatch(/web-|cluster-dns/);
  expect(await traces()).toEqual({});
});

test('a pod without a controller on the last host keeps all hosts from rebooting', async () => {
  await create({ kind: 'Pod', ...peerPod({ name: 'alone', node: 'host3' }) });
  expect(await reboot(1)).toMatch(/^error: host3: no controller would create these pods again: default\/alone;.*\n$/);
  expect(await traces()).toEqual({});
  await owner.kubectl(['delete', 'pod', 'alone']);
});

test('a budget that forbids an eviction stops the run, and the node is uncordoned', async () => {
  await owner.kubectl(['create', 'poddisruptionbudget', 'web', '--selector=app=web', '--min-available=2']);
  expect(await reboot(1, '--drain-timeout=2s')).toMatch(/default\/web-\S+ was not evicted: .*disruption budget/);
  expect(await traces()).toEqual({ host1: 'marked' });
  expect(lab.boots).toEqual([]);
  await owner.kubectl(['delete', 'poddisruptionbudget', 'web']);
});

test('all hosts reboot in turn, and a Service with two replicas has no long gap', async () => {
  await using outside = await Agent.on(lab.hosts.outside);
  await eventually(async () => expect(await outside.http(url, 2_000)).toMatch(/^200 /));
  // A connection to a pod that has just ended gets no answer. A long wait for it would hide that the Service works.
  await using client = new HttpLoad(outside, url, 1_000).start();
  await eventually(() => client.answeredMs.length > 0);
  await reboot(0);
  const endMs = performance.now();
  await eventually(() => client.answeredSince(endMs) > 0);
  const { longestGapMs, failures, answeredMs } = client;
  console.log(`longest gap: ${Math.round(longestGapMs)} ms; ${answeredMs.length} answers; failures:`, failures);
  expect(longestGapMs).toBeLessThan(maxGapMs);
  expect(lab.boots).toEqual(['host1', 'host2', 'host3']);
  expect(await traces()).toEqual({});
  await owner.kubectl(['wait', '--for=condition=Available', 'deployments', '--all', '--timeout=0']);
});

test('--if-required reboots only the host that asks for it, and its node has the annotation also without a drain', async () => {
  expect(await reboot(0, '--if-required')).toContain('No host needs a reboot.');
  await host2.ok(['touch', '/run/reboot-required']);
  await owner.kubectl(['cordon', 'host1', 'host3']);
  lab.keepOff(host2);
  const output = reboot(0, '--if-required');
  await eventually(() => host2.systemd!.hasEnded);
  expect(await traces()).toEqual({ host1: 'cordoned', host2: 'held, marked', host3: 'cordoned' });
  lab.letBoot(host2);
  expect(await output).toContain('drain host2: skipped, because no other node is ready and schedulable');
  expect(lab.boots).toEqual(['host2']);
  expect(await traces()).toEqual({ host1: 'cordoned', host3: 'cordoned' });
  await owner.kubectl(['uncordon', 'host1', 'host3']);
});

test('--if-required tells the answer of needs-restarting from its failure', async () => {
  const program = '/usr/local/bin/needs-restarting';
  const answer = (text: string) =>
    host3.ok(['sh', '-c', 'cat > "$0"; chmod +x "$0"', program], { input: `#!/bin/sh\necho ${text}\nexit 1\n` });
  await answer('Reboot is required to fully utilize these updates.');
  expect((await reboot(0, '--if-required', '--dry-run')).match(/^\S+(?= +\S+ +reboot )/gm)).toEqual(['host3']);
  await answer('rpmdb open failed');
  expect(await reboot(1, '--if-required')).toBe('error: host3: needs-restarting has failed: rpmdb open failed\n');
  await host3.ok(['rm', program]);
});

test('an interrupted run stops again at a host that does not return', async () => {
  lab.keepOff(host2);
  const killed = start('setsid', [wherry, ...owner.argsOf('reboot'), ...lastTwo]);
  await eventually(() => killed.child.exitCode !== null || host2.systemd!.hasEnded, 600_000);
  expect(killed.child.exitCode, killed.output()).toBeNull();
  process.kill(-killed.child.pid!, 'SIGKILL');
  await eventually(() => !host2.virtual.isOn);
  expect(await reboot(1, ...lastTwo, '--return-timeout=1s')).toMatch(
    /error: host2: cannot log in[^]*have stopped at host2/,
  );
  expect(lab.boots).toEqual([]);
  expect(await traces()).toEqual({ host2: 'cordoned, held, marked' });
});

test('no other control plane reboots while one is down', async () => {
  expect(await reboot(1, 'host3')).toMatch(/^error: host3: the store would lose its quorum .*\(host2: .*\n$/);
  expect(await traces()).not.toHaveProperty('host3');
});

test('the same command continues with the hosts that are not done, and the cordon of the owner stays', async () => {
  await owner.kubectl(['cordon', 'host3']);
  lab.letBoot(host2);
  await eventually(() => owner.ssh('host2', 'true'));
  expect(await reboot(0, ...lastTwo)).toContain('these pods wait until you uncordon it: default/printer-');
  expect(lab.boots).toEqual(['host2', 'host3']);
  expect(await traces()).toEqual({ host3: 'cordoned' });
  await owner.kubectl(['uncordon', 'host3']);
  expect((await reboot(0, '--dry-run')).match(/ reboot /g)).toHaveLength(3);
});
