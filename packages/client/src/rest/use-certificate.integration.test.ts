import type { KubeObject } from '@wherry/apimachinery';
import { configMaps, selfSubjectReviews } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { RestClient } from './rest-client.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const pairOf = async (user: string): Promise<{ cert: string; key: string }> => {
  const { cert = '', key = '' } = await cluster.configFor(user, ['system:masters']);
  return { cert, key };
};
const whoAmI = async (client: RestClient): Promise<string | undefined> => {
  const review = { metadata: { name: '' } } as KubeObject;
  const answer = (await client.resource(selfSubjectReviews).create(review as never)) as {
    status?: { userInfo?: { username?: string } };
  };
  return answer.status?.userInfo?.username;
};

test('uses the new certificate for later requests while a watch continues', async () => {
  await using client = new RestClient(await cluster.configFor('old', ['system:masters']));
  expect(await whoAmI(client)).toBe('old');
  const receivedEvents: string[] = [];
  const stop = new AbortController();
  const { metadata } = await client.resource(configMaps).list({ namespace: 'default' });
  const watching = (async () => {
    const options = { namespace: 'default', resourceVersion: metadata?.resourceVersion, signal: stop.signal };
    for await (const event of client.resource(configMaps).watch(options))
      receivedEvents.push(event.object.metadata.name);
  })();
  const make = (name: string) => client.resource(configMaps).create({ metadata: { name, namespace: 'default' } });
  await make('before');
  await eventually(() => receivedEvents.includes('before'));
  client.useCertificate(await pairOf('new'));
  expect(await whoAmI(client)).toBe('new');
  await make('after');
  await eventually(() => receivedEvents.includes('after'));
  stop.abort();
  await watching;
});

test('uses the new certificate if it changes during a connection attempt', async () => {
  await using client = new RestClient(await cluster.configFor('old', ['system:masters']));
  const pair = await pairOf('new');
  const userNames = Promise.all([whoAmI(client), whoAmI(client)]);
  client.useCertificate(pair);
  expect(await userNames).toEqual(['new', 'new']);
});

test('keeps the old certificate if the new one does not match its key', async () => {
  await using client = new RestClient(await cluster.configFor('old', ['system:masters']));
  const [{ cert }, { key }] = [await pairOf('a'), await pairOf('b')];
  expect(() => client.useCertificate({ cert, key })).toThrow('key values mismatch');
  expect(await whoAmI(client)).toBe('old');
});
