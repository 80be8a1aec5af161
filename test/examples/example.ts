import { afterAll, beforeAll, expect, test } from 'vitest';
import { readPage } from '../harness/pages/markdown.ts';
import { eventually } from '../harness/wait.ts';
import { User } from './user.ts';

interface Example {
  readonly folder: string;
  /** Programs that the user has besides the toolchain. */
  readonly programs?: readonly string[];
  /** The commands that run only the tests with a cluster, and only the one with `check-operator`. */
  readonly commands: { readonly cluster: string; readonly check: string };
  /** Patterns for the command lines of the test's process, and of the operator that `check-operator` starts. */
  readonly processes: { readonly test: RegExp; readonly operator: RegExp };
  /** A change of the operator that drops the owner reference, and a part of the failure that must follow. */
  readonly bug: { readonly file: string; readonly from: string; readonly to: string; readonly failure: string };
}

const clusterProcess = /lib\/(play\.mjs|envtest\.mjs kube-apiserver)/;

/** Declares the tests of an example. They run in order, and the first one installs the example's dependencies. */
export function testExample({ folder, programs = [], commands, processes, bug }: Example): User {
  const user = new User();
  const noProcessIsLeft = () => eventually(() => expect(user.processes()).toEqual([]));
  const find = (pattern: RegExp) =>
    eventually(`${pattern} runs`, () => user.processes().find(({ command }) => pattern.test(command)) ?? false);
  beforeAll(() => user.install(folder, programs));
  afterAll(() => user.remove());

  test('the commands of the README pass, and leave no process', async () => {
    const { blocks } = readPage(`${folder}/README.md`);
    const typed = blocks.filter(({ language, mark }) => language === 'sh' && mark.kind === 'run');
    expect(typed).not.toEqual([]);
    const { code, stdout, stderr } = await user.run(typed.map(({ text }) => text).join('\n'));
    expect(code, stdout + stderr).toBe(0);
    await noProcessIsLeft();
  });

  test.each([
    ['its cluster', commands.cluster, clusterProcess],
    ['check-operator', commands.check, processes.operator],
  ])('no process is left if the test is killed while %s runs', async (_, command, started) => {
    const running = user.run(command);
    await find(started);
    process.kill((await find(processes.test)).pid, 'SIGKILL');
    await noProcessIsLeft();
    expect((await running).code).not.toBe(0);
  });

  test('the test fails if the operator sets no owner reference', async () => {
    user.replace(bug.file, bug.from, bug.to);
    const { code, stdout, stderr } = await user.run(commands.cluster);
    expect(stdout + stderr).toContain(bug.failure);
    expect(code).not.toBe(0);
    await noProcessIsLeft();
  });

  return user;
}
