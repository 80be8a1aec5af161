import { createHash } from 'node:crypto';
import { pods, type Pod, type Volume } from '@wherry/api';
import { applyDefaults, dropDisabledFields, withDefaultPodLevelResources } from '@wherry/api/defaults';
import { validateCreate } from '@wherry/api/validation';
import { clone, decode, formatFieldErrors, isMap } from '@wherry/apimachinery';
import { manifestDocuments } from '@wherry/client/manifests';
import { envReferences } from '../env/container-env.ts';
import { allContainers, staticPodAnnotations } from '../pod/state/pod-properties.ts';

/**
 * Converts a manifest to the pod that the kubelet runs, with the defaults and the validation of the apiserver. The
 * pod's uid is a hash of the manifest's data, so a changed manifest is another pod, and a changed comment is not.
 * @throws {Error} that describes the mistake
 */
export function parseManifest(text: string, nodeName: string): Pod {
  const documents = [...manifestDocuments(text, (reason) => new Error(reason))];
  if (documents.length !== 1) throw new Error(`expected one Pod, but found ${documents.length} documents`);
  const [document] = documents;
  if (!isMap(document) || document['apiVersion'] !== 'v1' || document['kind'] !== 'Pod') {
    throw new Error('expected apiVersion "v1" and kind "Pod"');
  }
  const { object, errors, strict } = decode(pods.schema, clone(document));
  if (errors.length + strict.length > 0) throw new Error([...errors, ...strict].join(', '));
  const dropped = dropDisabledFields(pods.schema, object as Pod);
  if (dropped.length > 0) throw new Error(`the pod would lose fields: ${dropped.join('; ')}`);
  const { metadata, spec } = object as Pod;
  if (!metadata.name) throw new Error('metadata.name: Required value');
  // Defaults are not part of the hash, because an upgrade that adds one must not restart the pod.
  const data = JSON.stringify([nodeName, document], (_, value: unknown) =>
    typeof value === 'bigint' ? `${value}` : value,
  );
  const uid = createHash('sha256').update(data).digest('hex').slice(0, 32);
  const { [staticPodAnnotations.mirror]: _, ...annotations } = metadata.annotations ?? {};
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: `${metadata.name}-${nodeName}`,
      namespace: metadata.namespace || 'default',
      uid,
      labels: metadata.labels,
      annotations: { ...annotations, [staticPodAnnotations.source]: 'file', [staticPodAnnotations.hash]: uid },
    },
    // The toleration keeps the control plane from evicting the mirror pod of a node that has problems.
    spec: {
      ...spec,
      nodeName,
      tolerations: [...(spec.tolerations ?? []), { operator: 'Exists', effect: 'NoExecute' }],
    },
  };
  applyDefaults(pods, pod);
  pod.spec = withDefaultPodLevelResources(pod.spec);
  const invalid = validateCreate(pods, pod);
  if (invalid.length > 0) throw new Error(formatFieldErrors(invalid));
  const reference = findReference(pod);
  if (reference !== undefined) throw new Error(`a static pod cannot refer to objects of the API, but has ${reference}`);
  return pod;
}

/** A kubelet may read only the objects of pods that the control plane has assigned to it. */
function findReference(pod: Pod): string | undefined {
  const { serviceAccountName, imagePullSecrets = [], resourceClaims = [], volumes = [] } = pod.spec;
  if (serviceAccountName) return 'a service account';
  if (imagePullSecrets.length > 0) return 'imagePullSecrets';
  if (resourceClaims.length > 0) return 'resourceClaims';
  for (const container of allContainers(pod)) {
    const { configMaps, secrets } = envReferences(container);
    if ([...configMaps, ...secrets].length > 0) return `a ConfigMap or Secret in the container "${container.name}"`;
  }
  const volume = volumes.find(needsApi);
  return volume && `the volume "${volume.name}"`;
}

function needsApi({ configMap, secret, persistentVolumeClaim, ephemeral, csi, projected }: Volume): boolean {
  if ((configMap ?? secret ?? persistentVolumeClaim ?? ephemeral ?? csi) !== undefined) return true;
  return projected?.sources?.some(({ downwardAPI }) => downwardAPI === undefined) ?? false;
}
