import { setImmediate } from 'node:timers/promises';
import { isMap, type KubeObject } from '@wherry/apimachinery';
import type { Problem } from './problems.ts';
import type { ManifestFile } from './read-folder.ts';

export interface Manifest {
  readonly path: string;
  readonly object: KubeObject & { readonly apiVersion: string; readonly kind: string };
}

export interface ParsedManifests {
  /** In the order in which they can be created. */
  readonly manifests: readonly Manifest[];
  readonly problems: readonly Problem[];
}

/** Returns the objects of the files. A file that cannot be parsed completely contributes none. */
export async function parseManifestFiles(files: readonly ManifestFile[]): Promise<ParsedManifests> {
  // Most clusters have no manifests, and need no YAML parser.
  const { creationRank, manifestDocuments } = await import('@wherry/client/manifests');
  const found: Manifest[][] = [];
  const problems: Problem[] = [];
  for (const { path, text } of files) {
    try {
      const documents: Manifest['object'][][] = [];
      for (const value of manifestDocuments(text, (reason) => new Error(reason))) {
        documents.push(objectsOf(value, `document ${documents.length + 1}`));
        // A large file must not delay the renewal of Leases.
        await setImmediate();
      }
      found.push(documents.flat().map((object) => ({ path, object })));
    } catch (error) {
      problems.push({ path, reason: 'InvalidManifest', message: (error as Error).message });
    }
  }
  const manifests = found.flat().toSorted((a, b) => creationRank(a.object.kind) - creationRank(b.object.kind));
  return { manifests, problems };
}

/** Returns the object of a document, or the items of a List. */
function objectsOf(value: unknown, place: string): Manifest['object'][] {
  if (!isMap(value)) throw new Error(`${place}: a manifest must be a map`);
  const { apiVersion, kind, metadata, items } = value;
  if (typeof kind === 'string' && kind.endsWith('List') && Array.isArray(items))
    return items.flatMap((item, index) => objectsOf(item, `${place}, items[${index}]`));
  const { name, namespace } = isMap(metadata) ? metadata : {};
  for (const [field, text] of Object.entries({ apiVersion, kind, 'metadata.name': name }))
    if (typeof text !== 'string' || text === '') throw new Error(`${place}: ${field} must be set to a string`);
  if (typeof (namespace ?? '') !== 'string') throw new Error(`${place}: metadata.namespace must be a string`);
  return [value as unknown as Manifest['object']];
}
