// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { down } from '../../harness/hosts/one-host.ts';
import { kubectl, wherry } from '../../harness/programs.ts';
import { releasedVersion, startWithRetries } from '../../harness/released.ts';
import { ok, run } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const admin = '/etc/wherry/admin.kubeconfig';
const folder = mkdtempSync(join(tmpdir(), 'wherry-keys-'));
const options = { timeoutMs: 900_000, env: { KUBECONFIG: '' } };
const refused = { code: 1, stderr: expect.stringMatching(/Unauthorized|provide credentials/) };

const owner = (line: string) => ok(wherry, line.split(' '), options);
const tryOwner = (line: string) => run(wherry, line.split(' '), options);
/** The client trusts the current authority, so that only the server can refuse. */
const as = (file: string, line: string) =>
  run(kubectl, [`--kubeconfig=${file}`, '--certificate-authority=/etc/wherry/pki/ca.crt', ...line.split(' ')]);

function keep(text: string): string {
  const path = join(mkdtempSync(join(folder, 'copy-')), 'file');
  writeFileSync(path, text);
  return path;
}

beforeAll(async () => {
  const { env, root } = releasedVersion();
  await startWithRetries(() => ok(join(root, 'scripts/up'), ['--no-demo'], { env, timeoutMs: 280_000 }));
  await owner('upgrade');
  await owner('create namespace shop');
});
afterAll(() => down());

test('an upgrade leaves the administrator as it is', async () => {
  expect((await as(admin, 'auth whoami')).stdout).toContain('system:masters');
  expect(existsSync('/etc/wherry/super-admin.kubeconfig')).toBe(false);
  expect((await tryOwner('user remove kubernetes-admin')).stderr).toContain('run "wherry certs rotate"');
});

test('a user has a role in the given namespaces, for the given time', async () => {
  const ada = keep(await owner('user add ada --role=edit --namespaces=shop --ttl=2h'));
  expect(await ok(kubectl, [`--kubeconfig=${ada}`, 'create', 'configmap', 'hers'])).toContain('created');
  expect((await as(ada, 'get pods -n default')).stderr).toContain('User "ada" cannot list');
  const [, expires] = /^ada +edit +shop +(\S+) +Valid$/m.exec(await owner('user list'))!;
  expect(Math.round((Date.parse(expires!) - Date.now()) / 3_600_000)).toBe(2);
});

test.each([
  ['add ada --role=view', 'the user ada exists'],
  ['add eve', '--role is required'],
  ['add eve --role=boss', '"boss" not found'],
  ['add eve --role=view -n nowhere', '"nowhere" not found'],
  ['add eve --role=view --namespaces=', '--namespaces is empty'],
  ['add eve --role=view --ttl=1m', '--ttl must be'],
  ['add system:kube-proxy --role=view', 'is not a user name'],
  ['remove eve', 'there is no user eve'],
])('user %s changes nothing', async (line, message) => {
  const before = await owner('user list');
  expect(await tryOwner(`user ${line}`)).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining(message),
  });
  expect(await owner('user list')).toBe(before);
});

test('a removed user loses open watches, and stays refused when the name is given out again', async () => {
  const old = keep(await owner('user add bob --role=view'));
  await owner('create clusterrolebinding by-name --clusterrole=cluster-admin --user=bob');
  const { config } = loadKubeconfig({ path: old });
  await using client = new RestClient(config);
  const { body } = await client.stream({
    method: 'GET',
    path: '/api/v1/pods?watch=true&timeoutSeconds=86400',
    timeoutMs: Infinity,
  });
  const watch = Promise.allSettled([body.toArray()]);
  expect(body.closed).toBe(false);
  await owner('user remove bob');
  expect(await as(old, 'get pods')).toMatchObject(refused);
  await watch;

  const next = keep(await owner('user add bob --role=view'));
  expect(await as(old, 'get pods')).toMatchObject(refused);
  const atKubelet = '--server=https://127.0.0.1:10250 get --raw=/pods';
  expect((await as(old, atKubelet)).stderr).toContain('Forbidden');
  expect(await as(next, atKubelet)).toMatchObject({ code: 0 });
});

test("a name is added to the API's certificate", async () => {
  const byName = '--tls-server-name=api.home.test get nodes';
  expect((await as(admin, byName)).stderr).toContain('not api.home.test');
  expect((await tryOwner('settings add-api-name https://api')).stderr).toContain('neither a DNS name nor');
  expect(await owner('settings add-api-name api.home.test 192.0.2.7')).toBe('Restarted apiserver.\n');
  expect(await as(admin, byName)).toMatchObject({ code: 0 });
  expect(await owner('settings apply')).toBe('No daemon had to be restarted.\n');
});

test("keys are not replaced while a daemon has the owner's own authority", async () => {
  const ca = readFileSync('/etc/wherry/pki/ca.crt', 'utf8');
  writeFileSync('/etc/wherry/own.crt', ca);
  await owner('settings set scheduler.client-ca-file=/etc/wherry/own.crt');
  expect((await tryOwner('certs rotate')).stderr).toContain('remove these settings: scheduler --client-ca-file');
  expect(readFileSync('/etc/wherry/pki/ca.crt', 'utf8')).toBe(ca);
  await owner('settings unset scheduler.client-ca-file');
});

let backup: string;
test('the kubeconfig of the released version works until the last step of a rotation', async () => {
  const key = { name: 'one', secret: Buffer.alloc(32, 7).toString('base64') };
  const resources = [{ resources: ['secrets'], providers: [{ aesgcm: { keys: [key] } }, { identity: {} }] }];
  const encryption = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources };
  writeFileSync('/etc/wherry/encryption.json', JSON.stringify(encryption), { mode: 0o600 });
  await owner('settings set apiserver.encryption-provider-config=/etc/wherry/encryption.json');
  await owner('create secret generic kept --from-literal=a=b');
  const leaked = keep(readFileSync(admin, 'utf8'));

  await owner('certs rotate --until=sign');
  await ok(kubectl, [`--kubeconfig=${leaked}`, 'get', 'nodes']);
  expect((await tryOwner('status')).stdout).toContain('the old ones still count');
  expect(await owner('user list')).toMatch(/^ada .* OldAuthority$/m);
  const early = keep(await owner('user add cy --role=view'));

  const result = await owner('certs rotate');
  expect(result).toMatch(/need a new kubeconfig.*\n {2}ada\n {2}bob\n\S/);
  backup = /\S+\.backup/.exec(result)![0];
  expect(await as(leaked, 'get nodes')).toMatchObject({ code: 1, stdout: '' });
  await ok(kubectl, [`--kubeconfig=${early}`, '--tls-server-name=api.home.test', 'get', 'pods']);
  expect(await owner('get secret kept -o jsonpath={.data.a}')).toBe('Yg==');
  expect(await eventually('the host is healthy', () => owner('status'))).not.toContain('still count');
}, 900_000);

test('then the kubeconfig of the administrator can be revoked, also after its binding was deleted', async () => {
  const copies = [keep(readFileSync(admin, 'utf8'))];
  await owner('user remove kubernetes-admin');
  copies.push(keep(readFileSync(admin, 'utf8')));
  await owner('delete clusterrolebinding wherry:user:kubernetes-admin --wait=false');
  expect(await as(admin, 'get nodes')).toMatchObject(refused);
  await owner('user remove kubernetes-admin');
  await owner('get nodes');
  for (const copy of copies) expect(await as(copy, 'get nodes')).toMatchObject(refused);
});

test('the backup of the rotation can be restored, and the keys replaced once more', async () => {
  await owner(`restore --in-place ${backup}`);
  expect(await as(admin, 'get secret kept')).toMatchObject({ code: 0 });
  const before = readFileSync('/etc/wherry/pki/sa.key', 'utf8');
  await owner('certs rotate');
  expect(readFileSync('/etc/wherry/pki/sa.key', 'utf8')).not.toBe(before);
  await eventually('metrics arrive', () => owner('top nodes'));
}, 900_000);
