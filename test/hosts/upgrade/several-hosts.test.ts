// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { apiServices, type APIService, type Pod } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster, makeCluster } from '../../harness/hosts/cluster.ts';
import { type Host, thisCheckout } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { HttpLoad, WriteLoad } from '../../harness/hosts/load.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { eventually } from '../../harness/wait.ts';
import {
  createOwnersOfNewKinds,
  expectNewKindsToWork,
  expectOwnersKept,
  type OwnerOfNewKind,
} from '../../harness/control-plane/new-kinds.ts';
import { itKeepsThePromises, type Upgraded } from './promises.ts';
import { releasedVersion, startWithRetries } from '../../harness/released.ts';
import { deploy, observe, observeSettled } from './user-cluster.ts';

/** All hosts are control planes that run pods. During the upgrade, the store has members of both versions. */
const hostCount = 3;
const taint = 'node-role.kubernetes.io/control-plane';

const released = releasedVersion();
let hosts: Hosts;
let cluster: Cluster;
let upgraded: Upgraded;
let writes: WriteLoad;
let owners: OwnerOfNewKind[];
let newGroup: APIService;
beforeAll(async () => {
  cluster = await startWithRetries(async () => {
    // After a failed `init` or `join`, the next attempt needs new hosts.
    await hosts?.[Symbol.asyncDispose]();
    hosts = await startHosts(hostCount);
    for (const host of hosts.all) host.installation = released;
    return makeCluster(hosts, hostCount);
  });
  const { first } = cluster;
  const kubectl: Upgraded['kubectl'] = (args, options) => first.kubectl(args, options);
  await kubectl(['taint', 'nodes', '--all', `${taint}-`]);
  await deploy(kubectl);
  const before = await observe(kubectl);
  await kubectl(['create', 'configmap', 'made-before', '--namespace=kept']);

  const path = '--output=jsonpath={.spec.ports[0].nodePort}';
  const port = await kubectl(['get', 'service', 'web', '--namespace=kept', path]);
  const outside = await cluster.agent(hosts.outside);
  const clients = hosts.all.map(({ address }) => new HttpLoad(outside, `http://${address}:${port}/`).start());
  writes = new WriteLoad(cluster.configFrom(0), 'written').start();
  try {
    await upgradeAll();
  } finally {
    await Promise.all([...clients, writes].map((load) => load.stop()));
  }
  upgraded = { kubectl, before, after: await observeSettled(kubectl, before), clients };
  const gapMs = Math.max(...clients.map(({ longestGapMs }) => longestGapMs));
  console.log(
    `upgraded: the Service was at most ${gapMs.toFixed(0)} ms without an answer, the API ${writes.longestGapMs.toFixed(0)} ms without a write`,
  );
});
afterAll(async () => {
  await writes?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
  await hosts?.[Symbol.asyncDispose]();
});

/** Upgrades the hosts one by one. Objects of the new kinds exist as soon as one apiserver serves them. */
async function upgradeAll(): Promise<void> {
  await upgrade(cluster.first);
  const config = cluster.configFrom(0);
  await using client = new RestClient({ ...config, servers: config.servers.slice(0, 1) });
  owners = await createOwnersOfNewKinds(client);
  newGroup = await client.resource(apiServices).get('v1.storagemigration.k8s.io');
  for (const host of hosts.all.slice(1)) {
    await expectOwnersKept(client, owners);
    await upgrade(host);
  }
}

/**
 * Upgrades a host as in docs/versions.md. Using another `wherry` command has the same effect as installing a package.
 */
async function upgrade(host: Host): Promise<void> {
  host.installation = thisCheckout;
  expect(await host.wherryOk(['upgrade'])).toMatch(new RegExp(`${host.name}: ${released.name.source} -> `));
  await eventually(`all services on ${host.name} are healthy`, async () => (await host.wherry(['status'])).code === 0);
}

itKeepsThePromises(() => upgraded);

test('the pods of add-ons run the images that this version has built on their hosts', async () => {
  await eventually('all add-ons are ready', async () => {
    const { stdout } = await cluster.first.run([thisCheckout.wherry, 'addon', 'list', '--output=json']);
    const addOns = JSON.parse(stdout) as { name: string; status: string }[];
    return addOns.every(({ status }) => ['ready', 'disabled'].includes(status));
  });
  const list = await upgraded.kubectl(['get', 'pods', '--namespace=kube-system', '--output=json']);
  const { items } = JSON.parse(list) as { items: Pod[] };
  const current = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const images = current.flatMap(({ spec, status }) =>
    (status?.containerStatuses ?? []).map(({ image, imageID }) => ({ image, imageID, node: spec.nodeName })),
  );
  expect(images.map(({ image }) => image).toSorted()).toEqual([
    'wherry/cluster-dns:1',
    'wherry/cluster-dns:1',
    'wherry/metrics-server:1',
    'wherry/metrics-server:1',
  ]);
  for (const { image, imageID, node } of images) {
    const { docker } = hosts.all.find(({ name }) => name === node)!.engine;
    expect(imageID, image).toBe(`docker://${(await docker.getImage(image).inspect()).Id}`);
  }
});

test('objects that are written while the hosts have different versions are kept', async () => {
  expect(writes.failures).toEqual([]);
  expect(writes.acknowledged.size).toBeGreaterThan(10);
  expect(await writes.lost()).toEqual([]);
});

test('no controller has deleted objects of the new kinds, their dependents or the APIService of their group', async () => {
  await expectOwnersKept(cluster.client, owners);
  expect(await cluster.client.resource(apiServices).get(newGroup.metadata.name)).toEqual(newGroup);
});

test('the controllers process the objects that were created while the versions were mixed', () =>
  expectNewKindsToWork(cluster.client, owners));

test('each daemon has a unit that lets it write its list, and the list has all apiservers', async () => {
  for (const host of hosts.all)
    for (const daemon of ['controller-manager', 'scheduler', 'kube-proxy']) {
      const folder = `${host.home}/state/${daemon}`;
      expect(await host.ok(['systemctl', 'show', '--property=ReadWritePaths', host.unitOf(daemon)])).toContain(folder);
      for (const { address } of hosts.all)
        await eventually(() => expect(host.read(`${folder}/apiservers.json`)).toContain(address));
    }
});

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all, 'since the upgrade'));
