import type { Node } from '../../types/core/node.ts';
import type { PersistentVolume } from '../../types/core/persistent-volume.ts';
import type { StorageClass } from '../../types/storage.ts';
import { matchesNodeSelectorTerm } from './scheduling.ts';

export function nodeReachesVolume(node: Node, { spec }: PersistentVolume): boolean {
  const required = spec.nodeAffinity?.required;
  return required === undefined || required.nodeSelectorTerms.some((term) => matchesNodeSelectorTerm(term, node));
}

/** Returns the path of a volume on its node. A local-path volume has one of these two types. */
export function pathOnNode({ spec }: PersistentVolume): string | undefined {
  return (spec.hostPath ?? spec.local)?.path;
}

/** Whether the class may have volumes on the node. */
export function allowsTopologyOf({ allowedTopologies: terms = [] }: StorageClass, { metadata }: Node): boolean {
  if (terms.length === 0) return true;
  return terms.some(({ matchLabelExpressions = [] }) =>
    matchLabelExpressions.every(({ key, values }) => values.includes(metadata.labels?.[key] ?? '')),
  );
}

/** Returns the affinity that ties a local-path volume to its node. */
export function localPathAffinity({ metadata }: Node): PersistentVolume['spec']['nodeAffinity'] {
  const key = 'kubernetes.io/hostname';
  const values = [metadata.labels?.[key] ?? metadata.name];
  return { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values }] }] } };
}

/** Whether the owner has declared that the node is switched off, so that its volumes may be used elsewhere. */
export function isNodeOutOfService({ spec }: Node): boolean {
  return spec.taints?.some(({ key }) => key === 'node.kubernetes.io/out-of-service') === true;
}
