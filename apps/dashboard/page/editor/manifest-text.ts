import { isMap, isScalar, type Document, LineCounter, type Node, parseAllDocuments, stringify } from 'yaml';
import { yamlToData } from '@wherry/client/yaml-data';
import { yamlOptions } from '@wherry/client/yaml-options';
import type { FieldPath } from './field-path.ts';

export type Manifest = Readonly<Record<string, unknown>>;

/** A problem in the text. `from` and `to` are positions of characters. */
export interface Problem {
  readonly from: number;
  readonly to: number;
  readonly message: string;
}

/** One YAML document of a text, with its position. */
export interface ManifestDocument {
  readonly value: Manifest;
  readonly from: number;
  readonly to: number;
  /**
   * Returns the position of a field. If the text does not contain the field, returns the position of its closest
   * parent.
   */
  readonly locate: (path: FieldPath) => { readonly from: number; readonly to: number };
}

/**
 * Returns an object as YAML for the user, with the fields that identify it first. managedFields are left out: they are
 * long, and nobody edits them.
 */
export function formatManifest({ apiVersion, kind, metadata, ...fields }: Manifest): string {
  const { name, namespace, labels, annotations, managedFields: _, ...others } = (metadata ?? {}) as Manifest;
  const ordered = { apiVersion, kind, metadata: { name, namespace, labels, annotations, ...others }, ...fields };
  // All strings that a reader of YAML 1.1 could take for another type are quoted, such as times.
  return stringify(ordered, { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false });
}

/** Reads all documents of a text. Empty documents are skipped. */
export function parseManifests(text: string): { documents: readonly ManifestDocument[]; problems: readonly Problem[] } {
  const lineCounter = new LineCounter();
  const parsed = parseAllDocuments(text, { ...yamlOptions, uniqueKeys: true, lineCounter, prettyErrors: false });
  const problems: Problem[] = [];
  const documents: ManifestDocument[] = [];
  for (const document of Array.isArray(parsed) ? (parsed as Document[]) : []) {
    const from = document.range?.[0] ?? 0;
    const to = document.range?.[1] ?? text.length;
    for (const { pos, message } of document.errors) problems.push({ from: pos[0], to: pos[1], message });
    if (document.errors.length > 0) continue;
    const value = readValue(document, lineCounter, from, problems);
    if (value === undefined || value === null) continue;
    if (typeof value !== 'object' || Array.isArray(value)) {
      problems.push({ from, to, message: 'A manifest must be a map with apiVersion, kind and metadata.' });
    } else documents.push({ value: value as Manifest, from, to, locate: (path) => locate(document, path) });
  }
  return { documents, problems };
}

function readValue(document: Document, lines: LineCounter, from: number, problems: Problem[]): unknown {
  try {
    return yamlToData(document.contents, { lineAt: (offset) => lines.linePos(offset).line }).value;
  } catch (error) {
    problems.push({ from, to: from, message: (error as Error).message });
    return undefined;
  }
}

function locate(document: Document, path: FieldPath): { from: number; to: number } {
  let node = document.contents as Node | null;
  let from = node?.range?.[0] ?? 0;
  let to = node?.range?.[0] ?? 0;
  for (const step of path) {
    if (isMap(node)) {
      const pair = node.items.find(({ key }) => isScalar(key) && String(key.value) === String(step));
      const key = pair?.key as Node | undefined;
      if (!key?.range) break;
      [from, to] = key.range;
      node = (pair?.value ?? null) as Node | null;
    } else {
      const item = node !== null && 'items' in node ? (node.items as Node[])[Number(step)] : undefined;
      if (!item?.range) break;
      from = item.range[0];
      to = firstKeyEnd(item);
      node = item;
    }
    if (isScalar(node) && node.range) to = node.range[1];
  }
  return { from, to };
}

/**
 * Returns the end position of the first key in a list item. Problems are marked only up to there, because the whole
 * item can be long.
 */
function firstKeyEnd(item: Node): number {
  const [first] = isMap(item) ? item.items : [];
  const key = first?.key as Node | undefined;
  return key?.range?.[1] ?? item.range?.[1] ?? 0;
}
