import { services } from '@wherry/api';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { expect, onTestFinished, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { checkClusterDns } from './check-network.ts';

test('another DNS server is reported until its Service has the address that pods use', async () => {
  const api = await startTestApiserver();
  onTestFinished(() => api.close());
  const host = { cluster: defaultClusterConfiguration() } as Host;
  const resource = api.client.resource(services);
  const metadata = { name: 'coredns', namespace: 'kube-system' };
  expect(await checkClusterDns(host, api.client)).toEqual([]);

  await resource.create({ metadata, spec: { clusterIP: '10.96.0.77', ports: [{ port: 53 }] } });
  expect(await checkClusterDns(host, api.client)).toMatchObject([
    { ok: false, remedy: 'create the Service again with the cluster IP 10.96.0.10' },
  ]);
  const kubeletExtraArgs = [{ name: 'cluster-dns', value: '10.96.0.77' }];
  expect(await checkClusterDns({ ...host, kubeletExtraArgs }, api.client)).toEqual([]);

  await resource.delete(metadata.name, { namespace: metadata.namespace });
  await resource.create({ metadata, spec: { clusterIP: '10.96.0.10', ports: [{ port: 53 }] } });
  expect(await checkClusterDns(host, api.client)).toEqual([]);
});
