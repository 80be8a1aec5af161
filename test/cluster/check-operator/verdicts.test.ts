import { join } from 'node:path';
import { checkOperator, type CheckReport } from '@wherry/check-operator';
import { expect, test } from 'vitest';
import { ok } from '../../harness/run.ts';
import { check, fixture, folderWith, operator, quick } from './subjects.ts';

const killAfter = (write: number): string => `kill:1:patch:ConfigMap:default/cake:${write}`;

test('the printed flag repeats a finding, which is also in the JSON and JUnit reports', async () => {
  const command = operator('orders', '--bug=timeout');
  const { stdout } = await check(['--plan=timeout'], command);
  const flag = await ok('sh', ['-c', `printf %s ${/Repeat it with (.*)/.exec(stdout)![1]}`]);
  const file = join(folderWith(), 'report.xml');
  const again = await check([flag, '--json', `--junit=${file}`], command);
  const { results, unstable } = JSON.parse(again.stdout) as CheckReport;
  expect(results).toMatchObject([{ outcome: 'finding', differences: [{ expected: '1', actual: '2' }] }]);
  expect(unstable).toContain('Secret default/receipt-* data.code');
  expect([again.code, again.stderr]).toEqual([2, expect.stringContaining('[1/1] finding')]);
  const read = "import sys, xml.etree.ElementTree as xml; print(xml.parse(sys.argv[1]).find('testcase/failure').text)";
  expect(await ok('/usr/bin/python3', ['-c', read, file])).toContain(`Finding: ${results[0]!.message}`);
});

test('the report shows the steps, and the write that has removed a finalizer too early', async () => {
  const { results } = await checkOperator({
    ...quick,
    scenario: fixture('sites'),
    plans: ['kill:3:update'],
    command: operator('sites'),
  });
  expect(results[0]?.writes).toEqual([
    '-- step 1 (1-create.yaml) --',
    'update ConfigMap default/blog (metadata.finalizers)',
    '-- step 2 (2-scale.yaml) --',
    'patch Deployment default/blog (spec.replicas)',
    '-- step 3 (3-delete.yaml) --',
    '-- the fault begins --',
    'update ConfigMap default/blog (metadata.finalizers; the object is gone)',
  ]);
});

test.each([
  ['crash-loop', 'finding', 'the operator exited 5 times, the last time with code 1'],
  ['endless-after-restart', 'finding', 'the operator never stops writing'],
  ['slow-restart', 'passed', ''],
])('an operator with the habit %s: %s', async (habit, outcome, message) => {
  const { results } = await checkOperator({ ...quick, plans: [killAfter(1)], command: operator('odd', habit) });
  expect(results).toMatchObject([{ outcome, message: expect.stringContaining(message) }]);
});

test('a late change that also comes without the fault is no finding, and a longer --settle decides the plan', async () => {
  const options = { ...quick, patience: '3s', plans: [killAfter(1)], command: operator('odd', 'afterthought') };
  expect((await checkOperator(options)).text).toMatch(/^Undecided: the result also varies without the fault/);
  expect((await checkOperator({ ...options, settle: '2500ms' })).outcome).toBe('passed');
});

test('a plan whose fault never happens is undecided', async () => {
  const { code, stdout } = await check(
    [`--plan=${killAfter(2)}`],
    operator('odd', 'first-run', join(folderWith(), 'ran')),
  );
  expect(stdout).toContain('Undecided: the fault did not happen');
  expect(code).toBe(3);
});

test('changes of an ignored field neither differ nor keep a step open', async () => {
  const { code, stdout } = await check(
    ['--plan=kill', '--ignore=ConfigMap/cake:data.beat'],
    operator('odd', 'heartbeat'),
  );
  expect([code, stdout]).toEqual([0, '\nPlans: 2 passed, 0 with a finding, 0 undecided.\n']);
});

test.each(['100ms', '15s'])('a budget of %s ends the check as undecided', async (budget) => {
  const { code, stdout } = await check([`--budget=${budget}`, '--repeat=100'], operator('orders'));
  expect(stdout).toContain(`Undecided: the --budget of ${budget} was used up.\n\nNot covered`);
  expect(code).toBe(3);
});

test('a missing permission is a finding', async () => {
  const rules = [{ apiGroups: [''], resources: ['configmaps'], verbs: ['watch'] }];
  const role = { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'Role', metadata: { name: 'reader' }, rules };
  const { results } = await checkOperator({ ...quick, manifests: [role], command: operator('odd') });
  const message = "the operator's roles do not allow it to patch configmaps in the namespace default";
  expect(results).toMatchObject([{ plan: 'none', outcome: 'finding', message }]);
});

test('the report is printed although the disk of the JUnit file is full', async () => {
  const { code, stdout, stderr } = await check(['--plan=none', '--junit=/dev/full'], operator('orders'));
  expect([code, stdout]).toEqual([1, '\nThe scenario works without faults.\n']);
  expect(stderr).toContain('error: cannot write the JUnit report: cannot write a file: no space left on device');
});
