import { expect, test } from 'vitest';
import * as browser from './browser.ts';
import * as node from './node.ts';

const texts = [
  '',
  '10.0.0.1',
  '010.0.0.1',
  '10.0.0.256',
  '10.0.0',
  ' 10.0.0.1',
  '::ffff:10.0.0.1',
  'None',
  'dé/web:http',
];

test.each(texts)('a browser and Node agree on %j', (text) => {
  expect(browser.isIPv4(text)).toBe(node.isIPv4(text));
  expect(browser.sha256Hex(text)).toBe(node.sha256Hex(text));
});
