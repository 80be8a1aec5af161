import { expect, test } from 'vitest';
import { TerminalLogSplitter, TimestampFilter } from './log-timestamps.ts';

const time = '2026-01-02T03:04:05.000000006Z ';
const [full, rest] = ['x'.repeat(16_384), 'y'.repeat(100)];
const parts = [`${time}short\n`, time + full, time + full, `${time}${rest}\n`, `${time}\n`, `${time}no end`];
const lines = `${time}short\n${time}${full}${full}${rest}\n${time}\n${time}no end`;

test('a line that Docker stores in parts has one timestamp', () => {
  const filter = new TimestampFilter();
  expect(parts.map((part) => filter.push(Buffer.from(part)).toString()).join('')).toBe(lines);
});

test.each([100, 7_000, 16_000, 100_000])('a terminal log is split into its parts, in chunks of %i bytes', (size) => {
  const bytes = Buffer.from(parts.join(''));
  const splitter = new TerminalLogSplitter();
  const found: string[] = [];
  for (let at = 0; at < bytes.length; at += size) {
    found.push(...splitter.push(bytes.subarray(at, at + size)).map(String));
  }
  expect([...found, String(splitter.end())]).toEqual(parts);
});
