import { configMaps, type Resource } from '@wherry/api';
import { RestClient, type Clock } from '@wherry/client';
import { expect, test, vi } from 'vitest';
import type { Controller } from './controller.ts';
import { Informers } from './informers.ts';
import { createLiveReader } from './live.ts';
import { ControllerRunner } from './runner.ts';

test('a key whose plans keep creating objects is throttled', async () => {
  const client = new RestClient({ servers: ['https://127.0.0.1:1'] });
  const stop = new AbortController();
  const delays: number[] = [];
  const clock: Clock = {
    epochMs: () => 0,
    monotonicMs: () => 0,
    after(delayMs) {
      delays.push(delayMs);
      stop.abort();
      return { cancel: () => undefined };
    },
  };
  const object = { metadata: { namespace: 'ns', name: 'again' } };
  const controller: Controller = {
    name: 'test',
    component: 'test',
    workers: 1,
    inputs: [],
    outputs: 'everything',
    keys: ['key'],
    view: () => ({}),
    reconcile: () => ({ create: [{ resource: 'configmaps', object }] }),
  };
  const runner = new ControllerRunner(controller, {
    client,
    informers: new Informers({ client, onError: () => undefined }),
    live: createLiveReader(client, new Map()),
    resources: new Map([['configmaps', configMaps as Resource]]),
    say: () => undefined,
    observeQueue: undefined,
    onError: (_controller, _key, error) => expect.unreachable(String(error)),
    clock,
  });
  let created = 0;
  vi.spyOn(client, 'request').mockImplementation(() => {
    if (++created === 1_000) stop.abort();
    runner.wake('key');
    return Promise.resolve(object);
  });
  await runner.run(stop.signal);
  expect({ created, delays }).toEqual({ created: 200, delays: [100] });
});
