import type { PersistentVolume, PersistentVolumeClaim } from '@wherry/api';
import { formatLabelSelector } from '@wherry/apimachinery';
import type { ClusterView } from '../../cluster-view.ts';
import { adaptedFields } from '../../repairs/volumes.ts';
import { listNames } from '../../wording.ts';

/** Describes how the volumes that are nearest to a claim differ from it. */
export function describeCandidates(view: ClusterView, claim: PersistentVolumeClaim): string[] {
  const { metadata, spec: wanted } = claim;
  const candidates = (view.snapshot.volumes ?? []).filter((volume) =>
    wanted.volumeName
      ? volume.metadata.name === wanted.volumeName
      : !volume.metadata.annotations?.['pv.kubernetes.io/provisioned-by'],
  );
  const described = candidates.map((volume) => {
    const { claimRef, nodeAffinity } = volume.spec;
    const [nodes] = nodeAffinity?.required?.nodeSelectorTerms ?? [];
    const differences = [
      ...describeDifferences(claim, volume),
      claimRef &&
        claimRef.uid !== metadata.uid &&
        `is ${volume.status?.phase}, with a claimRef to ${claimRef.namespace}/${claimRef.name}`,
      nodes &&
        `needs a node with ${listNames((nodes.matchExpressions ?? []).map(({ key, operator, values = [] }) => `${key} ${operator} (${values.join()})`))}`,
    ].filter((one) => typeof one === 'string');
    return { name: volume.metadata.name, differences };
  });
  return described
    .filter(({ differences }) => differences.length > 0)
    .toSorted((a, b) => a.differences.length - b.differences.length)
    .slice(0, 3)
    .map(({ name, differences }) => `PersistentVolume ${name} ${listNames(differences)}.`);
}

/** Describes the differences that keep a claim from a volume, each as the end of a sentence about the volume. */
export function describeDifferences(claim: PersistentVolumeClaim, volume: PersistentVolume): string[] {
  const { storageClassName, resources, accessModes, volumeMode, selector } = adaptedFields(claim, volume);
  return [
    storageClassName !== undefined && `has the class "${storageClassName}"`,
    resources &&
      `has only ${resources.requests.storage} of the requested ${claim.spec.resources?.requests?.['storage']}`,
    accessModes && `offers only ${listNames(accessModes)}`,
    volumeMode && `has the volumeMode ${volumeMode}`,
    selector === null && `lacks the labels ${formatLabelSelector(claim.spec.selector)}`,
  ].filter((one) => typeof one === 'string');
}
