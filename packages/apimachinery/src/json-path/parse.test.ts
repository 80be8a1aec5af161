import { expect, test } from 'vitest';
import { JsonPathError, parseJsonPath } from './parse.ts';

test('filters may be nested 10 levels deep', () => {
  const nested = (levels: number) => `.a${'[?(@.a'.repeat(levels)}${')]'.repeat(levels)}`;
  expect(parseJsonPath(nested(10) + nested(10)).steps).toHaveLength(4);
  expect(() => parseJsonPath(nested(11))).toThrow(new JsonPathError('more than 10 nested filters'));
});
