import { join } from 'node:path';
import { readJsonFile } from '../../host/files/record-file.ts';
import type { ClusterPaths } from '../../host/paths.ts';

/** The stages of a replacement of keys. Each one relies on all control planes having finished the one before. */
export const stages = { trust: 1, sign: 2, nodes: 3, serve: 4, drop: 5 } as const;

export function progressPath({ pki }: ClusterPaths): string {
  return join(pki, 'rotation.json');
}

export function isRotating(paths: ClusterPaths): boolean {
  return (readJsonFile<{ stage: number }>(progressPath(paths)).value?.stage ?? stages.drop) !== stages.drop;
}
