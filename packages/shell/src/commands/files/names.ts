import { baseName, parentOf } from '../../kernel/paths.ts';
import type { Task } from '../../kernel/task.ts';
import { Options } from '../options.ts';

/** `pwd` prints the working folder. There are no links, so -L and -P make no difference. */
export async function pwd(task: Task, args = task.args): Promise<void> {
  new Options({ name: 'pwd', args }, 'L P').expect(0);
  await task.print(`${task.cwd}\n`);
}

/** `basename PATH [SUFFIX]` prints the last name of a path, without the suffix. */
export async function basename(task: Task): Promise<void> {
  const [path, suffix] = new Options(task, '+').expect(1, 2);
  let name = baseName(path);
  if (suffix && name !== suffix && name.endsWith(suffix)) name = name.slice(0, -suffix.length);
  await task.print(`${name}\n`);
}

/** `dirname PATH` prints a path without its last name. */
export async function dirname(task: Task): Promise<void> {
  const [path] = new Options(task).expect(1, 1);
  await task.print(`${parentOf(path)}\n`);
}
