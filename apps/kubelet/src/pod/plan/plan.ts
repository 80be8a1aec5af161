import type { Container, Pod } from '@wherry/api';
import type { PodPlan } from './action.ts';
import { completeObservation } from '../state/lost-containers.ts';
import {
  hasEndedForGood,
  initContainers,
  isEnding,
  isReplaced,
  isSidecar,
  readySandbox,
  runningContainers,
} from '../state/pod-properties.ts';
import type { PodHistory } from '../state/pod-history.ts';
import { currentInstance, lastRun, newestInstance, type ObservedPod } from '../state/observed-pod.ts';
import { planEnd, planStop } from './plan-end.ts';
import { planEphemeral } from './plan-ephemeral.ts';
import { planInit } from './plan-init.ts';
import { createKillAction, PlanBuilder } from './plan-builder.ts';

/**
 * Computes the steps that bring a pod from its observed state to the state in its spec, like upstream's
 * computePodActions.
 * @param removed whether the pod no longer exists in the API, so that everything of it must be removed
 */
export function planPod(
  pod: Pod,
  inRuntime: ObservedPod,
  history: PodHistory,
  nowMs: number,
  removed = false,
): PodPlan {
  if (removed) return planEnd(pod, inRuntime, history, nowMs, 'removed');
  const deleted = pod.metadata.deletionTimestamp !== undefined;
  if (isEnding(pod, history)) return planEnd(pod, inRuntime, history, nowMs, deleted ? 'deleted' : 'ended');
  const observed = completeObservation(pod, inRuntime, history, nowMs);
  // As in upstream, containers get no grace period when all of them restart.
  const superseded = runningContainers(observed).filter(({ isSuperseded }) => isSuperseded);
  if (superseded.length > 0) return { actions: superseded.flatMap((one) => planStop(one, history, 0, nowMs)) };
  const sandbox = readySandbox(observed);
  if (sandbox === undefined) return planSandbox(pod, observed, history, nowMs);

  const builder = new PlanBuilder(pod, observed, history, nowMs, sandbox.id);
  if (history.resize.isPodStale === true && !builder.waitsForResize()) builder.actions.push({ type: 'resizePod' });
  planEphemeral(builder);
  const init = planInit(builder);
  if (init === 'failed') return planEnd(pod, observed, history, nowMs, 'ended');
  if (init === 'done') {
    const remaining = pod.spec.containers.filter((container) => planApp(builder, container)).length;
    if (remaining === 0) return planEnd(pod, observed, history, nowMs, 'ended');
  }
  removeOldSandboxes(builder);
  return builder.plan();
}

/** Plans the steps for a new sandbox. Containers that still run in the old one are stopped first. */
function planSandbox(pod: Pod, observed: ObservedPod, history: PodHistory, nowMs: number): PodPlan {
  const running = runningContainers(observed);
  const stale = observed.sandboxes.find((sandbox) => sandbox.running);
  const grace = pod.spec.terminationGracePeriodSeconds ?? 30;
  if (running.length > 0) {
    const notStopped = running.filter((instance) => history.kills[instance.id] === undefined);
    return {
      actions: notStopped.map((instance) => createKillAction(instance, grace, `Stopping container ${instance.name}`)),
    };
  }
  const wanted = pod.spec.containers.filter(
    (container) => !hasEndedForGood(pod, container, newestInstance(observed, container.name), history),
  );
  if (wanted.length === 0 || !mayInitializeAgain(pod, wanted, observed, history)) {
    return planEnd(pod, observed, history, nowMs, 'ended');
  }
  if (history.sandboxHold !== undefined && nowMs < history.sandboxHold.untilMs) {
    return { actions: [], wakeAtMs: history.sandboxHold.untilMs };
  }
  if (stale !== undefined) return { actions: [{ type: 'stopSandbox', id: stale.id }] };

  const attempt = observed.sandboxes.reduce((highest, sandbox) => Math.max(highest, sandbox.attempt), -1) + 1;
  const builder = new PlanBuilder(pod, observed, history, nowMs, '');
  builder.actions.push({ type: 'createSandbox', attempt, changed: observed.sandboxes.length > 0 });
  const first = pod.spec.initContainers?.[0];
  if (first !== undefined) builder.start('init', first);
  else for (const container of wanted) builder.start('app', container);
  return builder.plan();
}

/**
 * Reports whether the init containers may run in a new sandbox. With the restart policy Never, those that have
 * completed run again only for an app container that its own policy restarts.
 * @param wanted the app containers that have not ended for good
 */
function mayInitializeAgain(
  pod: Pod,
  wanted: readonly Container[],
  observed: ObservedPod,
  history: PodHistory,
): boolean {
  const restartsApp = wanted.some(({ name }) => lastRun(observed, name) !== undefined);
  return initContainers(pod).every((container) => {
    const last = lastRun(observed, container.name);
    if (last === undefined || isSidecar(container) || isReplaced(last, history)) return true;
    if (last.exitCode !== 0) return !hasEndedForGood(pod, container, last, history);
    return pod.spec.restartPolicy !== 'Never' || restartsApp;
  });
}

/** Plans the steps for one app container. Returns false if the container has exited and is not restarted. */
function planApp(builder: PlanBuilder, container: Container): boolean {
  const { observed, pod, sandboxId, history } = builder;
  const here = currentInstance(observed, container.name, sandboxId);
  if (here?.state === 'running') {
    if (!builder.killIfUnhealthy(container, here)) builder.resize(container, here);
    return true;
  }
  const last = here ?? newestInstance(observed, container.name);
  if (hasEndedForGood(pod, container, last, history)) return false;
  // The kubelet was killed after it created this container and before it started it.
  if (here?.state === 'created') builder.actions.push({ type: 'removeContainer', id: here.id });
  builder.start('app', container);
  return true;
}

/** Plans the removal of old sandboxes, which the current one has replaced. */
function removeOldSandboxes(builder: PlanBuilder): void {
  for (const sandbox of builder.observed.sandboxes.slice(1)) {
    if (!sandbox.running) builder.actions.push({ type: 'removeContainer', id: sandbox.id });
  }
}
