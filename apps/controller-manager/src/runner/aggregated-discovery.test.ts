import type { RestClient, RestRequest, RestResponse } from '@wherry/client';
import { expect, test } from 'vitest';
import { AggregatedDiscovery } from './aggregated-discovery.ts';

const list = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';

function group(name: string, freshness = 'Current', version = 'v1') {
  const resource = {
    resource: 'things',
    responseKind: { group: name, version, kind: 'Thing' },
    scope: 'Namespaced',
    singularResource: 'thing',
    verbs: ['get', 'list'],
    subresources: [{ subresource: 'status', verbs: ['get'] }],
  };
  return { metadata: { name }, versions: [{ version, resources: [resource], freshness }, { version: 'v0' }] };
}

/** A client of a fake apiserver that serves these groups and supports ETags. */
function clientOf(state: { groups: object[]; tag: string }) {
  const asked: string[] = [];
  const raw = ({ path, headers }: RestRequest): Promise<RestResponse> => {
    const known = headers?.['if-none-match'] === state.tag;
    asked.push(`${path} ${known ? 304 : 200}`);
    const body = Buffer.from(known ? '' : JSON.stringify({ items: path === '/apis' ? state.groups : [] }));
    return Promise.resolve({ status: known ? 304 : 200, headers: { etag: state.tag, 'content-type': list }, body });
  };
  return { asked, client: { raw } as unknown as RestClient };
}

test('all groups are discovered in two requests, and unchanged documents are not sent again', async () => {
  const state = { groups: Array.from({ length: 500 }, (_, n) => group(`group-${n}.example.com`)), tag: '"1"' };
  const { asked, client } = clientOf(state);
  const discovery = new AggregatedDiscovery(client);
  const first = await discovery.discover();
  expect(first.resources).toHaveLength(500);
  expect(first.resources[7]).toMatchObject({
    resource: {
      group: 'group-7.example.com',
      version: 'v1',
      plural: 'things',
      kind: 'Thing',
      subresources: ['status'],
    },
    verbs: ['get', 'list'],
  });
  expect(await discovery.discover()).toBe(first);
  state.groups.push(group('one-more.example.com'));
  state.tag = '"2"';
  expect((await discovery.discover()).resources).toHaveLength(501);
  expect(asked).toEqual(['/api 200', '/apis 200', '/api 304', '/apis 304', '/api 200', '/apis 200']);
});

test('a stale group version counts as a discovery failure', async () => {
  const { client } = clientOf({ groups: [group('a.example.com'), group('b.example.com', 'Stale')], tag: '"1"' });
  const { resources, failures } = await new AggregatedDiscovery(client).discover();
  expect(resources.map(({ resource }) => resource.group)).toEqual(['a.example.com']);
  expect(failures).toEqual([
    { groupVersion: 'b.example.com/v1', message: 'stale GroupVersion discovery: b.example.com/v1' },
  ]);
});
