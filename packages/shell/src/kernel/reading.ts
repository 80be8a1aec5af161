import { checkSize } from './limits.ts';
import type { OpenFile, Task } from './task.ts';

/** Returns a line with its newline, if it has one. The rest of the input stays available to other processes. */
export async function readLine(task: Task, file: OpenFile, signal = task.signal): Promise<string | undefined> {
  let line = '';
  try {
    for (;;) {
      const bytes = await task.read(file, signal);
      if (bytes === undefined) break;
      const newlineAt = bytes.indexOf('\n');
      const end = newlineAt < 0 ? bytes.length : newlineAt + 1;
      task.allocate(end);
      line += bytes.slice(0, end);
      checkSize(line.length);
      putBack(file, bytes.slice(end));
      if (newlineAt >= 0) break;
    }
    return line || undefined;
  } finally {
    task.allocate(-line.length);
  }
}

/** Reads a whole file, and holds its memory until the enclosing `scope` ends. */
export async function readAll(task: Task, file: OpenFile): Promise<string> {
  let all = '';
  for await (const bytes of chunks(task, file)) {
    task.hold(bytes.length);
    all += bytes;
    checkSize(all.length);
  }
  return all;
}

/** Yields the content of a file as it arrives. */
export async function* chunks(task: Task, file: OpenFile): AsyncGenerator<string> {
  for (;;) {
    const bytes = await task.read(file);
    if (bytes === undefined) return;
    yield bytes;
  }
}

/** Yields lines without their newlines. */
export async function* lines(task: Task, file: OpenFile): AsyncGenerator<string> {
  for (;;) {
    const line = await readLine(task, file);
    if (line === undefined) return;
    yield line.replace('\n', '');
  }
}

/** Leaves bytes that were read too early to the next reader. */
export function putBack(file: OpenFile, bytes: string): void {
  file.unread = bytes + (file.unread ?? '');
}
