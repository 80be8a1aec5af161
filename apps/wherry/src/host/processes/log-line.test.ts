import { expect, test } from 'vitest';
import { formatLogLine } from './log-line.ts';

test('shows the time, the level, the message, the error and the fields of a log line, without a stack', () => {
  const common = { time: '2026-12-24T07:44:44.720Z', name: 'apiserver', pid: 358 };
  const err = { type: 'Error', message: 'timed out', stack: 'Error: timed out\n at x' };
  expect(formatLogLine(JSON.stringify({ ...common, level: 50, err, task: 'a', count: 2, msg: 'task failed' }))).toBe(
    '  2026-12-24T07:44:44.720Z error: task failed: timed out (task=a, count=2)',
  );
  expect(formatLogLine(JSON.stringify({ ...common, level: 30, msg: 'stopped' }))).toBe(
    '  2026-12-24T07:44:44.720Z stopped',
  );
});

test('leaves other lines unchanged', () => {
  for (const line of ['error: unknown option', '{"cut off', '{"a":1}', '']) expect(formatLogLine(line)).toBe(line);
});
