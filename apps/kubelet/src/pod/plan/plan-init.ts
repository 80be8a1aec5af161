import type { Container } from '@wherry/api';
import { hasEndedForGood, hasStartedApps, initContainers, isReplaced, isSidecar } from '../state/pod-properties.ts';
import { currentInstance, type ObservedContainer } from '../state/observed-pod.ts';
import type { PlanBuilder } from './plan-builder.ts';

/**
 * Plans the steps for init containers, which run one after another. Returns 'done' if the app containers can start,
 * 'wait' if they must wait, and 'failed' if an init container has failed and is not restarted, which ends the pod.
 */
export function planInit(builder: PlanBuilder): 'done' | 'wait' | 'failed' {
  const { pod, observed, sandboxId } = builder;
  // If an app container was started in this sandbox, all init containers have completed, even if they were removed
  // since.
  const isInitialized = hasStartedApps(pod, observed, sandboxId);
  for (const container of initContainers(pod)) {
    if (isInitialized && !isSidecar(container)) continue;
    const instance = currentInstance(observed, container.name, sandboxId);
    const step = isSidecar(container)
      ? planSidecar(builder, container, instance)
      : planInitContainer(builder, container, instance);
    if (step !== 'done' && !isInitialized) return step;
  }
  return 'done';
}

function planInitContainer(
  builder: PlanBuilder,
  container: Container,
  instance: ObservedContainer | undefined,
): 'done' | 'wait' | 'failed' {
  if (instance?.state === 'running') {
    if (!builder.killIfUnhealthy(container, instance)) builder.resize(container, instance);
    return 'wait';
  }
  const { pod, history } = builder;
  if (instance?.state === 'exited' && instance.exitCode === 0 && !isReplaced(instance, history)) return 'done';
  if (hasEndedForGood(pod, container, instance, history)) return 'failed';
  if (instance?.state === 'created') builder.actions.push({ type: 'removeContainer', id: instance.id });
  builder.start('init', container);
  return 'wait';
}

function planSidecar(
  builder: PlanBuilder,
  container: Container,
  instance: ObservedContainer | undefined,
): 'done' | 'wait' {
  if (instance?.state === 'running') {
    if (builder.killIfUnhealthy(container, instance)) return 'wait';
    builder.resize(container, instance);
    return sidecarStarted(builder, container, instance) ? 'done' : 'wait';
  }
  if (instance?.state === 'created') builder.actions.push({ type: 'removeContainer', id: instance.id });
  builder.start('init', container);
  return 'wait';
}

function sidecarStarted(builder: PlanBuilder, container: Container, instance: ObservedContainer): boolean {
  if (builder.history.hooks[instance.id] === 'running') return false;
  return container.startupProbe === undefined || builder.history.probes[instance.id]?.started === true;
}
