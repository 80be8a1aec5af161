import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { configMaps, isNodeReady, nodes, pods } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { wherry } from '../../harness/programs.ts';
import { type Cluster, sharedCluster } from '../../harness/hosts/cluster.ts';
import { identities, serve } from '../../harness/hosts/served.ts';
import { Space } from '../../harness/hosts/space.ts';
import { eventually } from '../../harness/wait.ts';

const namespace = 'restored';

let cluster: Cluster;
let space: Space;
let port: number;
beforeAll(async () => {
  cluster = await sharedCluster();
  space = await Space.open(cluster, namespace);
  port = await serve(space, 2);
});
afterAll(async () => {
  await space?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

test('after all members are restored from one backup, later changes are gone and pods keep running', async () => {
  const { first, client, controlPlanes, hosts, workers } = cluster;
  const list = async () => identities((await client.resource(pods).list({ namespace })).items);
  const before = await list();
  const write = (name: string) => client.resource(configMaps).create({ metadata: { name, namespace }, data: {} });
  await write('precious');
  const backup = join(hosts.folder, 'backup');
  await first.wherryOk(['etcd', 'snapshot', 'save', backup]);
  await write('late');

  const everywhere = (command: string) => Promise.all(hosts.all.map((host) => host.wherryOk([command])));
  for (const said of await everywhere('stop')) expect(said).toContain('kubelet stopped');
  const outside = await cluster.agent(hosts.outside);
  for (const { address } of workers) expect(await outside.http(`http://${address}:${port}/`)).toMatch(/^200 /);
  const members = controlPlanes.map(({ name, address }) => `${name}=https://${address}:2380`);
  for (const host of controlPlanes) {
    const dataDir = join(host.home, 'state', 'apiserver');
    rmSync(dataDir, { recursive: true });
    const restore = [wherry, 'etcd', 'snapshot', 'restore', backup, `--data-dir=${dataDir}`];
    expect(await host.ok([...restore, `--initial-cluster=${members.join(',')}`])).toContain('Restored ');
  }
  await everywhere('restart');

  const names = (await client.resource(configMaps).list({ namespace })).items.map(({ metadata }) => metadata.name);
  expect(names.filter((name) => name !== 'kube-root-ca.crt')).toEqual(['precious']);
  await eventually('all nodes are ready', async () => {
    const { items } = await client.resource(nodes).list();
    return items.every(isNodeReady);
  });
  expect((await first.wherryOk(['etcd', 'member', 'list'])).match(/started/g)).toHaveLength(controlPlanes.length);
  await write('new');
  await space.peers([{ name: 'new', node: (workers[0] as (typeof workers)[0]).name }]);
  expect(await list()).toEqual(expect.arrayContaining(before));
});
