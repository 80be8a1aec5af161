import { ephemeralContainers, reportedStatus } from '../state/pod-properties.ts';
import { newestInstance } from '../state/observed-pod.ts';
import type { PlanBuilder } from './plan-builder.ts';

/**
 * Plans the steps for ephemeral containers, which users add to a running pod for debugging. Each starts once, without
 * waiting for other containers, and is never restarted.
 */
export function planEphemeral(builder: PlanBuilder): void {
  const { pod, observed } = builder;
  for (const container of ephemeralContainers(pod)) {
    const instance = newestInstance(observed, container.name);
    if (instance !== undefined && instance.state !== 'created') continue;
    // The container has exited and was removed from the runtime.
    if (reportedStatus(pod, container.name)?.state?.terminated !== undefined) continue;
    // The kubelet was killed after it created this container and before it started it.
    if (instance !== undefined) builder.actions.push({ type: 'removeContainer', id: instance.id });
    builder.start('ephemeral', container);
  }
}
