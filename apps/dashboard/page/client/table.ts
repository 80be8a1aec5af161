import { request } from './request.ts';
import { listQuery, type ListOptions } from './objects.ts';
import { collectionPath, type KubeObject, type ResourceRef } from './resource.ts';
import { streamLines } from './stream.ts';
import { followVersions, type WatchEvent, type WatchHandler } from './watch.ts';

/** A list as `kubectl get` shows it: the server computes the columns, for custom resources too. */
export interface Table {
  readonly metadata: {
    readonly resourceVersion?: string;
    readonly continue?: string;
    readonly remainingItemCount?: number;
  };
  readonly columnDefinitions: readonly TableColumn[];
  readonly rows: readonly TableRow[];
}

export interface TableColumn {
  readonly name: string;
  readonly type: string;
  readonly format?: string;
  readonly description?: string;
  /**
   * 0 for columns that are always shown. Columns with a higher priority are those that `kubectl get` adds with `-o
   * wide`.
   */
  readonly priority: number;
}

/** The value of one cell in a table. */
export type Cell = string | number | boolean | null | undefined;

export interface TableRow {
  readonly cells: readonly Cell[];
  /** The object of the row, with its metadata only. */
  readonly object: KubeObject;
}

const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json';

export function listTable(resource: ResourceRef, options: ListOptions = {}): Promise<Table> {
  return request('GET', collectionPath(resource, options.namespace), {
    accept: accept,
    query: listQuery(options),
    signal: options.signal,
  });
}

export interface TableHandler extends Omit<WatchHandler<TableRow>, 'onList'> {
  /** Called for each part of the list. `isFirst` starts a new list, `isLast` completes it. */
  onRows(table: Table, part: { readonly isFirst: boolean; readonly isLast: boolean }): void;
}

/** Number of rows in the first request. They fill a large screen, so that the start of a long list appears at once. */
const firstPart = 100;
const nextParts = 2000;

/** Lists the rows of a table in parts, and follows their changes until the signal aborts. */
export async function watchTable(
  resource: ResourceRef,
  options: Omit<ListOptions, 'limit' | 'continue' | 'resourceVersion'> & { readonly signal: AbortSignal },
  handler: TableHandler,
): Promise<void> {
  await followVersions(options.signal, handler, {
    list: () => listParts(resource, options, handler),
    watch: (resourceVersion, onOpen) =>
      streamLines(collectionPath(resource, options.namespace), {
        query: { ...listQuery(options), watch: true, allowWatchBookmarks: true, resourceVersion },
        signal: options.signal,
        asTable: true,
        onOpen,
      }),
    handle: ({ type, object }) => {
      const { rows } = object as Table;
      for (const row of rows) handler.onEvent({ type, object: row } as WatchEvent<TableRow>);
      return rows[0]?.object.metadata.resourceVersion ?? '';
    },
  });
}

/**
 * Lists all rows, in several requests. With `resourceVersion`, lists the rows as they were at that version.
 * @returns the resourceVersion of the list
 */
export async function listParts(
  resource: ResourceRef,
  options: ListOptions,
  handler: Pick<TableHandler, 'onRows'>,
): Promise<string> {
  let next: string | undefined;
  for (let isFirst = true; ; isFirst = false) {
    const table = await listTable(resource, { ...options, limit: isFirst ? firstPart : nextParts, continue: next });
    next = table.metadata.continue || undefined;
    handler.onRows(table, { isFirst, isLast: next === undefined });
    if (next === undefined) return table.metadata.resourceVersion ?? '';
  }
}
