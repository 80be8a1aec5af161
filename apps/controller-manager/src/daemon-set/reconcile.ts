import { semanticEqual } from '@wherry/apimachinery';
import {
  daemonSets,
  isPodAvailable,
  isPodReady,
  isPodTerminal,
  pods,
  type DaemonSet,
  type Node,
  type Pod,
} from '@wherry/api';
import {
  expiredRevisions,
  revisionHistoryOf,
  revisionHasTemplate,
  type ExistingRevisions,
} from '../controller-revision/history.ts';
import { claimObjects } from '../ownership/claim.ts';
import { createPod, deletePod } from '../ownership/pod-steps.ts';
import { nextAvailableMs } from '../replica-set/status.ts';
import type { Plan, PlannedEvent } from '../runner/plan.ts';
import {
  currentBackOffs,
  nextBackOff,
  remainingBackOffMs,
  type BackOff,
  type BackOffMemory,
} from '../ownership/back-off.ts';
import { limitBurst } from '../ownership/burst.ts';
import { podPlacementOf, type NodePods } from './placement.ts';
import { revisionHashLabel, hasCurrentTemplate, daemonPodFor } from './pod.ts';
import { allowsSurge, nextRollingUpdateStep } from './rolling-update.ts';
import { daemonSetStatus } from './status.ts';

export interface DaemonSetView {
  readonly set: DaemonSet;
  readonly nodes: readonly Node[];
  /** The pods that the DaemonSet owns or may adopt. */
  readonly pods: readonly Pod[];
  readonly kept: ExistingRevisions;
  readonly memory: BackOffMemory | undefined;
}

/** Maximum number of pods that one reconcile creates or deletes. */
const burstReplicas = 250;

/** Keeps one pod on each node that fits the DaemonSet, and replaces pods with an old template step by step. */
export function reconcileDaemonSet(view: DaemonSetView, now: number): Plan<BackOffMemory> {
  const { set, nodes, kept } = view;
  // The revisions may already be deleted, so the pods cannot be compared with them.
  if (set.metadata.deletionTimestamp !== undefined) return {};
  const { claimed, patches } = claimObjects(set, daemonSets, view.pods, pods);
  const history = revisionHistoryOf(set, daemonSets, revisionHashLabel, kept);
  const hashOf = ({ metadata }: { metadata: Pod['metadata'] }): string => metadata.labels?.[revisionHashLabel] ?? '';
  const newest = new Set(history.revisions.filter((one) => revisionHasTemplate(one, set.spec.template)).map(hashOf));
  const isNew = (pod: Pod): boolean => hasCurrentTemplate(set, newest, pod);
  const { places, stranded } = podPlacementOf(set, nodes, claimed);

  const step = new Step(view, isNew, now);
  for (const place of places) step.manage(place);
  for (const pod of stranded) step.remove(pod);
  if (step.isIdle && set.spec.updateStrategy?.type !== 'OnDelete') {
    const changes = nextRollingUpdateStep(set, places, isNew, now);
    step.create.push(...changes.create);
    for (const pod of changes.delete) step.remove(pod);
  }

  const inUse = new Set(claimed.map(hashOf));
  const status = daemonSetStatus(set, places, isNew, history.collisionCount, now);
  const waits = [nextAvailableMs(set, claimed, now), step.waitMs].filter((ms) => ms !== undefined);
  return {
    patch: [...patches, ...history.patch],
    create: [
      ...history.create,
      ...step.create
        .slice(0, limitBurst(Math.min(step.create.length, burstReplicas), set.spec.template))
        .map((name) => ({ ...createPod(set, daemonPodFor(set, name, hashOf(history.newest))), slot: name })),
    ],
    delete: [
      ...step.delete.slice(0, burstReplicas).map((pod) => deletePod(set, pod)),
      ...expiredRevisions(set, history, (revision) => inUse.has(hashOf(revision))),
    ],
    status: semanticEqual(set.status, status)
      ? []
      : [{ resource: 'daemonsets.apps', object: { ...set, status } as DaemonSet }],
    events: step.events,
    requeueAfterMs: waits.length === 0 ? undefined : Math.min(...waits),
    remember: { generation: set.metadata.generation, backOffs: Object.fromEntries(step.backOffs) },
  };
}

class Step {
  /** Names of the nodes that get a pod. */
  readonly create: string[] = [];
  readonly delete: Pod[] = [];
  readonly events: PlannedEvent[] = [];
  readonly backOffs: Map<string, BackOff>;
  /** Time until the next failed pod may be replaced. */
  waitMs: number | undefined;
  readonly #set: DaemonSet;
  readonly #isNew: (pod: Pod) => boolean;
  readonly #now: number;

  constructor({ set, memory }: DaemonSetView, isNew: (pod: Pod) => boolean, now: number) {
    this.#set = set;
    this.#isNew = isNew;
    this.#now = now;
    this.backOffs = currentBackOffs(memory, set.metadata.generation, now);
  }

  get isIdle(): boolean {
    return this.create.length + this.delete.length === 0;
  }

  remove(pod: Pod): void {
    if (pod.metadata.deletionTimestamp === undefined) this.delete.push(pod);
  }

  /** Adds the missing pod of a node, and deletes its surplus pods. */
  manage({ name, fit, pods: found }: NodePods): void {
    if (fit === 'leaves') return found.forEach((pod) => this.remove(pod));
    if (found.length === 0) {
      if (fit === 'runs') this.create.push(name);
      return;
    }
    const present = found.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    for (const pod of present) if (isPodTerminal(pod)) this.#replace(pod, name);
    const running = present.filter((pod) => !isPodTerminal(pod));
    if (!allowsSurge(this.#set)) return running.slice(1).forEach((pod) => this.remove(pod));
    if (running.length === 0 && fit === 'runs') this.create.push(name);
    this.#prune(running);
  }

  /**
   * Deletes a finished pod, and a failed one after a growing delay. Without the delay, a node that rejects the pod
   * would get new ones all the time.
   */
  #replace(pod: Pod, node: string): void {
    const { namespace, name } = pod.metadata;
    const hasFailed = pod.status?.phase === 'Failed';
    if (hasFailed) {
      const waitMs = remainingBackOffMs(this.backOffs.get(node), this.#now);
      if (waitMs > 0) {
        this.waitMs = Math.min(this.waitMs ?? Infinity, waitMs);
        return;
      }
      this.backOffs.set(node, nextBackOff(this.backOffs.get(node), this.#now));
    }
    const [type, reason, what, how] = hasFailed
      ? (['Warning', 'FailedDaemonPod', 'failed', 'kill'] as const)
      : (['Normal', 'SucceededDaemonPod', 'succeeded', 'delete'] as const);
    const message = `Found ${what} daemon pod ${namespace}/${name} on node ${node}, will try to ${how} it`;
    this.events.push({ about: this.#set, type, reason, message });
    this.remove(pod);
  }

  /**
   * Deletes surplus pods of a node. With maxSurge, a pod with the old template stays until the new one is available.
   */
  #prune(running: readonly Pod[]): void {
    const fresh = running.find(this.#isNew);
    const old = running.find((pod) => !this.#isNew(pod));
    for (const pod of running) if (pod !== fresh && pod !== old) this.remove(pod);
    if (fresh === undefined || old === undefined) return;
    const isThere = isPodAvailable(fresh, this.#set.spec.minReadySeconds ?? 0, new Date(this.#now));
    if (isThere || !isPodReady(old)) this.remove(old);
  }
}
