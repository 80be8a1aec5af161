import type { KubeObject } from '@wherry/apimachinery';
import type { Get } from '@wherry/diagnosis';
import type { ListedKind } from './listed-kinds.ts';

interface Page {
  readonly items: KubeObject[] | null;
  readonly metadata: { readonly continue?: string };
}

export const onlyMetadata = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1';
const pageSize = 500;
/** The schema of one definition can have a megabyte. */
const pageSizeOfDefinitions = 25;
const maxObjectsOfKind = 50_000;
export const parallelLists = 4;

/** Returns the namespace, unless the user may list all pods. */
export async function findScope(get: Get, namespace: string): Promise<string | undefined> {
  try {
    await get('/api/v1/pods?limit=1', onlyMetadata);
    return undefined;
  } catch (error) {
    if (codeOf(error) !== 403) throw error;
    return namespace;
  }
}

export async function* listAll(get: Get, listed: ListedKind, namespace: string | undefined): AsyncIterable<KubeObject> {
  const { apiVersion, kind, plural, isNamespaced } = listed;
  const scope = isNamespaced && namespace !== undefined ? `/namespaces/${encodeURIComponent(namespace)}` : '';
  const path = `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}${scope}/${plural}`;
  const limit = kind === 'CustomResourceDefinition' ? pageSizeOfDefinitions : pageSize;
  const query = new URLSearchParams({ limit: String(limit) });
  if (kind === 'Event') query.set('fieldSelector', 'type=Warning');
  for (let count = 0; count < maxObjectsOfKind; count += limit) {
    const page = (await get(`${path}?${query.toString()}`, kind === 'Secret' ? onlyMetadata : undefined)) as Page;
    for (const item of page.items ?? []) yield { ...item, apiVersion, kind };
    if (!page.metadata.continue) return;
    query.set('continue', page.metadata.continue);
  }
  // Events only improve the causes of earlier problems.
  if (kind !== 'Event') throw new Error(`a copy holds at most ${maxObjectsOfKind} objects of a kind`);
}

export function codeOf(error: unknown): unknown {
  return (error as { code?: unknown }).code;
}
