import {
  isNodeReady,
  matchesNodeSelectorTerm,
  type Node,
  type PersistentVolume,
  type Pod,
  sharedVolumes,
} from '@wherry/api';
import { copiesOf, isUnknownToStore } from '@wherry/api/volume-copies';
import type { NodeFolders } from '@wherry/api/volume-usage';
import type { MemberHealth } from '../../store/check-store.ts';
import { hasMajority, namesOf } from '../../store/majority.ts';

export interface RemovalFacts {
  nodeName: string;
  /** The reason why `wherry reset` cannot run on the host, if there is one. */
  whyNoReset: string | undefined;
  members: readonly MemberHealth[];
  nodes: readonly Node[];
  volumes: readonly PersistentVolume[];
  /** The folders of the node. */
  disks: NodeFolders;
  /** The pods of the node. */
  pods: readonly Pod[];
}

/** Returns all reasons why a host must stay in its cluster. */
export function removalProblems(facts: RemovalFacts, abandonVolumes: boolean): string[] {
  const { nodeName, whyNoReset, members, nodes } = facts;
  const problems: string[] = [];
  const node = nodes.find(({ metadata }) => metadata.name === nodeName);
  const member = members.find(({ name }) => name === nodeName);
  if (whyNoReset !== undefined && (isNodeReady(node) || member?.term !== undefined))
    problems.push(
      `${nodeName} still runs, but cannot be reset (${whyNoReset}). If it has just stopped, try again in a minute`,
    );
  const others = members.filter((one) => one !== member);
  if (!hasMajority(others)) {
    const silent = namesOf(others.filter(({ term }) => term === undefined));
    problems.push(`the store would have no majority without ${nodeName}; first start or remove ${silent}`);
  }
  const volumes = strandedVolumes(facts);
  if (volumes.length > 0 && !abandonVolumes)
    problems.push(
      `${nodeName} has the only copy of these volumes: ${volumes.join(', ')}. ${rescueAdvice(facts, node)} and delete the others, or use --abandon-volumes`,
    );
  return problems;
}

/** Describes the PersistentVolumes whose data no other node has. */
export function strandedVolumes({ nodeName, nodes, volumes, disks, pods }: RemovalFacts): string[] {
  // The owner may have deleted the Node already.
  const deleted = { metadata: { name: nodeName, labels: { 'kubernetes.io/hostname': nodeName } }, spec: {} };
  const node = nodes.find(({ metadata }) => metadata.name === nodeName) ?? deleted;
  const others = nodes.filter((one) => one !== node);
  const usedClaims = new Set(pods.flatMap(claimsOf));
  return volumes.flatMap((volume) => {
    const { metadata, spec, status } = volume;
    const isDiscarded = status?.phase === 'Released' && spec.persistentVolumeReclaimPolicy === 'Delete';
    if (spec.claimRef === undefined || isDiscarded) return [];
    const claim = `${spec.claimRef.namespace}/${spec.claimRef.name}`;
    const terms = spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
    const reaches = (one: Node): boolean => terms.some((term) => matchesNodeSelectorTerm(term, one));
    const isPinned = reaches(node) && !others.some(reaches);
    // A directory has its data where its pod runs, even if the volume allows other nodes.
    const isUsedDirectory = (spec.hostPath ?? spec.local) !== undefined && usedClaims.has(claim);
    const isExported = metadata.annotations?.[sharedVolumes.nodeAnnotation] === nodeName;
    return isPinned || isExported || isUsedDirectory || hasUnknownCopy(volume, disks)
      ? `${metadata.name} (claim ${claim})`
      : [];
  });
}

function rescueAdvice({ nodeName, volumes, disks }: RemovalFacts, node: Node | undefined): string {
  if (!isNodeReady(node))
    return 'Restore those of local-path with "wherry volume restore CLAIM -n NAMESPACE --from FILE --to NODE"';
  const move = `those of local-path with "wherry drain ${nodeName} --move-volumes"`;
  const isStoreOlder = volumes.some((volume) => hasUnknownCopy(volume, disks));
  return isStoreOlder ? `Follow the advice of "wherry volume list -A". Then move ${move}` : `Move ${move}`;
}

function hasUnknownCopy(volume: PersistentVolume, disks: NodeFolders): boolean {
  return copiesOf(volume, disks).others.some(isUnknownToStore);
}

function claimsOf({ metadata, spec }: Pod): string[] {
  const names = (spec.volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
  return names.map((name) => `${metadata.namespace}/${name}`);
}
