import { RestClient } from '@wherry/client';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { expect, onTestFinished, test } from 'vitest';
import { AggregatedDiscovery } from './aggregated-discovery.ts';
import { discoverResources } from './discover.ts';

test('discovery offers watches of the newer kinds to this controller-manager, but not to that of 0.3.0', async () => {
  const api = await startTestApiserver();
  onTestFinished(() => api.close());
  await using client = new RestClient({ ...api.client.config, userAgent: 'kube-controller-manager' });

  const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json';
  expect(await client.request({ method: 'GET', path: '/apis', accept })).toMatchObject({ kind: 'APIGroupList' });
  const older = await client.request<{ resources: { name: string; verbs: string[] }[] }>({
    method: 'GET',
    path: '/apis/certificates.k8s.io/v1',
  });
  const namesWith = (verb: string) =>
    older.resources.filter(({ verbs }) => verbs.includes(verb)).map(({ name }) => name);
  expect(namesWith('watch')).toEqual(['certificatesigningrequests']);
  expect(namesWith('deletecollection')).toContain('podcertificaterequests');

  const { resources } = await discoverResources(client);
  expect(resources.find(({ resource }) => resource.kind === 'ClusterTrustBundle')?.verbs).toContain('watch');
  // Only aggregated discovery returns the same object again.
  const discovery = new AggregatedDiscovery(client);
  expect(await discovery.discover()).toBe(await discovery.discover());
});
