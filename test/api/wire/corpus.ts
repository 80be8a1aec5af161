import { readFileSync, readdirSync } from 'node:fs';
import { parseAllDocuments } from 'yaml';

export interface Manifest {
  readonly kind: string;
  readonly apiVersion: string;
  readonly metadata: { readonly name: string };
}

/** A file of the corpus with related manifests. */
export interface CorpusFile {
  readonly name: string;
  /** Custom resource definitions are created first, and must be established before the other objects are created. */
  readonly definitions: readonly Manifest[];
  readonly manifests: readonly Manifest[];
}

const folder = new URL('./corpus/', import.meta.url).pathname;

export function readCorpus(): CorpusFile[] {
  return readdirSync(folder)
    .toSorted((a, b) => (a < b ? -1 : 1))
    .map((name) => {
      const all = parseAllDocuments(readFileSync(folder + name, 'utf8'))
        .map((document) => document.toJS() as Manifest & { items?: Manifest[] })
        .flatMap((manifest) => manifest.items ?? [manifest]);
      const isDefinition = ({ kind }: Manifest): boolean => kind === 'CustomResourceDefinition';
      return {
        name: name.replace(/\.yaml$/, ''),
        definitions: all.filter(isDefinition),
        manifests: all.filter((manifest) => !isDefinition(manifest)),
      };
    });
}

/** Returns a List as JSON text, in which `__proto__` is a normal key. */
export function listOf(manifests: readonly Manifest[]): string {
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items: manifests });
}
