import { CommandError } from '../../kernel/errors.ts';
import { readAll } from '../../kernel/reading.ts';
import type { Task } from '../../kernel/task.ts';
import { inputs } from '../inputs.ts';
import { Options } from '../options.ts';

const defaultWidth = 76;

/** `base64 [-d] [-w WIDTH] [FILE]` encodes a file, or decodes it with -d. The width 0 prints no newline. */
export async function base64(task: Task): Promise<void> {
  const options = new Options(task, 'd|decode w=');
  for await (const { file } of inputs(task, options.expect(0, 1))) {
    const data = await readAll(task, file);
    if (options.has('d')) await printDecoded(task, data);
    else await printWrapped(task, btoa(data), options.count('w', defaultWidth));
  }
}

async function printWrapped(task: Task, text: string, width: number): Promise<void> {
  if (width === 0) return task.print(text);
  for (let at = 0; at < text.length; at += width) await task.print(`${text.slice(at, at + width)}\n`);
}

/** As in busybox, foreign characters are skipped, and more data may follow after the padding. */
async function printDecoded(task: Task, data: string): Promise<void> {
  const text = data.replace(/[^A-Za-z\d+/=]/g, '');
  const leftOver = text.length % 4;
  const wholeGroups = text.slice(0, text.length - leftOver);
  for (const part of wholeGroups.split(/=+/)) {
    // A single character is less than a byte, and `atob` would reject it.
    const decodable = part.length % 4 === 1 ? part.slice(0, -1) : part;
    await task.print(atob(decodable));
  }
  if (leftOver > 0) throw new CommandError('truncated input');
}
