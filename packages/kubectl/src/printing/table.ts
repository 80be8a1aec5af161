import { alignColumns, tableLayout } from '@wherry/command-line';

/** Response of the server in the format Table of meta.k8s.io/v1. */
export interface ServerTable {
  readonly kind: 'Table';
  readonly metadata?: { readonly resourceVersion?: string; readonly continue?: string };
  readonly columnDefinitions: readonly TableColumn[];
  readonly rows: readonly TableRow[] | null;
}
export interface TableColumn {
  readonly name: string;
  readonly type: string;
  readonly format?: string;
  readonly priority: number;
}
export interface TableRow {
  readonly cells: readonly unknown[];
  readonly object?: { readonly metadata?: RowMetadata; readonly [field: string]: unknown };
}
interface RowMetadata {
  readonly name?: string;
  readonly namespace?: string;
  readonly resourceVersion?: string;
  readonly labels?: Readonly<Record<string, string>>;
}

export interface TableOptions {
  readonly wide?: boolean | undefined;
  readonly noHeaders?: boolean | undefined;
  readonly withNamespace?: boolean | undefined;
  readonly showLabels?: boolean | undefined;
  readonly labelColumns?: readonly string[] | undefined;
  /** Prefix of each name, such as `pod/`. */
  readonly kindPrefix?: string | undefined;
}

export interface WatchTableRow extends TableRow {
  /** Type of the watch event (ADDED, MODIFIED or DELETED), which is the first column with --output-watch-events. */
  readonly event?: string;
}

export function formatTableHeader(columns: readonly TableColumn[], options: TableOptions, event = false): string {
  const names = columns.filter((c) => options.wide || c.priority === 0).map((c) => c.name.toUpperCase());
  return [
    ...(event ? ['EVENT'] : []),
    ...(options.withNamespace ? ['NAMESPACE'] : []),
    ...names,
    ...(options.labelColumns ?? []).map((key) => (key.split('/').at(-1) ?? key).toUpperCase()),
    ...(options.showLabels ? ['LABELS'] : []),
  ].join('\t');
}

export function formatTableRow(columns: readonly TableColumn[], row: WatchTableRow, options: TableOptions): string {
  const metadata = row.object?.metadata;
  const nameIndex = columns.findIndex(({ format }) => format === 'name');
  const cells = columns.flatMap((column, i) => {
    if (!options.wide && column.priority !== 0) return [];
    const text = cellText(row.cells[i]);
    return [i === nameIndex && options.kindPrefix ? options.kindPrefix + text : text];
  });
  return [
    ...(row.event === undefined ? [] : [row.event.padEnd('MODIFIED'.length)]),
    ...(options.withNamespace ? [metadata?.namespace ?? ''] : []),
    ...cells,
    ...(options.labelColumns ?? []).map((key) => metadata?.labels?.[key] ?? ''),
    ...(options.showLabels ? [formatLabels(metadata?.labels)] : []),
  ].join('\t');
}

/** Returns the aligned rows of a table with their header. */
export function formatTable(
  columns: readonly TableColumn[],
  rows: readonly WatchTableRow[],
  options: TableOptions,
  columnWidths?: number[],
): string {
  const withEvent = rows.some((r) => r.event !== undefined);
  const lines = rows.map((row) => formatTableRow(columns, row, options));
  if (!options.noHeaders) lines.unshift(formatTableHeader(columns, options, withEvent));
  return lines.length === 0 ? '' : `${alignColumns(lines.join('\n'), tableLayout, columnWidths)}\n`;
}

/** Returns the text of a cell up to its first line break. Control characters are escaped for the terminal. */
function cellText(value: unknown): string {
  if (value === null || value === undefined) return '';
  const text = Array.isArray(value) ? `[${value.join(' ')}]` : String(value as string | number | boolean);
  const cut = text.search(/[\f\n\r]/);
  const line = cut < 0 ? text : `${text.slice(0, cut)}...`;
  return line.replaceAll('\x1b', '^[').replaceAll('\t', ' ');
}

export function formatLabels(labels: Readonly<Record<string, string>> | undefined): string {
  const entries = Object.entries(labels ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return entries.length === 0 ? '<none>' : entries.map(([k, v]) => `${k}=${v}`).join(',');
}
