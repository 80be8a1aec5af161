import { readFileSync } from 'node:fs';
import { configMaps, events, findResourceByKind, nodes, type Resource } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { RestClient } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { expect, onTestFinished, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { clusterIndexFixture, describeMessage, query } from '../testing/dns-fixture.ts';
import { fakeUpstream } from '../testing/fake-upstream.ts';
import { ActiveSettings } from './active-settings.ts';
import { Forwarder } from './forwarder.ts';
import { Resolver } from './resolver.ts';
import { watchSettings } from './watch-settings.ts';

const namespace = 'kube-system';
const log = createLogger('test');
log.level = 'silent';

/** Starts a server that gives all names one address, until the test ends. */
async function serverWith(data: string) {
  const server = await fakeUpstream(({ questions }) => ({
    answers: [{ name: questions![0]!.name, type: 'A', ttl: 60, data }],
  }));
  onTestFinished(() => server[Symbol.asyncDispose]());
  return { ...server.address, text: `127.0.0.1:${server.address.port}` };
}

async function startCluster({ withRoles }: { withRoles: boolean }): Promise<TestApiserver> {
  const cluster = await startTestApiserver();
  onTestFinished(() => cluster.close());
  const text = readFileSync(new URL('../../../../deploy/addons/dns.yaml', import.meta.url), 'utf8');
  for (const object of withRoles ? parseAllDocuments(text).map((one) => one.toJS() as KubeObject) : []) {
    const resource = findResourceByKind('rbac.authorization.k8s.io', 'v1', object.kind ?? '');
    if (resource !== undefined) await cluster.client.resource(resource as Resource).create(object);
  }
  return cluster;
}

/** Starts a resolver with the identity of the add-on, and returns a function that asks it. */
async function startResolver(cluster: TestApiserver) {
  const upstreams = [await serverWith('192.0.2.100')];
  const client = new RestClient(await cluster.configFor('system:serviceaccount:kube-system:cluster-dns'));
  const snapshot = clusterIndexFixture();
  const { hostNames } = snapshot;
  const zone = { domain: 'cluster.local', ttl: 30, pods: 'insecure', ownAddresses: [] } as const;
  const forwarder = new Forwarder({ upstreams, maxConcurrent: 10, cacheSize: 100, cacheMaxTtl: 3_600 });
  const settings = new ActiveSettings({ hostNames, forwarder, domain: zone.domain, upstreams, log });
  const stop = new AbortController();
  const running = watchSettings(client, { settings, hostNames, log }, stop.signal);
  onTestFinished(async () => {
    stop.abort();
    await running;
    await client[Symbol.asyncDispose]();
  });
  await eventually(() => expect(settings.isLoaded).toBe(true));
  const resolver = new Resolver({ snapshot, zone, forwarder, random: () => 0 });
  return async (name: string, type: 'A' | 'AAAA' | 'PTR' = 'A'): Promise<string | undefined> =>
    describeMessage((await resolver.answer(query(name, type), 'udp'))!)
      .answers.at(-1)
      ?.split(' ')
      .at(-1);
}

test('follows the ConfigMap and the nodes, and keeps the last good settings after a mistake', async () => {
  const cluster = await startCluster({ withRoles: true });
  const ask = await startResolver(cluster);
  const [corp, other] = [await serverWith('192.0.2.101'), await serverWith('192.0.2.102')];
  const maps = cluster.client.resource(configMaps);
  const change = (data: object) => maps.patch('cluster-dns', { data }, { type: 'merge', namespace });
  const status = { addresses: [{ type: 'InternalIP', address: '192.0.2.7' }] };
  await cluster.client.resource(nodes).create({ metadata: { name: 'host1' }, spec: {}, status });
  await eventually(async () => expect(await ask('host1')).toBe('192.0.2.7'));
  expect(await ask('7.2.0.192.in-addr.arpa', 'PTR')).toBe('host1');
  expect(await ask('git.corp.example')).toBe('192.0.2.100');

  const data = { hosts: '192.0.2.5 nas www.example.com', stubDomains: JSON.stringify({ 'corp.example': [corp.text] }) };
  await maps.create({ metadata: { name: 'cluster-dns', namespace }, data });
  await eventually(async () => expect(await ask('NAS')).toBe('192.0.2.5'));
  expect(await ask('nas', 'AAAA')).toBeUndefined();
  expect(await ask('out.ns.svc.cluster.local')).toBe('192.0.2.5');
  expect([await ask('git.corp.example'), await ask('notcorp.example')]).toEqual(['192.0.2.101', '192.0.2.100']);

  await change({ hosts: '192.0.2.6 nas\n192.0.2.256 printer' });
  const messages = async () =>
    (await cluster.client.resource(events).list({ namespace })).items.map(({ message }) => message);
  await eventually(async () =>
    expect(await messages()).toEqual([
      'hosts, line 2: "192.0.2.256" is not an IP address. The last good settings stay in use.',
    ]),
  );
  expect(await ask('nas')).toBe('192.0.2.5');
  const askNewReplica = await startResolver(cluster);
  expect([await askNewReplica('nas'), await askNewReplica('corp.example')]).toEqual(['192.0.2.6', '192.0.2.101']);

  await change({ hosts: null, nodeNames: 'false', upstreamNameservers: JSON.stringify([other.text]) });
  await eventually(async () => expect(await ask('host1')).toBe('192.0.2.102'));
  await maps.delete('cluster-dns', { namespace });
  await eventually(async () => expect(await ask('git.corp.example')).toBe('192.0.2.100'));
});

test('starts with the default settings if it may not read the ConfigMap', async () => {
  const ask = await startResolver(await startCluster({ withRoles: false }));
  expect(await ask('www.example')).toBe('192.0.2.100');
});
