// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { wherry } from '../../harness/programs.ts';
import { start } from '../../harness/run.ts';
import { Cluster, loadPeerImage } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { type JoinLines, joinLines } from '../../harness/hosts/join-lines.ts';
import { Space } from '../../harness/hosts/space.ts';
import { type Traces, tracesOf } from '../../harness/hosts/traces.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { isSoak } from '../../harness/soak.ts';
import { eventually } from '../../harness/wait.ts';

/** A cluster on hosts of its own, which join and leave it. */
let hosts: Hosts;
let [first, second, third]: Host[] = [];
let lines: JoinLines;
let untouched: Traces;
let untouchedFirst: Traces;
beforeAll(async () => {
  hosts = await startHosts(3);
  [first, second, third] = hosts.all as [Host, Host, Host];
  untouched = await tracesOf(third);
  untouchedFirst = await tracesOf(first);
  const init = ['init', ...first.flags, '--upload-certs', '--pod-network-backend=host-gw'];
  lines = joinLines(await first.wherryOk(init));
});
afterAll(async () => {
  await hosts?.[Symbol.asyncDispose]();
});

const nodesSeenBy = async (host: Host): Promise<string[]> =>
  (await host.kubectl(['get', 'nodes', '-o', 'name'])).trim().split('\n').toSorted();

/** Runs a command that must fail with a single line of output and change nothing on the host. */
async function refused(host: Host, args: readonly string[], words: string | RegExp): Promise<void> {
  const before = await tracesOf(host);
  const { code, stdout, stderr } = await host.wherry(args);
  expect(code, stderr).not.toBe(0);
  expect(stdout).toBe('');
  const said = stderr.split('\n').filter((line) => line !== '' && !/^ {2}(ok|warn|FAIL) /.test(line));
  expect(said).toHaveLength(1);
  expect(said[0]).toMatch(words);
  expect(await tracesOf(host)).toEqual(before);
}

/** Replaces the value of a flag. */
const lineWith = (line: readonly string[], flag: string, change: (value: string) => string): string[] =>
  line.map((word, index) => (line[index - 1] === flag ? change(word) : word));

describe('init and join reject with a single line, and change nothing', () => {
  const hash = '--discovery-token-ca-cert-hash';
  const join3 = (...more: string[]): string[] => [...lines.worker, ...third!.flags, ...more];

  test('the CA hash of another cluster', () =>
    refused(
      third!,
      [...lineWith(lines.worker, hash, () => `sha256:${'0'.repeat(64)}`), ...third!.flags],
      /is not pinned.*Check --disc/,
    ));

  // These tests wait for timeouts, so they run at the same time on separate hosts.
  test.concurrent('an address without a server', async () => {
    const [, , ...rest] = lines.worker;
    await refused(
      second!,
      ['join', `${first!.address}:1`, ...rest, ...second!.flags],
      /cluster-info ConfigMap: .*Check the address/,
    );
  });

  test.concurrent('an unknown token, a token with a wrong secret, and an expired token', async () => {
    const withToken = (change: (token: string) => string): string[] => [
      ...lineWith(lines.worker, '--token', change),
      ...third!.flags,
    ];
    await refused(
      third!,
      withToken(() => 'zzzzzz.0123456789abcdef'),
      /token is invalid for this cluster or it has expired.*wherry token create/,
    );
    await refused(
      third!,
      withToken((token) => `${token.slice(0, 7)}0123456789abcdef`),
      'failed to verify JWS signature',
    );
    const expired = (await first!.wherryOk(['token', 'create', '--ttl=1s'])).trim();
    await eventually('the token is gone', async () => !(await first!.wherryOk(['token', 'list'])).includes(expired));
    await refused(
      third!,
      withToken(() => expired),
      'it has expired',
    );
  });

  test('the node name of another host', () =>
    refused(third!, join3('--node-name=host1'), /"host1" and status "Ready" already exists.*--node-name/));

  test('a wrong certificate key, or none', async () => {
    const key = '--certificate-key';
    await refused(
      third!,
      [...lineWith(lines.controlPlane, key, () => '0'.repeat(64)), ...third!.flags],
      'error decrypting secret data',
    );
    await refused(third!, join3('--control-plane'), /needs the cluster's certificates.*--certificate-key/);
  });

  test('a host without Docker', () =>
    refused(
      third!,
      join3('--container-runtime-endpoint=unix:///nowhere.sock'),
      /no Docker engine answers on unix:\/\/\/nowhere.sock/,
    ));

  test('a port that is in use', async () => {
    const listen = "require('net').createServer().listen(10250, () => console.log('listening'))";
    const [program, ...args] = [...third!.enter, process.execPath, '-e', listen];
    const other = start(program as string, args);
    try {
      await eventually('somebody listens', async () => other.output().includes('listening'));
      await refused(third!, join3(), /port 10250 is in use by .*; stop/);
      await refused(third!, ['init', ...third!.flags], /port 10250 is in use/);
    } finally {
      other.child.kill('SIGKILL');
      await other.exited;
    }
  });

  test('CIDR ranges that overlap with each other or with a network of the host', async () => {
    const init = (...more: string[]): string[] => ['init', ...third!.flags, ...more];
    await refused(
      third!,
      init('--pod-network-cidr=10.0.0.0/8'),
      '--pod-network-cidr 10.0.0.0/8 and --service-cidr 10.96.0.0/16 overlap',
    );
    await refused(third!, init('--service-cidr=198.19.0.0/16'), /is in the CIDR range of pods or Services; choose/);
    await third!.ok(['ip', 'link', 'add', 'other', 'up', 'type', 'bridge']);
    await third!.ok(['ip', 'address', 'add', '10.244.9.1/24', 'dev', 'other']);
    await refused(third!, init(), '--pod-network-cidr 10.244.0.0/16 overlaps with 10.244.9.1/24 of other on this host');
    await refused(third!, join3(), /10.244.0.0\/16 overlaps with 10.244.9.1\/24/);
    await third!.ok(['ip', 'link', 'delete', 'other']);
  });

  test('an invalid configuration file', async () => {
    const file = join(hosts.folder, 'broken.yaml');
    for (const [text, words] of [
      ['apiVersion: wherry.io/v1\nkind: ClusterConfiguration\nnetworkng: {}\n', 'unknown field "networkng"'],
      ['kind: [', 'broken.yaml: '],
      ['apiVersion: v1\nkind: Pod\n', 'apiVersion must be wherry.io/v1'],
    ] as const) {
      writeFileSync(file, text);
      await refused(third!, ['init', ...third!.flags, `--config=${file}`], words);
    }
  });

  test('a host that already belongs to a cluster', async () => {
    const words = 'this host already belongs to a cluster, as control-plane host1; run "wherry reset" first';
    await refused(first!, ['init', ...first!.flags], words);
    await refused(first!, [...lines.worker, ...first!.flags], words);
  });
});

describe('after a crash', () => {
  /** Kills the command when it has reported that this step is done. */
  async function killedAfter(host: Host, args: readonly string[], step: string): Promise<void> {
    const [program, ...rest] = [...host.enter, wherry, ...args, ...host.flags, `--home=${host.home}`];
    const begun = start(program as string, rest);
    await eventually(`${step} is done`, async () => begun.output().includes(`ok   ${step}`));
    begun.child.kill('SIGKILL');
    await begun.exited;
  }

  test.each(isSoak ? ['certificates and kubeconfigs', 'apiserver', 'kubelet'] : ['apiserver'])(
    'a join of a control plane that was killed after %s can be repeated, and reset removes everything',
    async (step) => {
      await killedAfter(third!, lines.controlPlane, step);
      await third!.wherryOk([...lines.controlPlane, ...third!.flags]);
      expect(await nodesSeenBy(third!)).toEqual(['node/host1', 'node/host3']);
      await third!.wherryOk(['reset', '--force']);
      expect(await tracesOf(third!)).toEqual(untouched);
      expect(await first!.wherryOk(['etcd', 'member', 'list'])).not.toContain('host3');
    },
  );

  test('a join that was killed can be reset without repeating it', async () => {
    await killedAfter(third!, lines.controlPlane, 'apiserver');
    await third!.wherryOk(['reset', '--force']);
    expect(await tracesOf(third!)).toEqual(untouched);
    await killedAfter(third!, lines.worker, 'kubelet');
    await third!.wherryOk(['reset', '--force']);
    expect(await tracesOf(third!)).toEqual(untouched);
  });

  test('an init that was killed can be repeated, and the cluster ends with the reset of its last host', async () => {
    await killedAfter(third!, ['init'], 'apiserver');
    await third!.wherryOk(['init', ...third!.flags]);
    expect(await nodesSeenBy(third!)).toEqual(['node/host3']);
    await third!.wherryOk(['reset', '--force']);
    expect(await tracesOf(third!)).toEqual(untouched);
  });
});

test('the first control plane leaves the cluster, which continues without it, and joins again like any other', async () => {
  await first!.kubectl(['delete', 'node', 'host3', '--ignore-not-found']);
  await Promise.all([second, third].map((host) => host!.wherryOk([...lines.controlPlane, ...host!.flags])));
  await first!.wherryOk(['reset', '--force']);
  expect(await second!.wherryOk(['etcd', 'member', 'list'])).not.toContain('host1');
  await second!.kubectl(['create', 'configmap', 'written-without-the-first']);
  const line = lines.controlPlane.map((word) => word.replace(first!.address, second!.address));
  // The host may have been the leader of the controller that signs cluster-info. Another one takes over when its lease
  // ends.
  await eventually('it is let in', async () => (await first!.wherry([...line, ...first!.flags])).code === 0);
  expect(await first!.kubectl(['get', 'configmap', 'written-without-the-first', '-o', 'name'])).toContain('configmap/');
  const info = await first!.kubectl(['get', 'configmap', 'cluster-info', '-n', 'kube-public', '-o', 'yaml']);
  for (const host of hosts.all) expect(info).toContain(`https://${host.address}:6443`);
});

test('pods on different hosts reach one another by routes, without a tunnel', async () => {
  await loadPeerImage(hosts.all);
  await using cluster = new Cluster(hosts, hosts.all.length);
  await using space = await Space.open(cluster, 'gateway');
  const wanted = hosts.all.map(({ name }) => ({ name: `on-${name}`, node: name, serve: ['tcp:80'] }));
  const peers = [...(await space.peers(wanted)).values()];
  for (const { pod, peer } of peers)
    for (const { pod: other } of peers)
      expect(await peer.ask('tcp', other.status?.podIP as string, 80)).toBe(
        `${other.metadata.name} ${pod.status?.podIP}`,
      );
  const { links, routes } = await tracesOf(third!);
  expect(links).not.toContain('wherry.1');
  for (const { pod } of peers) {
    const { name, address } = cluster.host(pod.spec.nodeName as string);
    const range = (pod.status?.podIP ?? '').replace(/\d+$/, '0/24');
    if (name !== third!.name) expect(routes.join('\n')).toContain(`${range} via ${address} dev eth0`);
  }
});

test('a changed setting reaches the daemons of the other hosts when "settings apply" runs there', async () => {
  const schedulersOf = async (host: Host): Promise<string> =>
    (await host.run(['pgrep', '-af', `/scheduler.mjs .*${host.home}/`])).stdout;
  expect(await first!.wherryOk(['settings', 'set', 'scheduler.v=4'])).toMatch(
    /Restarted scheduler\.\nRun "wherry settings apply" on the other hosts, one at a time: host2, host3\n$/,
  );
  expect(await schedulersOf(first!)).toContain('--v=4');
  expect(await schedulersOf(second!)).not.toContain('--v=4');
  expect((await second!.wherry(['settings'])).stderr).toContain('This host runs with other settings');
  for (const host of [second!, third!]) {
    expect(await host.wherryOk(['settings', 'apply'])).toMatch(/Restarted scheduler\.\n$/);
    expect(await schedulersOf(host)).toContain('--v=4');
    expect((await host.wherry(['settings'])).stderr).toBe('');
  }
});

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all));

test('all hosts can leave, also the last one, and are unchanged afterwards', async () => {
  for (const host of [second, third, first]) await host!.wherryOk(['reset', '--force']);
  expect(await tracesOf(third!)).toEqual(untouched);
  expect(await tracesOf(first!)).toEqual(untouchedFirst);
});
