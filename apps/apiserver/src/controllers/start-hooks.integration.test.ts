import { namespaces } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const get = async (path: string, client = cluster.client) =>
  (await client.raw({ method: 'GET', path, accept: '*/*' })).body.toString();

test.each(['healthz', 'livez', 'readyz'])('/%s has upstream’s checks and those of earlier releases', async (probe) => {
  const lines = (await get(`/${probe}?verbose`)).split('\n');
  const hooks = ['crd-informer-synced', 'bootstrap-controller', 'rbac/bootstrap-roles', 'storage-readiness'].map(
    (name) => `poststarthook/${name}`,
  );
  for (const name of ['ping', 'log', 'autoregister-completion', 'caches-synced', ...hooks]) {
    expect(lines).toContain(`[+]${name} ok`);
    expect(await get(`/${probe}/${name}`)).toBe('ok');
  }
  expect(await get(probe === 'livez' ? '/livez/etcd' : `/${probe}/poststarthook/start-system-namespaces`)).toBe('ok');
});

test.each(['statusz', 'flagz'])('/%s is open to the group system:monitoring, and not to other users', async (page) => {
  await using monitor = new RestClient(await cluster.configFor('monitor', ['system:monitoring']));
  await using other = new RestClient(await cluster.configFor('other'));
  expect(await get(`/${page}`, monitor)).toContain(`kube-apiserver ${page}`);
  await expect(get(`/${page}`, other)).rejects.toThrow(`cannot get path "/${page}"`);
});

test('the apiserver is the field manager of the namespaces that it creates at its start', async () => {
  const { metadata } = await cluster.client.resource(namespaces).get('default');
  const fieldsV1 = { 'f:metadata': { 'f:labels': { 'f:kubernetes.io/metadata.name': {} } } };
  expect(metadata.managedFields).toMatchObject([{ manager: 'kube-apiserver', fieldsV1 }]);
});
