// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { configMaps, leases, nodes, type Pod, pods, readyCondition, services } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, isReady, sharedCluster } from '../../harness/hosts/cluster.ts';
import { healthy, ofControlPlane, ofWorker } from '../../harness/hosts/daemons.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { HttpLoad, WriteLoad } from '../../harness/hosts/load.ts';
import { peerPod, type PeerPod } from '../../harness/hosts/peers.ts';
import { identities, serve, served } from '../../harness/hosts/served.ts';
import { Space } from '../../harness/hosts/space.ts';
import { eventually } from '../../harness/wait.ts';

const replicas = 4;
const namespace = 'lost';

let cluster: Cluster;
let space: Space;
let port: number;
beforeAll(async () => {
  cluster = await sharedCluster();
  space = await Space.open(cluster, namespace);
  port = await serve(space, replicas);
});
afterAll(async () => {
  await space?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

const list = async (labelSelector = 'app=served'): Promise<Pod[]> =>
  (await cluster.client.resource(pods).list({ namespace, labelSelector })).items;
const url = (host: Host): string => `http://${host.address}:${port}/`;

async function nodeIs(host: Host, status: 'True' | 'Unknown'): Promise<void> {
  await eventually(`node ${host.name} is Ready: ${status}`, async () => {
    const node = await cluster.client.resource(nodes).get(host.name);
    return readyCondition(node)?.status === status;
  });
}

/** Returns the names of the pods whose containers run on a host, according to its Docker engine. */
async function runningOn(host: Host): Promise<string[]> {
  const containers = await host.engine.docker.listContainers();
  const names = containers
    .filter(({ Labels }) => Labels['io.kubernetes.pod.namespace'] === namespace)
    .map(({ Labels }) => Labels['io.kubernetes.pod.name'] as string);
  return [...new Set(names)].toSorted();
}

async function leader(): Promise<Host> {
  const endpoints = cluster.controlPlanes.map(({ address }) => `https://${address}:2379`);
  return eventually('the store has a leader', async () => {
    for (const host of cluster.controlPlanes) {
      const { code, stdout } = await host.wherry([
        'etcd',
        'status',
        '-o',
        'json',
        `--endpoints=${endpoints.join(',')}`,
      ]);
      if (code !== 0) continue;
      const known = JSON.parse(stdout) as { id: string; name: string; leader?: string }[];
      const found = known.find(({ id }) => known.some((member) => member.leader === id));
      if (found !== undefined) return cluster.host(found.name);
    }
    return false;
  });
}

test('when a control plane is lost under load, clients succeed with retries and no pod changes', async () => {
  const outside = await cluster.agent(cluster.hosts.outside);
  const before = identities(await list());
  const writes = [0, 1, 2].map((first) => new WriteLoad(cluster.configFrom(first), `lost-${first}`).start());
  const asked = cluster.workers.map((host) => new HttpLoad(outside, url(host)).start());
  const loads = [...writes, ...asked];
  try {
    await eventually('all write', async () => writes.every((load) => load.answeredMs.length > 10));
    const gone = await leader();
    await cluster.forgetAgent(gone);
    await gone.powerOff();
    const sinceMs = performance.now();
    await eventually('all write again', async () => writes.every((load) => load.answeredSince(sinceMs) > 20));
    await gone.start();
    await gone.startServices();
    await wellAgain(gone);
  } finally {
    await Promise.all(loads.map((load) => load.stop()));
  }
  expect(loads.flatMap(({ failures }) => failures)).toEqual([]);
  expect((await Promise.all(writes.map((load) => load.lost()))).flat()).toEqual([]);
  expect(identities(await list())).toEqual(before);
  const gapMs = Math.max(...writes.map(({ longestGapMs }) => longestGapMs));
  console.log(`a control plane lost: writes were interrupted for at most ${gapMs.toFixed(0)} ms`);
});

test('the pods of a disconnected worker are replaced, and removed when it returns, without two pods of the same name', async () => {
  const [stays, lost] = cluster.workers as [Host, Host];
  const resource = cluster.client.resource(pods);
  const tolerations = [
    { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 2 },
  ];
  const named: PeerPod = { name: 'by-its-name', node: lost.name, spec: { tolerations } as Partial<Pod['spec']> };
  const { pod: kept } = (await space.peers([named])).get(named.name)!;
  const before = (await list()).filter(({ spec }) => spec.nodeName === lost.name);
  expect(before.length).toBeGreaterThan(0);

  await lost.cutOff();
  await nodeIs(lost, 'Unknown');
  await eventually(
    'the pods of the Deployment are replaced',
    async () => (await list()).filter((pod) => isReady(pod) && pod.spec.nodeName === stays.name).length === replicas,
  );
  // It is unknown whether the disconnected pod still runs, so its name must not be used again.
  const during = await eventually('the pod without a controller is being deleted', async () => {
    const pod = await resource.get(named.name, { namespace });
    return pod.metadata.deletionTimestamp !== undefined && pod;
  });
  expect(during.metadata.uid).toBe(kept.metadata.uid);
  const again = peerPod({ ...named, namespace });
  await expect(resource.create(again)).rejects.toMatchObject({ code: 409 });
  expect(await runningOn(lost)).toEqual(expect.arrayContaining(before.map(({ metadata }) => metadata.name)));
  // Clients outside can use the remaining node.
  const outside = await cluster.agent(cluster.hosts.outside);
  expect(await outside.http(url(stays))).toMatch(/^200 served-/);

  await lost.restore();
  await nodeIs(lost, 'True');
  const anew = await eventually('the name is free', () => resource.create(again));
  expect(anew.metadata.uid).not.toBe(kept.metadata.uid);
  await cluster.readyPod(namespace, named.name);
  await eventually('the old pods are removed from the host', async () => {
    const names = (await list(''))
      .filter(({ spec }) => spec.nodeName === lost.name)
      .map(({ metadata }) => metadata.name);
    expect(await runningOn(lost)).toEqual(names.toSorted());
  });
  expect((await list()).length).toBe(replicas);
  await resource.delete(named.name, { namespace });
});

test('pods run again after a reboot of the workers, with or without their old containers', async () => {
  const outside = await cluster.agent(cluster.hosts.outside);
  const [dead, gone] = cluster.workers as [Host, Host];
  const before = await space.peers([dead, gone].map(({ name }) => ({ name: `rebooted-${name}`, node: name })));
  await Promise.all(
    [dead, gone].map(async (host) => {
      await cluster.forgetAgent(host);
      await host.reboot(async () => {
        if (host === gone) await removeContainers(host);
        await host.startServices();
      });
    }),
  );
  for (const host of [dead, gone]) {
    await wellAgain(host);
    const { pod: old } = before.get(`rebooted-${host.name}`)!;
    const name = old.metadata.name as string;
    const after = await eventually(`${name} runs again`, async () => {
      const pod = await cluster.client.resource(pods).get(name, { namespace });
      return isReady(pod) && containerOf(pod) !== containerOf(old) && pod;
    });
    expect(after.metadata.uid).toBe(old.metadata.uid);
    expect(await (await cluster.peer(after)).one({ do: 'lookup', name: 'served' })).toMatch(/^10\.96\./);
  }
  await cluster.ready(namespace, 'app=served', replicas);
  for (const host of [dead, gone])
    await eventually('it answers from outside', async () => (await outside.http(url(host), 1_000)).startsWith('200 '));
});

test('containers keep running while the Docker engine is dead, and new ones start when it is back', async () => {
  const [host] = cluster.workers as [Host];
  const outside = await cluster.agent(cluster.hosts.outside);
  const before = identities(await cluster.ready(namespace, 'app=served', replicas));
  await using load = new HttpLoad(outside, url(host)).start();
  await host.engine.kill();
  const killedMs = performance.now();
  await eventually('the pods answer without the engine', async () => load.answeredSince(killedMs) > 40);
  await host.engine.start();
  await space.peers([{ name: 'after-the-engine', node: host.name }]);
  await load.stop();
  expect(load.failures).toEqual([]);
  expect(identities(await list())).toEqual(before);
});

test('when a host with the address of a load balancer dies, another one answers', async () => {
  const outside = await cluster.agent(cluster.hosts.outside);
  const address = cluster.hosts.outside.address.replace(/\d+$/, '210');
  const pool = { metadata: { name: 'load-balancer', namespace: 'kube-system' }, data: { addresses: address } };
  await cluster.client.resource(configMaps).create(pool);
  await space.service('balanced', {
    type: 'LoadBalancer',
    selector: served,
    ports: [{ port: 8080, protocol: 'TCP' }],
  });
  const answers = async (): Promise<boolean> =>
    (await outside.http(`http://${address}:8080/`, 500).catch(() => '')).startsWith('200 ');
  await eventually('the address answers', answers);
  await spreadPods();
  const lease = await cluster.client.resource(leases).get(address, { namespace: 'load-balancer-leases' });
  const host = cluster.host(lease.spec.holderIdentity ?? '');
  await cluster.forgetAgent(host);
  await host.powerOff();
  await eventually('the address answers again', answers);
  await host.start();
  await host.startServices();
  await wellAgain(host);
  await cluster.client.resource(services).delete('balanced', { namespace });
  await cluster.client.resource(configMaps).delete('load-balancer', { namespace: 'kube-system' });
});

/** Replaces the pods. Since a worker was lost, all of them may be on the other one, whose loss would end them all. */
async function spreadPods(): Promise<void> {
  const old = new Set((await list()).map(({ metadata }) => metadata.uid));
  await cluster.client.resource(pods).deleteCollection({ namespace, labelSelector: 'app=served' });
  await eventually('the old pods are gone', async () => !(await list()).some(({ metadata }) => old.has(metadata.uid)));
  const found = await cluster.ready(namespace, 'app=served', replicas);
  expect(new Set(found.map(({ spec }) => spec.nodeName)).size).toBe(cluster.workers.length);
}

const containerOf = ({ status }: Pod): string | undefined => status?.containerStatuses?.[0]?.containerID;

async function removeContainers({ engine: { docker } }: Host): Promise<void> {
  for (const { Id } of await docker.listContainers({ all: true }))
    await docker.getContainer(Id).remove({ force: true });
}

async function wellAgain(host: Host): Promise<void> {
  for (const name of cluster.workers.includes(host) ? ofWorker : ofControlPlane) await healthy({ host, name });
  await nodeIs(host, 'True');
}
