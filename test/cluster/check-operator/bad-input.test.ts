import { expect, test } from 'vitest';
import { check, fixture, folderWith, operator } from './subjects.ts';

const order = "{apiVersion: v1, kind: ConfigMap, metadata: {name: cake, labels: {order: 'true'}}}";

async function errorOf(...args: Parameters<typeof check>): Promise<string> {
  const { code, stdout, stderr } = await check(...args);
  expect([code, stdout]).toEqual([1, '']);
  return stderr.slice(stderr.indexOf('error: ') + 'error: '.length).trimEnd();
}

test.each([
  ['does not exist', ['./no-such-operator'], 'the command "./no-such-operator" was not found'],
  [
    'is no program',
    [fixture('widgets-install.yaml')],
    `the command "${fixture('widgets-install.yaml')}" is not executable`,
  ],
  [
    'exits at once',
    ['sh', '-c', 'echo no licence; exit 7'],
    "the operator exited with code 7\nThe operator's last output:\n    no licence",
  ],
  [
    'never connects',
    ['sleep', '1000'],
    'the operator did not connect to the cluster. It must read the variable KUBECONFIG, or get {kubeconfig} in an argument',
  ],
  ...['endless', 'heartbeat'].map((habit): [string, string[], string] => [
    `never stops writing (${habit})`,
    operator('odd', habit),
    'step 1 (1-create.yaml) fails without any fault: the operator never stops writing. Its last write was "patch ConfigMap default/cake", which changed data.beat',
  ]),
])('a command that %s', async (_title, command, message) => {
  expect(await errorOf([], command)).toBe(message);
});

test('a command that prints without end does not keep the check from ending', async () => {
  const { code, stdout } = await check(['--patience=30s', '--budget=5s'], ['yes']);
  expect([code, stdout]).toEqual([3, expect.stringContaining('Undecided: ')]);
});

test.each([
  [
    { '1-a.yaml': order, '1-expect.yaml': '{apiVersion: v1, kind: Pod}' },
    /^step 1 \(1-a.yaml\) fails without any fault: no Pod matches \S+1-expect.yaml$/,
  ],
  [
    { '9-a.yaml': order, '10-delete.yaml': order },
    /^step 2 .* the deletion of ConfigMap default\/cake is stuck on the finalizer example.com\/keep$/,
  ],
  [{ '1-a.yaml': order.replace('ConfigMap', 'Cake') }, /no matches for kind "Cake"/],
  [{ '1-a.yaml': order.replace('order', 'other') }, /the operator has changed no object/],
  [{ '1-delete.yaml': order }, /ConfigMap cake does not exist$/],
  [{ 'a.yaml': order }, /must begin with a number/],
  [{ '1-a.yaml': '' }, /contains no objects$/],
])('a scenario that fails without any fault, %#', async (files, message) => {
  expect(await errorOf([], operator('odd', 'finalizer'), folderWith(files))).toMatch(message);
});

test.each([
  ['--plan=kil', 'unknown plan "kil"'],
  ['--plan=kill:7', 'no plan matches "kill:7"'],
  ['--ignore=status.time', 'write KIND[/NAME][:FIELD]'],
  ['--env=KUBECONFIG=other', 'KUBECONFIG cannot be set'],
  ['--parallel=-1', 'parallel must be from 1 to 32, not -1'],
  ['--junit=no-such-folder/report.xml', 'cannot write the JUnit report'],
  ['second-scenario', 'expected one scenario'],
])('the argument %s', async (flag, message) => {
  expect(await errorOf([flag], operator('odd'))).toContain(message);
});
