import type { PodCertificateRequest } from '@wherry/api';
import { formatTime } from '@wherry/client';
import { expect, test, vi } from 'vitest';
import { Credential } from './credential.ts';

const minute = (count: number): number => Date.parse('2027-01-01T00:00:00Z') + count * 60_000;
const nextDay = 24 * 60;
const answered = {
  metadata: { name: 'req-a', namespace: 'default' },
  status: {
    conditions: [{ type: 'Issued' }],
    beginRefreshAt: formatTime(minute(30)),
    notAfter: formatTime(minute(60)),
  },
} as PodCertificateRequest;

function requestedAt(nowMs: number, warn = vi.fn()): Credential {
  const source = { signerName: 'example.com/pods', keyType: 'ED25519' };
  const credential = new Credential(source, { changed: vi.fn(), warn }, nowMs);
  credential.requested(answered, 'key', nowMs);
  return credential;
}

test('a node whose clock is ahead renews at most once a minute', () => {
  const credential = requestedAt(minute(nextDay));
  credential.observe(answered, minute(nextDay));
  credential.advance(minute(nextDay + 0.9));
  expect(credential.needsRequest(minute(nextDay + 0.9))).toBe(false);
  expect(credential.needsRequest(minute(nextDay + 6))).toBe(true);
});

test("after the clock is set back, the signer's time for the renewal applies again", () => {
  const warn = vi.fn();
  const credential = requestedAt(minute(nextDay), warn);
  credential.observe(answered, minute(nextDay));
  credential.advance(minute(1));
  expect(credential.needsRequest(minute(29))).toBe(false);
  expect(credential.needsRequest(minute(35))).toBe(true);
  credential.advance(minute(45));
  credential.advance(minute(46));
  expect(warn.mock.calls).toEqual([['CertificateOverdueForRefresh', 'PodCertificate refresh overdue']]);
});

test.for([0, nextDay])(
  'a deleted request is replaced after ten minutes, if the clock was %i minutes ahead',
  (ahead) => {
    const credential = requestedAt(minute(ahead));
    credential.advance(minute(0));
    credential.observe(undefined, minute(9));
    expect(credential.needsRequest(minute(9))).toBe(false);
    credential.observe(undefined, minute(10));
    expect(credential.needsRequest(minute(10))).toBe(true);
    credential.advance(minute(10));
    expect(() => credential.read(undefined)).toThrow(expect.objectContaining({ isEarly: false }));
  },
);
