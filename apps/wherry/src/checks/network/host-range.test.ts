import { mustParseCidr } from '@wherry/basics';
import { expect, test } from 'vitest';
import { hostRangeOf } from './host-range.ts';

test.each([
  ['192.0.2.7/24', ['192.0.0.0/16'], '192.0.2.0/24'],
  ['100.64.0.11/32', ['default', '100.64.0.12', '100.100.100.100'], '100.64.0.0/10'],
  ['fd7a:115c:a1e0::1/128', ['fd7a:115c:a1e0::1', 'fd7a:115c:a1e0::/48'], 'fd7a:115c:a1e0::/48'],
  ['10.8.0.2/32', ['10.0.0.0/8', '10.8.0.0/24', '10.9.0.0/28'], '10.8.0.0/24'],
  ['203.0.113.5/32', ['default', '128.0.0.0/1'], '203.0.113.5/32'],
])('a host with %s and routes to %j expects the others in %s', (own, destinations, range) => {
  expect(hostRangeOf(mustParseCidr(own), destinations)).toBe(range);
});
