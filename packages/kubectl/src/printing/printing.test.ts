import { humanDuration } from '@wherry/basics';
import { describe, expect, test } from 'vitest';
import { descriptionLayout, alignColumns, tableLayout } from '@wherry/command-line';
import { formatGoValue } from '../templates/go-text.ts';
import { formatCustomColumns, parseCustomColumns, parseCustomColumnsFile } from './custom-columns.ts';
import { toJson } from '../json.ts';
import { createPrinter, qualifiedObjectName } from './printer.ts';
import { naturalOrder, sortByPath } from './sort.ts';
import { formatTable, type TableColumn } from './table.ts';

describe('alignColumns', () => {
  test('a column is as wide as its widest cell, and at least six characters', () => {
    expect(alignColumns('NAME\tAGE\na\t5s\nlonger-name\t1d', tableLayout)).toBe(
      'NAME          AGE\na             5s\nlonger-name   1d',
    );
    expect(alignColumns('A\tB\nx\ty', tableLayout)).toBe('A     B\nx     y');
  });
  test('an empty last cell keeps the padding of the previous cell', () => {
    expect(alignColumns('NAME\tL\na\t', tableLayout)).toBe('NAME   L\na      ');
  });
  test('a line without a cell ends the column, so each section has its own widths', () => {
    expect(alignColumns('Name:\tx\nContainers:\n  Image:\ty\n  A:\tz', descriptionLayout)).toBe(
      'Name:  x\nContainers:\n  Image:  y\n  A:      z',
    );
  });
  test('a page keeps the column widths of the previous pages', () => {
    const columnWidths: number[] = [];
    alignColumns('NAME\tAGE\nlonger-name\t1d', tableLayout, columnWidths);
    expect(alignColumns('a\t5s', tableLayout, columnWidths)).toBe('a             5s');
  });
  test('widths are counted in characters, not in bytes', () => {
    expect(alignColumns('é☃😀\tx\nabc\ty', tableLayout)).toBe('é☃😀   x\nabc   y');
  });
});

const columns: TableColumn[] = [
  { name: 'Name', type: 'string', format: 'name', priority: 0 },
  { name: 'Ready', type: 'string', priority: 0 },
  { name: 'Node', type: 'string', priority: 1 },
];
const row = (name: string, labels?: Record<string, string>) => ({
  cells: [name, '1/1', 'n1'],
  object: { metadata: { name, namespace: 'ns', ...(labels ? { labels } : {}) } },
});

describe('formatTable', () => {
  test('columns with a lower priority are shown only in wide tables', () => {
    expect(formatTable(columns, [row('a')], {})).toBe('NAME   READY\na      1/1\n');
    expect(formatTable(columns, [row('a')], { wide: true })).toBe('NAME   READY   NODE\na      1/1     n1\n');
  });
  test('namespace, kind, label columns and labels have fixed positions', () => {
    const options = { withNamespace: true, kindPrefix: 'pod/', labelColumns: ['x.io/app', 'tier'], showLabels: true };
    expect(formatTable(columns, [row('a', { 'x.io/app': 'web', b: 'c' }), row('b')], options)).toBe(
      'NAMESPACE   NAME    READY   APP   TIER   LABELS\n' +
        'ns          pod/a   1/1     web          b=c,x.io/app=web\n' +
        'ns          pod/b   1/1                  <none>\n',
    );
  });
  test('only the first column with names gets the kind', () => {
    const names = [columns[0]!, { ...columns[0]!, name: 'Attacher' }];
    const options = { noHeaders: true, kindPrefix: 'kind/' };
    expect(formatTable(names, [{ cells: ['a', 'csi'] }], options)).toBe('kind/a   csi\n');
  });
  test('a cell ends at its first line break', () => {
    expect(formatTable(columns, [{ cells: ['a', 'x\ny'] }], { noHeaders: true })).toBe('a     x...\n');
  });
});

test("ages have kubectl's format", () => {
  const [s, m, h, d] = [1000, 60_000, 3_600_000, 86_400_000];
  const said: [number, string][] = [
    [-5 * s, '<invalid>'],
    [-s, '0s'],
    [0, '0s'],
    [119 * s, '119s'],
    [120 * s, '2m'],
    [2 * m + 3 * s, '2m3s'],
    [10 * m, '10m'],
    [179 * m, '179m'],
    [3 * h, '3h'],
    [3 * h + 15 * m, '3h15m'],
    [8 * h, '8h'],
    [47 * h, '47h'],
    [2 * d, '2d'],
    [2 * d + 5 * h, '2d5h'],
    [8 * d, '8d'],
    [730 * d, '2y'],
    [735 * d, '2y5d'],
    [365 * 9 * d, '9y'],
  ];
  for (const [ms, text] of said) expect(humanDuration(ms)).toBe(text);
});

describe('custom columns', () => {
  test('a missing value is <none>, and several values are joined', () => {
    const parsed = parseCustomColumns('NAME:.metadata.name,IMG:spec.c[*].image,X:{.nope}');
    const object = { metadata: { name: 'a' }, spec: { c: [{ image: 'i' }, { image: 'j' }] } };
    expect(formatCustomColumns(parsed, [object], { noHeaders: false })).toBe('NAME   IMG   X\na      i,j   <none>\n');
  });
  test('a file has a line with headers and a line with paths', () => {
    const parsed = parseCustomColumnsFile('NAME   V\n.a  .b\n');
    expect(formatCustomColumns(parsed, [{ a: 1, b: [2] }], { noHeaders: true })).toBe('1     [2]\n');
  });
  test('a column without a path is rejected', () => {
    expect(() => parseCustomColumns('NAME')).toThrow('expected <header>:<json-path-expr>');
  });
});

test("values have Go's format", () => {
  expect(formatGoValue({ b: [1, 'x', null], a: true })).toBe('map[a:true b:[1 x <nil>]]');
  expect(formatGoValue(1e21)).toBe('1e+21');
});

test("JSON has sorted keys, four spaces and Go's escape sequences", () => {
  expect(toJson({ b: '<&>', a: [] })).toBe('{\n    "a": [],\n    "b": "\\u003c\\u0026\\u003e"\n}\n');
});

test('numbers, quantities and numbers in names are sorted by value', () => {
  const by = (values: unknown[]): unknown[] =>
    sortByPath(
      values.map((v) => ({ v })),
      '.v',
      (x) => x,
    ).map((x) => x.v);
  expect(by([10, 9, 100])).toEqual([9, 10, 100]);
  expect(by(['1Gi', '200Mi', '5'])).toEqual(['5', '200Mi', '1Gi']);
  expect(by(['p-10', 'p-9', undefined])).toEqual([undefined, 'p-9', 'p-10']);
  expect(naturalOrder('a2b', 'a10b')).toBeLessThan(0);
});

test('the error for an unknown format lists the known formats', async () => {
  await expect(createPrinter({ output: 'foo', alsoAllowed: ['wide'] })).rejects.toThrow(
    'unable to match a printer suitable for the output format "foo", allowed formats are: go-template,go-template-file,json,jsonpath,jsonpath-as-json,jsonpath-file,kyaml,name,template,templatefile,wide,yaml',
  );
});

test('names contain the kind and the group', () => {
  expect(qualifiedObjectName({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' } })).toBe(
    'deployment.apps/web',
  );
  expect(qualifiedObjectName({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' } })).toBe('pod/a');
});

test('several YAML objects are separated, and managed fields are omitted', async () => {
  const printer = await createPrinter({ output: 'yaml' });
  const object = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a', managedFields: [{}] } };
  expect(printer.print(object) + printer.print(object)).toBe(
    'apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n---\napiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n',
  );
});
