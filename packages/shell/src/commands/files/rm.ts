import { FileError } from '../../kernel/errors.ts';
import { findEntry, isFolder, requireEntry } from '../../kernel/open-files.ts';
import { baseName } from '../../kernel/paths.ts';
import type { Task } from '../../kernel/task.ts';
import { Options } from '../options.ts';
import { walk } from './walk.ts';

/** `rm [-rf] FILE...` removes files, and with -r also folders. With -f, a missing file is no error. */
export async function rm(task: Task): Promise<void> {
  const options = new Options(task, 'r|R f');
  for (const name of options.expect(options.has('f') ? 0 : 1)) {
    await task.attempt('', async () => {
      if (/^\.\.?$/.test(baseName(name))) throw new FileError("can't remove '.' or '..'");
      if (!options.has('r') && isFolder(task, name)) throw new FileError(`'${name}' is a directory`);
      if (options.has('f') && !findEntry(task, name)) return;
      for await (const file of walk(task, name, { isRecursive: true })) {
        await task.attempt(`can't remove '${file}'`, () => remove(task, file));
      }
    });
  }
}

function remove(task: Task, name: string): void {
  // This rejects a program, and a file with a slash at its end.
  requireEntry(task, name);
  task.files.remove(task.path(name));
}
