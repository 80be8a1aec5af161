import { clusterTrustBundles } from '@wherry/api';
import { eventually } from '@wherry/harness/wait';
import { createCa } from '@wherry/pki';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestCluster, type TestCluster } from '../testing/cluster.ts';
import { trustBundlePublisher } from './trust-bundle.ts';

const old = await createCa('old');
const next = await createCa('next');
const fieldSelector = 'spec.signerName=kubernetes.io/kube-apiserver-serving';
let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster();
});
afterAll(() => cluster.close());

const bundles = () => cluster.client.resource(clusterTrustBundles);

function published(trustBundle: string) {
  return eventually('the only bundle of the signer', async () => {
    const { items } = await bundles().list({ fieldSelector });
    expect(items).toMatchObject([{ spec: { trustBundle } }]);
    return items[0]!;
  });
}

test('the bundle follows a CA rotation without a gap, and other bundles stay', async () => {
  const other = await bundles().create({ metadata: { name: 'other' }, spec: { trustBundle: old.cert } });
  for (const rootCa of [old.cert, old.cert + next.cert, next.cert]) {
    const stop = await cluster.start([trustBundlePublisher(rootCa)]);
    expect((await published(rootCa)).metadata.name).toMatch(/^kubernetes\.io:kube-apiserver-serving:[\da-f]{24}$/);
    await stop();
  }
  const events: string[] = [];
  for await (const { type } of bundles().watch({ resourceVersion: other.metadata.resourceVersion })) {
    if (events.push(type) === 5) break;
  }
  expect(events).toEqual(['ADDED', 'ADDED', 'DELETED', 'ADDED', 'DELETED']);
  expect(await bundles().get('other')).toEqual(other);
});

test('only the distinct CAs of the file are published, and again after a change or a deletion', async () => {
  await cluster.start([trustBundlePublisher(cluster.serving.cert + old.cert + old.key + old.cert)]);
  const bundle = await published(old.cert);
  await bundles().update({ ...bundle, spec: { ...bundle.spec, trustBundle: next.cert } });
  await published(old.cert);
  await bundles().delete(bundle.metadata.name);
  expect((await published(old.cert)).metadata.uid).not.toBe(bundle.metadata.uid);
});

test('nothing is published without a CA, as in a browser', () => {
  expect(trustBundlePublisher('no certificates').view('', {} as never)).toBeUndefined();
});
