import type { Event } from '@wherry/api';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { EventRecorder } from './event-recorder.ts';
import { readBody, sendJson, startFakeServer } from '../testing/fake-server.ts';
import { RestClient } from '../rest/rest-client.ts';

const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p', namespace: 'n', uid: 'u' } };
const failure = (code: number, reason: string) => ({ kind: 'Status', status: 'Failure', reason, code });

test('creates an event, updates its count, and creates it again after it has expired', async () => {
  const written: [string, Partial<Event>][] = [];
  await using server = await startFakeServer(async (request, response) => {
    const body = JSON.parse(await readBody(request)) as Partial<Event>;
    written.push([request.method ?? '', body]);
    if (request.method === 'PATCH' && body.count === 3) sendJson(response, 404, failure(404, 'NotFound'));
    else sendJson(response, 201, body);
  });
  await using client = new RestClient(server.config);
  const recorder = new EventRecorder(client, 'test', { host: 'h' });
  for (let i = 0; i < 3; i++) recorder.event(pod, 'Warning', 'Failed', 'why');
  await recorder.flush(60_000);
  expect(written.map(([method, { count }]) => `${method} ${count}`)).toEqual([
    'POST 1',
    'PATCH 2',
    'PATCH 3',
    'POST 3',
  ]);
  expect(written[0]?.[1]).toMatchObject({
    involvedObject: { kind: 'Pod', name: 'p', namespace: 'n', uid: 'u', apiVersion: 'v1' },
    source: { component: 'test', host: 'h' },
    message: 'why',
    type: 'Warning',
  });
});

test('retries after server errors but not after a rejection, and never throws', async () => {
  let failures = 2;
  const errors: unknown[] = [];
  await using server = await startFakeServer((_request, response) => {
    if (failures-- > 0) sendJson(response, 500, failure(500, 'InternalError'));
    else sendJson(response, 403, failure(403, 'Forbidden'));
  });
  await using client = new RestClient(server.config);
  const recorder = new EventRecorder(client, 'test', { onError: (error) => void errors.push(error) });
  recorder.event(pod, 'Normal', 'A', 'b');
  await eventually(() => errors.length === 1);
  expect(server.requests).toHaveLength(3);
  expect(errors[0]).toMatchObject({ code: 403 });
});

test('reports once that new events are dropped while too many wait', async () => {
  const errors: unknown[] = [];
  await using server = await startFakeServer(() => undefined);
  await using client = new RestClient(server.config);
  const recorder = new EventRecorder(client, 'test', { onError: (error) => void errors.push(error) });
  for (let i = 0; i < 2_010; i++)
    recorder.event({ ...pod, metadata: { ...pod.metadata, uid: `u-${i}` } }, 'Normal', 'A', 'b');
  expect(errors.map(String)).toEqual(['Error: 2000 Events are waiting, so new ones are dropped']);
});

test('limits the wait for an unreachable server', async () => {
  await using server = await startFakeServer(() => undefined);
  await using client = new RestClient(server.config);
  const recorder = new EventRecorder(client, 'test', { onError: () => undefined });
  recorder.event(pod, 'Normal', 'A', 'b');
  await recorder.flush(20);
  await eventually(() => server.requests.length === 1);
});

test.each([
  ['reports a name that is taken', 0, 1],
  ['accepts that an attempt with an unknown outcome has written the event', 1, 0],
])('%s', async (_, failures, errorCount) => {
  let requests = 0;
  await using server = await startFakeServer((_request, response) => {
    if (requests++ < failures) sendJson(response, 500, failure(500, 'InternalError'));
    else sendJson(response, 409, failure(409, 'AlreadyExists'));
  });
  await using client = new RestClient(server.config);
  const errors: unknown[] = [];
  const recorder = new EventRecorder(client, 'test', { onError: (error) => void errors.push(error) });
  recorder.event(pod, 'Normal', 'A', 'b');
  await recorder.flush(60_000);
  expect(errors).toHaveLength(errorCount);
});

test.for([
  { ...failure(403, 'Forbidden'), details: { causes: [{ reason: 'NamespaceTerminating' }] } },
  { ...failure(404, 'NotFound'), details: { kind: 'namespaces', name: 'n' } },
])('an event that a deleted namespace refuses with $code is dropped without an error', async (status) => {
  const errors: unknown[] = [];
  await using server = await startFakeServer((_request, response) => sendJson(response, status.code, status));
  await using client = new RestClient(server.config);
  const recorder = new EventRecorder(client, 'test', { onError: (error) => void errors.push(error) });
  recorder.event(pod, 'Normal', 'Killing', 'Stopping container app');
  await recorder.flush(60_000);
  expect(errors).toEqual([]);
});
