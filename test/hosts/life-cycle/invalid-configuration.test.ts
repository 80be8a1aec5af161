// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { issue } from '@wherry/pki';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { joinLines } from '../../harness/hosts/join-lines.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';

let hosts: Hosts;
let first: Host;
let worker: Host;
let joinLine: string[];
beforeAll(async () => {
  hosts = await startHosts(2);
  [first, worker] = hosts.all as [Host, Host];
  joinLine = [...joinLines(await first.wherryOk(['init', ...first.flags, '--upload-certs'])).worker, ...worker.flags];
  await worker.wherryOk(joinLine);
  await first.wherryOk(['settings', 'set', `apiserver.encryption-provider-config=${writeKey('a')}`]);
  await first.kubectl(['create', 'secret', 'generic', 'precious']);
});
afterAll(() => hosts?.[Symbol.asyncDispose]());

/** Expects that a command fails, and that the daemons remain the same processes. */
async function expectRefusal(host: Host, args: string[], message: string): Promise<void> {
  const processes = async (): Promise<string[]> =>
    (await host.ok(['pgrep', '-af', `.mjs --.*${host.home}`]))
      .split('\n')
      .filter((line) => !line.includes('--check-flags'));
  const before = await processes();
  expect(await host.wherry(args), args[0]).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
  expect(await processes(), args[0]).toEqual(before);
}

/** Replaces a certificate of the apiserver with one that `wherry maintain` renews. */
async function makeCertificateDue({ home }: Host): Promise<void> {
  const path = (name: string): string => join(home, 'pki', `front-proxy-${name}`);
  const ca = { cert: readFileSync(path('ca.crt'), 'utf8'), key: readFileSync(path('ca.key'), 'utf8') };
  const now = new Date(Date.now() - 350 * 86_400_000);
  const { cert, key } = await issue(ca, { commonName: 'front-proxy-client', usages: ['client'], now });
  writeFileSync(path('client.crt'), cert);
  writeFileSync(path('client.key'), key);
}

function writeKey(letter: string): string {
  const file = join(first.home, 'encryption.json');
  const providers = [{ aesgcm: { keys: [{ name: 'one', secret: btoa(letter.repeat(32)) }] } }, { identity: {} }];
  const type = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration' };
  writeFileSync(file, JSON.stringify({ ...type, resources: [{ resources: ['secrets'], providers }] }));
  return file;
}

/** Makes a backup due, and returns those that exist after the maintenance. */
async function runScheduledBackup(): Promise<string[]> {
  const folder = join(first.home, 'state/backups');
  rmSync(folder, { recursive: true, force: true });
  // A recorded failure would delay the next attempt.
  rmSync(join(first.home, 'state/kubelet/scheduled-backup.json'), { force: true });
  await first.wherry(['maintain']);
  return globSync(join(folder, '*.backup'));
}

test('no command stops the daemons of a control plane whose encryption key was replaced', async () => {
  writeKey('b');
  const commands = [
    'restart',
    'settings unset apiserver.encryption-provider-config',
    'upgrade',
    'certs renew apiserver --restart',
  ];
  for (const command of commands) await expectRefusal(first, command.split(' '), 'needs the aesgcm key "one"');
  await makeCertificateDue(first);
  await expectRefusal(first, ['maintain'], 'needs the aesgcm key "one"');
  writeKey('a');
  await first.wherryOk(['restart']);
  await first.kubectl(['get', 'secret', 'precious']);
}, 600_000);

test('a scheduled backup fails if its keys could not decrypt it', async () => {
  writeKey('b');
  expect(await runScheduledBackup()).toEqual([]);
  expect(await first.wherryFails(['status'])).toContain('needs the aesgcm key "one"');
}, 600_000);

test('a scheduled backup is made although the file of another daemon is broken', async () => {
  writeKey('a');
  const file = join(first.home, 'kubelet.yaml');
  writeFileSync(file, 'maxPods: 50');
  await first.wherryOk(['settings', 'set', `kubelet.config=${file}`]);
  writeFileSync(file, 'maxPods: many');
  expect(await runScheduledBackup()).toHaveLength(1);
}, 600_000);

test("no command stops the daemons of a worker whose kubelet's file was broken", async () => {
  const file = join(worker.home, 'kubelet.yaml');
  writeFileSync(file, 'maxPods: 50');
  await worker.wherryOk(['settings', 'set', `kubelet.config=${file}`]);
  writeFileSync(file, 'maxPods: many');
  const address = worker.address.replace(/\d+$/, '99');
  await worker.ok(['ip', 'address', 'add', `${address}/24`, 'dev', 'eth0']);
  const move = ['move', `--node-ip=${address}`];
  for (const args of [['restart'], joinLine, move]) await expectRefusal(worker, args, 'maxPods');
  writeFileSync(file, 'maxPods: 60');
  await worker.wherryOk(move);
}, 600_000);

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all));
