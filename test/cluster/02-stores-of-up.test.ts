import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { wherry } from '../e2e/run.ts';
import type { Host } from './host.ts';
import { type Hosts, startHosts } from './hosts.ts';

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
  hosts = await startHosts(1);
  host = hosts.all[0]!;
  [state, file] = [join(host.home, 'state'), join(hosts.folder, 'snapshot')];
  await host.wherryOk(up());
  await host.kubectl(['create', 'configmap', 'precious']);
});
afterAll(async () => {
  await hosts?.[Symbol.asyncDispose]();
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
