import { isTooLargeResourceVersion, StatusError, type Status } from '@wherry/apimachinery';
import { listObjects, listQuery, type ListOptions } from './objects.ts';
import { collectionPath, type KubeObject, type ResourceRef } from './resource.ts';
import { streamLines } from './stream.ts';

export interface WatchEvent<T> {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';
  readonly object: T;
}

export interface WatchHandler<T> {
  /** Called with all objects at the start, and again when changes may have been missed. */
  onList(objects: T[]): void;
  onEvent(event: WatchEvent<T>): void;
  /** Called when the connection is lost or refused, and with undefined when it works again. */
  onState?(error: Error | undefined): void;
}

const firstRetryMs = 500;
const maxRetryMs = 15_000;

/**
 * Lists objects and follows their changes until the signal aborts. After a lost connection it continues from the last
 * resourceVersion, and lists again only if the server no longer has the changes since then.
 */
export async function watchObjects<T extends KubeObject = KubeObject>(
  resource: ResourceRef,
  options: Omit<ListOptions, 'limit' | 'continue' | 'resourceVersion'> & { readonly signal: AbortSignal },
  handler: WatchHandler<T>,
): Promise<void> {
  await followVersions(options.signal, handler, {
    list: async () => {
      const { items, metadata } = await listObjects<T>(resource, options);
      handler.onList(items);
      return metadata.resourceVersion ?? '';
    },
    watch: (resourceVersion, onOpen) =>
      streamLines(collectionPath(resource, options.namespace), {
        query: { ...listQuery(options), watch: true, allowWatchBookmarks: true, resourceVersion },
        signal: options.signal,
        onOpen,
      }),
    handle: (event) => {
      handler.onEvent(event as WatchEvent<T>);
      return (event as WatchEvent<T>).object.metadata.resourceVersion ?? '';
    },
  });
}

export interface VersionedSource {
  /** Reads the current state. @returns its resourceVersion */
  list(): Promise<string>;
  /**
   * Returns the events after a version, as lines of JSON. `onOpen` is called when the server has accepted the watch.
   */
  watch(resourceVersion: string, onOpen: () => void): AsyncIterable<string>;
  /** Handles an event other than BOOKMARK and ERROR. @returns the resourceVersion after it */
  handle(event: WatchEvent<unknown>): string;
}

/** Lists and then watches a source until the signal aborts. Retries after failures, with growing delays. */
export async function followVersions(
  signal: AbortSignal,
  handler: { onState?(error: Error | undefined): void },
  source: VersionedSource,
): Promise<void> {
  let version = '';
  let retryMs = firstRetryMs;
  while (!signal.aborted) {
    try {
      if (version === '') version = await source.list();
      const onOpen = (): void => handler.onState?.(undefined);
      for await (const line of source.watch(version, onOpen)) {
        const event = JSON.parse(line) as WatchEvent<unknown>;
        if (event.type === 'ERROR') throw new StatusError(event.object as Status);
        version = event.type === 'BOOKMARK' ? (bookmarkVersion(event.object) ?? version) : source.handle(event);
        retryMs = firstRetryMs;
      }
      // A server ends a watch after some minutes. One that ends it at once is asked again after a pause.
      await pause(firstRetryMs, signal);
    } catch (error) {
      if (signal.aborted) return;
      if ((error instanceof StatusError && error.code === 410) || isTooLargeResourceVersion(error)) {
        version = '';
        continue;
      }
      handler.onState?.(error as Error);
      await pause(retryMs, signal);
      retryMs = Math.min(retryMs * 2, maxRetryMs);
    }
  }
}

/** Returns the resourceVersion of a BOOKMARK event. In the watch of a table, it is in the first row. */
function bookmarkVersion(object: unknown): string | undefined {
  const { metadata, rows } = object as KubeObject & { rows?: { object: KubeObject }[] };
  return rows?.[0]?.object.metadata.resourceVersion ?? (metadata.resourceVersion || undefined);
}

/** Waits for a time, or until the signal aborts. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve();
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    signal.addEventListener('abort', end);
  });
}
