import { once } from 'node:events';
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { createCa, issue } from '@wherry/pki';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import type { ExtenderConfiguration } from '../configuration/schema.ts';
import { nodeFixture, podFixture, type PodFixtureOptions } from '../testing/pod-fixture.ts';
import { startScheduler } from '../testing/scheduler-fixture.ts';

interface Request {
  readonly Pod: { readonly metadata: { readonly name: string } };
  readonly NodeNames: string[] | null;
}
/** The response of each verb. A verb without one never answers. */
let answers: Record<string, (request: Request) => unknown>;
let requests: string[];

const listener: RequestListener = (request, response) => {
  const verb = (request.url ?? '').replace('/scheduler/', '');
  void json(request).then((body) => {
    const { Pod: pod } = body as Partial<Request>;
    requests.push(`${verb} ${pod?.metadata.name ?? JSON.stringify(body)}`);
    const answer = answers[verb]?.(body as Request);
    if (answer === 'redirect') response.writeHead(307, { location: '/scheduler/elsewhere' }).end();
    else if (answer !== undefined) response.end(typeof answer === 'string' ? answer : JSON.stringify(answer));
  });
};
const ca = await createCa('extender-ca');
const identity = await issue(ca, { commonName: 'extender', ipAddresses: ['127.0.0.1'], usages: ['server'] });
const server = createHttpServer(listener).listen(0, '127.0.0.1');
const secure = createHttpsServer(identity, listener).listen(0, '127.0.0.1');
await Promise.all([once(server, 'listening'), once(secure, 'listening')]);
const urlOf = (scheme: string, { port }: AddressInfo): string => `${scheme}://127.0.0.1:${port}/scheduler`;
const url = urlOf('http', server.address() as AddressInfo);
const secureUrl = urlOf('https', secure.address() as AddressInfo);

beforeEach(() => {
  requests = [];
  answers = { filter: ({ NodeNames }) => ({ NodeNames }) };
});
afterAll(() => {
  for (const one of [server, secure]) {
    one.closeAllConnections();
    one.close();
  }
});

/** Schedules a pod on the nodes a, b and c with one extender. Returns the node or the message of the condition. */
async function schedule(
  extender: Omit<ExtenderConfiguration, 'urlPrefix'> & { urlPrefix?: string },
  pod: Partial<PodFixtureOptions> = {},
) {
  const settings = { urlPrefix: url, nodeCacheCapable: true, ...extender };
  await using fixture = await startScheduler({ extenders: [settings] }, '.');
  for (const name of ['a', 'b', 'c']) fixture.scheduler.changes.setNode(undefined, nodeFixture({ name }));
  return await fixture.outcomeOf(podFixture({ name: 'p', ...pod }));
}

test('uses only the nodes that the extender accepts, and prefers those with high priorities', async () => {
  answers['filter'] = () => ({ NodeNames: ['b', 'c'], FailedNodes: { a: 'no licence' } });
  answers['prioritize'] = () => [
    { Host: 'b', Score: 1 },
    { Host: 'c', Score: 9 },
  ];
  expect(await schedule({ filterVerb: 'filter', prioritizeVerb: 'prioritize', weight: 10 })).toBe('c');
  expect(requests).toEqual(['filter p', 'prioritize p']);
});

test('reports the reasons of the extender if no node is left', async () => {
  answers['filter'] = () => ({ NodeNames: [], FailedNodes: { a: 'no licence', b: 'no licence', c: 'too hot' } });
  expect(await schedule({ filterVerb: 'filter' })).toMatch(/^0\/3 nodes are available: 1 too hot, 2 no licence\./);
});

test('lets the extender bind pods', async () => {
  answers['bind'] = () => ({ Error: 'the binder refuses' });
  expect(await schedule({ bindVerb: 'bind' })).toBe(`running Bind plugin "${url}": the binder refuses`);
  expect(requests).toEqual([
    expect.stringMatching(/^bind \{"PodName":"p","PodNamespace":"default","PodUID":"pod-p","Node":"[abc]"\}$/),
  ]);
});

test('only asks about pods with a managed resource', async () => {
  const managedResources = [{ name: 'example.com/gpu', ignoredByScheduler: true }];
  expect(await schedule({ filterVerb: 'filter', managedResources })).toMatch(/^[abc]$/);
  expect(requests).toEqual([]);
  expect(await schedule({ filterVerb: 'filter', managedResources }, { other: { 'example.com/gpu': '1' } })).toMatch(
    /^[abc]$/,
  );
  expect(requests).toEqual(['filter p']);
});

test.each([
  ['does not answer', 'silence', 'no response after 0.2s'],
  ['returns something else', 'html', 'returned invalid JSON'],
  ['redirects to another address', 'redirect', 'code 307'],
])('fails the pod if the extender %s, unless it is ignorable', async (_case, verb, message) => {
  answers['html'] = () => '<html>';
  answers['redirect'] = () => 'redirect';
  expect(await schedule({ filterVerb: verb, httpTimeout: '200ms' })).toContain(message);
  expect(await schedule({ filterVerb: verb, httpTimeout: '200ms', ignorable: true })).toMatch(/^[abc]$/);
  expect(requests).not.toContain('elsewhere p');
});

test('verifies the certificate of the extender', async () => {
  const extender = { urlPrefix: secureUrl, filterVerb: 'filter', enableHTTPS: true };
  expect(await schedule(extender)).toMatch(/certificate/);
  const caData = Buffer.from(ca.cert).toString('base64');
  expect(await schedule({ ...extender, tlsConfig: { caData } })).toMatch(/^[abc]$/);
  expect(await schedule({ ...extender, tlsConfig: { caData: btoa(identity.cert) } })).toMatch(/^[abc]$/);
  expect(await schedule({ ...extender, tlsConfig: { insecure: true } })).toMatch(/^[abc]$/);
});

test('lets the extender choose the victims of a preemption', async () => {
  answers['preempt'] = () => ({ NodeNameToMetaVictims: { b: { Pods: [{ UID: 'pod-low-b' }] } } });
  await using fixture = await startScheduler({ extenders: [{ urlPrefix: url, preemptVerb: 'preempt' }] }, '.');
  for (const on of ['a', 'b', 'c']) {
    fixture.scheduler.changes.setNode(undefined, nodeFixture({ name: on }));
    fixture.scheduler.changes.setPod(undefined, podFixture({ name: `low-${on}`, on, cpu: 4 }));
  }
  await fixture.outcomeOf(podFixture({ name: 'high', cpu: 4, spec: { priority: 10 } }));
  await eventually(() => expect(fixture.preempted).toEqual(['low-b']));
});

test('a pod that is deleted while the extender is asked takes no place on a node', async () => {
  const extender = { urlPrefix: url, nodeCacheCapable: true, filterVerb: 'filter' };
  await using fixture = await startScheduler({ extenders: [extender] }, '.');
  const { changes } = fixture.scheduler;
  const deleted = podFixture({ name: 'deleted' });
  answers['filter'] = ({ Pod: pod, NodeNames }) => {
    if (pod.metadata.name === 'deleted') changes.removePod(deleted);
    return { NodeNames };
  };
  changes.setNode(undefined, nodeFixture({ name: 'a', pods: 1 }));
  changes.setPod(undefined, deleted);
  await eventually(() => requests.includes('filter deleted'));
  expect(await fixture.outcomeOf(podFixture({ name: 'next' }))).toBe('a');
});
