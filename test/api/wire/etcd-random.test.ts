import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { status } from '@grpc/grpc-js';
import type { EtcdClient } from '@wherry/store/etcd-contract';
import {
  type DecodedMessage,
  kvService,
  leaseService,
  watchService,
  type watchResponse,
} from '@wherry/store/etcd-proto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { RandomRequests, type RandomRequest } from './etcd-random.ts';
import { clientOf, makePki, type Pki, type Side, startOurs, startTheirs, untilReady } from './etcd-sides.ts';

const requests = 400;
const seeds = [0, 1, 2, 3].map((offset) => Number(process.env['FUZZ_SEED']) + offset);

const dir = mkdtempSync(join(tmpdir(), 'wherry-etcd-random-'));
const sides: Side[] = [];
const clients: EtcdClient[] = [];
let pki: Pki;

beforeAll(async () => {
  pki = await makePki(dir);
  sides.push(...(await Promise.all([startOurs(dir, pki), startTheirs(pki)])));
  for (const side of sides) {
    await untilReady(side, pki);
    clients.push(clientOf(side, pki));
  }
  await grantLease();
});
afterAll(async () => {
  for (const client of clients) client.close();
  for (const side of sides) await side[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true });
});

/**
 * The histories run one after another on the same data. Each starts at the revision at which the last one ended, which
 * is equal on both sides.
 */
describe('a random history', () => {
  test.each(seeds)('of seed %i has the same responses and events as with etcd', async (seed) => {
    const draw = new RandomRequests(seed);
    const { header } = await both({ call: 'put', request: { key: 'a' } });
    const start = Number(header?.revision);
    const watches = clients.map((client) => client.open(watchService.watch));
    for (const stream of watches) {
      stream.send({ create: { key: 'a', rangeEnd: '\0', startRevision: start, prevKv: true } });
      expect((await stream.next()).created).toBe(true);
      // Both watches have received all events, so a compaction cannot affect them.
      expect((await stream.next()).events.map(({ kv }) => kv?.modRevision)).toEqual([start]);
    }
    let revision = start;
    for (let i = 0; i < requests; i++) {
      const { header } = await both(draw.next(revision));
      revision = Math.max(revision, Number(header?.revision ?? 0));
    }
    for (const client of clients) await client.call(leaseService.leaseRevoke, lease);
    await grantLease();
    const { header: last } = await both({ call: 'put', request: { key: 'a' } });
    const [ours, theirs] = await Promise.all(watches.map((stream) => eventsUntil(stream, Number(last?.revision))));
    expect(ours).toEqual(theirs);
    for (const stream of watches) stream.close();
  });
});

/** An existing lease. Requests also contain the id of one that does not exist. */
const lease = { id: 5 };

async function grantLease(): Promise<void> {
  for (const client of clients) await client.call(leaseService.leaseGrant, { ...lease, ttl: 3600 });
}

/** Sends a request to both sides. Returns the response if both are equal. */
async function both(asked: RandomRequest): Promise<{ header?: { revision: number } | undefined }> {
  const [ours, theirs] = await Promise.all(clients.map((client) => answerOf(client, asked)));
  expect({ asked, answer: ours }).toEqual({ asked, answer: theirs });
  return ours as { header?: { revision: number } | undefined };
}

async function answerOf(client: EtcdClient, { call, request }: RandomRequest): Promise<unknown> {
  try {
    const answer = await client.call(kvService[call] as typeof kvService.range, request as object);
    return { ...answer, header: { revision: answer.header?.revision } };
  } catch (error) {
    const { code, details } = error as { code?: number; details?: string };
    if (code === undefined) throw error;
    // If a transaction has several errors, the sides may report different ones.
    return call === 'txn' ? { refused: code !== status.INTERNAL } : { code, details };
  }
}

async function eventsUntil(
  stream: { next(): Promise<DecodedMessage<typeof watchResponse>> },
  revision: number,
): Promise<DecodedMessage<typeof watchResponse>['events']> {
  const events: DecodedMessage<typeof watchResponse>['events'][number][] = [];
  while (events.at(-1)?.kv?.modRevision !== revision) {
    const answer = await stream.next();
    expect(answer.canceled).toBe(false);
    events.push(...answer.events);
  }
  return events;
}
