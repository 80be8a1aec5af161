import { deepEqual, quantityMilliValue } from '@wherry/apimachinery';
import type { Container, Pod, ResourceRequirements } from '@wherry/api';

/** The resources that the kubelet has granted to a pod. They stay in force while a resize waits for free resources. */
export interface ResourceAllocation {
  /** Resources of the pod as a whole (spec.resources). */
  readonly pod: ResourceRequirements | undefined;
  /** Resources by container name. */
  readonly containers: ReadonlyMap<string, ResourceRequirements>;
}

/**
 * Returns the pod with its granted resources instead of those in its spec. If `allocation` is undefined, both are the
 * same.
 */
export function withAllocation(pod: Pod, allocation: ResourceAllocation | undefined): Pod {
  if (allocation === undefined) return pod;
  const granted = (container: Container): Container => {
    const resources = allocation.containers.get(container.name);
    return resources === undefined ? container : { ...container, resources };
  };
  const { containers, initContainers } = pod.spec;
  const lists = { containers: containers.map(granted), initContainers: initContainers?.map(granted) };
  return { ...pod, spec: { ...pod.spec, resources: allocation.pod, ...lists } };
}

/** Returns the containers whose resources can be changed while they run: all except ephemeral ones. */
export function resizableContainers(pod: Pod): Container[] {
  return [...(pod.spec.initContainers ?? []), ...pod.spec.containers];
}

/**
 * Compares the granted resources of a pod with those in its current spec (`wanted`). If they differ, a resize is
 * pending, and the granted resources are returned. Otherwise, returns undefined.
 */
export function findPendingAllocation(granted: Pod, wanted: Pod): ResourceAllocation | undefined {
  const before = new Map(resizableContainers(granted).map((container) => [container.name, container.resources ?? {}]));
  const differs = resizableContainers(wanted).some(
    ({ name, resources }) => changedResources(before.get(name), resources).length > 0,
  );
  const isPodResized = changedResources(granted.spec.resources, wanted.spec.resources).length > 0;
  if (!differs && !isPodResized) return undefined;
  return { pod: granted.spec.resources, containers: before };
}

/** Returns the pod with the resources in its status, which are those that the kubelet granted before it restarted. */
export function withReportedResources(pod: Pod): Pod {
  const { containerStatuses = [], initContainerStatuses = [], resources: ofPod } = pod.status ?? {};
  const containers = new Map<string, ResourceRequirements>();
  for (const { name, resources, allocatedResources } of [...containerStatuses, ...initContainerStatuses]) {
    if (resources === undefined || allocatedResources === undefined) continue;
    containers.set(name, { limits: resources.limits, requests: allocatedResources });
  }
  // A resize can add spec.resources. Until they are in force, the status has only allocatedResources.
  const isReported = ofPod !== undefined || pod.status?.allocatedResources !== undefined;
  return withAllocation(pod, { pod: isReported ? ofPod : pod.spec.resources, containers });
}

export type ResizableResource = 'cpu' | 'memory';

/** Returns the resources whose request or limit differs between `a` and `b`. */
export function changedResources(
  a: ResourceRequirements | undefined,
  b: ResourceRequirements | undefined,
): ResizableResource[] {
  const amounts = (of: ResourceRequirements | undefined, name: ResizableResource): (number | undefined)[] =>
    [of?.requests?.[name], of?.limits?.[name]].map((text) => (text && quantityMilliValue(text)) || undefined);
  return (['cpu', 'memory'] as const).filter((name) => !deepEqual(amounts(a, name), amounts(b, name)));
}

/** Reports whether the container's resizePolicy requires a restart when these resources change. */
export function needsRestart({ resizePolicy = [] }: Container, changed: readonly ResizableResource[]): boolean {
  return resizePolicy.some(
    ({ resourceName, restartPolicy }) =>
      restartPolicy === 'RestartContainer' && changed.some((name) => name === resourceName),
  );
}
