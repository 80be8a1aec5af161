import fc from 'fast-check';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { RestClient } from '../rest/rest-client.ts';
import { ElectionWorld, linkFaults, type Candidate } from '../testing/election-world.ts';
import { isLong, slotOfDaemon, specForSlot, withSlot } from './long-lease.ts';

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(Math, 'random').mockReturnValue(0.5);
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const quiet = { isQuiet: true };
const inSlot = (name: string, isAlone = true) => ({ ...quiet, slot: { name, isAlone: () => isAlone } });
const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1_000);

async function startLeader(options: Parameters<ElectionWorld['start']>[0]) {
  const world = new ElectionWorld();
  const leader = world.start(options);
  await pass(7);
  return { world, leader };
}

test.for([
  { name: 'alone in its slot', options: inSlot('a'), requests: 4, seconds: 60 },
  { name: 'with other control planes', options: inSlot('a', false), requests: 36, seconds: 15 },
  { name: 'without a slot', options: quiet, requests: 36, seconds: 15 },
  { name: 'with a given period', options: { ...inSlot('a'), retryPeriodMs: 2_000 }, requests: 90, seconds: 15 },
  { name: 'with a given duration', options: { ...inSlot('a'), leaseDurationMs: 11_000 }, requests: 90, seconds: 11 },
  { name: 'with default options', options: {}, requests: 90, seconds: 15 },
])('a leader $name sends $requests requests in three minutes', async ({ options, requests, seconds }) => {
  const { world, leader } = await startLeader(options);
  leader.requests = 0;
  await pass(180);
  expect(leader).toMatchObject({ requests, terms: 1 });
  expect(world.lease?.spec.leaseDurationSeconds).toBe(seconds);
});

test('a rival makes the leader shorten its Lease, sends no more requests, and takes over when it expires', async () => {
  const { world, leader } = await startLeader(inSlot('a'));
  const rival = world.start(quiet);
  await pass(0.1);
  expect(world.lease?.spec).toMatchObject({ holderIdentity: leader.identity, leaseDurationSeconds: 15 });
  await pass(5);
  rival.requests = 0;
  await pass(120);
  expect(rival.requests).toBe(0);
  leader.kill();
  await pass(14.8);
  expect(rival.terms).toBe(0);
  await pass(0.2);
  expect(rival.terms).toBe(1);
});

test('a standby takes a released Lease at once', async () => {
  const { world, leader } = await startLeader(quiet);
  const rival = world.start(quiet);
  await pass(10);
  leader.stop();
  await pass(0.1);
  expect(rival.terms).toBe(1);
});

test.for([
  { slot: 'a', seconds: 15 },
  { slot: 'b', seconds: 60 },
])('after a crash in slot a, a new process in slot $slot waits $seconds seconds', async ({ slot, seconds }) => {
  const { world, leader } = await startLeader(inSlot('a'));
  leader.kill();
  const next = world.start(inSlot(slot));
  await pass(seconds);
  expect(next.terms).toBe(0);
  await pass(0.1);
  expect(next.terms).toBe(1);
  await pass(7);
  expect(world.lease?.spec.leaseDurationSeconds).toBe(60);
});

test('a candidate that may not watch polls, and writes no long Lease', async () => {
  const { world, leader } = await startLeader(quiet);
  const rival = world.start(inSlot('a'));
  rival.fault = 'no watch';
  await pass(300);
  leader.stop();
  await pass(4.5);
  expect(rival.terms).toBe(1);
  await pass(60);
  expect(world.writes.filter(isLong)).toEqual([]);
});

test.for([quiet, inSlot('a')])('a leader works through an outage of seven seconds at any time: %j', async (options) => {
  for (let startSeconds = 0; startSeconds < 45; startSeconds++) {
    vi.clearAllTimers();
    const { leader } = await startLeader(options);
    await pass(startSeconds);
    leader.fault = 'refused';
    await pass(7);
    leader.fault = 'none';
    await pass(15);
    expect(leader.terms).toBe(1);
  }
});

test('a control plane that returns after another has recovered the cluster is no second leader', async () => {
  const [recovered, returned] = ['https://127.0.0.1:1', 'https://127.0.0.2:1'].map((localApiserver) => {
    const client = new RestClient({ servers: [localApiserver] });
    onTestFinished(() => client.close());
    return slotOfDaemon(client, { localApiserver, bindAddress: '0.0.0.0', securePort: 10_259 });
  });
  const { world, leader } = await startLeader({ ...quiet, slot: recovered });
  leader.fault = 'silent watch';
  world.start({ ...quiet, slot: returned });
  await pass(90);
  expect(world.violations).toEqual([]);
});

test('a leader stops in time if it does not learn that it has shortened its Lease', async () => {
  const { world, leader } = await startLeader(inSlot('a'));
  const rival = world.start(quiet);
  leader.fault = 'late writes';
  await pass(1);
  leader.fault = 'silent';
  await pass(25);
  expect([...world.leaders]).toEqual([rival]);
  expect(world.violations).toEqual([]);
});

test('the first term counts from the request for the Lease, and not from its response', async () => {
  const world = new ElectionWorld();
  const leader = world.start({});
  leader.fault = 'slow responses';
  await pass(9);
  expect(world.leaders.size).toBe(1);
  leader.fault = 'silent';
  await pass(2);
  expect(world.leaders.size).toBe(0);
});

test('the slot of an earlier holder does not shorten the Lease of another program', () => {
  const { slot } = inSlot('a');
  const { metadata } = withSlot({ metadata: { name: 'x' }, spec: { holderIdentity: 'ours' } }, slot);
  const spec = { holderIdentity: 'upstream', leaseDurationSeconds: 137 };
  expect(specForSlot({ metadata, spec }, slot)).toEqual(spec);
});

test('a daemon has a slot only with a port, and with a kubeconfig that lists the local apiserver alone', async () => {
  const servers = ['https://127.0.0.1:1', 'https://127.0.0.1:2'];
  const flags = { localApiserver: servers[0], bindAddress: '0.0.0.0', securePort: 10_259 };
  await using first = new RestClient({ servers: servers.slice(0, 1) });
  await using joined = new RestClient({ servers });
  expect(slotOfDaemon(joined, flags)).toBeUndefined();
  expect(slotOfDaemon(first, { ...flags, securePort: 0 })).toBeUndefined();
  expect(slotOfDaemon(first, { ...flags, localApiserver: undefined })).toBeUndefined();
  const slot = slotOfDaemon(first, flags);
  expect(slot?.isAlone()).toBe(true);
  first.useServers(servers);
  expect(slot?.isAlone()).toBe(false);
});

test('there are never two leaders, and none works beyond its Lease, while rivals join and links fail', async () => {
  const kinds = [inSlot('a'), inSlot('b'), quiet, {}];
  const step = fc.record({
    kind: fc.constantFrom(0, 0, 1, 2, 3),
    action: fc.constantFrom('kill' as const, ...linkFaults),
    seconds: fc.constantFrom(0, 0.012, 0.025, 0.04, 1, 5, 9, 16, 50),
  });
  const property = fc.asyncProperty(fc.array(step, { minLength: 4, maxLength: 12 }), async (steps) => {
    vi.clearAllTimers();
    const { world, leader } = await startLeader(kinds[0]!);
    const running = new Map<number, Candidate>([[0, leader]]);
    for (const { kind, action, seconds } of steps) {
      const candidate = running.get(kind) ?? world.start(kinds[kind]!);
      running.set(kind, candidate);
      if (action === 'kill') {
        candidate.kill();
        running.delete(kind);
      } else candidate.fault = action;
      await pass(seconds);
    }
    for (const candidate of running.values()) candidate.fault = 'none';
    await pass(140);
    expect(world.violations).toEqual([]);
    expect(world.leaders.size).toBe(Math.min(running.size, 1));
  });
  await fc.assert(property, { numRuns: 150 });
}, 60_000);
