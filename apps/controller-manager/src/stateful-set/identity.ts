import { statefulSets, type ControllerRevision, type Pod, type StatefulSet } from '@wherry/api';
import { revisionTemplate } from '../controller-revision/history.ts';
import { podFromTemplate } from '../ownership/pod-from-template.ts';
import { volumeClaimName } from './volume-claims.ts';

export const revisionNameLabel = 'controller-revision-hash';

/** Returns the ordinal in the name of a pod, or undefined if the name does not belong to the StatefulSet. */
export function ordinalOf(set: StatefulSet, { metadata: { name } }: Pod): number | undefined {
  const prefix = `${set.metadata.name}-`;
  const digits = name.startsWith(prefix) ? name.slice(prefix.length) : '';
  return /^(0|[1-9]\d*)$/.test(digits) ? Number(digits) : undefined;
}

/** Returns the labels that contain the name and the ordinal of a pod. */
export function identityLabels(set: StatefulSet, ordinal: number): Record<string, string> {
  return {
    'statefulset.kubernetes.io/pod-name': `${set.metadata.name}-${ordinal}`,
    'apps.kubernetes.io/pod-index': String(ordinal),
  };
}

/** Creates the pod with the given ordinal from the template of a revision. It mounts the claims of its ordinal. */
export function statefulPodFor(set: StatefulSet, ordinal: number, revision: ControllerRevision): Pod {
  const pod = podFromTemplate(set, statefulSets, revisionTemplate(revision) ?? set.spec.template);
  const name = `${set.metadata.name}-${ordinal}`;
  const claims = (set.spec.volumeClaimTemplates ?? []).map((template) => ({
    name: template.metadata.name,
    persistentVolumeClaim: { claimName: volumeClaimName(set, template, ordinal) },
  }));
  const claimed = new Set(claims.map((claim) => claim.name));
  const others = pod.spec.volumes?.filter((volume) => !claimed.has(volume.name));
  const volumes = claims.length === 0 ? pod.spec.volumes : [...claims, ...(others ?? [])];
  const labels = {
    ...pod.metadata.labels,
    [revisionNameLabel]: revision.metadata.name,
    ...identityLabels(set, ordinal),
  };
  return {
    metadata: { ...pod.metadata, name, labels },
    spec: { ...pod.spec, hostname: name, subdomain: set.spec.serviceName || undefined, volumes },
  };
}
