import { cannotOpen } from '../../kernel/errors.ts';
import { isFolder } from '../../kernel/open-files.ts';
import { joinPath } from '../../kernel/paths.ts';
import type { Task } from '../../kernel/task.ts';

/** Yields the content of a folder before the folder. A folder that cannot be listed is reported, and still yielded. */
export async function* walk(task: Task, name: string, options: { isRecursive: boolean }): AsyncGenerator<string> {
  const children = await task.attempt(cannotOpen(name), () => {
    if (!options.isRecursive || !isFolder(task, name)) return [];
    return task.files.list(task.path(name));
  });
  for (const child of children ?? []) yield* walk(task, joinPath(name, child), options);
  yield name;
}
