import {
  withoutUnusedVolumes,
  type ConfigMap,
  type Container,
  type KeyToPath,
  type Pod,
  type Secret,
} from '@wherry/api';
import type { CertificatesByVolume } from '@wherry/kubelet/certificate-core';
import { containerEnv, determineContainerUser, formatPodName, type FieldContext } from '@wherry/kubelet/pod-core';

/** The ConfigMaps and Secrets of a pod's namespace, and the pod's certificates. */
export interface ConfigObjects {
  configMap(name: string): ConfigMap | undefined;
  secret(name: string): Secret | undefined;
  certificates?(): CertificatesByVolume;
}

interface Selection {
  readonly name?: string | undefined;
  readonly items?: readonly KeyToPath[] | undefined;
  readonly optional?: boolean | undefined;
}

/** Every pod mounts this ConfigMap. A controller creates it, which may be off or a moment late. */
const rootCa = 'kube-root-ca.crt';
/** The user of an image without a data file is unknown, so it is one that every policy allows. */
export const unknownImageUser = '65532';

/** Returns the kubelet's message for the first mounted volume whose ConfigMap, Secret or key is missing. */
export function checkVolumes(pod: Pod, objects: ConfigObjects): string | undefined {
  for (const volume of withoutUnusedVolumes(pod).spec.volumes ?? []) {
    const own = {
      configMap: volume.configMap,
      secret: volume.secret && { ...volume.secret, name: volume.secret.secretName },
    };
    for (const { configMap, secret } of [own, ...(volume.projected?.sources ?? [])]) {
      const problem =
        (configMap && checkSource('configmap', configMap, objects)) ??
        (secret && checkSource('secret', secret, objects));
      if (problem !== undefined) return `MountVolume.SetUp failed for volume "${volume.name}" : ${problem}`;
    }
  }
  return undefined;
}

/** Returns the kubelet's message if the variables or the user of a container keep it from starting. */
export function checkContainer(
  pod: Pod,
  container: Container,
  objects: ConfigObjects,
  context: FieldContext,
): string | undefined {
  // A simulated pod has no files from which variables could be read.
  const env = container.env?.filter(({ valueFrom }) => valueFrom?.fileKeyRef === undefined);
  try {
    containerEnv(pod, { ...container, env }, objects, new Map(), context);
  } catch (error) {
    return (error as Error).message;
  }
  const user = determineContainerUser(pod.spec.securityContext, container.securityContext, unknownImageUser);
  return 'refused' in user ? `${user.refused} (pod: "${formatPodName(pod)}", container: ${container.name})` : undefined;
}

function checkSource(kind: 'configmap' | 'secret', selection: Selection, objects: ConfigObjects): string | undefined {
  const { name = '', items = [], optional } = selection;
  if (optional === true || name === rootCa) return undefined;
  const found: Pick<ConfigMap, 'data' | 'binaryData'> | undefined =
    kind === 'secret' ? objects.secret(name) : objects.configMap(name);
  if (found === undefined) return `${kind} "${name}" not found`;
  const missing = items.find(({ key }) => !Object.hasOwn({ ...found.data, ...found.binaryData }, key));
  const words =
    kind === 'secret' ? 'references non-existent secret key' : 'configmap references non-existent config key';
  return missing && `${words}: ${missing.key}`;
}
