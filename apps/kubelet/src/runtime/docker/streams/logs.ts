import { stat } from 'node:fs/promises';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import type { LogOptions } from '../../container-runtime.ts';
import { openStream } from '../engine/docker-client.ts';
import { LogFrameSplitter } from './log-frames.ts';
import { TerminalLogSplitter, TimestampFilter } from './log-timestamps.ts';

export async function* readLogs(
  docker: Docker,
  containerId: string,
  tty: boolean,
  options: LogOptions,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  if (options.tailLines === 0 && !options.follow) return;
  const source = await openLogs(docker, containerId, options);
  const stop = (): void => void source.destroy();
  signal.addEventListener('abort', stop, { once: true });
  let left = options.limitBytes ?? Number.POSITIVE_INFINITY;
  try {
    for await (const data of linesOf(source, tty, options.timestamps)) {
      yield left < data.length ? data.subarray(0, left) : data;
      left -= data.length;
      if (left <= 0) return;
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    signal.removeEventListener('abort', stop);
    source.destroy();
  }
}

/** Yields the content of Docker's log stream without Docker's frames. Each line has at most one timestamp. */
async function* linesOf(source: Readable, tty: boolean, timestamps: boolean): AsyncGenerator<Buffer> {
  const frames = new LogFrameSplitter();
  const terminal = new TerminalLogSplitter();
  const filter = new TimestampFilter();
  const filtered = (parts: readonly Buffer[]): Buffer =>
    Buffer.concat(timestamps ? parts.map((part) => filter.push(part)) : parts);
  for await (const chunk of source as AsyncIterable<Buffer>) {
    if (!tty) yield filtered(frames.push(chunk).map(({ data }) => data));
    else yield timestamps ? filtered(terminal.push(chunk)) : chunk;
  }
  yield filtered([terminal.end()]);
}

/**
 * Opens the log stream of a container. dockerode's logs() is not used, because it reads the whole log into memory,
 * except with `follow`.
 */
function openLogs(docker: Docker, containerId: string, options: LogOptions): Promise<Readable> {
  const query = {
    stdout: options.stream !== 'Stderr',
    stderr: options.stream !== 'Stdout',
    follow: options.follow,
    timestamps: options.timestamps,
    ...(options.tailLines === undefined ? {} : { tail: options.tailLines }),
    ...(options.sinceMs === undefined ? {} : { since: (options.sinceMs / 1000).toFixed(3) }),
  };
  return openStream(docker, { path: `/containers/${containerId}/logs?`, options: query, method: 'GET' });
}

/**
 * Returns the total size of a container's log file and its rotated files, to whose names Docker adds .1, .2 and so on.
 */
export async function logBytes(path: string, maxFiles: number): Promise<number> {
  let total = 0;
  for (let index = 0; path !== '' && index < maxFiles; index++) {
    try {
      total += (await stat(index === 0 ? path : `${path}.${index}`)).size;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
      if (index > 0) break;
    }
  }
  return total;
}
