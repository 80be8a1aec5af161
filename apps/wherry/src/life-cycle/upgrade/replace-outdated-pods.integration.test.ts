import { endpoints, type Pod, pods } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { replaceOutdatedPods } from './replace-outdated-pods.ts';

const namespace = 'kube-system';
const current = 'wherry/cluster-dns:1';
/** Images of this host by name and ID. The image of the earlier version exists while a container uses it. */
const contents: Readonly<Record<string, string>> = { [current]: 'new', 'sha256:1': 'old', 'sha256:2': 'new' };
const contentOf = (image: string) => Promise.resolve(contents[image]);

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster?.close());

async function createPod(name: string, nodeName: string, image: string, imageID: string, isOwned = true) {
  const owner = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'rs', uid: 'u', controller: true };
  const metadata = { name, namespace, ...(isOwned ? { ownerReferences: [owner] } : {}) };
  const resource = cluster.client.resource(pods);
  await resource.create({ metadata, spec: { nodeName, containers: [{ name: 'c', image }] } });
  const containerStatuses = [{ name: 'c', image, imageID: `docker://${imageID}`, ready: true, restartCount: 0 }];
  const status = { phase: 'Running', containerStatuses };
  await resource.patch(name, { status }, { type: 'merge', subresource: 'status', namespace });
}

test('replaces only pods on this host whose image has changed, with the permissions of a worker', async () => {
  await using kubelet = new RestClient(await cluster.configFor('system:node:n1', ['system:nodes']));
  await createPod('outdated', 'n1', current, 'sha256:1');
  await createPod('current', 'n1', current, 'sha256:2');
  await createPod('on-another-host', 'n2', current, 'sha256:1');
  await createPod('of-a-user', 'n1', 'example.com/dns:1', 'sha256:1');
  await createPod('without-controller', 'n1', current, 'sha256:1', false);
  const replace = () => replaceOutdatedPods(kubelet, { nodeName: 'n1', role: 'worker' }, contentOf);
  expect(await replace()).toEqual({ replaced: ['outdated'], problems: [] });
  const { items } = await cluster.client.resource(pods).list({ namespace });
  const remaining = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  expect(remaining.map(({ metadata }) => metadata.name)).toEqual([
    'current',
    'of-a-user',
    'on-another-host',
    'without-controller',
  ]);
  expect(await replace()).toEqual({ replaced: [], problems: [] });
});

describe('an outdated DNS pod', () => {
  const labels = { 'k8s-app': 'kube-dns', 'pod-template-hash': 'abc' };
  const resource = () => cluster.client.resource(pods);
  const setStatus = (name: string, status: object) =>
    resource().patch(name, { status }, { type: 'merge', subresource: 'status', namespace });

  /** Creates a pod that is named after its node, and lists ready DNS pods on the given nodes in the Endpoints. */
  async function createDnsPod(nodeName: string, readyNodes: readonly string[]): Promise<void> {
    await createPod(nodeName, nodeName, current, 'sha256:1');
    await resource().patch(nodeName, { metadata: { labels } }, { type: 'merge', namespace });
    const addresses = readyNodes.map((node, index) => ({ ip: `10.244.${index}.2`, nodeName: node }));
    await cluster.client.resource(endpoints).deleteCollection({ namespace });
    await cluster.client
      .resource(endpoints)
      .create({ metadata: { name: 'kube-dns', namespace }, subsets: [{ addresses, ports: [{ port: 53 }] }] });
  }

  async function podsOn(nodeName: string): Promise<Pod[]> {
    const { items } = await resource().list({ namespace, fieldSelector: `spec.nodeName=${nodeName}` });
    return items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  }

  /** Starts the upgrade of a control plane, and waits until the new pod runs beside the old one. */
  async function startReplacement(nodeName: string) {
    await createDnsPod(nodeName, [nodeName]);
    const result = replaceOutdatedPods(cluster.client, { nodeName, role: 'control-plane' }, contentOf);
    await eventually(async () => expect(await podsOn(nodeName)).toHaveLength(2));
    const successor = (await podsOn(nodeName)).find(({ metadata }) => metadata.name !== nodeName)!;
    return { result, successor };
  }

  test('is evicted on a control plane only when its successor is ready, which then belongs to the ReplicaSet', async () => {
    const { result, successor } = await startReplacement('cp1');
    expect(successor.metadata.labels).toEqual({ 'k8s-app': 'kube-dns', 'wherry.io/successor': '' });
    await setStatus(successor.metadata.name, { conditions: [{ type: 'Ready', status: 'True' }] });
    expect(await result).toEqual({ replaced: ['cp1'], problems: [] });
    const remaining = (await podsOn('cp1')).map(({ metadata }) => metadata);
    expect(remaining).toMatchObject([{ name: successor.metadata.name, ownerReferences: [{ name: 'rs' }] }]);
    expect(remaining[0]?.labels).toEqual(labels);
  });

  test('keeps running if its successor fails', async () => {
    const { result, successor } = await startReplacement('cp2');
    await setStatus(successor.metadata.name, { phase: 'Failed', message: 'no memory' });
    expect(await result).toEqual({
      replaced: [],
      problems: [expect.stringContaining('its successor failed: no memory')],
    });
    expect((await podsOn('cp2')).map(({ metadata }) => metadata.name)).toEqual(['cp2']);
  });

  test.each([
    ['keeps running on a worker if it is the only one', 'w1', ['w1'], []],
    ['is evicted on a worker if another node answers', 'w2', ['w2', 'w3'], ['w2']],
  ])('%s', async (_, nodeName, readyNodes, replaced) => {
    await createDnsPod(nodeName, readyNodes);
    await using kubelet = new RestClient(await cluster.configFor(`system:node:${nodeName}`, ['system:nodes']));
    const problems = replaced.length > 0 ? [] : [expect.stringContaining('rollout restart deployment cluster-dns')];
    expect(await replaceOutdatedPods(kubelet, { nodeName, role: 'worker' }, contentOf)).toEqual({ replaced, problems });
    expect(await podsOn(nodeName)).toHaveLength(1 - replaced.length);
  });
});
