import { expect, test } from 'vitest';
import { createReport, describeDifference, formatJunit, type StateDifference } from './report.ts';

function reportOf(difference: StateDifference, writes: string[] = []) {
  const details = { message: describeDifference(difference), differences: [difference], writes };
  const plan = { plan: 'kill:1', fault: 'a kill', output: [], warnings: [], durationMs: 1 };
  return createReport([{ ...plan, ...details, outcome: 'finding' }], []);
}

test.each(['data.password', 'metadata.annotations.last-applied'])('no format has the %s of a Secret', (field) => {
  const report = reportOf({ object: 'Secret default/db', field, expected: '"b2xk"', actual: '"bmV3"' });
  expect(report.text).toContain(`Secret default/db ${field}: <hidden value> -> <other hidden value>`);
  expect(JSON.stringify(report) + formatJunit(report)).not.toMatch(/b2xk|bmV3/);
});

test.each([
  ['Secret a', 'data.key', '"x"', 'absent', 'absent instead of <hidden value>'],
  ['Secret a', 'data.key', 'absent', '"x"', '<hidden value> instead of absent'],
  ['Secret a', 'metadata.labels.app', '"x"', '"y"', '"y" instead of "x"'],
  ['SecretStore a', 'data.key', '"x"', '"y"', '"y" instead of "x"'],
])('only secret values are hidden: %s %s from %s to %s', (object, field, expected, actual, text) => {
  expect(describeDifference({ object, field, expected, actual })).toBe(`${field} of ${object} is ${text}`);
});

test('the text has the last lines of a long list of writes', () => {
  const writes = Array.from({ length: 20 }, (_, step) => `-- step ${step + 1} --`);
  expect(reportOf({ object: 'Job a', expected: '1', actual: '2' }, writes).text).toContain('-- step 20 --');
});
