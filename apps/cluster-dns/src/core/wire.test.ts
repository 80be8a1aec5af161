import { decode } from 'dns-packet';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { normalizeIp, ipToLabel, ipFromReverseName, labelToIp } from './addresses.ts';
import { responseCodes } from './codes.ts';
import { encodeResponse } from './encode.ts';
import { opt, query, describeMessage } from '../testing/dns-fixture.ts';
import type { ResourceRecord } from './records.ts';
import { parseRequest, skipName, type DnsRequest } from './request.ts';
import { cases } from '@wherry/harness/cases';

function read(bytes: Buffer): DnsRequest {
  const result = parseRequest(bytes);
  if (result.kind !== 'request') throw new Error(result.kind);
  return result.request;
}
const a = (name: string, data: string): ResourceRecord => ({ name, type: 'A', ttl: 30, data });
const respond = (
  request: DnsRequest,
  answers: ResourceRecord[],
  maxBytes = 512,
  more: { additionals?: ResourceRecord[] } = {},
): Buffer =>
  encodeResponse({
    request,
    rcode: 0,
    authoritative: true,
    maxBytes,
    answers,
    authorities: [],
    additionals: [],
    ...more,
  });

describe('a request', () => {
  test('from another implementation is parsed, and its labels are converted to lower case', () => {
    expect(read(query('WeB.Ns.svc.cluster.local', 'SRV', opt(1400)))).toMatchObject({
      id: 7,
      labels: ['web', 'ns', 'svc', 'cluster', 'local'],
      type: 33,
      edns: { size: 1400, version: 0, dnssecOk: false },
    });
  });
  test('keeps bytes that are no ASCII letters', () => {
    const bytes = query('aXb.c', 'A');
    bytes[14] = 0xc9;
    expect(read(bytes).labels).toEqual(['a\u00c9b', 'c']);
  });
  test.each<[string, (bytes: Buffer) => Buffer, unknown]>([
    ['an answer', (bytes) => (bytes.writeUInt16BE(0x81_00, 2), bytes), { kind: 'ignored' }],
    ['too short for a header', (bytes) => bytes.subarray(0, 11), { kind: 'ignored' }],
    [
      'another operation',
      (bytes) => (bytes.writeUInt16BE(0x28_00, 2), bytes),
      { kind: 'refused', rcode: responseCodes.NOTIMP },
    ],
    ['no question', (bytes) => (bytes.writeUInt16BE(0, 4), bytes), { kind: 'refused', rcode: responseCodes.FORMERR }],
    [
      'many questions',
      (bytes) => (bytes.writeUInt16BE(65_535, 4), bytes),
      { kind: 'refused', rcode: responseCodes.FORMERR },
    ],
    ['a name that ends early', (bytes) => bytes.subarray(0, 16), { kind: 'refused', rcode: responseCodes.FORMERR }],
    ['a question that ends early', (bytes) => bytes.subarray(0, -1), { kind: 'refused', rcode: responseCodes.FORMERR }],
    [
      'a name that points to itself',
      (bytes) => (bytes.writeUInt16BE(0xc0_0c, 12), bytes),
      { kind: 'refused', rcode: responseCodes.FORMERR },
    ],
    [
      'records that are not there',
      (bytes) => (bytes.writeUInt16BE(65_535, 10), bytes),
      { kind: 'refused', rcode: responseCodes.FORMERR },
    ],
    [
      'another class',
      (bytes) => (bytes.writeUInt16BE(3, bytes.length - 2), bytes),
      { kind: 'refused', rcode: responseCodes.REFUSED },
    ],
  ])('that is %s is rejected or ignored', (_what, change, result) => {
    expect(parseRequest(change(query('a.example', 'A')))).toMatchObject(result as object);
  });
  test('with a newer EDNS version gets a response with the supported version', () => {
    const bytes = query('a.example', 'A', opt(1400));
    bytes[bytes.length - 5] = 1;
    const result = parseRequest(bytes);
    if (result.kind !== 'refused') throw new Error(result.kind);
    const answer = encodeResponse({
      ...result,
      authoritative: false,
      maxBytes: 512,
      answers: [],
      authorities: [],
      additionals: [],
    });
    expect(decode(answer)).toMatchObject({
      rcode: 'NOERROR',
      additionals: [{ type: 'OPT', extendedRcode: 1, ednsVersion: 0 }],
    });
  });
  test('with two OPT records is malformed', () => {
    const two = [...(opt(512).additionals ?? []), ...(opt(512).additionals ?? [])];
    expect(parseRequest(query('a.example', 'A', { additionals: two }))).toMatchObject({
      kind: 'refused',
      rcode: responseCodes.FORMERR,
    });
  });
  test('never causes an exception, and its response can be decoded', () => {
    const seeds = [query('a.b.example', 'A'), query('x.cluster.local', 'ANY', opt(65_535))];
    const garbage = fc.oneof(
      fc.uint8Array({ maxLength: 600 }).map((bytes) => Buffer.from(bytes)),
      fc
        .record({
          seed: fc.constantFrom(...seeds),
          changes: fc.array(fc.tuple(fc.nat(60), fc.nat(255)), { maxLength: 8 }),
          cut: fc.nat(60),
        })
        .map(({ seed, changes, cut }) => {
          const bytes = Buffer.from(seed);
          for (const [at, value] of changes) if (at >= 4 && at < bytes.length) bytes[at] = value;
          return bytes.subarray(0, Math.max(12, bytes.length - (cut > 40 ? cut - 40 : 0)));
        }),
    );
    fc.assert(
      fc.property(garbage, (bytes) => {
        const result = parseRequest(bytes);
        if (result.kind === 'ignored') return;
        const answer = respond(result.request, []);
        expect(answer.length).toBeLessThanOrEqual(512);
        expect(answer.readUInt16BE(0)).toBe(bytes.readUInt16BE(0));
        expect(() => decode(answer)).not.toThrow();
      }),
      { numRuns: cases(2_000) },
    );
  });
});

describe('a name in a message', () => {
  test('never leads to an endless loop or out of the message', () => {
    expect(skipName(Buffer.from([0xc0, 0x00]), 0)).toBeUndefined();
    expect(skipName(Buffer.from([1, 97, 0xc0, 0x00]), 0)).toBeUndefined();
    expect(skipName(Buffer.from([0, 0xc0]), 1)).toBeUndefined();
    expect(skipName(Buffer.from([0, 5, 97]), 1)).toBeUndefined();
    expect(skipName(Buffer.from([0, 0x80, 0]), 1)).toBeUndefined();
    expect(skipName(Buffer.from([0, 1, 97, 0xc0, 0x00]), 1)).toBe(5);
    expect(skipName(Buffer.alloc(4_096, 1), 0)).toBeUndefined();
  });
});

describe('a response', () => {
  test('repeats the exact letter case of the question', () => {
    const answer = respond(read(query('wEb.example', 'A')), [a('web.example', '1.2.3.4')]);
    expect(decode(answer).questions).toMatchObject([{ name: 'wEb.example' }]);
    expect(describeMessage(answer)).toMatchObject({ aa: true, tc: false, answers: ['wEb.example 30 A 1.2.3.4'] });
    expect(decode(answer)).toMatchObject({ id: 7, flag_rd: true, flag_ra: true });
  });
  test('can be decoded by another implementation, for each record type', () => {
    const records: ResourceRecord[] = [
      a('web.example', '1.2.3.4'),
      { name: 'web.example', type: 'AAAA', ttl: 1, data: '2001:db8::1' },
      { name: 'web.example', type: 'CNAME', ttl: 1, data: 'x.example' },
      { name: 'x.example', type: 'PTR', ttl: 1, data: 'y.example' },
      { name: 'example', type: 'NS', ttl: 1, data: 'ns.example' },
      { name: 'other', type: 'TXT', ttl: 1, data: ['1.1.0'] },
      {
        name: '_a._tcp.x.example',
        type: 'SRV',
        ttl: 1,
        data: { priority: 1, weight: 2, port: 3, target: 'x.example' },
      },
      { name: 'web.example', type: 'HINFO', ttl: 1, data: { cpu: 'RFC8482', os: '' } },
      {
        name: 'example',
        type: 'SOA',
        ttl: 1,
        data: { mname: 'ns', rname: 'me', serial: 4_294_967_295, refresh: 1, retry: 2, expire: 3, minimum: 4 },
      },
    ];
    expect(describeMessage(respond(read(query('web.example', 'A')), records)).answers).toEqual([
      'web.example 30 A 1.2.3.4',
      'web.example 1 AAAA 2001:db8::1',
      'web.example 1 CNAME x.example',
      'x.example 1 PTR y.example',
      'example 1 NS ns.example',
      'other 1 TXT 1.1.0',
      '_a._tcp.x.example 1 SRV 1 2 3 x.example',
      'web.example HINFO RFC8482',
      'example 1 SOA ns 4',
    ]);
  });
  test('has room for 29 addresses in 512 bytes and is truncated with 30', () => {
    const request = read(query('db.ns.svc.cluster.local', 'A'));
    const records = Array.from({ length: 30 }, (_, n) => a('db.ns.svc.cluster.local', `10.0.0.${n}`));
    expect(describeMessage(respond(request, records.slice(1)))).toMatchObject({ tc: false, answers: { length: 29 } });
    const cut = respond(request, records);
    expect(describeMessage(cut)).toMatchObject({ tc: true, answers: { length: 29 } });
    expect(cut.length).toBeLessThanOrEqual(512);
  });
  test('omits additional records without being marked as truncated', () => {
    const additionals = Array.from({ length: 100 }, (_, n) => a(`n${n}.example`, '1.1.1.1'));
    const answer = describeMessage(
      respond(read(query('web.example', 'A', opt(512))), [a('web.example', '1.2.3.4')], 512, { additionals }),
    );
    expect(answer).toMatchObject({ tc: false, answers: { length: 1 } });
    expect(answer.additionals.at(-1)).toBe('OPT');
    expect(answer.additionals.length).toBeGreaterThan(10);
  });
  test('contains arbitrary names and stays within its size limit', () => {
    const label = fc.stringMatching(/^[a-c]{1,3}$/);
    const name = fc.array(label, { minLength: 1, maxLength: 6 }).map((labels) => labels.join('.'));
    fc.assert(
      fc.property(
        name,
        fc.array(name, { maxLength: 60 }),
        fc.constantFrom(512, 1_232, 65_535),
        (asked, owners, maxBytes) => {
          const answer = respond(
            read(query(asked, 'A')),
            owners.map((owner) => a(owner, '1.2.3.4')),
            maxBytes,
          );
          const { answers, tc } = describeMessage(answer);
          expect(answer.length).toBeLessThanOrEqual(maxBytes);
          expect(answers).toEqual(owners.slice(0, answers.length).map((owner) => `${owner} 30 A 1.2.3.4`));
          expect(tc).toBe(answers.length < owners.length);
        },
      ),
    );
  });
});

describe('labels with IPs', () => {
  test.each([
    ['1-2-3-4', '1.2.3.4'],
    ['2001-db8--1', '2001:db8::1'],
    ['0--1', '::1'],
    ['fe80--0', 'fe80::'],
  ])('%s contains %s', (label, ip) => {
    expect(labelToIp(label)).toBe(ip);
    expect(labelToIp(ipToLabel(ip))).toBe(ip);
  });
  test.each(['', 'web', '1-2-3', '1-2-3-4-5', '--', 'x--1'])('%j contains no IP', (label) => {
    expect([undefined, '::']).toContain(labelToIp(label));
  });
  test('are in reverse order below in-addr.arpa and ip6.arpa', () => {
    expect(ipFromReverseName('4.3.2.1.in-addr.arpa'.split('.'))).toBe('1.2.3.4');
    expect(ipFromReverseName('3.2.1.in-addr.arpa'.split('.'))).toBeUndefined();
    expect(ipFromReverseName('256.3.2.1.in-addr.arpa'.split('.'))).toBeUndefined();
    expect(ipFromReverseName(`${'g.'.repeat(32)}ip6.arpa`.split('.'))).toBeUndefined();
    expect(normalizeIp('2001:DB8:0:0::1')).toBe('2001:db8::1');
  });
});
