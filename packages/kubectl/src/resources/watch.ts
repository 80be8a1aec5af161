import { nameSelector, parseExactJson, withItemTypes } from '@wherry/apimachinery';
import type { Session } from '@wherry/command-line';
import type { Unstructured } from './unstructured.ts';

export interface WatchEvent<T = Unstructured> {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly object: T;
}

/**
 * Returns the events of one watch request, until the signal aborts. Throws an error with the Status of an ERROR event.
 */
export async function* watchEvents<T = Unstructured>(
  session: Session,
  path: string,
  query: Readonly<Record<string, string | undefined>>,
  signal: AbortSignal,
  accept?: string,
): AsyncGenerator<WatchEvent<T>> {
  const client = await session.client();
  const request = { method: 'GET' as const, path, query: { ...query, watch: 'true' }, signal, accept };
  const answer = await client.stream({ ...request, timeoutMs: session.timeoutMs ?? Number.POSITIVE_INFINITY });
  try {
    for await (const line of readLines(answer.body)) {
      const frame = parseExactJson(line) as { type: string; object: unknown };
      if (frame.type === 'BOOKMARK') continue;
      if (frame.type === 'ERROR') {
        const status = frame.object as { message?: string };
        throw Object.assign(new Error(status.message ?? 'the watch failed'), { status });
      }
      yield frame as WatchEvent<T>;
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    answer.body.destroy();
  }
}

/**
 * Watches an object until `done` returns true. `done` receives undefined if the object does not exist. An interrupted
 * watch is resumed.
 * @returns false if the time limit is exceeded
 */
export async function watchObjectUntil(
  session: Session,
  target: { readonly listPath: string; readonly name: string },
  done: (object: Unstructured | undefined) => boolean,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const deadline = AbortSignal.timeout(Math.min(timeoutMs, maxTimerMs));
  const either = AbortSignal.any([signal, deadline]);
  const query = { fieldSelector: nameSelector(target.name) };
  while (!either.aborted) {
    const list = await session.request<{ metadata: { resourceVersion?: string }; items?: Unstructured[] | null }>({
      method: 'GET',
      path: target.listPath,
      query,
    });
    if (done(withItemTypes(list).items?.[0])) return true;
    try {
      const from = { ...query, resourceVersion: list.metadata.resourceVersion };
      for await (const { type, object } of watchEvents(session, target.listPath, from, either)) {
        if (done(type === 'DELETED' ? undefined : object)) return true;
      }
    } catch (error) {
      // The status 410 means that the server no longer has the requested history, so the object must be read again. The
      // time limit can also end a request early.
      if (!either.aborted && (error as { status?: { code?: number } }).status?.code !== 410) throw error;
    }
  }
  signal.throwIfAborted();
  return false;
}

const maxTimerMs = 2 ** 31 - 1;

/** Time limit of a wait if the user has set none: one week, as in kubectl. */
export const maxWaitMs = 7 * 24 * 3600 * 1000;

/**
 * Maximum length of one line in a response. Servers send shorter lines. Without this limit, an endless line would fill
 * the memory.
 */
const maxLineBytes = 64 * 1024 * 1024;

/** Splits a byte stream into lines without line breaks. */
export async function* readLines(body: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let pending: Buffer[] = [];
  let size = 0;
  for await (const chunk of body) {
    let rest = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    for (let end = rest.indexOf(10); end >= 0; end = rest.indexOf(10)) {
      yield Buffer.concat([...pending, rest.subarray(0, end)]).toString('utf8');
      pending = [];
      size = 0;
      rest = rest.subarray(end + 1);
    }
    if (rest.length === 0) continue;
    pending.push(rest);
    size += rest.length;
    if (size > maxLineBytes) throw new Error('the response contains a line that is too long');
  }
  if (size > 0) yield Buffer.concat(pending).toString('utf8');
}
