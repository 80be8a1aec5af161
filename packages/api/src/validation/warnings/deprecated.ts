/** Node labels of earlier versions, with the text of the warning. */
const deprecatedLabels = new Map([
  ['app.kubernetes.io/created-by', 'deprecated since v1.9'],
  ['beta.kubernetes.io/arch', renamed('v1.14', 'kubernetes.io/arch')],
  ['beta.kubernetes.io/os', renamed('v1.14', 'kubernetes.io/os')],
  ['beta.kubernetes.io/instance-type', renamed('v1.17', 'node.kubernetes.io/instance-type')],
  ['failure-domain.beta.kubernetes.io/region', renamed('v1.17', 'topology.kubernetes.io/region')],
  ['failure-domain.beta.kubernetes.io/zone', renamed('v1.17', 'topology.kubernetes.io/zone')],
  ['node-role.kubernetes.io/master', 'use "node-role.kubernetes.io/control-plane" instead'],
  ['scheduler.alpha.kubernetes.io/preferAvoidPods', 'deprecated since v1.22; use Taints and Tolerations instead'],
]);

function renamed(since: string, instead: string): string {
  return `deprecated since ${since}; use "${instead}" instead`;
}

/** Returns the deprecation warning for a node label, or undefined if the label is not deprecated. */
export function labelDeprecation(label: string): string | undefined {
  return deprecatedLabels.get(label);
}

/** Volume types that upstream has removed, with the text of the warning. */
const removedVolumes: readonly (readonly [field: string, text: string, path?: string])[] = [
  ['photonPersistentDisk', 'deprecated in v1.11, non-functional in v1.16+'],
  ['gitRepo', 'deprecated in v1.11, and disabled by default in v1.33+'],
  ['scaleIO', 'deprecated in v1.16, non-functional in v1.22+'],
  ['flocker', 'deprecated in v1.22, non-functional in v1.25+'],
  ['storageos', 'deprecated in v1.22, non-functional in v1.25+', 'storageOS'],
  ['quobyte', 'deprecated in v1.22, non-functional in v1.25+'],
  ['glusterfs', 'deprecated in v1.25, non-functional in v1.26+'],
  ['cephfs', 'deprecated in v1.28, non-functional in v1.31+'],
  ['rbd', 'deprecated in v1.28, non-functional in v1.31+'],
];

/**
 * Warns of volume types that upstream has removed.
 * @param source the volume of a pod or the spec of a PersistentVolume
 */
export function* removedVolumeWarnings(source: object, path: string): Iterable<string> {
  for (const [field, text, shownAs = field] of removedVolumes) {
    if ((source as Readonly<Record<string, unknown>>)[field] !== undefined) yield `${path}.${shownAs}: ${text}`;
  }
}
