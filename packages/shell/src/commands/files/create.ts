import { withErrorPrefix } from '../../kernel/errors.ts';
import { findEntry, isFolder, open, requireEntry } from '../../kernel/open-files.ts';
import type { Task } from '../../kernel/task.ts';
import { Options } from '../options.ts';
import { applyMode } from './permissions.ts';

/** `touch [-c] FILE...` sets the time of files. Without -c, it creates those that are missing. */
export async function touch(task: Task): Promise<void> {
  const options = new Options(task, 'c');
  for (const name of options.expect(1)) {
    await task.attempt(name, () => {
      if (findEntry(task, name)) task.files.change(task.path(name), { modifiedMs: task.system.clock.epochMs() });
      else if (!options.has('c')) open(task, name, 'append');
    });
  }
}

/**
 * `mkdir [-p] [-m MODE] FOLDER...` creates folders.
 * With -p, it also creates their parents, and accepts existing ones.
 */
export async function mkdir(task: Task): Promise<void> {
  const options = new Options(task, 'p|parents m=');
  const mode = applyMode(options.get('m') ?? '755', { mode: 0o777 });
  const create = (name: string, mode: number) => {
    if (options.has('p') && isFolder(task, name)) return;
    withErrorPrefix(`can't create directory '${name}'`, () => {
      // A file in the place of a parent is reported as "Not a directory" instead of "File exists".
      if (name.endsWith('/') && task.files.stat(task.path(name))) requireEntry(task, name);
      task.files.create(task.path(name), { mode });
    });
  };
  for (const name of options.expect(1)) {
    await task.attempt('', async () => {
      const innerSlashes = options.has('p') ? name.matchAll(/\/[^/]/g) : [];
      for (const { index } of innerSlashes) {
        await task.work(index);
        create(name.slice(0, index + 1), 0o755);
      }
      create(name, mode);
    });
  }
}
