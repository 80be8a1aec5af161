import { expect, test } from 'vitest';
import { missingLine } from '../harness/pages/shown-output.ts';

test('dots match any text within a line, and several spaces equal one', () => {
  expect(missingLine('NAME  AGE\ndemo-... ...', 'NAME      AGE\ndemo-x1   3s\n')).toBeUndefined();
  expect(missingLine('10.244..../24', '10.244.0.7/24')).toBeUndefined();
  expect(missingLine('demo-... 3s', 'demo-x1 4s')).toBe('demo-... 3s');
});

test('a line of dots matches any number of lines, including none', () => {
  expect(missingLine('a\n...\nc', 'a\nb\nb\nc')).toBeUndefined();
  expect(missingLine('a\n...\nc\n...', 'a\nc')).toBeUndefined();
  expect(missingLine('...\nc\n...\nd', 'c\nx\nc\nd')).toBeUndefined();
  expect(missingLine('...\nd\n...\nc', 'c\nd')).toBe('c');
});

test('additional output after the expected lines is a difference', () => {
  expect(missingLine('a', 'a\nb')).toBe('(end of output)');
  expect(missingLine('', '')).toBeUndefined();
});

test('special characters of regular expressions match themselves', () => {
  expect(missingLine('[a] (b) $c* ...', '[a] (b) $c* d')).toBeUndefined();
  expect(missingLine('a.c', 'abc')).toBe('a.c');
});
