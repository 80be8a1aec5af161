import { decode } from 'dns-packet';
import { expect, test } from 'vitest';
import { query } from '../testing/dns-fixture.ts';
import { parseRequest, type DnsRequest } from '../core/request.ts';
import { fakeUpstream } from '../testing/fake-upstream.ts';
import { Forwarder, type ForwarderOptions } from './forwarder.ts';

function requestFor(name: string): DnsRequest {
  const result = parseRequest(query(name, 'A'));
  if (result.kind !== 'request') throw new Error(result.kind);
  return result.request;
}
const forwarder = (options: Pick<ForwarderOptions, 'upstreams'> & Partial<ForwarderOptions>): Forwarder =>
  new Forwarder({ maxConcurrent: 10, cacheSize: 100, cacheMaxTtl: 30, attemptTimeoutMs: 5_000, ...options });
const a = (name: string, ttl = 60) => ({ answers: [{ name, type: 'A' as const, ttl, data: '1.2.3.4' }] });
const answersOf = (bytes: Buffer): unknown[] => decode(bytes).answers ?? [];

test('forwards concurrent equal questions once and caches the response', async () => {
  await using upstream = await fakeUpstream(() => a('www.example'));
  let nowMs = 0;
  const one = forwarder({ upstreams: [upstream.address], now: () => nowMs });
  const all = await Promise.all(Array.from({ length: 20 }, () => one.forward(requestFor('www.example'))));
  expect(all.every((each) => answersOf(each!.upstreamResponse.bytes).length === 1)).toBe(true);
  expect(upstream.receivedQuestions).toEqual(['udp www.example']);
  nowMs = 29_000;
  expect(one.getCached(requestFor('WWW.example'))).toMatchObject({ ageSeconds: 29 });
  expect(one.getCached(requestFor('other.example'))).toBeUndefined();
  nowMs = 30_000;
  expect(one.getCached(requestFor('www.example'))).toBeUndefined();
  expect(one.pendingQuestions).toBe(0);
});

test('repeats a question over TCP after a truncated response', async () => {
  await using upstream = await fakeUpstream((_question, protocol) =>
    protocol === 'udp' ? { flags: 0x3_80 } : a('big.example'),
  );
  const answer = await forwarder({ upstreams: [upstream.address] }).forward(requestFor('big.example'));
  expect(answersOf(answer!.upstreamResponse.bytes)).toHaveLength(1);
  expect(upstream.receivedQuestions).toEqual(['udp big.example', 'tcp big.example']);
});

test('uses the next server if one does not respond, and then prefers it', async () => {
  await using silent = await fakeUpstream(() => 'silence');
  await using other = await fakeUpstream(({ questions }) => a(questions![0]!.name));
  const one = forwarder({ upstreams: [silent.address, other.address], attemptTimeoutMs: 500 });
  for (const name of ['a.example', 'b.example', 'c.example']) expect(await one.forward(requestFor(name))).toBeDefined();
  expect(silent.receivedQuestions).toEqual(['udp a.example', 'udp b.example']);
});

test('ignores forged responses and fails if there are no others', async () => {
  await using liar = await fakeUpstream(({ id }) => ({ id: ((id ?? 0) + 1) & 0xff_ff, ...a('www.example') }));
  await using other = await fakeUpstream(() => ({ questions: [{ name: 'evil.example', type: 'A', class: 'IN' }] }));
  const failures: unknown[] = [];
  const observe = {
    cache: () => undefined,
    limitExceeded: () => undefined,
    queried: (_to: unknown, rcode: unknown) => failures.push(rcode),
  };
  const one = forwarder({ upstreams: [liar.address, other.address], observe, attemptTimeoutMs: 100 });
  expect(await one.forward(requestFor('www.example'))).toBeUndefined();
  expect(failures).toEqual(['failed', 'failed']);
});

test('limits the number of pending questions', async () => {
  await using silent = await fakeUpstream(() => 'silence');
  let rejected = 0;
  const observe = { cache: () => undefined, queried: () => undefined, limitExceeded: () => rejected++ };
  const one = forwarder({ upstreams: [silent.address], maxConcurrent: 2, observe, attemptTimeoutMs: 20 });
  const all = await Promise.all(['a', 'b', 'c', 'd'].map((name) => one.forward(requestFor(`${name}.example`))));
  expect(all).toEqual([undefined, undefined, undefined, undefined]);
  expect([rejected, one.pendingQuestions]).toEqual([2, 0]);
});

test('forwards nothing without servers or after detecting a loop', async () => {
  expect(await forwarder({ upstreams: [] }).forward(requestFor('www.example'))).toBeUndefined();
  await using upstream = await fakeUpstream(() => a('www.example'));
  const one = forwarder({ upstreams: [upstream.address] });
  one.hasForwardingLoop = true;
  expect(await one.forward(requestFor('www.example'))).toBeUndefined();
  expect(upstream.receivedQuestions).toEqual([]);
});
