import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { clusterRoleBindings, clusterRoles, serviceAccounts, type TokenRequest } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { expect, test } from 'vitest';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { KubeletServer, type KubeletServerOptions } from './server.ts';

test('the permissions of a token decide which paths of the kubelet it can access', async () => {
  const cluster = await startTestApiserver({ authorizationMode: ['Node', 'RBAC'] });
  // This client has the permissions of a kubelet.
  const client = new RestClient(await cluster.configFor('system:node:here', ['system:nodes']));
  const parts = { client, nodeName: 'here' };
  const registry = new Registry();
  const metrics = () => registry.metrics();
  const { cert, key } = cluster.serving;
  const configuration = { streamingConnectionIdleTimeout: 10_000 };
  const manager = { find: () => undefined };
  const common = { parts, metrics, log: createLogger('test'), configuration, manager };
  const options = { host: '127.0.0.1', port: 0, cert, key, ...common };
  const server = new KubeletServer(options as unknown as KubeletServerOptions);
  const stop = new AbortController();
  await server.listen(stop.signal);

  const namespace = 'kube-system';
  const accounts = cluster.client.resource(serviceAccounts);
  const tokenFor = async (name: string, verbs: string[]): Promise<string> => {
    await accounts.create({ metadata: { name, namespace } });
    const rules = [{ apiGroups: [''], resources: ['nodes/metrics'], verbs }];
    await cluster.client.resource(clusterRoles).create({ metadata: { name }, rules });
    await cluster.client.resource(clusterRoleBindings).create({
      metadata: { name },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name },
      subjects: [{ kind: 'ServiceAccount', name, namespace }],
    });
    const body = { metadata: { name: '' }, spec: {} } as unknown as TokenRequest;
    const { status } = await accounts.createSubresource<TokenRequest>(name, 'token', body, { namespace });
    return status?.token ?? '';
  };
  const scraper = await tokenFor('scraper', ['get']);

  const send = async (path: string, token = scraper, method = 'GET', more: object = {}): Promise<string> => {
    const address = { host: 'localhost', port: server.port, path, ca: cluster.config.ca, agent: false };
    const headers = { authorization: `Bearer ${token}`, ...more };
    const [response] = (await once(request({ ...address, method, headers }).end(), 'response')) as [IncomingMessage];
    return `${response.statusCode} ${await text(response)}`;
  };
  expect(await send('/metrics')).toMatch(/^200/);
  expect(await send('/pods')).toBe(
    '403 Forbidden (user=system:serviceaccount:kube-system:scraper, verb=get, resource=nodes, subresource(s)=[pods proxy])\n',
  );
  expect(await send('/runningpods/')).toMatch(/^403 .*=\[pods proxy\]/);
  expect(await send('/logs/syslog')).toMatch(/^403 .*=\[log\]/);
  expect(await send('/metrics/../logs/')).toMatch(/^403 .*=\[log\]/);
  expect(await send(`/metrics?command=${'a'.repeat(100_000)}`)).toMatch(/^200/);
  expect(await send('/flagz')).toMatch(/^403 .*=\[configz\]/);
  expect(await send('/statusz')).toMatch(/^403 .*=\[statusz\]/);
  expect(await send('/metrics', scraper, 'POST')).toMatch(/^403 .* verb=create,/);
  expect(await send('/metrics', 'made-up')).toBe('401 Unauthorized\n');
  // The permission for metrics must not allow port forwarding.
  const writer = await tokenFor('writer', ['get', 'create']);
  const upgrade = { connection: 'Upgrade', upgrade: 'SPDY/3.1' };
  expect(await send('/portForward/../metrics/default/p', writer, 'POST', upgrade)).toBe('404 404 page not found');
  expect(await send('/metrics/../portForward/default/p', writer, 'POST', upgrade)).toMatch(/^403 /);

  // A new connection for each scrape would cost more than the scrape.
  const ecdhCurve = 'X25519:P-256:P-384';
  const socket = connect({ host: 'localhost', port: server.port, ca: cluster.config.ca, ecdhCurve });
  await once(socket, 'secureConnect');
  expect(socket.getEphemeralKeyInfo()).toMatchObject({ name: 'X25519' });
  socket.write('GET /metrics HTTP/1.1\r\nhost: localhost\r\n\r\n');
  const [answer] = (await once(socket, 'data')) as [Buffer];
  expect(answer.toString()).toContain('Keep-Alive: timeout=90\r\n');
  socket.destroy();

  stop.abort();
  client.close();
  await cluster.close();
});
