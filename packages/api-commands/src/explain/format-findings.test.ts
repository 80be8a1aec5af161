import type { Finding } from '@wherry/diagnosis';
import { expect, test } from 'vitest';
import { formatFindings } from './format-findings.ts';
import { lineWidthOf } from './format-step.ts';

test('a long report is cut, and shows control characters as text', () => {
  const findings = Array.from({ length: 300 }, (_, index): Finding => {
    return {
      reason: 'ConditionFalse',
      cause: `error ${index} \u001b[2J`,
      chain: [],
      affected: [],
      evidence: [],
      repair: '',
    };
  });
  const text = formatFindings(findings, 'shop', 120);
  expect(text).toMatch(/error 49 \\u\{1b\}\[2J\n\nAnd 250 more\..*\n$/);
  expect(text).not.toContain('\u001b');
});

test.each([48, 100])('a terminal of %d columns does not have to break the lines, and no word is lost', (columns) => {
  const sentence = 'Service api has no endpoints, because no pod has the labels app=api. '.repeat(8).trim();
  const finding: Finding = {
    reason: 'ConditionFalse',
    cause: sentence,
    chain: [],
    affected: [],
    evidence: [sentence],
    confidence: 'likely',
    repair: '',
  };
  const text = formatFindings([finding], 'shop', lineWidthOf({ isTTY: true, columns }));
  expect(text.split('\n').filter((line) => line.length > columns)).toEqual([]);
  expect(text.replace(/\s+/g, ' ')).toContain(`${sentence} Evidence: ${sentence}`);
});

test('pipes and wide terminals get lines of 120 characters', () => {
  expect([{}, { isTTY: true, columns: 0 }, { isTTY: true, columns: 300 }].map(lineWidthOf)).toEqual([120, 120, 120]);
});
