import { type JsonPathNode, parseRelaxedJsonPath } from '@wherry/apimachinery/json-path';
import { CliError, alignColumns, tableLayout } from '@wherry/command-line';
import { formatGoValue } from '../templates/go-text.ts';
import { findJsonPathValues } from '../templates/jsonpath.ts';

export interface CustomColumn {
  readonly header: string;
  readonly path: readonly JsonPathNode[];
}

/** Parses custom columns such as `NAME:.metadata.name,RSRC:.metadata.resourceVersion`. */
export function parseCustomColumns(spec: string): CustomColumn[] {
  if (spec === '') throw new CliError('custom-columns format specified but no custom columns given');
  return spec.split(',').map((part) => {
    const colon = part.indexOf(':');
    if (colon < 0) {
      throw new CliError(`unexpected custom-columns spec: ${part}, expected <header>:<json-path-expr>`);
    }
    return { header: part.slice(0, colon), path: parseRelaxedJsonPath(part.slice(colon + 1)) };
  });
}

/** Parses a file with custom columns: one line with headers and one with paths. */
export function parseCustomColumnsFile(text: string): CustomColumn[] {
  const [headers, paths] = text.split('\n').map((line) =>
    line
      .trim()
      .split(/\s+/)
      .filter((word) => word !== ''),
  );
  if (!headers?.length || !paths)
    throw new CliError('failed to read custom-columns template: missing headers or paths');
  if (headers.length !== paths.length) {
    throw new CliError(`number of headers (${headers.length}) and field specifications (${paths.length}) don't match`);
  }
  return headers.map((header, i) => ({ header, path: parseRelaxedJsonPath(paths[i] ?? '') }));
}

export function formatCustomColumns(
  columns: readonly CustomColumn[],
  objects: readonly unknown[],
  options: { noHeaders: boolean },
  columnWidths?: number[],
): string {
  const lines = objects.map((object) =>
    columns
      .map(({ path }) => {
        const values = findJsonPathValues(path, object);
        return values.length === 0 ? '<none>' : values.map(formatGoValue).join(',');
      })
      .join('\t'),
  );
  if (!options.noHeaders) lines.unshift(columns.map((c) => c.header).join('\t'));
  return lines.length === 0 ? '' : `${alignColumns(lines.join('\n'), tableLayout, columnWidths)}\n`;
}
