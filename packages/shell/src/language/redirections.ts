import type { HereDoc, Redirection } from 'unbash';
import { FatalError, FileError } from '../kernel/errors.ts';
import { checkSize } from '../kernel/limits.ts';
import { open, type OpenMode } from '../kernel/open-files.ts';
import type { OpenFile, Task } from '../kernel/task.ts';
import { expand, expandText } from './expansion.ts';
import type { Shell } from './shell.ts';
import { unknownSyntax } from './syntax.ts';

/** The descriptors that a redirection changes, and their new file. Without a file, they are closed. */
type Change = { numbers: number[]; file: OpenFile | undefined };

const maxDescriptor = 255;
/** Counts down, so that nested redirections never save their files under the same number. */
let lastSavedDescriptor = 0;

/** Runs a command with its redirections. Those of `exec` are permanent. */
export async function withRedirections(
  shell: Shell,
  redirections: readonly Redirection[],
  run: () => Promise<number>,
  isPermanent = false,
): Promise<number> {
  const { task } = shell;
  // A replaced file stays open under a negative descriptor. This map leads from the original number to that one.
  const saved = new Map<number, number>();
  try {
    for (const redirection of redirections) {
      const { numbers, file } = await resolve(shell, redirection);
      for (const number of numbers) {
        if (isPermanent) {
          shell.reserve(`descriptor ${number}`, file?.unread?.length ?? 0);
        } else if (!saved.has(number)) {
          lastSavedDescriptor--;
          saved.set(number, lastSavedDescriptor);
          task.setFile(lastSavedDescriptor, task.descriptors.get(number));
        }
        task.setFile(number, file);
      }
    }
    return await run();
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return await task.report(error, shell.prefix());
  } finally {
    for (const [number, place] of saved) {
      task.setFile(number, task.descriptors.get(place));
      task.setFile(place, undefined);
    }
  }
}

/**
 * Opens the target of one redirection.
 *
 *     [N]< FILE   [N]> FILE   [N]>> FILE    reads, writes or appends
 *     &> FILE     >& FILE     &>> FILE      the same for both standard output and standard error
 *     [N]>&M      [N]<&M      [N]>&-        copies or closes a descriptor
 *     << END      <<< WORD                  reads text from the script
 */
async function resolve(shell: Shell, redirection: Redirection): Promise<Change> {
  const { operator, descriptor } = redirection;
  if (operator === '<>' || (descriptor && (descriptor.type !== 'FileDescriptor' || descriptor.value > maxDescriptor))) {
    throw unknownSyntax(shell.context.source.slice(redirection.pos, redirection.end));
  }
  const isInput = operator.startsWith('<');
  const defaultNumber = isInput ? 0 : 1;
  const numbers = [descriptor?.value ?? defaultNumber];
  if (redirection.type === 'HereDoc') return { numbers, file: { unread: await expandDocument(shell, redirection) } };

  const target = await expandText(shell, redirection.target ?? { text: '' });
  if (operator === '<<<') {
    if (!shell.context.isBash) throw new FatalError('syntax error: unexpected redirection');
    return { numbers, file: { unread: `${target}\n` } };
  }
  if (operator.endsWith('&')) {
    if (target === '-') return { numbers, file: undefined };
    const isNumber = /^\d+$/.test(target);
    const file = isNumber ? shell.task.descriptors.get(Number(target)) : undefined;
    if (file) return { numbers, file };
    // Only a bare `>&` may name a file.
    if (isNumber || descriptor || isInput) throw new FileError(`${target}: Bad file descriptor`);
  }
  if (isInput) return { numbers, file: openTarget(shell.task, target, 'read') };
  const file = openTarget(shell.task, target, operator.endsWith('>>') ? 'append' : 'write');
  return { numbers: operator.includes('&') ? [1, 2] : numbers, file };
}

/** Opens a file. Ash has its own messages for a path that does not exist. */
function openTarget(task: Task, name: string, mode: OpenMode): OpenFile {
  try {
    return open(task, name, mode);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    const isMissing = /^No such|^Not a/.test(error.message);
    if (mode === 'read') throw new FileError(`can't open ${name}: ${isMissing ? 'no such file' : error.message}`);
    throw new FileError(`can't create ${name}: ${isMissing ? 'nonexistent directory' : error.message}`);
  }
}

/** Returns the text of a here-document. `<<-END` removes leading tabs, and `<<'END'` turns all expansions off. */
async function expandDocument(shell: Shell, { body, delimiter, operator }: HereDoc): Promise<string> {
  const literal = (text: string, isFirst: boolean) => {
    const leadingTabs = isFirst ? /(^|\n)\t+/g : /(\n)\t+/g;
    const stripped = operator === '<<-' ? text.replace(leadingTabs, '$1') : text;
    return delimiter?.quoted ? stripped : stripped.replace(/\\\n|\\([$`\\])/g, '$1');
  };
  let document = body.parts ? '' : literal(body.text, true);
  for (const [index, part] of (body.parts ?? []).entries()) {
    if (part.type === 'Literal') {
      document += literal(part.text, index === 0);
    } else {
      const pieces = await expand(shell, { text: '', parts: [part] }, true);
      for (const { text } of pieces) document += text;
    }
    checkSize(document.length);
  }
  shell.task.hold(body.text.length);
  await shell.task.work(body.text.length);
  return document;
}
