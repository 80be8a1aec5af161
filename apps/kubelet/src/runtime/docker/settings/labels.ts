import type { Pod } from '@wherry/api';

/**
 * Labels of the containers that the kubelet creates. Those that begin with io.wherry exist only in Wherry. All others
 * have the names that upstream uses for the same purpose.
 */
export const containerLabels = {
  ours: 'io.wherry',
  home: 'io.wherry.home',
  node: 'io.wherry.node',
  podName: 'io.kubernetes.pod.name',
  podNamespace: 'io.kubernetes.pod.namespace',
  podUid: 'io.kubernetes.pod.uid',
  type: 'io.kubernetes.docker.type',
  containerName: 'io.kubernetes.container.name',
  sandboxId: 'io.kubernetes.sandbox.id',
  hash: 'annotation.io.kubernetes.container.hash',
  restartCount: 'annotation.io.kubernetes.container.restartCount',
  grace: 'annotation.io.kubernetes.pod.terminationGracePeriod',
  image: 'io.wherry.container.image',
  round: 'io.wherry.container.round',
  firstOfCommand: 'io.wherry.container.first-of-command',
  firstOfArgs: 'io.wherry.container.first-of-args',
  messageFile: 'io.wherry.container.termination-file',
  messagePolicy: 'annotation.io.kubernetes.container.terminationMessagePolicy',
} as const;

/**
 * Identifies the containers of this kubelet. The kubelet lists, stops and removes only containers with both labels,
 * io.wherry.home and io.wherry.node.
 */
export interface ContainerOwner {
  readonly home: string;
  readonly node: string;
}

function ownerLabels(owner: ContainerOwner): Record<string, string> {
  return { [containerLabels.ours]: 'true', [containerLabels.home]: owner.home, [containerLabels.node]: owner.node };
}

export function podLabels(
  owner: ContainerOwner,
  pod: Pod,
  type: 'podsandbox' | 'container' | 'image-volume',
): Record<string, string> {
  return {
    ...ownerLabels(owner),
    [containerLabels.type]: type,
    [containerLabels.podName]: pod.metadata.name,
    [containerLabels.podNamespace]: pod.metadata.namespace ?? '',
    [containerLabels.podUid]: pod.metadata.uid ?? '',
    [containerLabels.grace]: String(pod.spec.terminationGracePeriodSeconds ?? 30),
  };
}

/** Creates the label filter for Docker's API that selects the containers of this kubelet. */
export function ownerFilter(owner: ContainerOwner): string[] {
  return Object.entries(ownerLabels(owner)).map(([name, value]) => `${name}=${value}`);
}

/** Returns the Docker name of a pod's container: k8s_<container>_<pod>_<namespace>_<uid>_<attempt>. */
export function dockerName(pod: Pod, container: string, attempt: number): string {
  const { name, namespace, uid } = pod.metadata;
  return `k8s_${container}_${name}_${namespace}_${uid}_${attempt}`;
}
