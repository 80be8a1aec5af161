import { join } from 'node:path';
import type { StoreIdentity } from '@wherry/apimachinery';
import { writeFileAtomicallySync } from '@wherry/basics';
import type { ClusterPaths } from '../paths.ts';
import { readFileIfExists } from '../processes/proc.ts';

type KubeletStore = Pick<StoreIdentity, 'id' | 'members'>;

/** Returns the store that the kubelet of this host has recorded as its own. */
export function readKubeletStore(paths: ClusterPaths): KubeletStore | undefined {
  const store = readIdentity(paths)?.store;
  return Array.isArray(store?.members) ? store : undefined;
}

/** Lets the stopped kubelet accept another store of its cluster. */
export function forgetKubeletStore(paths: ClusterPaths): void {
  const record = readIdentity(paths);
  if (record?.store === undefined) return;
  writeFileAtomicallySync(identityPath(paths), `${JSON.stringify({ ...record, store: undefined })}\n`);
}

function readIdentity(paths: ClusterPaths): { store?: KubeletStore } | null {
  const text = readFileIfExists(identityPath(paths)) ?? 'null';
  try {
    return JSON.parse(text) as { store?: KubeletStore } | null;
  } catch {
    // The kubelet reports a damaged record, and replaces it.
    return null;
  }
}

function identityPath(paths: ClusterPaths): string {
  return join(paths.kubeletRoot, 'cluster-identity.json');
}
