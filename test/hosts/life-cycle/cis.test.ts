// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, makeCluster } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { peerPod } from '../../harness/hosts/peers.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';

/** Controls that a new cluster does not pass, for the reasons in docs/cis.md. */
const upToTheUser = ['1.2.3', '1.2.19', '1.2.27', '1.2.30', '1.3.7', '1.4.2', '4.2.14'];

let hosts: Hosts;
let cluster: Cluster;
beforeAll(async () => {
  hosts = await startHosts(2);
  cluster = await makeCluster(hosts, 1);
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await hosts?.[Symbol.asyncDispose]();
});

interface Result {
  readonly id: string;
  readonly status: 'pass' | 'fail' | 'not applicable';
  readonly reason?: string;
  readonly remedy?: string;
}

/** Returns the results of the controls. The exit code must agree with them. */
async function check(host: Host): Promise<Result[]> {
  const { code, stdout, stderr } = await host.wherry(['doctor', '--cis', '-o', 'json']);
  if (stdout === '') throw new Error(`exit code ${code}: ${stderr}`);
  const results = JSON.parse(stdout) as Result[];
  expect(results.length).toBeGreaterThan(100);
  expect(code).toBe(results.some(({ status }) => status === 'fail') ? 1 : 0);
  for (const { status, reason } of results) if (status === 'not applicable') expect(reason).toMatch(/\w/);
  return results;
}

const failed = (results: readonly Result[]): Result[] => results.filter(({ status }) => status === 'fail');

/** Follows the suggestions in one command, because each one restarts a daemon. */
async function follow(host: Host, results: readonly Result[]): Promise<void> {
  const settings = results.map(({ id, remedy = '' }) => {
    const [, setting] = /^wherry settings set (\S+) --home=\S+$/.exec(remedy) ?? [];
    if (setting === undefined) throw new Error(`${id}: ${remedy}`);
    // On a separate machine, the home folder would be /etc/wherry.
    return setting.replace('=/etc/wherry/', `=${host.home}/`);
  });
  await host.wherryOk(['settings', 'set', ...settings]);
}

test('a new control plane passes all controls, except for those that the documentation leaves to the user', async () => {
  const { first } = cluster;
  const results = failed(await check(first));
  expect(results.map(({ id }) => id)).toEqual(upToTheUser);

  const key = { name: 'key1', secret: randomBytes(32).toString('base64') };
  const encryption = {
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [{ resources: ['secrets'], providers: [{ aesgcm: { keys: [key] } }, { identity: {} }] }],
  };
  writeFileSync(join(first.home, 'encryption.yaml'), JSON.stringify(encryption), { mode: 0o600 });
  await follow(first, results);
  expect(failed(await check(first))).toEqual([]);
});

test('a worker passes all controls after the suggested commands', async () => {
  const [worker] = cluster.workers as [Host];
  const results = failed(await check(worker));
  expect(results.map(({ id }) => id)).toEqual(['4.2.14']);
  await follow(worker, results);
  expect(failed(await check(worker))).toEqual([]);
});

test('the hardened cluster runs pods, and denies external IPs', async () => {
  const [worker] = cluster.workers as [Host];
  await cluster.first.kubectl(['create', '-f', '-'], {
    input: JSON.stringify({ apiVersion: 'v1', kind: 'Pod', ...peerPod({ name: 'hardened', node: worker.name }) }),
  });
  await cluster.readyPod('default', 'hardened');
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'outside' },
    spec: { externalIPs: ['192.0.2.1'], ports: [{ port: 80 }] },
  };
  const { code, stderr } = await cluster.first.tryKubectl(['create', '-f', '-'], { input: JSON.stringify(service) });
  expect([code, stderr]).toEqual([1, expect.stringMatching(/external ?IPs?/i)]);
});

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all));
