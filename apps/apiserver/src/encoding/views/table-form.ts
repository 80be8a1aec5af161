import { apiVersionOf, storageClasses } from '@wherry/api';
import type { ListMeta } from '@wherry/apimachinery';
import type { Entry } from '../../cache/entry.ts';
import type { BodyPiece } from '../../cache/body-piece.ts';
import type { Served } from '../../registry/served.ts';
import { bookmarkObject, type JsonForm } from './json-form.ts';
import { storageClassRows } from './storage-class-rows.ts';
import type { TableRows } from './table-rows.ts';

export type IncludeObject = 'None' | 'Metadata' | 'Object';

export interface TableOptions {
  version: string;
  now(): Date;
  include: IncludeObject;
  /** The form of the object in each row. If absent, rows contain no object. */
  object: JsonForm | undefined;
}

const rowObject = Buffer.from(',"object":');
const rowWithoutObject = Buffer.from(',"object":null}');
const rowEnd = Buffer.from('}');
const tableEnd = Buffer.from(']}');
let watches = 0;

/**
 * Creates the form for tables (kind Table of meta.k8s.io). In a watch, only the first event contains the column
 * definitions.
 */
export function createTableForm(served: Served, rows: TableRows, options: TableOptions): JsonForm {
  const { resource } = served;
  const { object, version } = options;
  const apiVersion = `meta.k8s.io/${version}`;
  const columns = JSON.stringify(
    resource.columns.map(({ name, type, format, description, priority }) => ({
      name,
      type,
      format: format ?? '',
      description: description ?? '',
      priority,
    })),
  );
  let listRows: Pick<TableRows, 'cells'> | undefined;
  let watchStarted = false;
  const head = (meta: ListMeta, withColumns: boolean): string =>
    `{"kind":"Table","apiVersion":"${apiVersion}","metadata":${JSON.stringify(meta)},"columnDefinitions":${withColumns ? columns : 'null'},"rows":[`;
  const row = (entry: Entry, source: Pick<TableRows, 'cells'>): BodyPiece[] => {
    const cells = Buffer.from(`{"cells":${source.cells(entry, options.now())}`);
    return object === undefined ? [cells, rowWithoutObject] : [cells, rowObject, ...object.one(entry), rowEnd];
  };
  const table = (entry: Entry, withColumns: boolean): BodyPiece[] => [
    Buffer.from(head({ resourceVersion: String(entry.revision) }, withColumns)),
    ...row(entry, rows),
    tableEnd,
  ];
  return {
    // The name is unique, because watches cannot share table events: only the first event of each watch contains the
    // column definitions.
    name: `table ${watches++}`,
    head: (meta) => head(meta, true),
    item(entry) {
      listRows ??= resource.schema === storageClasses.schema ? storageClassRows(served) : rows;
      return row(entry, listRows);
    },
    one: (entry) => table(entry, true),
    event(entry) {
      const first = !watchStarted;
      watchStarted = true;
      return table(entry, first);
    },
    bookmark: (revision, annotations) => ({
      // As in upstream, the row of a bookmark contains an object with the resourceVersion.
      kind: 'Table',
      apiVersion,
      metadata: { resourceVersion: String(revision) },
      columnDefinitions: null,
      rows: [{ cells: [], object: bookmarkObject(resource.kind, apiVersionOf(resource), revision, annotations) }],
    }),
  };
}
