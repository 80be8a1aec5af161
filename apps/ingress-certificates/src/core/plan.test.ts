import { randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { type Certificate, findClockError, planCertificates, type Situation, withAttempt } from './plan.ts';
import { encodeSecret } from './secret-format.ts';

const day = 86_400_000;
const settings = { email: 'me@example.com', server: 'https://ca.test', requestedAt: 'first' };
const withWildcard = { ...settings, dns: { provider: 'rfc2136', domains: ['*.test'], resolvers: [] } };
const certificate = (name: string, more = {}): Certificate => {
  return { name, server: settings.server, notBeforeMs: 0, notAfterMs: 90 * day, chain: '', key: '', ...more };
};
const usual = { settings, credentialsVersion: '1', status: undefined, hosts: ['a.test'], stored: [], nowMs: day };
const plan = (changes: Partial<Situation> = {}) => planCertificates({ ...usual, ...changes });

test.for([90, 45, 6])('a certificate for %i days is renewed after two thirds of them', (days) => {
  const stored = [certificate('a.test', { notAfterMs: days * day })];
  const wakeAtMs = (days * day * 2) / 3;
  expect(plan({ stored })).toMatchObject({ next: undefined, wakeAtMs });
  expect(plan({ stored, nowMs: wakeAtMs })).toMatchObject({ next: 'a.test', served: stored });
});

test('the status has both ends of a certificate, from which `wherry why` takes its lifetime', () => {
  expect(plan({ stored: [certificate('a.test')] }).status.certificates).toEqual([
    { name: 'a.test', notBefore: '1970-01-01T00:00:00Z', notAfter: '1970-04-01T00:00:00Z' },
  ]);
});

test('a name that keeps failing is tried four times in the first hour, and daily in the end', () => {
  const minutes = [];
  let { status } = plan();
  for (let nowMs = 0; nowMs < 3 * day; nowMs = plan({ status, nowMs }).wakeAtMs) {
    minutes.push(nowMs / 60_000);
    status = withAttempt(plan({ status, nowMs }).status, 'a.test', nowMs, 'refused');
  }
  expect(minutes).toEqual([0, 1, 6, 21, 81, 201, 441, 921, 2361, 3801]);
});

test('an authority that is away is asked every quarter of an hour', () => {
  const status = { ...plan().status, certificates: [{ name: 'a.test', attempts: 20 }] };
  expect(plan({ status: withAttempt(status, 'a.test', day, 'get directory at') }).wakeAtMs).toBe(day + 900_000);
});

test('a clock that is far ahead causes one order a day', () => {
  const issued = certificate('a.test');
  const nowMs = 70 * day;
  expect(findClockError(issued, day)).toBeUndefined();
  const status = withAttempt(plan().status, 'a.test', nowMs, findClockError(issued, nowMs));
  expect(plan({ status, stored: [issued], nowMs })).toMatchObject({ served: [issued], wakeAtMs: nowMs + day });
});

test('the owner can end a pause, but an Ingress that is created again cannot', () => {
  const failed = withAttempt(plan().status, 'a.test', day, 'refused');
  const { status } = plan({ status: failed, hosts: [] });
  expect(status.certificates).toEqual([]);
  expect(plan({ status, hosts: ['a.test', 'b.test'], credentialsVersion: '2' }).next).toBe('b.test');
  expect(plan({ status, settings: { ...settings, requestedAt: 'second' } }).next).toBe('a.test');
});

test('a pause that was recorded with a clock in the future is ignored', () => {
  expect(plan({ status: withAttempt(plan().status, 'a.test', 400 * day) }).next).toBe('a.test');
});

test('a wildcard is ordered only if the owner lists it, and covers one label', () => {
  const hosts = ['a.test', 'deep.a.test', '*.a.test'];
  expect(plan({ settings: withWildcard, hosts }).status.certificates).toEqual([
    { name: '*.test', attempts: 0 },
    { name: 'deep.a.test', attempts: 0 },
    { name: '*.a.test', error: expect.stringContaining('--acme-dns-domains') },
  ]);
});

test.for([
  { change: 'wildcard', settings: withWildcard, name: '*.test' },
  { change: 'authority', settings: { ...settings, server: 'https://new.test' }, name: 'a.test' },
])('a certificate is served until that of a new $change arrives, and the way back needs no order', (next) => {
  const before = certificate('a.test');
  const after = certificate(next.name, { server: next.settings.server });
  expect(plan({ settings: next.settings, stored: [before] })).toMatchObject({ next: next.name, served: [before] });
  const { served, kept } = plan({ settings: next.settings, stored: [after, before] });
  expect(served).toEqual([after]);
  expect(plan({ stored: kept })).toMatchObject({ next: undefined, served: [before] });
});

test('an unused certificate is not renewed, and is kept until it expires', () => {
  const stored = [certificate('a.test')];
  expect(plan({ stored, hosts: [], nowMs: 89 * day })).toMatchObject({ next: undefined, served: [], kept: stored });
  expect(plan({ stored, hosts: [], nowMs: 91 * day }).kept).toEqual([]);
});

test('a flood of hosts displaces no certificate, and the records stay below the limit of the API', () => {
  const text = (length: number) => randomBytes((length * 3) / 4).toString('base64');
  const issuers = text(4_000);
  const names = (prefix: string, length: number) => Array.from({ length }, (_, index) => `${prefix}${index}.test`);
  const stored = names('old', 300).map((name) => certificate(name, { chain: text(1_400) + issuers, key: text(240) }));
  const { served, kept, status, next } = plan({ stored, hosts: [...names('new', 10_000), ...names('old', 100)] });
  expect({ served, next }).toEqual({ served: stored.slice(0, 100), next: undefined });
  expect(status.certificates[100]?.error).toContain('at most 100 certificates');
  const data = encodeSecret({ accounts: {}, certificates: kept });
  expect(Object.values(data).map(atob).join('').length).toBeLessThan(1 << 20);
  expect(JSON.stringify(status).length).toBeLessThan(1 << 18);
});
