import { statSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { ignoreMissing, pause } from '@wherry/basics';
import type { LogOptions } from '../../container-runtime.ts';
import { logFiles } from './log-files.ts';
import { LogParser, maxHeaderBytes, newline, parseHeader } from './log-parser.ts';

const chunkBytes = 64 * 1024;
const followPeriodMs = 100;
/** Number of reads without new data after which the runtime is asked whether the container still runs. */
const readsPerStatus = 10;

interface Position {
  readonly path: string;
  readonly offset: number;
}

/**
 * Reads the log of a container, including its rotated files. With `follow`, it ends when the container has exited.
 * @param path the current file
 */
export async function* readLog(
  path: string,
  options: LogOptions,
  isRunning: () => Promise<boolean>,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  const files = await logFiles(path);
  const { tailLines, follow } = options;
  const start = tailLines === undefined ? undefined : await findTail(files, tailLines);
  const parser = new LogParser(options);
  let left = options.limitBytes ?? Number.POSITIVE_INFINITY;
  // The log can grow while it is read.
  let linesLeft = follow ? undefined : tailLines;
  let idleReads = 0;
  const waitForMore = async (): Promise<boolean> => {
    const mayGrow = follow && (idleReads++ % readsPerStatus !== 0 || (await isRunning()));
    // The runtime can write the last lines shortly after the exit.
    if (follow) await pause(followPeriodMs, signal);
    return mayGrow && !signal.aborted;
  };
  for await (const chunk of readFrom(path, start ?? { path: files[0] ?? path, offset: 0 }, waitForMore)) {
    let data = parser.push(chunk);
    if (linesLeft !== undefined) {
      const taken = firstLines(data, linesLeft);
      data = taken.data;
      linesLeft -= taken.lines;
    }
    if (data.length > 0) yield left < data.length ? data.subarray(0, left) : data;
    left -= data.length;
    if (left <= 0 || linesLeft === 0 || signal.aborted) return;
  }
}

/** Cuts the data after at most `maxLines` lines, and counts the complete lines that remain. */
function firstLines(data: Buffer, maxLines: number): { data: Buffer; lines: number } {
  let end = 0;
  for (let lines = 0; lines < maxLines; lines++) {
    end = data.indexOf(newline, end) + 1;
    if (end === 0) return { data, lines };
  }
  return { data: data.subarray(0, end), lines: maxLines };
}

/** @param waitForMore called at the end of the newest file. If it returns false, the log is read one last time. */
async function* readFrom(log: string, start: Position, waitForMore: () => Promise<boolean>): AsyncGenerator<Buffer> {
  let isLast = false;
  for (let next: Position | undefined = start; next !== undefined; ) {
    await using file = await open(next.path, 'r').catch(ignoreMissing);
    if (file === undefined) return;
    const { ino } = await file.stat();
    let { offset } = next;
    for (next = undefined; ; ) {
      const chunk = await readAt(file, offset, chunkBytes);
      offset += chunk.length;
      if (chunk.length > 0) yield chunk;
      // The runtime writes to a rotated file until the next one exists, so the file is read once more after that.
      else if (next !== undefined) break;
      else {
        next = await fileAfter(log, ino);
        if (next === undefined && isLast) return;
        if (next === undefined) isLast = !(await waitForMore());
      }
    }
  }
}

/** Returns the start of the next newer file. If the file that was read has been removed, all others are newer. */
async function fileAfter(log: string, inode: number): Promise<Position | undefined> {
  const isRead = (file: string): boolean => statSync(file, { throwIfNoEntry: false })?.ino === inode;
  if (isRead(log)) return undefined;
  const files = await logFiles(log);
  const path = files[files.findIndex(isRead) + 1];
  return path === undefined ? undefined : { path, offset: 0 };
}

/** Returns the start of the last lines of a log, or undefined if it has no more lines than that. */
async function findTail(files: readonly string[], lines: number): Promise<Position | undefined> {
  let counted = 0;
  for (const path of files.toReversed()) {
    await using file = await open(path, 'r').catch(ignoreMissing);
    if (file === undefined) return undefined;
    let end = (await file.stat()).size;
    for await (const { offset, endsLine } of entriesBackwards(file, end)) {
      // The last line of a log may have no end.
      if ((endsLine || counted === 0) && counted++ === lines) return { path, offset: end };
      end = offset;
    }
  }
  return undefined;
}

async function* entriesBackwards(
  file: FileHandle,
  size: number,
): AsyncGenerator<{ offset: number; endsLine: boolean }> {
  for (let end = size; end > 0; end -= chunkBytes) {
    const start = Math.max(end - chunkBytes, 0);
    const data = await readAt(file, start, end - start + maxHeaderBytes);
    for (let before = end - start; before >= 0; ) {
      // -1 stands for the start of the file.
      before = before === 0 ? -1 : data.lastIndexOf(newline, before - 1);
      const header = before >= 0 || start === 0 ? parseHeader(data, before + 1) : undefined;
      if (header !== undefined && start + before + 1 < size)
        yield { offset: start + before + 1, endsLine: header.endsLine };
    }
  }
}

async function readAt(file: FileHandle, offset: number, bytes: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(bytes), 0, bytes, offset);
  return buffer.subarray(0, bytesRead);
}
