// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { wherry } from '../../harness/programs.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { eventually } from '../../harness/wait.ts';

const slow = { timeout: 900_000 };
let hosts: Hosts;
let host: Host;
let [state, file] = ['', ''];

const up = (...flags: string[]) => [
  'up',
  '--no-demo',
  `--container-runtime-endpoint=${host.runtimeEndpoint}`,
  ...flags,
];
const configMaps = () => host.kubectl(['get', 'configmaps']);

beforeAll(async () => {
  hosts = await startHosts(1, { hasSystemd: false });
  host = hosts.all[0]!;
  [state, file] = [join(host.home, 'state'), join(hosts.folder, 'snapshot')];
  await host.wherryOk(up());
  await host.kubectl(['create', 'configmap', 'precious']);
});
afterAll(async () => {
  await hosts?.[Symbol.asyncDispose]();
});

test('the garbage collector keeps the restored dependents of owners that it has seen deleted', slow, async () => {
  const create = (kind: string, metadata: object) =>
    host.kubectl(['create', '-f', '-', '-o=jsonpath={.metadata.uid}'], {
      input: JSON.stringify({ apiVersion: 'v1', kind, metadata }),
    });
  // Whichever kind is listed again first, one dependent comes before its owner.
  for (const [kind, other] of [
    ['ConfigMap', 'Secret'],
    ['Secret', 'ConfigMap'],
  ] as const) {
    const uid = await create(kind, { name: 'owner' });
    const ownerReferences = [{ apiVersion: 'v1', kind, name: 'owner', uid }];
    for (const name of ['dependent', 'collected']) await create(other, { name, ownerReferences });
  }
  const find = (name: string) => host.kubectl(['get', 'configmap,secret', name, '--ignore-not-found', '-o=name']);
  await host.wherryOk(['backup', file]);
  // The collector would leave the objects that it has deleted itself alone for five minutes.
  for (const name of ['dependent', 'owner']) await host.kubectl(['delete', 'configmap,secret', name]);
  await eventually('the collector misses the owners', async () => (await find('collected')) === '');
  await host.wherryOk(['restore', '--in-place', file]);
  const gone = { apiVersion: 'v1', kind: 'Secret', name: 'gone', uid: 'gone' };
  await create('ConfigMap', { name: 'orphan', ownerReferences: [gone] });
  await eventually('the garbage collector works again', async () => !(await configMaps()).includes('orphan'));
  expect(await find('dependent')).toBe('configmap/dependent\nsecret/dependent\n');
});

test('up refuses to start without its disk, but accepts a data directory that was restored by hand', slow, async () => {
  await host.wherryOk(['down', '--keep-data']);
  await host.wherryOk(['etcd', 'snapshot', 'save', file]);
  renameSync(state, `${state}.away`);
  expect(await host.wherryFails(up())).toContain('has had a store');
  renameSync(`${state}.away`, state);
  rmSync(join(state, 'apiserver'), { recursive: true });
  await host.ok([wherry, 'etcd', 'snapshot', 'restore', file, `--data-dir=${state}/apiserver`]);
  await host.wherryOk(up('--control-planes=3'));
  expect(await configMaps()).toContain('precious');
});

test('three control planes are restored in place while they run', slow, async () => {
  await host.kubectl(['delete', 'configmap', 'precious']);
  expect((await host.wherryOk(['restore', '--in-place', file])).match(/The old store is kept/g)).toHaveLength(3);
  expect(await configMaps()).toContain('precious');
});

test('the last of three stores becomes a cluster again', slow, async () => {
  await host.wherryOk(['down', '--keep-data']);
  rmSync(join(state, 'apiserver-3'), { recursive: true });
  expect(await host.wherryFails(up())).toMatch(/apiserver-3 contains none[^]*wherry recover/);
  rmSync(join(state, 'apiserver'), { recursive: true });
  await host.wherryOk(['recover', '--yes']);
  expect(await configMaps()).toContain('precious');
  expect((await host.wherryOk(['etcd', 'member', 'list'])).match(/ started/g)).toHaveLength(3);
});

test('up creates a new cluster after down, which refuses the snapshot of the old one', slow, async () => {
  await host.wherryOk(['down']);
  await host.wherryOk(up());
  expect(await host.wherryFails(['restore', '--in-place', file])).toContain('another cluster');
  expect(await configMaps()).not.toContain('precious');
});
