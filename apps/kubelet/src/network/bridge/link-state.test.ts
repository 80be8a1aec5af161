import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { isLinkConfigured } from './link-state.ts';

test('an interface needs no repair only if it has all addresses and the MTU', () => {
  const mtu = Number(readFileSync('/sys/class/net/lo/mtu', 'utf8'));
  expect(isLinkConfigured('lo', ['127.0.0.1/8'], mtu)).toBe(true);
  expect(isLinkConfigured('lo', ['127.0.0.1/8'], mtu - 1)).toBe(false);
  expect(isLinkConfigured('lo', ['127.0.0.1/9'], mtu)).toBe(false);
  expect(isLinkConfigured('lo', ['127.0.0.1/8', '192.0.2.1/24'], mtu)).toBe(false);
  expect(isLinkConfigured('missing', ['127.0.0.1/8'], mtu)).toBe(false);
});
