import { expect, test } from 'vitest';
import { LineEditor } from './line-editor.ts';

function typed(text: string): LineEditor {
  const editor = new LineEditor(() => 10);
  editor.noteOutput('earlier\n\x1b[1m$\x1b[m ');
  for (const key of text) editor.press(key);
  return editor;
}

test('the cursor moves between the rows of a long line', () => {
  expect(typed('1234567').press('8')).toBe('8 \r');
  expect(typed('12345678').press('\x7f')).toBe('\x1b[1A\x1b[10G\x1b[J');
  expect(typed('x'.repeat(25)).press('\x01')).toBe('\x1b[2A\x1b[3G');
});

test.each([
  [['pod', 'node'], 'od '],
  [['pods/'], 'ods/'],
  [['pod-1', 'pod-2'], 'od-'],
  [['pv', 'pod'], '\npod  pv\n\x1b[1m$\x1b[m a p'],
  [['p;rm', 'p\x1b[H', 'p$(id)'], ''],
])('the completion of "a p" with %j prints %j', (words, output) => {
  expect(typed('a p').complete(words)).toBe(output);
});
