/** Node labels of earlier versions, with their replacements. */
const renamedLabels: Readonly<Record<string, readonly [since: string, instead: string]>> = {
  'beta.kubernetes.io/arch': ['v1.14', 'kubernetes.io/arch'],
  'beta.kubernetes.io/os': ['v1.14', 'kubernetes.io/os'],
  'beta.kubernetes.io/instance-type': ['v1.17', 'node.kubernetes.io/instance-type'],
  'failure-domain.beta.kubernetes.io/region': ['v1.17', 'topology.kubernetes.io/region'],
  'failure-domain.beta.kubernetes.io/zone': ['v1.17', 'topology.kubernetes.io/zone'],
};

/** Returns the deprecation warning for a node label, or undefined if the label is not deprecated. */
export function labelDeprecation(label: string): string | undefined {
  if (label === 'node-role.kubernetes.io/master') return 'use "node-role.kubernetes.io/control-plane" instead';
  const renamed = Object.hasOwn(renamedLabels, label) ? renamedLabels[label] : undefined;
  return renamed && `deprecated since ${renamed[0]}; use "${renamed[1]}" instead`;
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
