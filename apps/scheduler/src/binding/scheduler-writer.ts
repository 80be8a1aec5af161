import { getCondition, pods, type Pod, type PodCondition } from '@wherry/api';
import { formatTime, systemClock, type Clock, type RestClient } from '@wherry/client';

/** The reason why a pod has no node, for its condition PodScheduled. */
export interface UnscheduledReason {
  readonly reason: 'Unschedulable' | 'SchedulerError';
  readonly message: string;
  /** The new status.nominatedNodeName, after a preemption. null removes it, undefined leaves it unchanged. */
  readonly nominatedNodeName?: string | null | undefined;
}

/** Writes the results of the scheduler to the apiserver. */
export interface SchedulerWriter {
  bind(pod: Pod, nodeName: string, signal: AbortSignal): Promise<void>;
  /** Sets the condition PodScheduled to False. Writes nothing if the status is already correct. */
  markUnscheduled(pod: Pod, why: UnscheduledReason, signal: AbortSignal): Promise<void>;
  withdrawNomination(pod: Pod, signal: AbortSignal): Promise<void>;
  /** Adds the condition DisruptionTarget to a pod and deletes it. */
  preempt(victim: Pod, message: string, signal: AbortSignal): Promise<void>;
}

export function createSchedulerWriter(client: RestClient, clock: Clock = systemClock): SchedulerWriter {
  const resource = client.resource(pods);
  const patchStatus = async ({ metadata }: Pod, status: object, signal: AbortSignal): Promise<void> => {
    const { name, namespace, uid } = metadata;
    // The uid prevents a change of a newer pod with the same name.
    const patch = { metadata: { uid }, status };
    await resource.patch(name, patch, { type: 'strategic', subresource: 'status', namespace, signal });
  };
  const condition = (pod: Pod, type: string, status: string, reason: string, message: string): PodCondition => {
    const known = getCondition(pod.status?.conditions, type);
    const lastTransitionTime = known?.status === status ? known.lastTransitionTime : formatTime(clock.epochMs());
    return { type, status, reason, message, lastTransitionTime, observedGeneration: pod.metadata.generation };
  };
  return {
    async bind(pod, nodeName, signal) {
      const { name, namespace, uid } = pod.metadata;
      const binding = {
        apiVersion: 'v1',
        kind: 'Binding',
        metadata: { name, namespace, uid },
        target: { kind: 'Node', name: nodeName },
      };
      await resource.createSubresource(name, 'binding', binding, { namespace, signal });
    },
    async markUnscheduled(pod, { reason, message, nominatedNodeName }, signal) {
      const known = getCondition(pod.status?.conditions, 'PodScheduled');
      const isSame =
        known?.status === 'False' &&
        known.reason === reason &&
        known.message === message &&
        known.observedGeneration === pod.metadata.generation;
      const isNominated =
        nominatedNodeName === undefined || nominatedNodeName === (pod.status?.nominatedNodeName ?? null);
      if (isSame && isNominated) return;
      const conditions = [condition(pod, 'PodScheduled', 'False', reason, message)];
      await patchStatus(pod, { conditions, nominatedNodeName }, signal);
    },
    async withdrawNomination(pod, signal) {
      await patchStatus(pod, { nominatedNodeName: null }, signal);
    },
    async preempt(victim, message, signal) {
      const { name, namespace, uid } = victim.metadata;
      const conditions = [condition(victim, 'DisruptionTarget', 'True', 'PreemptionByScheduler', message)];
      await patchStatus(victim, { conditions }, signal);
      await resource.delete(name, { namespace, preconditions: { uid }, signal });
    },
  };
}
