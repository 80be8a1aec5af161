import { expect, test } from 'vitest';
import { containerLabels } from './labels.ts';
import { terminationMessage } from './termination-message.ts';

test.each([
  [{ [containerLabels.messagePolicy]: 'FallbackToLogsOnError' }, /^Error on reading termination message .*damaged/],
  [{ [containerLabels.messageFile]: import.meta.dirname }, /^Error on reading termination log .*EISDIR/],
])('a message that cannot be read does not hide the end of its container: %#', async (labels, expected) => {
  const readLog = (): never => {
    throw new Error('damaged');
  };
  expect(await terminationMessage(labels, 1, readLog)).toMatch(expected);
});
