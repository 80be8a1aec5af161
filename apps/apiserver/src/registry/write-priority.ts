import type { KubeObject } from '@wherry/apimachinery';
import type { WritePriority } from '../storage/capacity/capacity.ts';

/** The most that a write other than `growth` may add to an object. */
const smallBytes = 16 * 1024;
const systemNamespaces = new Set(['kube-system', 'kube-public', 'kube-node-lease']);
/** Kinds whose new objects keep running components working: leader election, and renewed certificates. */
const upkeepKinds = new Set(['Lease', 'CertificateSigningRequest', 'PodCertificateRequest']);

export interface WriteFacts {
  /** The kind of a built-in resource or a custom resource. */
  readonly kind: string;
  readonly object: KubeObject;
  /** Returns the stored object; undefined for a new one. */
  readonly old: (() => KubeObject) | undefined;
  /** The number of bytes that the write adds to the stored object. */
  readonly addedBytes: number;
  /** True for a DELETE request, a write of the subresource status, and writes of the apiserver itself. */
  readonly isBookkeeping: boolean;
}

/**
 * Decides how a full store treats a write. A user with rights in one namespace must not be able to repeat `essential`
 * writes that add data, because nothing limits them.
 */
export function writePriority({ kind, object, old, addedBytes, isBookkeeping }: WriteFacts): WritePriority {
  if (addedBytes <= 0) return 'essential';
  if (addedBytes > smallBytes || kind === 'Event') return 'growth';
  const { namespace = '', name, deletionTimestamp, finalizers = [] } = object.metadata;
  if (old !== undefined && deletionTimestamp !== undefined) {
    if (isBookkeeping || finalizers.length < (old().metadata.finalizers ?? []).length) return 'essential';
  }
  // The controller-manager needs its Lease and its ServiceAccounts, and "wherry settings" writes the ConfigMap.
  if (namespace === 'kube-system' && (kind === 'Lease' || kind === 'ServiceAccount' || name === 'wherry-config'))
    return 'essential';
  const isUpkeep = old !== undefined || isBookkeeping || systemNamespaces.has(namespace) || upkeepKinds.has(kind);
  return isUpkeep ? 'upkeep' : 'growth';
}
