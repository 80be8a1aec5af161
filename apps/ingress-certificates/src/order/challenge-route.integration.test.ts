import { services } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { expect, test } from 'vitest';
import { isTraefikPublished } from './challenge-route.ts';

test('an order waits until Traefik has an address, and none of its pods is starting', async ({ signal }) => {
  await using cluster = await startCluster({ nodes: 0, scheduler: false, controllers: false });
  await cluster.apply(`${import.meta.dirname}/../../../../deploy/addons/ingress-certificates.yaml`);
  const user = 'system:serviceaccount:kube-system:ingress-certificates';
  await using client = new RestClient({ ...cluster.config, impersonate: { user } });
  const metadata = { name: 'traefik', namespace: 'kube-system', labels: { 'kubernetes.io/service-name': 'traefik' } };
  const setType = (type: string) =>
    cluster.apply({ apiVersion: 'v1', kind: 'Service', metadata, spec: { type, ports: [{ port: 80 }] } });
  const setPod = (conditions: object) => {
    const slice = { metadata, addressType: 'IPv4', endpoints: [{ addresses: ['10.244.0.2'], conditions }] };
    return cluster.apply({ apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', ...slice });
  };

  await setType('NodePort');
  expect(await isTraefikPublished(client, signal)).toBe(true);
  await setType('LoadBalancer');
  expect(await isTraefikPublished(client, signal)).toBe(false);
  const status = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } };
  const options = { type: 'merge', namespace: metadata.namespace, subresource: 'status' } as const;
  await cluster.client.resource(services).patch('traefik', { status }, options);
  await setPod({ ready: false });
  expect(await isTraefikPublished(client, signal)).toBe(false);
  await setPod({ ready: false, terminating: true });
  expect(await isTraefikPublished(client, signal)).toBe(true);
});
