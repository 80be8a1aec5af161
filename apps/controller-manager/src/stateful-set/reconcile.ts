import { semanticEqual } from '@wherry/apimachinery';
import {
  isPodAvailable,
  isPodTerminal,
  pods,
  statefulSets,
  type ControllerRevision,
  type PersistentVolumeClaim,
  type Pod,
  type StatefulSet,
} from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { expiredRevisions, revisionHistoryOf, type ExistingRevisions } from '../controller-revision/history.ts';
import { scaledValue } from '../deployment/bounds.ts';
import {
  currentBackOffs,
  nextBackOff,
  remainingBackOffMs,
  type BackOff,
  type BackOffMemory,
} from '../ownership/back-off.ts';
import { limitBurst } from '../ownership/burst.ts';
import { claimObjects } from '../ownership/claim.ts';
import { nextAvailableMs } from '../replica-set/status.ts';
import type { CreateStep, DeleteStep, PatchStep, Plan, PlannedEvent, UpdateStep } from '../runner/plan.ts';
import { identityLabels, ordinalOf, statefulPodFor, revisionNameLabel } from './identity.ts';
import { statefulSetStatus } from './status.ts';
import { volumeClaimName, volumeClaimOwners, hasDeletedOwner, newVolumeClaim } from './volume-claims.ts';

export interface StatefulSetView {
  readonly set: StatefulSet;
  /** The pods that the StatefulSet owns or may adopt. */
  readonly pods: readonly Pod[];
  readonly kept: ExistingRevisions;
  /** Finds a claim in the namespace of the StatefulSet. */
  readonly volumeClaim: (name: string) => PersistentVolumeClaim | undefined;
  readonly memory?: BackOffMemory | undefined;
}

/** Maximum number of missing pods that one reconcile creates, or creates the claims for. */
const burstReplicas = 500;

/** Returns the next changes for a StatefulSet. Each of its pods has an ordinal, and its own claims. */
export function reconcileStatefulSet(view: StatefulSetView, now: number): Plan<BackOffMemory> {
  const { set } = view;
  // Orphans whose name does not belong to the StatefulSet are not adopted.
  const members = view.pods.filter((pod) => controllerOf(pod) !== undefined || ordinalOf(set, pod) !== undefined);
  const { claimed, patches } = claimObjects(set, statefulSets, members, pods);
  const history = revisionHistoryOf(set, statefulSets, 'controller.kubernetes.io/hash', view.kept);
  const current =
    history.revisions.find(({ metadata }) => metadata.name === set.status?.currentRevision) ?? history.newest;
  const status = statefulSetStatus(set, claimed, current.metadata.name, history, now);
  const plan: Plan<BackOffMemory> = {
    status: semanticEqual(set.status, status)
      ? []
      : [{ resource: 'statefulsets.apps', object: { ...set, status } as StatefulSet }],
    requeueAfterMs: nextAvailableMs(set, claimed, now),
  };
  if (set.metadata.deletionTimestamp !== undefined) return plan;
  const step = new Step(view, claimed, current, history.newest, now);
  step.keepIdentities();
  step.managePods();
  const inUse = new Set([
    current.metadata.name,
    ...claimed.map(({ metadata }) => metadata.labels?.[revisionNameLabel]),
  ]);
  const waits = [plan.requeueAfterMs, step.waitMs].filter((ms) => ms !== undefined);
  return {
    ...plan,
    patch: [...patches, ...history.patch, ...step.patch],
    create: [...history.create, ...step.create, ...step.createClaims],
    update: step.update,
    delete: [...step.delete, ...expiredRevisions(set, history, ({ metadata }) => inUse.has(metadata.name))],
    events: step.events,
    requeueAfterMs: waits.length === 0 ? undefined : Math.min(...waits),
    remember:
      step.backOffs.size === 0
        ? undefined
        : { generation: set.metadata.generation, backOffs: Object.fromEntries(step.backOffs) },
  };
}

/** Returns the number of pods that may be unavailable during a rolling update. */
export function maxUnavailableOf({ spec: { replicas = 1, updateStrategy } }: StatefulSet): number {
  return Math.max(1, scaledValue(updateStrategy?.rollingUpdate?.maxUnavailable ?? 1, replicas, Math.floor));
}

/** An ordinal and its pod, if it exists. */
interface Place {
  readonly ordinal: number;
  readonly pod: Pod | undefined;
}

interface Member extends Place {
  readonly pod: Pod;
}

class Step {
  readonly patch: PatchStep[] = [];
  readonly create: CreateStep[] = [];
  /** Claims for missing pods. A pod is only created after its claims. */
  readonly createClaims: CreateStep[] = [];
  readonly update: UpdateStep[] = [];
  readonly delete: DeleteStep[] = [];
  readonly events: PlannedEvent[] = [];
  readonly backOffs: Map<string, BackOff>;
  /** Time until the next failed pod may be replaced. */
  waitMs: number | undefined;
  readonly #view: StatefulSetView;
  readonly #current: ControllerRevision;
  readonly #newest: ControllerRevision;
  readonly #now: number;
  /** The existing pods whose ordinal is in range, in its order. spec.replicas can be too large to list all ordinals. */
  readonly #members: readonly Member[];
  /** Pods whose ordinal is out of range after scaling down. The highest ordinal is first. */
  readonly #condemned: readonly Pod[];

  constructor(
    view: StatefulSetView,
    claimed: readonly Pod[],
    current: ControllerRevision,
    newest: ControllerRevision,
    now: number,
  ) {
    this.#view = view;
    this.#current = current;
    this.#newest = newest;
    this.#now = now;
    const { replicas = 1, ordinals } = view.set.spec;
    const start = ordinals?.start ?? 0;
    this.backOffs = currentBackOffs(view.memory, view.set.metadata.generation, now);
    const all = claimed
      .flatMap((pod) => {
        const ordinal = ordinalOf(view.set, pod);
        return ordinal === undefined ? [] : [{ ordinal, pod }];
      })
      .toSorted((a, b) => a.ordinal - b.ordinal);
    const isInRange = ({ ordinal }: Member): boolean => ordinal >= start && ordinal < start + replicas;
    this.#members = all.filter(isInRange);
    this.#condemned = all.flatMap((member) => (isInRange(member) ? [] : [member.pod])).toReversed();
  }

  /** Updates the labels of adopted pods, and the owner references of claims. */
  keepIdentities(): void {
    const { set } = this.#view;
    for (const { ordinal, pod } of this.#members) {
      const labels = identityLabels(set, ordinal);
      if (Object.entries(labels).some(([key, value]) => pod.metadata.labels?.[key] !== value)) {
        const { namespace, name, uid } = pod.metadata;
        const patch = { metadata: { uid, labels } };
        this.patch.push({ resource: 'pods', namespace, name, uid, type: 'merge', patch });
      }
      this.#keepOwners(pod, ordinal, false);
    }
    for (const pod of this.#condemned) this.#keepOwners(pod, ordinalOf(set, pod) ?? 0, true);
  }

  /**
   * Creates missing pods, then scales down, then updates pods to a new template. With OrderedReady, only one pod
   * changes at a time, and only if all pods before it are available. With Parallel, all pods change at once.
   */
  managePods(): void {
    const { podManagementPolicy, updateStrategy } = this.#view.set.spec;
    const isOrdered = podManagementPolicy !== 'Parallel';
    for (const place of this.#places()) {
      const { pod } = place;
      if (pod === undefined) this.#make(place);
      else if (isPodTerminal(pod)) this.#replace(pod);
      else if (this.#isAvailable(pod)) continue;
      else if (pod.status?.phase === 'Pending') this.#makeClaims(place);
      if (isOrdered) return;
    }
    const firstUnhealthy = this.#condemned.findLast((pod) => !this.#isAvailable(pod));
    for (const pod of this.#condemned) {
      if (isOrdered && (isLeaving(pod) || (pod !== firstUnhealthy && !this.#isAvailable(pod)))) return;
      this.#remove(pod);
      if (isOrdered) return;
    }
    if (updateStrategy?.type !== 'OnDelete') for (const pod of this.#outdated()) this.#remove(pod);
  }

  /** Yields the ordinals in their order. Those without a pod are left out as soon as the plan has enough to create. */
  *#places(): Generator<Place> {
    const { spec } = this.#view.set;
    const { replicas = 1, ordinals } = spec;
    const start = ordinals?.start ?? 0;
    const burst = limitBurst(Math.min(replicas - this.#members.length, burstReplicas), spec);
    const isFull = (): boolean =>
      this.create.length + this.createClaims.length / Math.max(1, spec.volumeClaimTemplates?.length ?? 0) >= burst;
    let next = start;
    for (const member of [...this.#members, undefined]) {
      const end = member?.ordinal ?? start + replicas;
      for (; next < end && !isFull(); next++) yield { ordinal: next, pod: undefined };
      if (member !== undefined) yield member;
      next = end + 1;
    }
  }

  /**
   * Returns the pods with an old revision to replace next. Unavailable pods are replaced regardless of maxUnavailable.
   */
  #outdated(): Pod[] {
    const { partition = 0 } = this.#view.set.spec.updateStrategy?.rollingUpdate ?? {};
    const { replicas = 1, ordinals } = this.#view.set.spec;
    const missing = replicas - this.#members.filter(({ pod }) => this.#isAvailable(pod)).length;
    const allowed = maxUnavailableOf(this.#view.set) - missing;
    const old = this.#members
      .filter(({ ordinal }) => ordinal - (ordinals?.start ?? 0) >= partition)
      .flatMap(({ pod }) => (isLeaving(pod) || isPodTerminal(pod) ? [] : [pod]))
      .filter((pod) => pod.metadata.labels?.[revisionNameLabel] !== this.#newest.metadata.name)
      .toReversed();
    const serving = old.filter((pod) => this.#isAvailable(pod));
    return [...old.filter((pod) => !this.#isAvailable(pod)), ...serving.slice(0, Math.max(0, allowed))];
  }

  /**
   * Returns the revision for a new pod. If its ordinal is below the partition, this is the current revision, otherwise
   * the newest one. If no partition is set, the number of pods that still have the current revision is used instead.
   */
  #revisionFor({ ordinal }: Place): ControllerRevision {
    const { ordinals, updateStrategy } = this.#view.set.spec;
    if (updateStrategy?.type === 'OnDelete') return this.#newest;
    const kept =
      updateStrategy?.rollingUpdate?.partition ??
      this.#members.filter(({ pod }) => pod.metadata.labels?.[revisionNameLabel] === this.#current.metadata.name)
        .length;
    return ordinal - (ordinals?.start ?? 0) < kept ? this.#current : this.#newest;
  }

  #make(place: Place): void {
    if (!this.#makeClaims(place)) return;
    const { set } = this.#view;
    const object = statefulPodFor(set, place.ordinal, this.#revisionFor(place));
    this.create.push({ resource: 'pods', object, announce: announcement(set, 'Create') });
  }

  /** Creates missing claims of a pod. @returns whether all claims exist and are not being deleted */
  #makeClaims({ ordinal, pod }: Place): boolean {
    const { set, volumeClaim } = this.#view;
    const podName = `${set.metadata.name}-${ordinal}`;
    let areThere = true;
    for (const template of set.spec.volumeClaimTemplates ?? []) {
      const name = volumeClaimName(set, template, ordinal);
      const found = volumeClaim(name);
      if (found === undefined) {
        const announce = claimAnnouncement(set, podName);
        const object = newVolumeClaim(set, template, ordinal);
        this.createClaims.push({ resource: 'persistentvolumeclaims', object, announce, mayExist: true });
      } else if (pod !== undefined) continue;
      else if (found.metadata.deletionTimestamp !== undefined) {
        const { reason, message } = announcement(set, 'Create').failed;
        const said = message.replace('{name}', podName).replace('{error}', `pvc ${name} is being deleted`);
        this.events.push({ about: set, type: 'Warning', reason, message: said });
      } else if (!hasDeletedOwner(found, set, { name: podName })) continue;
      areThere = false;
    }
    return areThere;
  }

  #keepOwners(pod: Pod, ordinal: number, isScaledAway: boolean): void {
    const { set, volumeClaim } = this.#view;
    for (const template of set.spec.volumeClaimTemplates ?? []) {
      const found = volumeClaim(volumeClaimName(set, template, ordinal));
      const ownerReferences = found && volumeClaimOwners(found, set, pod, isScaledAway);
      if (found === undefined || ownerReferences === undefined) continue;
      const object = { ...found, metadata: { ...found.metadata, ownerReferences } };
      this.update.push({ resource: 'persistentvolumeclaims', object });
    }
  }

  /** Deletes a pod that has ended, so that it is created again. If this repeats, the delay before it grows. */
  #replace(pod: Pod): void {
    if (isLeaving(pod)) return;
    const { name } = pod.metadata;
    const waitMs = remainingBackOffMs(this.backOffs.get(name), this.#now);
    if (waitMs > 0) {
      this.waitMs = Math.min(this.waitMs ?? Infinity, waitMs);
      return;
    }
    this.backOffs.set(name, nextBackOff(this.backOffs.get(name), this.#now));
    this.#remove(pod);
  }

  #remove(pod: Pod): void {
    if (isLeaving(pod)) return;
    const { namespace, name, uid } = pod.metadata;
    this.delete.push({ resource: 'pods', namespace, name, uid, announce: announcement(this.#view.set, 'Delete') });
  }

  #isAvailable(pod: Pod): boolean {
    return !isLeaving(pod) && isPodAvailable(pod, this.#view.set.spec.minReadySeconds ?? 0, new Date(this.#now));
  }
}

function isLeaving({ metadata }: Pod): boolean {
  return metadata.deletionTimestamp !== undefined;
}

function announcement(set: StatefulSet, verb: 'Create' | 'Delete') {
  const what = `${verb} Pod {name} in StatefulSet ${set.metadata.name}`;
  return {
    about: set,
    done: { reason: `Successful${verb}`, message: `${what} successful` },
    failed: { reason: `Failed${verb}`, message: `${what} failed error: {error}` },
  };
}

function claimAnnouncement(set: StatefulSet, podName: string) {
  const where = `Pod ${podName} in StatefulSet ${set.metadata.name}`;
  return {
    about: set,
    done: { reason: 'SuccessfulCreate', message: `Create Claim {name} ${where} success` },
    failed: { reason: 'FailedCreate', message: `Create Claim {name} for ${where} failed error: {error}` },
  };
}
