import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { LogFrameSplitter } from '../runtime/docker/streams/log-frames.ts';
import { TerminalLogSplitter, TimestampFilter } from '../runtime/docker/streams/log-timestamps.ts';

export interface LogOptions {
  readonly follow: boolean;
  readonly timestamps: boolean;
  readonly tailLines: number | undefined;
  readonly limitBytes: number | undefined;
  readonly sinceMs: number | undefined;
  readonly stream: 'All' | 'Stdout' | 'Stderr';
}

/** Parses the query parameters of a request for logs. */
export function parseLogOptions(query: URLSearchParams, nowMs: number): LogOptions {
  const isSet = (name: string): boolean => ['1', 'true'].includes(query.get(name) ?? '');
  const number = (name: string): number | undefined => {
    const text = query.get(name);
    return text === null ? undefined : Number(text);
  };
  const seconds = number('sinceSeconds');
  const time = query.get('sinceTime');
  const stream = query.get('stream');
  return {
    follow: isSet('follow'),
    timestamps: isSet('timestamps'),
    tailLines: number('tailLines'),
    limitBytes: number('limitBytes'),
    sinceMs: seconds !== undefined ? nowMs - seconds * 1000 : time === null ? undefined : Date.parse(time),
    stream: stream === 'Stdout' || stream === 'Stderr' ? stream : 'All',
  };
}

/** Reads the log of a container. With `follow`, the log ends when the container exits. */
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
  return new Promise((resolve, reject) => {
    const call = {
      path: `/containers/${containerId}/logs?`,
      options: query,
      method: 'GET',
      isStream: true,
      statusCodes: { 200: true, 404: 'no such container', 500: 'server error' },
    };
    docker.modem.dial(call, (error: unknown, stream: unknown) => {
      if (error) reject(error as Error);
      else resolve(stream as Readable);
    });
  });
}
