import type { Container, Pod } from '@wherry/api';
import { createResourceSettings } from '../settings/resource-settings.ts';
import type { PodAction, ContainerKind, PodPlan } from './action.ts';
import { restartTimeMs } from '../state/back-off.ts';
import { needsBackOff, podGracePeriodSeconds, reportedStatus, specHash } from '../state/pod-properties.ts';
import { imageVolumeKey, type StartFailure, type PodHistory } from '../state/pod-history.ts';
import { newestInstance, type ObservedContainer, type ObservedPod } from '../state/observed-pod.ts';
import { changedResourceSettings, requiredResizeStep } from './resize.ts';

/** Collects the actions for one sync of a pod. */
export class PlanBuilder {
  readonly pod: Pod;
  readonly observed: ObservedPod;
  readonly history: PodHistory;
  readonly nowMs: number;
  readonly sandboxId: string;
  readonly actions: PodAction[] = [];
  #wakeAtMs: number | undefined;

  constructor(pod: Pod, observed: ObservedPod, history: PodHistory, nowMs: number, sandboxId: string) {
    this.pod = pod;
    this.observed = observed;
    this.history = history;
    this.nowMs = nowMs;
    this.sandboxId = sandboxId;
  }

  wakeAt(atMs: number): void {
    this.#wakeAtMs = Math.min(this.#wakeAtMs ?? Number.POSITIVE_INFINITY, atMs);
  }

  /** Plans the start of a container, unless it must wait for a retry, an image pull or its restart back-off. */
  start(kind: ContainerKind, container: Container): void {
    const { history, nowMs } = this;
    if (isPulling(container, history)) return;
    const hold = history.holds[container.name];
    if (hold !== undefined && nowMs < hold.untilMs) return this.wakeAt(nextCheckMs(hold, nowMs));
    const last = newestInstance(this.observed, container.name);
    const afterExitMs = last !== undefined && needsBackOff(container, last, history) ? last.finishedAtMs : undefined;
    if (afterExitMs !== undefined) {
      const until = restartTimeMs(history.restarts[container.name], afterExitMs, nowMs);
      if (until > 0) return this.wakeAt(until);
    }
    const { name } = container;
    const attempt = Math.max(
      last === undefined ? 0 : last.attempt + 1,
      reportedStatus(this.pod, name)?.restartCount ?? 0,
    );
    this.actions.push({ type: 'startContainer', kind, name, attempt, round: this.observed.round, afterExitMs });
  }

  /**
   * Plans to kill a container if a probe or hook has failed, or if its image has changed. Returns whether this is the
   * case.
   */
  killIfUnhealthy(container: Container, instance: ObservedContainer): boolean {
    const message = killReason(container, instance, this.history);
    if (message === undefined) return false;
    if (this.history.kills[instance.id] === undefined) {
      const kill = createKillAction(instance, probeGrace(this.pod, container, instance, this.history), message);
      this.actions.push(hasChanged(container, instance) ? { ...kill, restart: true } : kill);
    }
    return true;
  }

  /**
   * Plans a change of the resource limits of a running container. It is restarted only if its resizePolicy requires
   * this.
   */
  resize(container: Container, instance: ObservedContainer): void {
    const { pod, history } = this;
    if (history.kills[instance.id] !== undefined) return;
    const step = requiredResizeStep(pod, container, instance, history);
    if (step === 'none') return;
    const { id, name, pid } = instance;
    if (step === 'restart') {
      const message = `Container ${name} resize requires restart`;
      this.actions.push({ ...createKillAction(instance, podGracePeriodSeconds(pod), message), restart: true });
      return;
    }
    if (this.waitsForResize()) return;
    const settings = changedResourceSettings(instance.resources, createResourceSettings(pod, container));
    this.actions.push({ type: 'resizeContainer', id, name, pid, settings });
  }

  /** Reports whether the last attempt to resize failed, and the time of the next attempt is not reached yet. */
  waitsForResize(): boolean {
    const { error } = this.history.resize;
    if (error === undefined || this.nowMs >= error.untilMs) return false;
    this.wakeAt(error.untilMs);
    return true;
  }

  plan(): PodPlan {
    return { actions: this.actions, wakeAtMs: this.#wakeAtMs };
  }
}

/** Time for which the status of a container shows ErrImagePull after a failed pull. Then it shows ImagePullBackOff. */
export const pullErrorShownMs = 2_000;

/** Reports whether the image of a container or of its volumes is being pulled. The end of a pull wakes the pod. */
function isPulling({ name, volumeMounts = [] }: Container, { pulling }: PodHistory): boolean {
  return pulling[name] === true || volumeMounts.some((mount) => pulling[imageVolumeKey(mount.name)]);
}

function nextCheckMs(hold: StartFailure, nowMs: number): number {
  const shownUntilMs = hold.sinceMs + pullErrorShownMs;
  return hold.reason === 'ErrImagePull' && nowMs < shownUntilMs ? shownUntilMs : hold.untilMs;
}

/** Creates the action that stops a container. */
export function createKillAction(
  instance: ObservedContainer,
  grace: number,
  message: string,
): Extract<PodAction, { type: 'killContainer' }> {
  return { type: 'killContainer', id: instance.id, name: instance.name, graceSeconds: grace, message };
}

function killReason(container: Container, instance: ObservedContainer, history: PodHistory): string | undefined {
  const { name } = container;
  if (history.hooks[instance.id] === 'failed') return `FailedPostStartHook`;
  const failed = history.probes[instance.id]?.failed;
  if (failed !== undefined) return `Container ${name} failed ${failed} probe, will be restarted`;
  if (hasChanged(container, instance)) return `Container ${name} definition changed, will be restarted`;
  return undefined;
}

function hasChanged(container: Container, instance: ObservedContainer): boolean {
  return instance.specHash !== specHash(container);
}

function probeGrace(pod: Pod, container: Container, instance: ObservedContainer, history: PodHistory): number {
  const failed = history.probes[instance.id]?.failed;
  const probe = failed === 'liveness' ? container.livenessProbe : failed && container.startupProbe;
  return probe?.terminationGracePeriodSeconds ?? podGracePeriodSeconds(pod);
}
