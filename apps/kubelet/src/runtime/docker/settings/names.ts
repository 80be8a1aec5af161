import type { Pod } from '@wherry/api';
import type { ContainerOwner } from '../../container-config.ts';
import { ownerLabels } from '../../labels.ts';

/** Creates the label filter for Docker's API that selects the containers of this kubelet. */
export function ownerFilter(owner: ContainerOwner): string[] {
  return Object.entries(ownerLabels(owner)).map(([name, value]) => `${name}=${value}`);
}

/** Returns the Docker name of a pod's container: k8s_<container>_<pod>_<namespace>_<uid>_<attempt>. */
export function dockerName(pod: Pod, container: string, attempt: number): string {
  const { name, namespace, uid } = pod.metadata;
  return `k8s_${container}_${name}_${namespace}_${uid}_${attempt}`;
}
