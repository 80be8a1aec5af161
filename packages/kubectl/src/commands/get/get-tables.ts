import { withItemTypes } from '@wherry/apimachinery';
import { ageOf, type Session } from '@wherry/command-line';
import { sortByPath } from '../../printing/sort.ts';
import { formatTable, type ServerTable, type TableOptions } from '../../printing/table.ts';
import { type ApiResource, resourcePath, isSameApiResource, singularName } from '../../resources/api-resource.ts';
import { addListContext, type ListOptions, listQuery } from '../../resources/read-objects.ts';
import type { Unstructured } from '../../resources/unstructured.ts';

export const tableAcceptHeader =
  'application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json';

/** Requests a Table from the server. If the server does not support tables, returns one with names and ages. */
export async function fetchTable(
  session: Session,
  path: string,
  query: Record<string, string | undefined>,
  serverPrint = true,
): Promise<ServerTable> {
  const answer = await session.request<ServerTable | Unstructured>({
    method: 'GET',
    path,
    query,
    ...(serverPrint && { accept: tableAcceptHeader }),
  });
  return answer.kind === 'Table' ? (answer as ServerTable) : plainTable(answer as Unstructured);
}

export async function fetchListTable(
  session: Session,
  resource: ApiResource,
  options: ListOptions & { withObjects: boolean; serverPrint: boolean },
): Promise<ServerTable> {
  const path = resourcePath(resource, options.namespace);
  const query = { ...listQuery(options), ...(options.withObjects ? { includeObject: 'Object' } : {}) };
  const first = await addListContext(resource, options, fetchTable(session, path, query, options.serverPrint));
  const rows = [...(first.rows ?? [])];
  let next = first.metadata?.continue;
  while (next) {
    const page = await fetchTable(session, path, { ...query, continue: next }, options.serverPrint);
    rows.push(...(page.rows ?? []));
    next = page.metadata?.continue;
  }
  return { ...first, rows };
}

function plainTable(answer: Unstructured): ServerTable {
  const items = Array.isArray(answer['items']) ? (withItemTypes(answer)['items'] as Unstructured[]) : [answer];
  return {
    kind: 'Table',
    metadata: answer.metadata,
    columnDefinitions: [
      { name: 'Name', type: 'string', format: 'name', priority: 0 },
      { name: 'Age', type: 'string', priority: 0 },
    ],
    rows: items.map((item) => ({
      cells: [item.metadata.name, ageOf(item.metadata.creationTimestamp, new Date())],
      object: item as Unstructured & { metadata: { name?: string } },
    })),
  };
}

/** Returns the prefix of names in lists with several types, such as `pod/` or `deployment.apps/`. */
export function kindPrefixOf(resource: ApiResource): string {
  return `${singularName(resource)}/`;
}

export interface ResourceTable {
  readonly resource: ApiResource;
  readonly table: ServerTable;
}

export interface GetTableFlags {
  readonly output: string;
  readonly 'no-headers': boolean;
  readonly 'all-namespaces': boolean;
  readonly 'show-labels': boolean;
  readonly 'show-kind': boolean;
  readonly 'label-columns': readonly string[];
  readonly 'sort-by': string;
}

/** Output of `get` with one or more tables. Consecutive tables of the same resource share a header. */
export class GetTablePrinter {
  readonly #flags: GetTableFlags;
  readonly #pages: readonly ResourceTable[];

  constructor(flags: GetTableFlags, pages: readonly ResourceTable[]) {
    this.#flags = flags;
    this.#pages = pages;
  }

  print(): string {
    const groups: { resource: ApiResource; table: ServerTable }[] = [];
    for (const { resource, table } of this.#pages) {
      const last = groups.at(-1);
      const rows = table.rows ?? [];
      if (rows.length === 0) continue;
      if (last && isSameApiResource(last.resource, resource)) {
        last.table = { ...last.table, rows: [...(last.table.rows ?? []), ...rows] };
      } else {
        groups.push({ resource, table });
      }
    }
    const several = this.#pages.some((p) => this.#pages[0] && !isSameApiResource(p.resource, this.#pages[0].resource));
    let namespacesShown = false;
    return groups
      .map(({ resource, table }) => {
        // Like in kubectl, all tables after the first one with a namespace column have the column too.
        namespacesShown ||= this.#flags['all-namespaces'] && resource.namespaced;
        const options = { ...tableOptions(this.#flags, resource, several), withNamespace: namespacesShown };
        const sortBy = this.#flags['sort-by'];
        const rows = table.rows ?? [];
        const sorted = sortBy ? sortByPath(rows, sortBy, (row) => row.object) : rows;
        return formatTable(table.columnDefinitions, sorted, options);
      })
      .join(this.#flags['no-headers'] ? '' : '\n');
  }
}

export function tableOptions(flags: GetTableFlags, resource: ApiResource, several: boolean): TableOptions {
  return {
    wide: flags.output === 'wide',
    noHeaders: flags['no-headers'],
    withNamespace: flags['all-namespaces'] && resource.namespaced,
    showLabels: flags['show-labels'],
    labelColumns: flags['label-columns'],
    kindPrefix: several || flags['show-kind'] ? kindPrefixOf(resource) : undefined,
  };
}
