import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { configMaps, namespaces, pods, secrets } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { runCommand, type CommandResult } from '../testing/run-command.ts';

const minute = 60_000;
const inDefault = { namespace: 'default' };
let cluster: TestApiserver;
const { path: folder, remove: removeFolder } = mkdtempDisposableSync(join(tmpdir(), 'wherry-'));
afterAll(() => removeFolder());
let kubeconfig = '';
/** The clock of the apiserver. */
let nowMs = Date.parse('2026-12-24T12:00:00Z');
/** Everything changes between this time and a minute ago. */
const at = '2026-12-24T12:02:00Z';

beforeAll(async () => {
  cluster = await startTestApiserver({ now: () => nowMs });
  kubeconfig = join(folder, 'config');
  writeFileSync(kubeconfig, kubeconfigOf(cluster));
  const { client } = cluster;
  const maps = client.resource(configMaps);
  nowMs += minute;
  await maps.create({ metadata: { name: 'settings', ...inDefault }, data: { color: 'red' } });
  await maps.create({ metadata: { name: 'old', ...inDefault, labels: { app: 'old' } } });
  await client.resource(secrets).create({ metadata: { name: 'password', ...inDefault }, stringData: { key: 'one' } });
  await client.resource(pods).create({
    metadata: { name: 'web', ...inDefault },
    spec: { containers: [{ name: 'app', image: 'web:1' }] },
  });
  nowMs += 5 * minute;
  await maps.patch('settings', { data: { color: 'blue' } }, { type: 'merge', ...inDefault });
  await maps.delete('old', inDefault);
  await client.resource(secrets).patch('password', { stringData: { key: 'two' } }, { type: 'merge', ...inDefault });
  await client.resource(pods).delete('web', inDefault);
  await client.resource(namespaces).create({ metadata: { name: 'shop' }, spec: {} });
  await maps.create({ metadata: { name: 'new', namespace: 'shop' }, data: { a: '1' } });
  nowMs += minute;
});
afterAll(() => cluster.close());

function kubeconfigOf({ config }: TestApiserver): string {
  const base64 = (text = ''): string => Buffer.from(text).toString('base64');
  const user = { 'client-certificate-data': base64(config.cert), 'client-key-data': base64(config.key) };
  const server = { server: config.servers[0], 'certificate-authority-data': base64(config.ca) };
  return JSON.stringify({
    clusters: [{ name: 'x', cluster: server }],
    users: [{ name: 'x', user }],
    contexts: [{ name: 'x', context: { cluster: 'x', user: 'x' } }],
    'current-context': 'x',
  });
}

const run = (...args: string[]): Promise<CommandResult> =>
  runCommand([...args, `--kubeconfig=${kubeconfig}`], { folder });
const namesOf = ({ out }: CommandResult): string[] => out.trimEnd().split('\n');

test('get shows the objects of an earlier time, in all formats', async () => {
  expect((await run('get', 'pods')).err).toBe('No resources found in default namespace.\n');
  expect((await run('get', 'pods', '-o', 'name', `--at=${at}`)).out).toBe('pod/web\n');
  const table = await run('get', 'pods', '--at=-5m');
  expect(table.out).toMatch(/^NAME +READY +STATUS +RESTARTS +AGE\nweb +0\/1 +Pending /);
  expect((await run('get', 'configmap', 'settings', '-o', 'jsonpath={.data.color}', '--at', at)).out).toBe('red');
  const json = JSON.parse((await run('get', 'cm/settings', '-o', 'json', `--at=${at}`)).out) as object;
  expect(json).toMatchObject({ apiVersion: 'v1', kind: 'ConfigMap', data: { color: 'red' } });
  const columns = await run('get', 'cm', '-l', 'app=old', '-o', 'custom-columns=N:.metadata.name', `--at=${at}`);
  expect(columns.out).toBe('N\nold\n');
  expect(namesOf(await run('get', 'namespaces', '-o', 'name', `--at=${at}`))).not.toContain('namespace/shop');
  expect(namesOf(await run('get', 'cm', '-A', '-o', 'name', '--chunk-size=1', `--at=${at}`))).toContain(
    'configmap/old',
  );
  expect(await run('get', 'cm', 'new', '-n', 'shop', `--at=${at}`)).toEqual({
    code: 1,
    out: '',
    err: 'Error from server (NotFound): configmaps "new" not found\n',
  });
});

test('diff shows what has changed since then, and who did it', async () => {
  const { code, out, err } = await run('diff', `--at=${at}`);
  expect({ code, err }).toEqual({ code: 1, err: '' });
  expect(out).toMatch(/^configmap\/old deleted$/m);
  expect(out).toMatch(
    /^configmap\/settings changed by wherry at \S+Z\n {2}- data\.color: red\n {2}\+ data\.color: blue$/m,
  );
  expect(out).toMatch(/^secret\/password changed by wherry at \S+Z\n {2}~ data\.key: \*\*\*$/m);
  expect(out).toMatch(/^pod\/web deleted$/m);
  expect(out).not.toContain('shop');
  expect((await run('diff', `--at=${at}`, '-A')).out).toMatch(/^configmap\/new in namespace shop created by wherry/m);
  expect((await run('diff', 'cm/settings', '--at=-5m')).out).toMatch(
    /^configmap\/settings changed [^\n]*\n[^\n]*\n[^\n]*\n$/,
  );
  expect((await run('diff', 'configmaps', '-l', 'app=old', '--at=-5m')).out).toBe('configmap/old deleted\n');
  expect(await run('diff', 'cm', 'old', 'settings', '--at=-0s')).toMatchObject({ code: 2 });
});

test('without changes, diff names the time of the state, and exits with 0', async () => {
  const { code, out, err } = await run('diff', 'configmaps', '--at=-0s');
  expect({ code, out }).toEqual({ code: 0, out: '' });
  expect(err).toBe('No changes since 2026-12-24T12:06:00.000Z.\n');
});

test('times that cannot be read, and flags that contradict --at, are errors', async () => {
  const tooOld = await run('get', 'pods', '--at=-3h');
  expect(tooOld).toMatchObject({
    code: 1,
    err: expect.stringMatching(/^error: the history begins at 20\S+Z, /) as unknown,
  });
  expect((await run('diff', '--at=-3h')).code).toBe(2);
  expect((await run('get', 'pods', '--at=noon')).err).toMatch(/^Error from server \(BadRequest\): .*"noon"/);
  for (const flag of ['-w', '--watch-only', '--raw=/'])
    expect((await run('get', 'pods', '--at=-5m', flag)).err).toMatch(/^error: --[a-z-]+ cannot be used with --at\n/);
  expect((await run('diff', '--at=-5m', '-f', 'x.yaml')).err).toMatch(/^error: --filename cannot be used with --at\n/);
  expect((await run('diff', 'pods')).err).toMatch(/^Unexpected args|^error: Unexpected args/);
  expect((await run('diff', '-A')).err).toMatch(/^error: --all-namespaces needs --at\n/);
});
