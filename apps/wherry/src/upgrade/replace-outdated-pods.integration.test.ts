import { pods } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '../../../../test/fixture/cluster-fixture.ts';
import { replaceOutdatedPods } from './replace-outdated-pods.ts';

const namespace = 'kube-system';
const current = 'wherry/cluster-dns:1';
/** Images of this host by name and ID. The image of the earlier version exists while a container uses it. */
const contents: Readonly<Record<string, string>> = { [current]: 'new', 'sha256:1': 'old', 'sha256:2': 'new' };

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
  const replace = () => replaceOutdatedPods(kubelet, 'n1', (image) => Promise.resolve(contents[image]));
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
