import type { Lease } from '@wherry/api';
import { describe, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { readBody, sendJson, startFakeServer, type Request, type Response } from '../testing/fake-server.ts';
import { claimLease, mayAcquire, observeLease, releaseLease } from './leader-election-state.ts';
import { LeaderElector } from './leader-elector.ts';
import { RestClient } from '../rest/rest-client.ts';
import { systemClock } from '../clock.ts';

describe('a candidate', () => {
  const currentLease = {
    holderIdentity: 'other',
    leaseDurationSeconds: 15,
    renewTime: '2026-01-01T00:00:00.000000Z',
    leaseTransitions: 3,
  };

  test('waits for the lease duration on its own clock, independent of the times in the Lease', () => {
    const observed = observeLease(undefined, currentLease, 1_000);
    expect(mayAcquire(observed, 'me', 15_999)).toBe(false);
    expect(mayAcquire(observed, 'me', 16_000)).toBe(true);
  });

  test('restarts its wait when the holder renews the Lease', () => {
    const renewed = observeLease(
      observeLease(undefined, currentLease, 1_000),
      { ...currentLease, renewTime: 'later' },
      10_000,
    );
    expect(mayAcquire(renewed, 'me', 16_000)).toBe(false);
    expect(observeLease(renewed, { ...currentLease, renewTime: 'later' }, 12_000)).toBe(renewed);
  });

  test('acquires a released Lease immediately', () => {
    const released = releaseLease({ ...currentLease, holderIdentity: 'other' }, 0);
    expect(mayAcquire(observeLease(undefined, released, 0), 'me', 0)).toBe(true);
  });

  test('increases leaseTransitions only when the holder changes', () => {
    const claimed = claimLease(currentLease, 'me', 15_000, 0);
    expect(claimed).toMatchObject({ holderIdentity: 'me', leaseDurationSeconds: 15, leaseTransitions: 4 });
    const renewed = claimLease(claimed, 'me', 15_000, 5_000);
    expect(renewed).toMatchObject({ leaseTransitions: 4, acquireTime: claimed.acquireTime });
    expect(renewed.renewTime).toBe('1970-01-01T00:00:05.000000Z');
  });
});

/** Server with one Lease that rejects updates with an old resourceVersion. */
function leaseServer(state: { lease?: Lease; broken: boolean }) {
  return async (request: Request, response: Response): Promise<void> => {
    const body = await readBody(request);
    const fail = (code: number, reason: string): void =>
      sendJson(response, code, { kind: 'Status', status: 'Failure', reason, code });
    if (state.broken) return fail(500, 'InternalError');
    if (request.method === 'GET')
      return state.lease === undefined ? fail(404, 'NotFound') : sendJson(response, 200, state.lease);
    const lease = JSON.parse(body) as Lease;
    if (
      request.method === 'POST'
        ? state.lease !== undefined
        : lease.metadata.resourceVersion !== state.lease?.metadata.resourceVersion
    ) {
      return fail(409, 'Conflict');
    }
    lease.metadata.resourceVersion = String(Number(state.lease?.metadata.resourceVersion ?? 0) + 1);
    state.lease = lease;
    sendJson(response, 200, lease);
  };
}
const timing = { leaseDurationMs: 1_000, renewDeadlineMs: 400, retryPeriodMs: 20 };

test('leads, renews, and releases the Lease when stopped, so that the next candidate leads immediately', async () => {
  const state = { broken: false } as { lease?: Lease; broken: boolean };
  await using server = await startFakeServer(leaseServer(state));
  await using client = new RestClient(server.config);
  const log: string[] = [];
  const start = (identity: string, signal: AbortSignal): Promise<void> =>
    new LeaderElector({
      client,
      lease: { namespace: 'kube-system', name: 'x' },
      identity,
      ...timing,
      async onStartedLeading(leading) {
        log.push(`${identity} leads`);
        await eventually(() => leading.aborted);
        log.push(`${identity} has finished`);
      },
      onStoppedLeading: (lost) => void log.push(`${identity} stopped ${lost ? 'lost' : 'freely'}`),
    }).run(signal);
  const [a, b] = [new AbortController(), new AbortController()];
  const first = start('a', a.signal);
  await eventually(() => log.includes('a leads'));
  const second = start('b', b.signal);
  const renewedAt = state.lease?.spec.renewTime;
  await eventually(() => state.lease?.spec.renewTime !== renewedAt);
  a.abort();
  await first;
  await eventually(() => log.includes('b leads'));
  b.abort();
  await second;
  expect(log).toEqual([
    'a leads',
    'a has finished',
    'a stopped freely',
    'b leads',
    'b has finished',
    'b stopped freely',
  ]);
  expect(state.lease?.spec).toMatchObject({ holderIdentity: '', leaseTransitions: 1 });
});

test('releases the Lease even if a renewal was still being written at the stop', async () => {
  const state = { broken: false } as { lease?: Lease; broken: boolean };
  await using server = await startFakeServer(leaseServer(state));
  await using client = new RestClient(server.config);
  const stop = new AbortController();
  await new LeaderElector({
    client,
    lease: { namespace: 'n', name: 'x' },
    identity: 'a',
    ...timing,
    retryPeriodMs: 300,
    async onStartedLeading(leading) {
      stop.abort();
      await eventually(() => leading.aborted);
      state.lease!.metadata.resourceVersion = '100';
    },
    onStoppedLeading: () => undefined,
  }).run(stop.signal);
  expect(state.lease?.spec.holderIdentity).toBe('');
});

test('stops leading if it cannot renew the Lease in time, and can be a candidate again', async () => {
  const state = { broken: false } as { lease?: Lease; broken: boolean };
  await using server = await startFakeServer(leaseServer(state));
  await using client = new RestClient(server.config);
  const log: string[] = [];
  const stop = new AbortController();
  const elector = new LeaderElector({
    client,
    lease: { namespace: 'n', name: 'x' },
    identity: 'a',
    ...timing,
    async onStartedLeading(leading) {
      log.push('leads');
      if (log.length === 1) state.broken = true;
      else stop.abort();
      await eventually(() => leading.aborted);
    },
    onStoppedLeading: (lost) => void log.push(lost ? 'lost' : 'stopped'),
  });
  await elector.run(stop.signal);
  expect(log).toEqual(['leads', 'lost']);
  state.broken = false;
  await elector.run(stop.signal);
  expect(log).toEqual(['leads', 'lost', 'leads', 'stopped']);
});

test.for([
  ['continues if the Lease is unchanged', 'a', true],
  ['ends if another candidate has led and released the Lease', '', false],
  ['ends if the Lease was deleted', undefined, false],
])('after a failure of the apiserver, the tenure %s', async ([, holder, continues]) => {
  const state = { broken: false } as { lease?: Lease; broken: boolean };
  await using server = await startFakeServer(leaseServer(state));
  await using client = new RestClient(server.config);
  const tenures: AbortSignal[] = [];
  let firstHadEnded: boolean | undefined;
  const stop = new AbortController();
  const elector = new LeaderElector({
    client,
    lease: { namespace: 'n', name: 'x' },
    identity: 'a',
    ...timing,
    async onStartedLeading(leading, tenure) {
      if (tenures.push(tenure) === 1) state.broken = true;
      else stop.abort();
      firstHadEnded = tenures[0]!.aborted;
      await eventually(() => leading.aborted);
    },
    onStoppedLeading: () => undefined,
  });
  await elector.run(stop.signal);
  const changed = {
    metadata: { ...state.lease!.metadata, resourceVersion: '50' },
    spec: { ...state.lease!.spec, holderIdentity: holder },
  };
  Object.assign(state, { broken: false, lease: holder === undefined ? undefined : changed });
  await elector.run(stop.signal);
  expect([tenures[0] === tenures[1], firstHadEnded]).toEqual([continues, !continues]);
  expect(tenures[1]!.aborted).toBe(true);
});

test('treats work that rejects with the abort reason as ended normally', async () => {
  const state = { broken: false } as { lease?: Lease; broken: boolean };
  await using server = await startFakeServer(leaseServer(state));
  await using client = new RestClient(server.config);
  const log: string[] = [];
  const elector = new LeaderElector({
    client,
    lease: { namespace: 'kube-system', name: 'x' },
    identity: 'me',
    ...timing,
    async onStartedLeading(leading) {
      state.broken = true;
      await eventually(() => leading.aborted);
      leading.throwIfAborted();
    },
    onStoppedLeading: (lost) => void log.push(lost ? 'lost' : 'stopped'),
  });
  await elector.run(new AbortController().signal);
  expect(log).toEqual(['lost']);
});

test('rejects durations that would allow two leaders', async () => {
  await using client = new RestClient({ servers: ['http://localhost'] });
  const options = {
    client,
    lease: { namespace: 'n', name: 'x' },
    identity: 'a',
    onStartedLeading: async () => undefined,
    onStoppedLeading: () => undefined,
  };
  expect(() => new LeaderElector({ ...options, leaseDurationMs: 5, renewDeadlineMs: 5 })).toThrow(
    'leaseDuration must be greater',
  );
  expect(() => new LeaderElector({ ...options, renewDeadlineMs: 2_400 })).toThrow('renewDeadline must be greater');
});

test('fails its health check if the work of a leader goes on long after the Lease has expired', async () => {
  const state = { broken: false };
  await using server = await startFakeServer(leaseServer(state));
  await using client = new RestClient(server.config);
  const [started, work] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let skippedMs = 0;
  const elector = new LeaderElector({
    ...timing,
    client,
    lease: { namespace: 'ns', name: 'lock' },
    identity: 'me',
    clock: { ...systemClock, monotonicMs: () => performance.now() + skippedMs },
    onStartedLeading(signal) {
      signal.addEventListener('abort', () => started.resolve());
      state.broken = true;
      return work.promise;
    },
    onStoppedLeading: () => undefined,
  });
  const running = elector.run(new AbortController().signal);
  await started.promise;
  expect(elector.checkHealth()).toBe(true);
  skippedMs = 60_000;
  expect(elector.checkHealth()).toBe('failed election to renew leadership on lease lock');
  work.resolve();
  await running;
  expect(elector.checkHealth()).toBe(true);
});

test.each([
  ['revisions go back', '0'],
  ['revisions go back, and are raised', '1000000'],
])('a leader ends its tenure when it finds its own Lease from a backup: %s', async (_, resourceVersion) => {
  const state = { broken: false } as { lease?: Lease; broken: boolean };
  await using server = await startFakeServer(leaseServer(state));
  await using client = new RestClient(server.config);
  const tenures: AbortSignal[] = [];
  const elector = new LeaderElector({
    client,
    lease: { namespace: 'kube-system', name: 'x' },
    identity: 'a',
    retryPeriodMs: 20,
    async onStartedLeading(leading, tenure) {
      if (tenures.push(tenure) > 1) return;
      const { metadata, spec } = state.lease!;
      const renewTime = '2020-01-01T00:00:00.000000Z';
      state.lease = { metadata: { ...metadata, resourceVersion }, spec: { ...spec, renewTime } };
      await eventually(() => leading.aborted);
    },
    onStoppedLeading: () => undefined,
  });
  await elector.run(new AbortController().signal);
  expect(tenures[0]?.aborted).toBe(true);
  await elector.run(new AbortController().signal);
  expect(tenures).toHaveLength(2);
});

test('a slow renewal shortens the pause before the next one', async () => {
  const serve = leaseServer({ broken: false });
  const writesMs = [0, 500, 4_800];
  let nowMs = 0;
  await using server = await startFakeServer((request, response) => {
    if (request.method !== 'GET') nowMs += writesMs.shift() ?? 0;
    return serve(request, response);
  });
  await using client = new RestClient(server.config);
  const pausesMs: number[] = [];
  const stop = new AbortController();
  await new LeaderElector({
    client,
    lease: { namespace: 'n', name: 'x' },
    identity: 'a',
    clock: {
      ...systemClock,
      monotonicMs: () => nowMs,
      after(delayMs, callback) {
        nowMs += delayMs;
        if (pausesMs.push(delayMs) === 3) stop.abort();
        return systemClock.after(0, callback);
      },
    },
    onStartedLeading: async (leading) => void (await eventually(() => leading.aborted)),
    onStoppedLeading: () => undefined,
  }).run(stop.signal);
  expect(pausesMs).toEqual([2_000, 1_500, 0]);
});
