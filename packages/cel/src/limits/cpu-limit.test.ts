import { expect, test } from 'vitest';
import { checkCpuTime, CpuLimitError, interruptAfterCpuTime, limitCpuTime } from './cpu-limit.ts';

test('a step that exceeds its CPU time fails with 413, and the limit ends with the step', () => {
  const endless = (): never => {
    for (;;) checkCpuTime();
  };
  expect(() => limitCpuTime('counting', endless)).toThrow('Request entity is too large: counting takes too much time');
  expect(checkCpuTime).not.toThrow();
});

test('a step that never returns is interrupted', () => {
  expect(() => interruptAfterCpuTime('matching', () => /(a+)+$/.test(`${'a'.repeat(100)}!`))).toThrow(CpuLimitError);
});

test('a step that ends in time returns its result or throws its own error', () => {
  expect(interruptAfterCpuTime('adding', () => 1 + 1)).toBe(2);
  expect(() => interruptAfterCpuTime('parsing', () => JSON.parse('{') as unknown)).toThrow(SyntaxError);
});
