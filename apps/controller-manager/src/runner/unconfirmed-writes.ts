import { generateName } from '@wherry/basics';
import { keyOf } from '@wherry/client';
import type { CachedState } from './expectations.ts';
import type { CreateStep, DeleteStep, Plan, UpdateStep } from './plan.ts';

/** Time in which a write with an unknown outcome may still be committed. It is the apiserver's request timeout. */
const lateCommitMs = 60_000;

interface Creation {
  readonly resource: string;
  readonly name: string;
  readonly objectKey: string;
  /** Creations with the same purpose can take each other's place. */
  readonly purpose: string;
  /** The resource version of the new object, or Infinity if no response has reported it. */
  version: number;
  /** Time of the last request that may have created the object. Undefined if all requests were rejected. */
  sentAtMs: number | undefined;
}

/**
 * The creations and deletions of one key that the caches do not show yet. After a lost connection, a timeout or a
 * server error, a write may be committed at any time, so no read can tell its outcome. Instead, the next plan is
 * changed so that it collides with that write. A write to an object with a fixed name collides anyway, but the next plan
 * may depend on it, so the runner reads that object first.
 */
export class UnconfirmedWrites {
  /** The steps whose objects must be read before the next plan. */
  readonly unread = new Set<UpdateStep>();
  readonly #creations = new Map<string, Creation>();
  readonly #deletions = new Map<string | undefined, { readonly step: DeleteStep; readonly untilMs: number }>();

  get isEmpty(): boolean {
    return this.#creations.size + this.#deletions.size + this.unread.size === 0;
  }

  /** Removes the writes that the caches show. Must be called before the view is read, so that the view has them too. */
  confirm(cached: CachedState, nowMs: number): void {
    for (const [id, { resource, objectKey, version, sentAtMs }] of this.#creations) {
      if (sentAtMs === undefined || cached.has(resource, objectKey) || cached.resourceVersion(resource) >= version)
        this.#creations.delete(id);
    }
    for (const [uid, { step, untilMs }] of this.#deletions) {
      if (nowMs >= untilMs || cached.goneOrLeaving(step.resource, keyOf({ metadata: step }), uid))
        this.#deletions.delete(uid);
    }
  }

  /** Returns the time that a plan must wait, because another exclusive object may still be created. */
  waitMs({ create = [] }: Plan, nowMs: number): number {
    const exclusive = create.find((step) => step.isExclusive === true);
    if (exclusive === undefined) return 0;
    let waitMs = 0;
    for (const [id, { sentAtMs = -Infinity }] of this.#creations) {
      if (id === idOf(exclusive)) continue;
      if (nowMs >= sentAtMs + lateCommitMs) this.#creations.delete(id);
      else waitMs = Math.max(waitMs, sentAtMs + lateCommitMs - nowMs);
    }
    return waitMs;
  }

  /** Returns the deletions to repeat instead of a plan that has chosen other pods, because too many would be deleted. */
  deletionsBefore(plan: Plan): DeleteStep[] {
    const chosen = new Set(plan.delete?.filter(({ resource }) => resource === 'pods').map(({ uid }) => uid));
    if (chosen.size === 0) return [];
    return [...this.#deletions.values()].map(({ step }) => step).filter(({ uid }) => !chosen.has(uid));
  }

  /** Names the objects that have only a generateName. The names of unconfirmed creations are used first. */
  withNames(steps: readonly CreateStep[]): CreateStep[] {
    const reusable = Map.groupBy(this.#creations.values(), ({ purpose }) => purpose);
    return steps.map((step) => {
      const { resource, object, slot = '' } = step;
      const { name: fixed, generateName: prefix = '' } = object.metadata;
      if (fixed && step.isExclusive !== true) return step;
      const purpose = `${resource} ${prefix} ${slot}`;
      const name = fixed || (reusable.get(purpose)?.shift()?.name ?? generateName(prefix));
      const named = { ...step, object: { ...object, metadata: { ...object.metadata, name } } };
      const id = idOf(named);
      const objectKey = keyOf(named.object);
      if (!this.#creations.has(id))
        this.#creations.set(id, { resource, name, objectKey, purpose, version: Infinity, sentAtMs: undefined });
      return named;
    });
  }

  /** Whether an earlier request may have created the object of a step from `withNames`. */
  isRepeated(step: CreateStep): boolean {
    return this.#creations.get(idOf(step))?.sentAtMs !== undefined;
  }

  /** Records that a step from `withNames` has created its object. Without a version, the outcome is unknown. */
  created(step: CreateStep, resourceVersion: string | undefined, nowMs: number): void {
    const creation = this.#creations.get(idOf(step));
    if (creation === undefined) return;
    creation.sentAtMs = nowMs;
    if (resourceVersion !== undefined) creation.version = Number(resourceVersion);
  }

  /** Records a creation with an unknown outcome. */
  mayHaveCreated(step: CreateStep, nowMs: number): void {
    if (this.#creations.has(idOf(step))) this.created(step, undefined, nowMs);
    else this.unread.add(step);
  }

  /** Records a deletion with an unknown outcome. Only pods are chosen by a rank that changes between plans. */
  mayHaveDeleted(step: DeleteStep, nowMs: number): void {
    if (step.resource === 'pods' && !this.#deletions.has(step.uid))
      this.#deletions.set(step.uid, { step, untilMs: nowMs + lateCommitMs });
  }
}

/** Time after which the writes of a key that is no longer reconciled are dropped. It exceeds the longest backoff. */
const unusedMs = 60 * 60_000;

/** The unconfirmed writes of all keys of a controller, between their rounds. */
export class UnconfirmedWritesByKey {
  /** The entries are in the order of their last use. */
  readonly #keys = new Map<string, { readonly writes: UnconfirmedWrites; readonly usedAtMs: number }>();

  take(key: string): UnconfirmedWrites {
    const writes = this.#keys.get(key)?.writes ?? new UnconfirmedWrites();
    this.#keys.delete(key);
    return writes;
  }

  keep(key: string, writes: UnconfirmedWrites, nowMs: number): void {
    if (writes.isEmpty) return;
    this.#keys.set(key, { writes, usedAtMs: nowMs });
    for (const [other, { usedAtMs }] of this.#keys) {
      if (nowMs - usedAtMs < unusedMs) return;
      this.#keys.delete(other);
    }
  }
}

function idOf({ resource, object }: CreateStep): string {
  return `${resource} ${keyOf(object)}`;
}
