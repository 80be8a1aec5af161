import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { secrets } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { ensureBootstrapObjects } from '../../certs/bootstrap/bootstrap-objects.ts';
import { caCertHash } from '../../certs/bootstrap/ca-cert-hash.ts';
import { discoverClusterInfo } from '../../certs/bootstrap/discover.ts';
import { bootstrapTokenPattern } from '../../certs/bootstrap/token.ts';
import { type CommandResult, runCommand } from '../../testing/run-command.ts';

let cluster: Cluster;
let folder: string;
let kubeconfig: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'wherry-token-'));
  cluster = await startCluster({ nodes: 0, scheduler: false, controllers: { names: ['bootstrap-signer-controller'] } });
  kubeconfig = await cluster.writeKubeconfig(join(folder, 'config'));
});
afterAll(async () => {
  await cluster.stop();
  await rm(folder, { recursive: true });
});

const wherry = (...argv: string[]): Promise<CommandResult> =>
  runCommand(argv, { folder, env: { KUBECONFIG: kubeconfig } });

test('tokens are created, listed and deleted like with kubeadm', async () => {
  const made = await wherry('token', 'create', '--description', 'for\nthe lab');
  expect(made).toMatchObject({ code: 0, err: '' });
  const token = made.out.trim();
  expect(token).toMatch(bootstrapTokenPattern);
  await wherry('token', 'create', 'zzzzzz.0123456789abcdef', '--ttl=0', '--usages=signing', '--groups=');
  const listed = await wherry('token', 'list');
  const [head, ...rows] = listed.out.trimEnd().split('\n');
  expect(head?.split(/ {3,}/)).toEqual(['TOKEN', 'TTL', 'EXPIRES', 'USAGES', 'DESCRIPTION', 'EXTRA GROUPS']);
  const cells = rows.map((row) => row.split(/ {3,}/));
  expect(cells.find(([first]) => first === token)).toEqual([
    token,
    '23h',
    expect.stringMatching(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/),
    'authentication,signing',
    'for the lab',
    'system:bootstrappers:kubeadm:default-node-token',
  ]);
  expect(rows.at(-1)).toMatch(/^zzzzzz\.\w{16} {3}<forever> {3}<never> +signing +<none> +<none>$/);
  const json = JSON.parse((await wherry('token', 'list', '-o', 'json')).out.split('\n}\n')[0] + '}') as object;
  expect(json).toMatchObject({ kind: 'BootstrapToken', apiVersion: 'output.kubeadm.k8s.io/v1alpha3' });
  const gone = await wherry('token', 'delete', token, 'zzzzzz');
  expect(gone).toEqual({
    code: 0,
    err: '',
    out: `bootstrap token "${token.slice(0, 6)}" deleted\nbootstrap token "zzzzzz" deleted\n`,
  });
  expect((await wherry('token', 'list')).out.trimEnd().split('\n')).toHaveLength(1);
});

test('the join command contains the control plane endpoint if there is one', async () => {
  const early = await wherry('token', 'create', '--print-join-command');
  expect(early).toMatchObject({ code: 1, out: '' });
  const caPem = cluster.config.ca ?? '';
  const contents = { clusterInfoServers: [cluster.url], caPem, configuration: {} };
  await ensureBootstrapObjects(cluster.client, contents);
  const { out } = await wherry('token', 'create', '--print-join-command');
  const [, server = '', token = '', hash = ''] =
    /^wherry join (\S+) --token (\S+) --discovery-token-ca-cert-hash (\S+)\n$/.exec(out) ?? [];
  expect(hash).toBe(caCertHash(caPem));
  expect(await discoverClusterInfo({ server, token, caCertHashes: [hash] })).toEqual({ caPem, servers: [cluster.url] });
  await ensureBootstrapObjects(cluster.client, { ...contents, configuration: { controlPlaneEndpoint: 'lb.test' } });
  const key = 'ab'.repeat(32);
  const further = await wherry('token', 'create', '--print-join-command', '--certificate-key', key);
  expect(further.out).toMatch(/^wherry join lb\.test:6443 --token /);
  expect(further.out).toMatch(new RegExp(` --control-plane --certificate-key ${key}\n$`));
});

test('invalid requests are rejected with a reason, and no token is created', async () => {
  const names = async () =>
    (await cluster.client.resource(secrets).list({ namespace: 'kube-system' })).items.map((one) => one.metadata.name);
  const before = await names();
  const refusals: [string[], string][] = [
    [['create', 'abc'], 'the bootstrap token was not of the form'],
    [['create', 'ABCDEF.0123456789abcdef'], 'the bootstrap token was not of the form'],
    [['create', '--usages=baking'], 'invalid usages: baking, valid usage options: authentication, signing'],
    [['create', '--groups=system:masters'], 'bootstrap group "system:masters" is invalid'],
    [['create', '--ttl=-1s'], 'the lifetime of a token must not be negative'],
    [['create', '--ttl=soon'], 'invalid argument "soon" for "--ttl" flag'],
    [['create', '--certificate-key=ab'], '--certificate-key can only be used with --print-join-command'],
    [['create', '--print-join-command', '--certificate-key=ab'], 'the certificate key has 1 bytes, but must have 32'],
    [['create', 'a.b', 'c.d'], 'accepts at most 1 arg(s), received 2'],
    [['delete'], "missing argument; 'token delete' is missing token of form"],
    [['delete', 'no-token'], "given token didn't match pattern"],
    [['delete', 'aaaaaa'], 'failed to delete bootstrap token "aaaaaa": no such token'],
    [['list', '-o', 'xml'], 'invalid output format: "xml"'],
  ];
  for (const [argv, why] of refusals) {
    const { code, err, out } = await wherry('token', ...argv);
    expect([code !== 0, out], argv.join(' ')).toEqual([true, '']);
    expect(err).toContain(why);
  }
  expect(await names()).toEqual(before);
});

test('a random token is printed without a cluster', async () => {
  const [{ out: one }, { out: other }] = [await wherry('token', 'generate'), await wherry('token', 'generate')];
  expect(one.trim()).toMatch(bootstrapTokenPattern);
  expect(other).not.toBe(one);
});
