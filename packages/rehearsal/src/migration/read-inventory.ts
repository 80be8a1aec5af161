import type { CustomResourceDefinition } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { Get } from '@wherry/diagnosis';
import { codeOf, findScope, listAll, onlyMetadata, parallelLists } from '../list-objects.ts';
import type { ListedKind } from '../listed-kinds.ts';
import { chooseVersions, customKindOf, discoverKinds } from './discover-kinds.ts';
import { helmApiVersion, type Inventory } from './inventory.ts';
import { reduceBuiltIn, reduceCustom } from './reduce-object.ts';

interface Reading {
  readonly get: Get;
  readonly onlyNamespace: string | undefined;
  readonly forbidden: string[];
  readonly gaps: string[];
}

/** The text of a report shortens a longer sentence. */
const kindsInSentence = 40;

/**
 * Lists the objects that would move to a new cluster.
 * @param namespace is read if the user may not list the pods of all namespaces
 * @throws {Error} if the server does not answer
 */
export async function readInventory(get: Get, namespace: string, nowMs: number): Promise<Inventory> {
  const { gitVersion = 'unknown' } = (await get('/version')) as { gitVersion?: string };
  const onlyNamespace = await findScope(get, namespace);
  const { builtIn, helm } = await discoverKinds(get);
  const reading: Reading = { get, onlyNamespace, forbidden: [], gaps: [] };
  const objects = await listKinds(reading, chooseVersions(builtIn), reduceBuiltIn);
  const customKinds = objects
    .filter((one): one is CustomResourceDefinition => one.kind === 'CustomResourceDefinition')
    .flatMap((definition) => customKindOf(definition) ?? [])
    .filter(({ apiVersion }) => apiVersion !== helmApiVersion);
  const customObjects = [
    ...(await listKinds(reading, helm, reduceCustom)),
    ...(await listKinds({ ...reading, get: (path) => get(path, onlyMetadata) }, customKinds, reduceCustom)),
  ];
  const { forbidden, gaps } = reading;
  forbidden.sort();
  while (forbidden.length > 0) gaps.push(`You may not list ${forbidden.splice(0, kindsInSentence).join(', ')}.`);
  if (onlyNamespace !== undefined)
    gaps.unshift(`You may not list the pods of all namespaces, so only the namespace ${onlyNamespace} was read.`);
  const servedKinds = builtIn.map(({ apiVersion, kind }) => `${apiVersion}/${kind}`);
  return { nowMs, version: gitVersion, objects, customObjects, servedKinds, gaps };
}

/** Returns the objects in the order of their kinds, and records the kinds that the server refuses to list. */
async function listKinds(
  { get, onlyNamespace, forbidden, gaps }: Reading,
  kinds: readonly ListedKind[],
  reduce: (object: KubeObject) => KubeObject,
): Promise<KubeObject[]> {
  const lists = kinds.map((listed) => ({ listed, objects: [] as KubeObject[] }));
  const waiting = [...lists];
  const listNext = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const { listed, objects } = next;
      try {
        for await (const object of listAll(get, listed, onlyNamespace)) objects.push(reduce(object));
      } catch (error) {
        const code = codeOf(error);
        if (typeof code !== 'number') {
          waiting.length = 0;
          throw new Error(`cannot list ${listed.plural}: ${(error as Error).message}`, { cause: error });
        }
        if (code === 403) forbidden.push(listed.plural);
        else gaps.push(`The list of ${listed.plural} failed with the status ${code}.`);
      }
    }
  };
  await Promise.all(Array.from({ length: parallelLists }, listNext));
  return lists.flatMap(({ objects }) => objects);
}
