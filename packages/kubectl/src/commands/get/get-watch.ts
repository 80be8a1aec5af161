import { nameSelector, parseExactJson } from '@wherry/apimachinery';
import { CliError, statusOf, throwCollected } from '@wherry/command-line';
import { splitOutputFlag } from '../../printing/printer.ts';
import { formatTable, type ServerTable, type TableColumn } from '../../printing/table.ts';
import { type ApiResource, resourcePath } from '../../resources/api-resource.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { readLines } from '../../resources/watch.ts';
import { resolveGetTargets, createCustomColumnsPrinter, type GetInvocation, createGetPrinter } from './get-options.ts';
import { fetchTable, tableAcceptHeader, tableOptions } from './get-tables.ts';

interface WatchFrame {
  readonly type: string;
  readonly object: ServerTable | Unstructured;
}

/** Prints the objects and then every change, until the command is interrupted or the server ends the watch. */
export async function watchObjects(invocation: GetInvocation): Promise<void> {
  const { flags, session } = invocation;
  const { lists, infos, namespace } = await resolveGetTargets(invocation);
  if (lists.length > 1 || infos.length > 1) {
    throw new CliError('you may only specify a single resource type');
  }
  const resource = lists[0] ?? infos[0]?.resource;
  if (!resource) throw new CliError('you may only specify a single resource type');
  const listScope = resource.namespaced ? namespace : undefined;
  const scope = infos[0] ? infos[0].namespace : listScope;
  const path = resourcePath(resource, scope);
  const name = infos[0]?.name;
  const query: Record<string, string | undefined> = {
    labelSelector: flags.selector || undefined,
    fieldSelector: name === undefined ? flags['field-selector'] || undefined : nameSelector(name),
  };
  const { format } = splitOutputFlag(flags.output);
  const show =
    format === '' || format === 'wide'
      ? tableWatchPrinter(invocation, resource)
      : await objectWatchPrinter(invocation, format.startsWith('custom-columns'));
  const client = await session.client();
  // A watch for a name that does not exist would wait silently, so the object is requested first.
  if (name !== undefined) await fetchTable(session, resourcePath(resource, scope, name), {});
  const first = await session.request<ServerTable | Unstructured>({ method: 'GET', path, query, ...show.accept });
  if (!flags['watch-only']) show.first(first);
  const signal = session.watchSignal();
  const answer = await client.stream({
    method: 'GET',
    path,
    query: { ...query, watch: 'true', resourceVersion: first.metadata?.resourceVersion },
    ...show.accept,
    signal,
  });
  try {
    for await (const line of readLines(answer.body)) {
      const frame = parseExactJson(line) as WatchFrame;
      if (frame.type === 'BOOKMARK') continue;
      if (frame.type === 'ERROR') throw Object.assign(new Error('watch'), { status: frame.object });
      show.next(frame);
    }
  } catch (error) {
    if (!signal.aborted || statusOf(error)) throwCollected([error]);
  }
}

interface WatchPrinter {
  readonly accept: { accept?: string };
  first(answer: ServerTable | Unstructured): void;
  next(frame: WatchFrame): void;
}

function tableWatchPrinter(invocation: GetInvocation, resource: ApiResource): WatchPrinter {
  const { flags } = invocation;
  const options = tableOptions(flags, resource, false);
  const columnWidths: number[] = [];
  let columns: readonly TableColumn[] | undefined;
  const show = (table: ServerTable, event: string): void => {
    const isFirst = columns === undefined;
    columns = table.columnDefinitions?.length > 0 ? table.columnDefinitions : (columns ?? []);
    const rows = (table.rows ?? []).map((row) => (flags['output-watch-events'] ? { ...row, event } : row));
    if (rows.length === 0) {
      columns = isFirst ? undefined : columns;
      return;
    }
    invocation.out(formatTable(columns, rows, { ...options, noHeaders: options.noHeaders || !isFirst }, columnWidths));
  };
  return {
    accept: { accept: tableAcceptHeader },
    first: (answer) => show(answer as ServerTable, 'ADDED'),
    next: (frame) => show(frame.object as ServerTable, frame.type),
  };
}

async function objectWatchPrinter(invocation: GetInvocation, customColumns: boolean): Promise<WatchPrinter> {
  let printed = 0;
  let print: (object: Unstructured) => string;
  if (customColumns) {
    const columns = await createCustomColumnsPrinter(invocation);
    print = (object) => columns.format([object], invocation.flags['no-headers'] || printed++ > 0);
  } else {
    const printer = await createGetPrinter(invocation);
    print = (object) => printer.print(object);
  }
  const show = (object: Unstructured, event: string): void => {
    const shown =
      invocation.flags['output-watch-events'] && invocation.flags.output !== 'name'
        ? ({ type: event, object } as unknown as Unstructured)
        : object;
    invocation.out(print(shown));
  };
  return {
    accept: {},
    first: (answer) => {
      const { items, apiVersion, kind } = answer as Unstructured;
      for (const item of (items as Unstructured[] | undefined) ?? []) {
        show({ ...item, apiVersion, kind: kind.replace(/List$/, '') }, 'ADDED');
      }
    },
    next: (frame) => show(frame.object as Unstructured, frame.type),
  };
}
