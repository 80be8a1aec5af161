/** Traefik runs as a process, with the arguments and the roles of the add-on. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { networkInterfaces } from 'node:os';
import { deployments } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { gatewayDefinitionsManifest, toManifest } from '../../harness/control-plane/gateway-definitions.ts';
import { startCluster } from '../../harness/control-plane/simulated-cluster.ts';
import { Daemon } from '../../harness/daemon.ts';
import { condaProgram, kubectl, wherry } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

/** With an address of its own, Traefik can keep the ports of its pod. */
const address = `127.80.${randomInt(256)}.${randomInt(1, 255)}`;
const prefix = 'traefik.ingress.kubernetes.io/';
const web = { name: 'web', port: 80 };
const ping = { kind: 'TraefikService', name: 'ping@internal' };
const parts = new AsyncDisposableStack();
let env: NodeJS.ProcessEnv;

const command = (line: string, input = '') => ok(kubectl, line.split(' '), { env, input });
const asOwner = (namespace: string, ...objects: object[]) => command(`apply -n ${namespace} -f -`, toManifest(objects));
const asTenant = (...objects: object[]) => command('apply -n shop --as=tenant -f -', toManifest(objects));

const own = (kind: string, name: string, spec: object) => ({
  apiVersion: 'traefik.io/v1alpha1',
  kind,
  metadata: { name },
  spec,
});
const route = (name: string, rule: object) =>
  own('IngressRoute', name, { routes: [{ match: `Path("/${name}")`, services: [web], ...rule }] });
const service = (annotations = {}) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'web', annotations },
  spec: { ports: [{ name: 'http', port: 80 }] },
});

function ingress(name: string, annotations: object): object {
  const paths = [{ path: `/${name}`, pathType: 'Exact', backend: { service: { name: 'web', port: { number: 80 } } } }];
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name, annotations },
    spec: { rules: [{ http: { paths } }] },
  };
}

function httpRoute(name: string, rule: object): object {
  const rules = [{ matches: [{ path: { type: 'Exact', value: `/${name}` } }], backendRefs: [web], ...rule }];
  return {
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'HTTPRoute',
    metadata: { name },
    spec: { parentRefs: [{ name: 'traefik', namespace: 'kube-system' }], rules },
  };
}

/** Returns the body of a successful response, or else the status code. */
async function get(name: string): Promise<string | number> {
  const response = await fetch(`http://${address}:8000/${name}`, { signal: AbortSignal.timeout(10_000) });
  const body = await response.text();
  return response.ok ? body : response.status;
}

const serves = (name: string, body: string) => eventually(async () => expect(await get(name)).toBe(body));

/** Starts a server that answers with the path of the request, and returns its EndpointSlice. */
async function startBackend(): Promise<object> {
  // An endpoint must not have a loopback address.
  const local = Object.values(networkInterfaces())
    .flat()
    .find((one) => one?.family === 'IPv4' && !one.internal);
  if (local === undefined) throw new Error('this test needs an interface with an IPv4 address');
  const server = parts.use(http.createServer(({ url }, response) => response.end(url)));
  await once(server.listen(0, local.address), 'listening');
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'web', labels: { 'kubernetes.io/service-name': 'web' } },
    addressType: 'IPv4',
    ports: [{ name: 'http', port: (server.address() as AddressInfo).port }],
    endpoints: [{ addresses: [local.address], conditions: { ready: true, serving: true } }],
  };
}

beforeAll(async () => {
  const cluster = parts.use(await startCluster({ nodes: 0, scheduler: false }));
  env = { KUBECONFIG: await cluster.writeKubeconfig() };
  await ok(wherry, ['addon', 'enable', 'gateway', '--timeout=0', '--definitions=-'], {
    env,
    input: gatewayDefinitionsManifest(),
  });
  const slice = await startBackend();
  for (const namespace of ['shop', 'bank']) {
    await command(`create namespace ${namespace}`);
    const mark = own('Middleware', 'mark', { addPrefix: { prefix: `/${namespace}` } });
    await asOwner(namespace, service(), slice, mark, own('TraefikService', 'all', { weighted: { services: [web] } }));
  }
  await command('create rolebinding tenant -n shop --clusterrole=edit --user=tenant');
  await command('create rolebinding chief -n shop --clusterrole=cluster-admin --user=chief');
  await eventually(() => command('auth can-i create ingressroutes -n shop --as=tenant'));
  const { spec } = await cluster.client.resource(deployments).get('traefik', { namespace: 'kube-system' });
  const args = spec.template.spec.containers[0]!.args!.map((arg) => arg.replace('address=:', `address=${address}:`));
  const kubeconfig = await cluster.writeKubeconfig({ user: 'system:serviceaccount:kube-system:traefik' });
  const traefik = new Daemon(`${kubeconfig}.log`, [condaProgram('traefik'), ...args], {
    KUBECONFIG: kubeconfig,
    KUBERNETES_SERVICE_HOST: '',
  }).start();
  parts.defer(() => traefik.kill());
});
afterAll(() => parts.disposeAsync());

test('a tenant uses the Middlewares and TraefikServices of its namespace', async () => {
  const extensionRef = { group: 'traefik.io', kind: 'Middleware', name: 'mark' };
  await asTenant(
    ingress('plain', { [`${prefix}router.entrypoints`]: 'web' }),
    ingress('annotated', { [`${prefix}router.middlewares`]: 'shop-mark@kubernetescrd' }),
    route('route', { middlewares: [{ name: 'mark' }], services: [{ kind: 'TraefikService', name: 'all' }] }),
    httpRoute('filtered', { filters: [{ type: 'ExtensionRef', extensionRef }] }),
  );
  await serves('plain', '/plain');
  for (const name of ['annotated', 'route', 'filtered']) await serves(name, `/shop/${name}`);
});

test('routes to other namespaces and to internal services are not served', async () => {
  const foreign = { name: 'mark', namespace: 'bank' };
  const qualified = { kind: 'TraefikService', name: 'bank-all@kubernetescrd' };
  const rules = [
    { services: [{ ...web, namespace: 'bank' }] },
    { services: [ping] },
    { services: [{ kind: 'TraefikService', name: 'all@kubernetescrd', namespace: 'bank' }] },
    { services: [{ kind: 'TraefikService', name: 'internal' }] },
    { services: [{ ...web, middlewares: [foreign] }] },
    { middlewares: [foreign] },
    { middlewares: [{ name: 'bank-mark@kubernetescrd' }] },
    { middlewares: [{ name: 'chain' }] },
    { middlewares: [{ name: 'errors' }] },
  ];
  await asTenant(
    own('TraefikService', 'internal', { weighted: { services: [ping] } }),
    own('Middleware', 'chain', { chain: { middlewares: [foreign] } }),
    own('Middleware', 'errors', { errors: { status: ['500'], service: ping } }),
    ...rules.map((rule, index) => route(`closed-${index}`, rule)),
    httpRoute('internal', { backendRefs: [{ ...ping, group: 'traefik.io' }] }),
    httpRoute('foreign', { backendRefs: [{ ...qualified, group: 'traefik.io' }] }),
  );
  // When these later routes work, Traefik has also read the tenant's.
  await asOwner(
    'kube-system',
    route('open', { services: [ping] }),
    httpRoute('open-gateway', { backendRefs: [{ ...ping, group: 'traefik.io' }] }),
  );
  await serves('open', 'OK');
  await serves('open-gateway', 'OK');
  for (const [index, rule] of rules.entries()) expect(await get(`closed-${index}`), JSON.stringify(rule)).toBe(404);
  for (const name of ['internal', 'foreign']) expect(await get(name), name).toBeOneOf([404, 500]);
});

test.for([
  ['router.middlewares', 'shop-mark@kubernetescrd, bank-mark@kubernetescrd'],
  ['router.Middlewares', 'shop-mark@file'],
  ['router.tls.options', 'shopping-strict@kubernetescrd'],
  ['service.middlewares', 'bank-mark@kubernetescrd'],
  ['service.serverstransport', 'default@internal'],
] as const)('a tenant cannot set the annotation %s to %s', async ([key, value]) => {
  const annotations = { [prefix + key]: value };
  const object = key.startsWith('router') ? ingress('refused', annotations) : service(annotations);
  await expect(asTenant(object)).rejects.toThrow(`${key} may only name objects of its namespace, as shop-NAME@`);
});

test('an administrator shares a Middleware, and the tenant can still change that Ingress', async () => {
  await asOwner('shop', ingress('shared', { [`${prefix}router.middlewares`]: 'bank-mark@kubernetescrd' }));
  await command(`annotate -n shop --as=tenant ingress/shared ${prefix}router.priority=5`);
  await serves('shared', '/bank/shared');
});

test.for([
  own('TLSStore', 'default', {}),
  own('TLSOption', 'default', {}),
  own('Middleware', 'login', { forwardAuth: { address: `http://${address}:8080/ping` } }),
  own('Middleware', 'limit', { rateLimit: { redis: {} } }),
  own('ServersTransport', 'client', { certificatesSecrets: ['client'] }),
  own('ServersTransportTCP', 'client', { tls: { certificatesSecrets: ['client'] } }),
])('all rights in a namespace are not enough for $kind $metadata.name', async (object) => {
  const create = 'create -n shop --dry-run=server -f -';
  await expect(command(`${create} --as=chief`, toManifest([object]))).rejects.toThrow('a cluster administrator');
  await command(create, toManifest([object]));
});

test('TCP routes and TLSOptions need more than the role edit', async () => {
  for (const object of [own('IngressRouteTCP', 'port', { routes: [] }), own('TLSOption', 'strict', {})]) {
    await expect(asTenant(object)).rejects.toThrow('cannot create resource');
    await command('create -n shop --as=chief -f -', toManifest([object]));
  }
});
