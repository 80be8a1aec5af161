import { cannotOpen, FileError, withErrorPrefix } from '../../kernel/errors.ts';
import { findEntry, isFolder, listFolder, open, requireEntry } from '../../kernel/open-files.ts';
import { baseName, isWithin, joinPath } from '../../kernel/paths.ts';
import { chunks } from '../../kernel/reading.ts';
import type { Task } from '../../kernel/task.ts';
import type { Entry } from '../../kernel/volume.ts';
import { Options } from '../options.ts';
import { copyPermissions } from './permissions.ts';

/** Copies or moves one file or folder. */
type Transfer = (from: string, to: string) => Promise<void>;

/** `cp [-rap] SOURCE... TARGET` copies files. -r also copies folders, -p keeps the attributes, and -a does both. */
export async function cp(task: Task): Promise<void> {
  const options = new Options(task, 'r|R a p f L');
  const isRecursive = options.has('r') || options.has('a');
  const keepsAttributes = options.has('p') || options.has('a');
  const copy = async (from: string, to: string) => {
    const { data, ...attributes } = withErrorPrefix(`can't stat '${from}'`, () => requireEntry(task, from));
    const isNew = !findEntry(task, to);
    if (task.path(from) === task.path(to)) throw new FileError(`'${from}' and '${to}' are the same file`);
    if (data !== undefined) await copyContent(task, from, to);
    else if (isRecursive) await transferFolder(task, from, to, copy);
    else throw new FileError(`omitting directory '${from}'`);

    if (keepsAttributes) copyAttributes(task, to, attributes);
    else if (isNew) task.files.change(task.path(to), { mode: attributes.mode & 0o755 });
  };
  await transferOperands(task, options, copy);
}

/** `mv SOURCE... TARGET` moves files and folders. A folder moves file by file. */
export async function mv(task: Task): Promise<void> {
  const move = async (from: string, to: string) => {
    const step = <T>(operation: () => T) => withErrorPrefix(`can't rename '${from}'`, operation);
    const entry = step(() => requireEntry(task, from));
    if (entry.data !== undefined) {
      if (to.endsWith('/')) step(() => requireEntry(task, to));
      step(() => task.files.moveFile(task.path(from), task.path(to)));
      return;
    }
    // A folder can only replace an empty folder.
    if (isFolder(task, to)) step(() => task.files.remove(task.path(to)));
    await transferFolder(task, from, to, move);
    copyAttributes(task, to, entry);
    step(() => task.files.remove(task.path(from)));
  };
  await transferOperands(task, new Options(task, 'f'), move);
}

/** The last operand is the new name of a single source, or the folder that receives all sources. */
async function transferOperands(task: Task, options: Options, transfer: Transfer): Promise<void> {
  const operands = options.expect(2);
  const sources = operands.slice(0, -1);
  const target = operands.at(-1)!;
  const isIntoFolder = sources.length > 1 || isFolder(task, target);
  for (const from of sources) {
    const to = isIntoFolder ? joinPath(target, baseName(from)) : target;
    await task.attempt('', () => transfer(from, to));
  }
}

async function transferFolder(task: Task, from: string, to: string, transfer: Transfer): Promise<void> {
  const path = task.path(to);
  if (isWithin(path, task.path(from))) throw new FileError(`recursion detected, omitting directory '${to}'`);
  if (!isFolder(task, to)) {
    withErrorPrefix(`can't create directory '${to}'`, () => task.files.create(path, { mode: 0o755 }));
  }
  for (const name of listFolder(task, from)) {
    await task.attempt('', () => transfer(joinPath(from, name), joinPath(to, name)));
  }
}

async function copyContent(task: Task, from: string, to: string): Promise<void> {
  const source = withErrorPrefix(cannotOpen(from), () => open(task, from));
  const target = withErrorPrefix(`can't create '${to}'`, () => open(task, to, 'write'));
  for await (const bytes of chunks(task, source)) await task.write(target, bytes);
}

function copyAttributes(task: Task, name: string, original: Entry): void {
  const path = task.path(name);
  copyPermissions(task, path, original);
  task.files.change(path, { modifiedMs: original.modifiedMs });
}
