import { generateKeyPairSync } from 'node:crypto';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { configMaps, nodes, pods } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { createCa, issue } from '@wherry/pki';
import { toJwk, signJwt, verificationKey } from '@wherry/pki/jwt';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { configMap, pod, refusal } from '../../testing/objects.ts';

let cluster: TestApiserver;
const clients: RestClient[] = [];
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(async () => {
  for (const client of clients) client.close();
  await cluster.close();
});

function clientOf(config: ConstructorParameters<typeof RestClient>[0]): RestClient {
  const client = new RestClient(config);
  clients.push(client);
  return client;
}
const { servers, ca } = { servers: () => cluster.config.servers, ca: () => cluster.config.ca! };

test('anonymous users can only read the health and the version of the server', async () => {
  const anonymous = clientOf({ servers: servers(), ca: ca() });
  for (const path of ['/healthz', '/livez', '/readyz'])
    expect(await anonymous.request({ method: 'GET', path })).toBe('ok');
  expect(await anonymous.request({ method: 'GET', path: '/version' })).toMatchObject({
    gitVersion: expect.stringMatching(/^v1\.37/) as string,
  });
  const error = await refusal(anonymous.resource(pods).list({ namespace: 'default' }));
  expect(error.status).toMatchObject({
    code: 403,
    reason: 'Forbidden',
    message:
      'pods is forbidden: User "system:anonymous" cannot list resource "pods" in API group "" in the namespace "default"',
  });
  const root = await refusal(anonymous.request({ method: 'GET', path: '/apis' }));
  expect(root.message).toBe('forbidden: User "system:anonymous" cannot get path "/apis"');
  const write = await refusal(anonymous.resource(configMaps).create(configMap('x')));
  expect(write.code).toBe(403);
});

test('a certificate of another authority is rejected', async () => {
  const other = await createCa('other');
  const pair = await issue(other, {
    commonName: 'kubernetes-admin',
    organizations: ['system:masters'],
    usages: ['client'],
  });
  const impostor = clientOf({ servers: servers(), ca: ca(), cert: pair.cert, key: pair.key });
  const error = await refusal(impostor.request({ method: 'GET', path: '/readyz' }));
  expect(error.status).toMatchObject({ code: 401, reason: 'Unauthorized', message: 'Unauthorized' });
});

test('components have the permissions for their tasks', async () => {
  const scheduler = clientOf(await cluster.configFor('system:kube-scheduler'));
  const node = clientOf(await cluster.configFor('system:node:n1', ['system:nodes']));
  await node.resource(nodes).create({ metadata: { name: 'n1' }, spec: {} });
  expect((await scheduler.resource(nodes).list()).items).toHaveLength(1);
  const error = await refusal(scheduler.resource(pods).create(pod('no')));
  expect(error.message).toBe(
    'pods is forbidden: User "system:kube-scheduler" cannot create resource "pods" in API group "" in the namespace "default"',
  );
  expect((await refusal(node.resource(configMaps).create(configMap('no')))).code).toBe(403);
});

test('an impersonated request has the permissions of the impersonated user', async () => {
  const path = '/api/v1/namespaces/default/configmaps';
  const as = (client: RestClient, user: string, group = '') =>
    client.request({
      method: 'GET',
      path,
      headers: { 'impersonate-user': user, ...(group === '' ? {} : { 'impersonate-group': group }) },
    });
  const error = await refusal(as(cluster.client, 'jane'));
  expect(error.message).toContain('User "jane" cannot list resource "configmaps"');
  expect(await as(cluster.client, 'jane', 'system:masters')).toMatchObject({ kind: 'ConfigMapList' });
  const node = clientOf(await cluster.configFor('system:node:n2', ['system:nodes']));
  expect((await refusal(as(node, 'kubernetes-admin', 'system:masters'))).message).toBe(
    'users "kubernetes-admin" is forbidden: User "system:node:n2" cannot impersonate resource "users" in API group "" at the cluster scope',
  );
});

test('the first request after a key rotation of the OpenID Connect issuer is authenticated', async () => {
  const newKey = () => generateKeyPairSync('ec', { namedCurve: 'prime256v1' }).privateKey;
  let key = newKey();
  let issuerUrl = '';
  const issuer = createServer(cluster.serving, (request, response) => {
    const keys = [toJwk(verificationKey(key))];
    const document = request.url === '/jwks' ? { keys } : { issuer: issuerUrl, jwks_uri: `${issuerUrl}/jwks` };
    response.end(JSON.stringify(document));
  });
  await new Promise<void>((resolve) => issuer.listen(0, '127.0.0.1', resolve));
  issuerUrl = `https://127.0.0.1:${(issuer.address() as AddressInfo).port}`;
  let now = Date.now();
  const oidc = {
    issuerUrl,
    clientId: 'wherry',
    ca: ca(),
    usernameClaim: 'sub',
    usernamePrefix: '-',
    groupsClaim: undefined,
    groupsPrefix: '',
    signingAlgs: ['ES256'],
    requiredClaims: {},
  };
  const server = await startTestApiserver({ authentication: { oidc }, now: () => now });
  const token = () => signJwt(key, { iss: issuerUrl, aud: 'wherry', sub: 'ann', exp: now / 1_000 + 60 });
  const review = { method: 'POST', path: '/apis/authentication.k8s.io/v1/selfsubjectreviews', body: {} } as const;
  const whoAmI = async () =>
    clientOf({ servers: server.config.servers, ca: ca(), token: await token() }).request(review);
  const ann = { status: { userInfo: { username: 'ann' } } };
  expect(await whoAmI()).toMatchObject(ann);
  key = newKey();
  now += 20_000;
  expect(await whoAmI()).toMatchObject(ann);
  key = newKey();
  now += 20_000;
  const path = '/apis/authentication.k8s.io/v1/tokenreviews';
  const reviewed = await server.client.request({ method: 'POST', path, body: { spec: { token: await token() } } });
  expect(reviewed).toMatchObject({ status: { authenticated: true, user: { username: 'ann' } } });
  await server.close();
  issuer.close();
});
