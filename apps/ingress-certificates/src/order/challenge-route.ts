import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { endpointSlices, ingresses, services } from '@wherry/api';
import { ingressCertificates } from '@wherry/api/ingress-certificates';
import { poll, retry } from '@wherry/basics';
import type { RestClient } from '@wherry/client';

// A static import of node:http would also load Node's WebSocket client.
const { createServer, get } = process.getBuiltinModule('node:http');

interface Listener {
  readonly address: string;
  readonly port: number;
}

interface ChallengeRoute extends Listener {
  readonly host: string;
}

const { namespace, servingNamespace, name } = ingressCertificates;
const challengePath = '/.well-known/acme-challenge/';
const markHeader = 'x-route-check';
const traefikSlices = { namespace, labelSelector: 'kubernetes.io/service-name=traefik' };
const addressTimeoutMs = 30_000;
const routeTimeoutMs = 120_000;
const requestTimeoutMs = 5_000;

/**
 * Makes all pods of Traefik pass the HTTP-01 challenges of a host to this pod. serveCertificates() removes the
 * route, also after a crash. So other ACME clients in the cluster keep working.
 */
export async function routeChallenges(client: RestClient, route: ChallengeRoute, signal: AbortSignal): Promise<void> {
  const slice = {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name, labels: { 'kubernetes.io/service-name': name } },
    addressType: `IPv${isIP(route.address)}`,
    endpoints: [{ addresses: [route.address], conditions: { ready: true, serving: true } }],
    ports: [{ name: 'challenges', port: route.port }],
  };
  const backend = { service: { name, port: { name: 'challenges' } } };
  const rules = [{ host: route.host, http: { paths: [{ path: challengePath, pathType: 'Prefix', backend }] } }];
  const options = { namespace: servingNamespace, fieldManager: name, signal };
  await client.resource(endpointSlices).patch(name, slice, { ...options, type: 'apply', force: true });
  await client.resource(ingresses).patch(name, { spec: { rules } }, { ...options, type: 'merge' });
  await waitForRoute(client, route, signal);
  // The order goes on after this time, because a router may forward to a node port, or to a node whose pod works.
  await poll(() => isTraefikPublished(client, signal), { timeoutMs: addressTimeoutMs, intervalMs: 500, signal });
}

/** With externalTrafficPolicy Local, a node answers only after its pod is ready and the Service has got an address. */
export async function isTraefikPublished(client: RestClient, signal: AbortSignal): Promise<boolean> {
  const { spec, status } = await client.resource(services).get('traefik', { namespace, signal });
  if (spec.type === 'LoadBalancer' && !status?.loadBalancer?.ingress?.length) return false;
  const { items } = await client.resource(endpointSlices).list({ ...traefikSlices, signal });
  const pods = items.flatMap(({ endpoints }) => endpoints ?? []);
  return pods.every(({ conditions }) => conditions?.ready !== false || conditions.terminating === true);
}

/** Each failed validation counts against a limit of the authority, so the route is tested first. */
async function waitForRoute(client: RestClient, route: ChallengeRoute, signal: AbortSignal): Promise<void> {
  const mark = randomUUID();
  const server = createServer((_, response) => response.setHeader(markHeader, mark).end());
  await once(server.listen(route.port, route.address), 'listening');
  const check = async (): Promise<void> => {
    const pods = await readTraefikPods(client, isIP(route.address), signal);
    if (pods.length === 0) throw new Error('no pod of Traefik is ready');
    for (const pod of pods) {
      const { headers, statusCode } = await requestChallenge(pod, route.host);
      if (headers[markHeader] !== mark) throw new Error(`the pod ${pod.address} answers with status ${statusCode}`);
    }
  };
  try {
    await retry(check, { timeoutMs: routeTimeoutMs, intervalMs: 500, signal });
  } catch (cause) {
    const message = `Traefik does not pass challenges to the pod of ${name}: ${(cause as Error).message}`;
    throw new Error(message, { cause });
  } finally {
    server.close().closeAllConnections();
  }
}

async function readTraefikPods(client: RestClient, family: number, signal: AbortSignal): Promise<Listener[]> {
  const { items } = await client.resource(endpointSlices).list({ ...traefikSlices, signal });
  return items.flatMap(({ addressType, endpoints, ports }) => {
    const port = ports?.find((one) => one.name === 'web')?.port;
    if (addressType !== `IPv${family}` || port === undefined) return [];
    const ready = (endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
    return ready.flatMap(({ addresses }) => addresses.map((address) => ({ address, port })));
  });
}

function requestChallenge({ address, port }: Listener, host: string): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const options = { host: address, port, path: `${challengePath}check`, headers: { host }, agent: false };
    const request = get({ ...options, timeout: requestTimeoutMs }, (response) => resolve(response.destroy()));
    request.on('timeout', () => request.destroy(new Error(`no answer through the pod ${address}`))).on('error', reject);
  });
}
