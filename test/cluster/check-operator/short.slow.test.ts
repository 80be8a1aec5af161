import { expect, test } from 'vitest';
import { check, operator } from './subjects.ts';

test('the command finds the one write after which an operator must not be killed', async () => {
  const { code, stdout } = await check(['--plan=kill'], operator('orders', '--bug=kill'));
  expect(stdout).toBe(`
Finding: after step 1 (1-create.yaml), Secret default/receipt-* is missing.
  Fault: during step 1 (1-create.yaml), the operator was killed after "update ConfigMap default/cake", and started again.
  Differences (without the fault -> with it):
    Secret default/receipt-* count: 1 -> 0
  The operator's writes:
    -- step 1 (1-create.yaml) --
    -- the fault begins --
    update ConfigMap default/cake (data.state, data.at)
  Repeat it with --plan=kill:1:update:ConfigMap:default/cake:1

Plans: 1 passed, 1 with a finding, 0 undecided.
`);
  expect(code).toBe(2);
});
