import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { checkOperator, type CheckOperatorOptions } from '@wherry/check-operator';
import { describe, expect, onTestFinished, test } from 'vitest';
import { checkoutRoot } from '../../harness/programs.ts';
import { isSoak } from '../../harness/soak.ts';
import { operator, quick } from './subjects.ts';

const repeat = isSoak ? 20 : 1;
const receipt = 'Secret default/receipt-*';

describe.each([
  ['kill:1:update:ConfigMap', `${receipt} is missing`],
  ['lost-answer:1:create:Secret', `${receipt} exists 2 times instead of once`],
  ['timeout:1:create:Secret', `${receipt} exists 2 times instead of once`],
  ['conflict:1:update:ConfigMap', 'of ConfigMap default/cake is absent'],
  ['error:1:create:Secret', `${receipt} is missing`],
  ['late-events:1:Secret', `${receipt} is missing`],
  ['lost-events:1:ConfigMap', `${receipt} is missing`],
  ['recreate:1:ConfigMap', `${receipt} is missing`],
  ['old-list:1:ConfigMap', 'Secret default/cake-payment is missing'],
])('%s', (plan, message) => {
  test('finds the bug', async () => {
    const { results } = await checkOperator({
      ...quick,
      plans: [plan],
      command: operator('orders', `--bug=${plan.split(':')[0]}`),
    });
    expect(results).toMatchObject([{ outcome: 'finding', message: expect.stringContaining(message) }]);
  });

  test('passes the corrected operator', () => expectNoAlarm({ ...quick, plans: [plan], command: operator('orders') }));
});

test('passes the corrected Python operator of the manual', async () => {
  const file = (name: string): string => join(checkoutRoot, 'docs/checking-operators', name);
  const command = ['/usr/bin/python3', file('backups.py'), '--fixed'];
  await expectNoAlarm({
    ...quick,
    scenario: file('scenario'),
    manifests: [file('install.yaml')],
    plans: ['kill:1:create'],
    command,
  });
});

async function expectNoAlarm(options: CheckOperatorOptions): Promise<void> {
  for (let core = 0; isSoak && core < availableParallelism(); core++) {
    const load = spawn(process.execPath, ['-e', `while (process.ppid === ${process.pid});`]);
    onTestFinished(() => void load.kill());
  }
  const { text } = await checkOperator({ ...options, repeat });
  expect(text).toBe(`Plans: ${repeat} passed, 0 with a finding, 0 undecided.\n`);
}
