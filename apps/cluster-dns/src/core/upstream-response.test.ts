import { decode, encode, type Answer as PacketAnswer, type OptAnswer, type Packet } from 'dns-packet';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { opt, query, describeMessage } from '../testing/dns-fixture.ts';
import { encodeQuery, parseUpstreamResponse, adaptResponse, type UpstreamResponse } from './upstream-response.ts';
import { parseRequest, type DnsRequest } from './request.ts';
import { cases } from '@wherry/harness/cases';

function requestFor(name: string, type = 'A', more: Partial<Packet> = {}): DnsRequest {
  const result = parseRequest(query(name, type, more));
  if (result.kind !== 'request') throw new Error(result.kind);
  return result.request;
}
const request = requestFor('WWW.example.com', 'A', opt(1_232));
const sent = encodeQuery(4_711, request.question, request);
const a = (data: string, ttl = 100, name = 'www.example.com'): PacketAnswer => ({ name, type: 'A', ttl, data });
const soa = (ttl: number, minimum: number): PacketAnswer => ({
  name: 'example.com',
  type: 'SOA',
  ttl,
  data: { mname: 'ns', rname: 'me', serial: 1, refresh: 1, retry: 1, expire: 1, minimum },
});
const reply = (more: Partial<Packet>, rcode = 0): Buffer =>
  encode({
    id: 4_711,
    type: 'response',
    flags: 0x180 | rcode,
    questions: [{ name: 'www.example.com', type: 'A', class: 'IN' }],
    ...more,
  });
function upstreamResponse(bytes: Buffer): UpstreamResponse {
  const result = parseUpstreamResponse(bytes, sent);
  if (result === undefined) throw new Error('not taken');
  return result;
}

describe('a forwarded question', () => {
  test('has the letter case of the client, a new id, and EDNS', () => {
    expect(decode(sent)).toMatchObject({
      id: 4_711,
      flag_rd: true,
      questions: [{ name: 'WWW.example.com' }],
      additionals: [{ type: 'OPT', udpPayloadSize: 1_232 }],
    });
  });
});

describe('a response from an upstream server', () => {
  test('is adapted to the id, letter case and EDNS of the client, with reduced TTLs', () => {
    const bytes = adaptResponse(
      upstreamResponse(reply({ answers: [a('1.2.3.4'), a('1.2.3.5', 10)], ...opt(4_096) })),
      { ...request, id: 99 },
      30,
      512,
    );
    expect(describeMessage(bytes)).toMatchObject({
      answers: ['www.example.com 70 A 1.2.3.4', 'www.example.com 0 A 1.2.3.5'],
      additionals: ['OPT'],
    });
    expect(decode(bytes)).toMatchObject({
      id: 99,
      flag_ra: true,
      questions: [{ name: 'WWW.example.com' }],
      additionals: [{ udpPayloadSize: 1_232 }],
    });
  });
  test('has no OPT record if the client sent none', () => {
    const plain = requestFor('www.example.com');
    expect(
      describeMessage(adaptResponse(upstreamResponse(reply({ answers: [a('1.2.3.4')], ...opt(4_096) })), plain, 0, 512))
        .additionals,
    ).toEqual([]);
    const optBeforeLast = [...(opt(512).additionals ?? []), a('5.5.5.5')];
    expect(
      describeMessage(
        adaptResponse(upstreamResponse(reply({ answers: [a('1.2.3.4')], additionals: optBeforeLast })), plain, 0, 512),
      ),
    ).toMatchObject({
      answers: { length: 1 },
      additionals: [],
    });
  });
  test('is truncated if it is too large for the client', () => {
    const answers = Array.from({ length: 40 }, (_, n) => a(`1.2.3.${n}`));
    expect(describeMessage(adaptResponse(upstreamResponse(reply({ answers })), request, 0, 512))).toMatchObject({
      tc: true,
      answers: [],
      additionals: ['OPT'],
    });
  });
  test('is cached for its shortest TTL, or for the time in the SOA record if it is negative', () => {
    expect(upstreamResponse(reply({ answers: [a('1.2.3.4', 9), a('1.2.3.5', 5)] })).ttl).toBe(5);
    expect(upstreamResponse(reply({ authorities: [soa(60, 20)] }, 3))).toMatchObject({
      ttl: 20,
      negative: true,
      rcode: 3,
    });
    expect(upstreamResponse(reply({ authorities: [soa(10, 20)] }))).toMatchObject({
      ttl: 10,
      negative: true,
      rcode: 0,
    });
    expect(upstreamResponse(reply({}, 3)).ttl).toBe(0);
    expect(upstreamResponse(reply({ answers: [a('1.2.3.4')] }, 2)).ttl).toBe(0);
    expect(upstreamResponse(reply({ answers: [a('1.2.3.4', 0x80_00_00_00)] })).ttl).toBe(0);
  });
  test.each<[string, Buffer]>([
    ['another id', reply({ id: 4_712 })],
    ['another name', reply({ questions: [{ name: 'www.example.org', type: 'A', class: 'IN' }] })],
    ['another type', reply({ questions: [{ name: 'www.example.com', type: 'AAAA', class: 'IN' }] })],
    ['a question', query('www.example.com', 'A', { id: 4_711 })],
    ['an answer to nothing', reply({ questions: [] })],
    ['records that end early', reply({ answers: [a('1.2.3.4')] }).subarray(0, -2)],
    ['nothing', Buffer.alloc(0)],
  ])('is ignored if it has %s', (_what, bytes) => {
    expect(parseUpstreamResponse(bytes, sent)).toBeUndefined();
  });
  test('keeps all twelve bits of its response code', () => {
    const [edns] = opt(512).additionals as [OptAnswer];
    const bytes = adaptResponse(
      upstreamResponse(reply({ additionals: [{ ...edns, extendedRcode: 0xfe }] }, 9)),
      request,
      0,
      512,
    );
    expect(bytes.readUInt16BE(2) & 15).toBe(9);
    expect(decode(bytes).additionals).toMatchObject([{ type: 'OPT', extendedRcode: 0xfe }]);
  });
  test('is accepted without the question if it reports a format error', () => {
    const bytes = adaptResponse(upstreamResponse(reply({ questions: [] }, 1)), request, 0, 512);
    expect(decode(bytes)).toMatchObject({ rcode: 'FORMERR', questions: [{ name: 'WWW.example.com' }] });
  });
  test('never causes an exception, whatever bytes it contains', () => {
    const seed = reply({ answers: [a('1.2.3.4'), a('1.2.3.5')], authorities: [soa(1, 1)], ...opt(512) });
    const changes = fc.array(fc.tuple(fc.nat(seed.length - 1), fc.nat(255)), { maxLength: 10 });
    fc.assert(
      fc.property(changes, fc.nat(60), fc.constantFrom(request, requestFor('www.example.com')), (list, cut, client) => {
        const bytes = Buffer.from(seed);
        for (const [at, value] of list) bytes[at] = value;
        const result = parseUpstreamResponse(bytes.subarray(0, bytes.length - cut), sent);
        if (result !== undefined) expect(adaptResponse(result, client, 3, 512).length).toBeLessThanOrEqual(512);
      }),
      { numRuns: cases(2_000) },
    );
  });
});
