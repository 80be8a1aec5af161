import { leases } from '@wherry/api';
import { RestClient, slotOfDaemon } from '@wherry/client';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { inheritLeases } from './inherit-leases.ts';

const namespace = 'kube-system';
const [old, other, to] = ['https://127.0.0.1:1', 'https://127.0.0.2:1', 'https://127.0.0.3:1'] as const;

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster?.close());

async function annotationsAt(localApiserver: string): Promise<Record<string, string>> {
  await using client = new RestClient({ servers: [localApiserver] });
  const slot = slotOfDaemon(client, { localApiserver, bindAddress: '::', securePort: 10_259 });
  return { 'wherry.io/slot': `leader at ${slot?.name}` };
}

test('a moved host inherits only its own long Leases, and a restored one all', async () => {
  const resource = cluster.client.resource(leases);
  const given = { own: await annotationsAt(old), foreign: await annotationsAt(other), short: { a: 'b' } };
  for (const [name, annotations] of Object.entries(given))
    await resource.create({ metadata: { name, namespace, annotations }, spec: { holderIdentity: 'leader' } });
  const read = async () => {
    const { items } = await resource.list({ namespace });
    return Object.fromEntries(items.map(({ metadata }) => [metadata.name, metadata.annotations]));
  };
  const inherited = await annotationsAt(to);
  await inheritLeases(cluster.client, { from: old, to }, { warn: expect.fail });
  expect(await read()).toEqual({ ...given, own: inherited });
  await inheritLeases(cluster.client, { to }, { warn: expect.fail });
  expect(await read()).toEqual({ ...given, own: inherited, foreign: inherited });
});

test('a refusal is only a warning', async () => {
  await using client = new RestClient(await cluster.configFor('nobody', []));
  const warn = vi.fn();
  await inheritLeases(client, { to }, { warn });
  expect(warn).toHaveBeenCalledWith(expect.stringMatching(/may wait a minute.*forbidden/));
});
