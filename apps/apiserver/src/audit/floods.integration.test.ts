import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { configMaps } from '@wherry/api';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { AuditLog } from '../testing/audit-log.ts';
import { configMap } from '../testing/objects.ts';
import { RawClient } from '../testing/raw-client.ts';

const megabyte = 1024 * 1024;
const long = 'a'.repeat(100_000);

let log: AuditLog;
let cluster: TestApiserver;
let clients: Record<'anonymous' | 'guest' | 'other' | 'admin', RawClient>;

beforeEach(async () => {
  log = await AuditLog.open({ rules: [{ level: 'Metadata' }] }, { auditLogMaxsize: 1, auditLogMaxbackup: 1 });
  cluster = await startTestApiserver({ auditor: log.auditor });
  clients = {
    anonymous: new RawClient({ servers: cluster.config.servers, ca: cluster.config.ca }),
    guest: new RawClient(await cluster.configFor('guest')),
    other: new RawClient(await cluster.configFor('other')),
    admin: new RawClient(cluster.config),
  };
});
afterEach(async () => {
  for (const client of Object.values(clients)) client.close();
  await cluster.close();
  await log[Symbol.asyncDispose]();
});

test('long strings from a client are truncated', async () => {
  const addresses = Array.from({ length: 5_000 }, () => '192.0.2.1').join();
  const requests: [string, Record<string, string>?][] = [
    [`/api/v1/pods?x=${long}`],
    [`/${long}`],
    [`/apis/${long}/${long}/namespaces/${long}/${long}/${long}/${long}`],
    [`/api/v1/pods?fieldSelector=metadata.name=${long}`],
    ['/api/v1/pods', { 'x-forwarded-for': addresses, 'x-real-ip': `fe80::1%${long}`, 'user-agent': long }],
    ['/api/v1/pods', { 'impersonate-user': long }],
  ];
  for (const [path, headers = {}] of requests) await clients.admin.send('GET', path, { headers });
  const body = JSON.stringify({ metadata: { name: long, namespace: long, uid: long, resourceVersion: long } });
  await clients.admin.send('POST', '/api/v1/nodes', { body, headers: { 'content-type': 'application/json' } });
  const events = await log.events();
  expect(events).toHaveLength(2 * (requests.length + 1));
  for (const event of events) expect(JSON.stringify(event).length).toBeLessThan(16_000);
  expect(events[0]).toHaveProperty('requestURI', expect.stringMatching(/^\/api\/v1\/pods\?x=a+\.\.\.TRUNCATED$/));
});

test.for([
  ['anonymous', 'GET', '/api/v1/pods', {}, 403],
  ['anonymous', 'GET', '/version', {}, 200],
  ['anonymous', 'GET', '/api/v1/pods', { authorization: 'Bearer wrong' }, 401],
  ['guest', 'GET', '/api/v1/pods', {}, 403],
  ['guest', 'POST', '/apis/authentication.k8s.io/v1/selfsubjectreviews', { 'content-type': 'application/json' }, 201],
] as const)(
  'a flood of requests from %s (%s %s %j) does not push the events of others out of the log',
  async ([name, method, path, headers, code]) => {
    await cluster.client.resource(configMaps).create(configMap('before'));
    const options = { headers, body: method === 'POST' ? '{}' : undefined };
    // Together, the events are larger than both files of the log.
    const flood = Array.from({ length: 10 }, async () => {
      for (let i = 0; i < 50; i++)
        expect((await clients[name].send(method, `${path}?x=${long.slice(0, 4_000)}`, options)).status).toBe(code);
    });
    await Promise.all(flood);
    await clients[name].send(method, `${path}?last=${long.slice(0, 4_000)}`, options);
    await clients.other.send('DELETE', '/api/v1/namespaces/default/configmaps/refused');
    const events = await log.events();
    for (const kept of ['before', 'refused'])
      expect(events).toContainEqual(expect.objectContaining({ objectRef: expect.objectContaining({ name: kept }) }));
    expect((await stat(join(log.folder, 'audit.log'))).size).toBeLessThan(megabyte / 10);
    await eventually(async () =>
      expect(await readFile(join(log.folder, 'audit-overflow.log'), 'utf8')).toContain('?last'),
    );
    await eventually(async () =>
      expect((await readdir(log.folder)).filter((file) => file.startsWith('audit-overflow'))).toHaveLength(2),
    );
  },
);
