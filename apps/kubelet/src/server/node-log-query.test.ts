import { cases } from '@wherry/harness/cases';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { HttpError } from './http-error.ts';
import { unitsOfService } from './journal.ts';
import { parseNodeLogQuery } from './node-log-query.ts';

function parse(parameters: string | [string, string][]) {
  try {
    return parseNodeLogQuery(new URLSearchParams(parameters));
  } catch (error) {
    if (error instanceof HttpError) return `${error.code} ${error.message}`;
    throw error;
  }
}

test('a query has services with filters, or a file', () => {
  expect(parse('timeout=5s')).toBeUndefined();
  expect(parse('query=/syslog')).toEqual({ files: ['/syslog'], services: [], filters: {} });
  expect(parse('query=kubelet&query=docker&boot=-1&tailLines=0&pattern=--help')).toEqual({
    files: [],
    services: ['kubelet', 'docker'],
    filters: { boot: -1, tailLines: 0, pattern: '--help' },
  });
});

test.each([
  ['query', /^400 .*query cannot be empty/],
  ['query=a&sinceTime=yesterday', /^400 sinceTime: .*invalid time format/],
  ['query=a&tailLines=1.5', /^400 tailLines: .*invalid syntax/],
  ['tailLines=1', /^406 query: Required value/],
  ['query=a*', /^406 .*unsupported characters/],
  ['query=a&query=b&query=c&query=d&query=e', /^406 query: Too many: 5/],
  ['query=a&query=/b', /^406 .*a file and service/],
  ['query=/a&query=/b', /^406 .*more than one file/],
  ['query=/a&boot=0', /^406 .*file with options/],
  ['query=a&boot=1', /^406 boot: .*less than 1/],
  ['query=a&tailLines=100001', /^406 tailLines: .*between 0 and 100000/],
  ['query=a&sinceTime=2026-01-02T00:00:00Z&untilTime=2026-01-01T00:00:00Z', /^406 untilTime: .*must be after/],
  ['query=a&pattern=%00', /^406 pattern: /],
])('the query %s is refused', (parameters, expected) => {
  expect(parse(parameters)).toMatch(expected);
});

test('any parameters are refused, or name only services that are no paths or patterns', () => {
  const name = fc.constantFrom('query', 'boot', 'tailLines', 'sinceTime', 'untilTime', 'pattern');
  const value = fc.oneof(fc.string({ maxLength: 4 }), fc.constantFrom('kubelet', '-1', '2026-01-01T00:00:00Z'));
  const property = fc.property(fc.array(fc.tuple(name, value), { maxLength: 3 }), (parameters) => {
    const query = parse(parameters);
    return typeof query !== 'object' || !/[/*?[\s]/.test(query.services.join());
  });
  fc.assert(property, { numRuns: cases(500) });
});

test("the name of a daemon finds Wherry's unit", () => {
  const own = ['wherry-kubelet.service', 'wherry-0a1b2c3d-kubelet.service'];
  expect(unitsOfService('kubelet', [...own, 'my-kubelet.service', 'docker.service'])).toEqual(own);
  expect(unitsOfService('wherry-kubelet', own)).toEqual(['wherry-kubelet.service']);
});
