import { podQosClass, type Container, type Pod } from '@wherry/api';
import { withDefaultPodLevelResources } from '@wherry/api/defaults';
import { clone, deepEqual } from '@wherry/apimachinery';
import type { Strategy, SubresourceStrategy } from '../strategy.ts';

const defaultGraceSeconds = 30;
/** Go's longest duration, 292 years. Clients cannot read a list in which a deletionTimestamp is after the year 9999. */
const maxGraceSeconds = 9_223_372_036;

/** pods/ephemeralcontainers changes only the ephemeral containers. */
const ephemeralContainers: SubresourceStrategy = {
  prepare(object, old) {
    const pod = object as Pod;
    const before = clone(old) as Pod;
    before.spec.ephemeralContainers = pod.spec.ephemeralContainers;
    keepRest(pod, before, old as Pod);
  },
  validate: (object, old, rules) => rules.validatePodEphemeralContainersUpdate(object as Pod, old as Pod),
};

/**
 * pods/resize changes only the resources of the pod and its containers. Validation rejects added and moved containers.
 */
const resize: SubresourceStrategy = {
  prepare(object, old) {
    const pod = object as Pod;
    const before = clone(old) as Pod;
    const { containers, initContainers } = pod.spec;
    before.spec.containers = resized(containers, before.spec.containers);
    before.spec.resources = pod.spec.resources ?? before.spec.resources;
    before.spec.initContainers = initContainers && resized(initContainers, before.spec.initContainers ?? []);
    // A pod of an older version can lack defaults. Adding them could change its QoS class, which forbids the resize.
    const { spec: stored } = old as Pod;
    if (deepEqual(withDefaultPodLevelResources(stored).resources, stored.resources))
      before.spec = withDefaultPodLevelResources(before.spec);
    keepRest(pod, before, old as Pod);
  },
  validate: (object, old, rules) => rules.validatePodResize(object as Pod, old as Pod),
};

function resized(containers: Container[], old: Container[]): Container[] {
  if (containers.length === 0 || containers.some(({ name }, index) => name !== old[index]?.name)) return containers;
  return old.map((before, index) => {
    const after = containers[index];
    return after ? { ...before, resources: after.resources, resizePolicy: after.resizePolicy } : before;
  });
}

/** Restores all fields outside the spec. */
function keepRest(pod: Pod, before: Pod, old: Pod): void {
  const { resourceVersion, managedFields } = pod.metadata;
  const changed = !deepEqual(before.spec, old.spec);
  const generation = (old.metadata.generation ?? 0) + (changed ? 1 : 0);
  pod.spec = before.spec;
  pod.status = before.status;
  pod.metadata = { ...before.metadata, resourceVersion, managedFields, generation };
}

export const podStrategy: Strategy = {
  hasStatus: true,
  countsGeneration: true,
  allowsUnconditionalUpdate: true,
  returnsDeleted: true,
  subresources: { ephemeralcontainers: ephemeralContainers, resize },
  prepareForCreate(object, now) {
    const pod = object as Pod;
    pod.spec = withDefaultPodLevelResources(pod.spec);
    pod.status = { phase: 'Pending', qosClass: podQosClass(pod) };
    if ((pod.spec.schedulingGates?.length ?? 0) > 0) {
      pod.status.conditions = [
        {
          type: 'PodScheduled',
          status: 'False',
          reason: 'SchedulingGated',
          message: 'Scheduling is blocked due to non-empty scheduling gates',
          lastTransitionTime: `${now.toISOString().slice(0, 19)}Z`,
        },
      ];
    }
  },
  prepareForUpdate(object, old) {
    // Clients that do not know this field must not remove it.
    const { resources } = (old as Pod).spec;
    if (resources !== undefined) (object as Pod).spec.resources ??= resources;
  },
  prepareForStatusUpdate(object, old) {
    const pod = object as Pod;
    const before = old as Pod;
    pod.metadata.ownerReferences = before.metadata.ownerReferences;
    pod.metadata.deletionTimestamp = before.metadata.deletionTimestamp;
    const status = (pod.status ??= {});
    // The QoS class never changes, even if a kubelet reports another one.
    status.qosClass = before.status?.qosClass ?? status.qosClass;
    // Clients that do not know these fields must not remove them.
    status.observedGeneration ??= before.status?.observedGeneration;
    status.resourceClaimStatuses ??= before.status?.resourceClaimStatuses;
    status.extendedResourceClaimStatus ??= before.status?.extendedResourceClaimStatus;
    status.nodeAllocatableResourceClaimStatuses ??= before.status?.nodeAllocatableResourceClaimStatuses;
  },
  graceSeconds(object, requestedSeconds) {
    const pod = object as Pod;
    const period = requestedSeconds ?? pod.spec.terminationGracePeriodSeconds ?? defaultGraceSeconds;
    const unassigned = (pod.spec.nodeName ?? '') === '';
    const finished = pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed';
    if (unassigned || finished) return 0;
    return period < 0 ? 1 : Math.min(Number(period), maxGraceSeconds);
  },
};
