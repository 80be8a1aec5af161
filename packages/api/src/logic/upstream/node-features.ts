import { semanticEqual } from '@wherry/apimachinery';
import type { Node } from '../../types/core/node.ts';
import type { Pod, PodSpec } from '../../types/core/pod.ts';
import { isSidecar } from './pod-requests.ts';

const restartAllContainers = 'RestartAllContainersOnContainerExits';
const initContainerResize = 'InPlacePodVerticalScalingInitContainers';

/**
 * The features that nodes of this version list in status.declaredFeatures, sorted. The control plane uses them to keep
 * pods and resizes away from older kubelets, which would ignore them.
 */
export const declaredNodeFeatures: readonly string[] = [
  'InPlacePodLevelResourcesVerticalScaling',
  initContainerResize,
  restartAllContainers,
];

/** Reports whether a container of the pod has a restart rule with the action RestartAllContainers. */
export function canRestartAllContainers({ containers, initContainers = [] }: PodSpec): boolean {
  return [...initContainers, ...containers].some(({ restartPolicyRules }) =>
    restartPolicyRules?.some(({ action }) => action === 'RestartAllContainers'),
  );
}

/** Returns the features that a node must declare to run the pod. */
export function featuresForScheduling(pod: Pod): string[] {
  return canRestartAllContainers(pod.spec) ? [restartAllContainers] : [];
}

/** Returns the features that the node of a pod must declare to carry out a resize. */
export function featuresForResize(pod: Pod, old: Pod): string[] {
  const resizesInitContainer = pod.spec.initContainers?.some(
    (container, index) =>
      !isSidecar(container) &&
      !semanticEqual(container.resources ?? {}, old.spec.initContainers?.[index]?.resources ?? {}),
  );
  return resizesInitContainer === true ? [initContainerResize] : [];
}

/** Returns the features in the list that the node does not declare. */
export function missingNodeFeatures(node: Node | undefined, features: readonly string[]): string[] {
  return features.filter((feature) => node?.status?.declaredFeatures?.includes(feature) !== true);
}
