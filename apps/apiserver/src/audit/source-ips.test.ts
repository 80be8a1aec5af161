import type { IncomingMessage } from 'node:http';
import { expect, test } from 'vitest';
import { remoteAddress, sourceIps } from './source-ips.ts';

test('forwarded addresses come first, and the address of the connection last', () => {
  expect(sourceIps({}, '192.0.2.1')).toEqual(['192.0.2.1']);
  expect(sourceIps({ 'x-forwarded-for': '192.0.2.9, nonsense,2001:db8::1' }, '192.0.2.1')).toEqual([
    '192.0.2.9',
    '2001:db8::1',
    '192.0.2.1',
  ]);
  expect(sourceIps({ 'x-forwarded-for': '192.0.2.9', 'x-real-ip': '192.0.2.9' }, '192.0.2.9')).toEqual(['192.0.2.9']);
  expect(sourceIps({ 'x-real-ip': '192.0.2.8' }, '192.0.2.1')).toEqual(['192.0.2.8', '192.0.2.1']);
});

test('an IPv4-mapped address is recorded as IPv4', () => {
  const requestFrom = (address: string) => ({ socket: { remoteAddress: address } }) as IncomingMessage;
  expect(remoteAddress(requestFrom('::ffff:192.0.2.1'))).toBe('192.0.2.1');
  expect(remoteAddress(requestFrom('2001:db8::1'))).toBe('2001:db8::1');
});
