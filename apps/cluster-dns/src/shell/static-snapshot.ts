import type { EndpointSlice, Namespace, Pod, Service } from '@wherry/api';
import { readTextFileSync } from '@wherry/basics';
import type { ClusterIndex } from '../core/cluster-index.ts';

type SnapshotObject = Service | EndpointSlice | Namespace | Pod;

/**
 * Fills the index from a JSON file, which contains a List or an array of objects. @returns the number of objects.
 * @throws {Error} if the file is invalid
 */
export function loadStaticSnapshot(path: string, index: ClusterIndex): number {
  const document = JSON.parse(readTextFileSync(path)) as { items?: unknown } | unknown[];
  const items = Array.isArray(document) ? document : document.items;
  if (!Array.isArray(items)) throw new Error(`${path}: expected a list of objects`);
  for (const item of items) addObject(item as SnapshotObject, index, path);
  index.synced = true;
  return items.length;
}

function addObject(object: SnapshotObject, index: ClusterIndex, path: string): void {
  switch (object.kind) {
    case 'Service':
      return index.setService(object as Service);
    case 'EndpointSlice':
      return index.setSlice(object as EndpointSlice);
    case 'Namespace':
      return index.setNamespace(object as Namespace);
    case 'Pod':
      return index.setPod(object as Pod);
    default:
      throw new Error(`${path}: unsupported kind ${JSON.stringify(object.kind)}`);
  }
}
