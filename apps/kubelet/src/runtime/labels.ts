import type { Pod } from '@wherry/api';
import type { ContainerOwner } from './container-config.ts';
import type { PodIdentity } from './container-runtime.ts';

/**
 * Labels of the containers that the kubelet creates. Those that begin with io.wherry exist only in Wherry. All others
 * have the names that upstream uses for the same purpose. A CRI runtime stores most of them as annotations.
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
  deviceIds: 'io.wherry.container.device-ids',
  firstOfCommand: 'io.wherry.container.first-of-command',
  firstOfArgs: 'io.wherry.container.first-of-args',
  messageFile: 'io.wherry.container.termination-file',
  runtime: 'io.wherry.runtime',
  cgroupParent: 'io.wherry.pod.cgroup-parent',
  firstHostId: 'io.wherry.pod.first-host-id',
  volumeImages: 'io.wherry.container.volume-images',
  stopSignal: 'io.wherry.container.stop-signal',
  messagePolicy: 'annotation.io.kubernetes.container.terminationMessagePolicy',
} as const;

export function ownerLabels(owner: ContainerOwner): Record<string, string> {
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

/** Reads the labels that podLabels() has written. Returns undefined if they are not those of a pod. */
export function podIdentityOf(labels: Readonly<Record<string, string>>): PodIdentity | undefined {
  const uid = labels[containerLabels.podUid];
  if (uid === undefined) return undefined;
  return {
    uid,
    name: labels[containerLabels.podName] ?? '',
    namespace: labels[containerLabels.podNamespace] ?? '',
    graceSeconds: Number(labels[containerLabels.grace] ?? 30),
  };
}
