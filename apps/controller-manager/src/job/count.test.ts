import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Job, JobSpec, Pod } from '@wherry/api';
import type { StepFailure, Plan } from '../runner/plan.ts';
import type { JobMemory } from './back-off.ts';
import { finishedCondition } from './finished.ts';
import { hasTrackingFinalizer } from './pod-facts.ts';
import { reconcileJob } from './reconcile.ts';
import { cases } from '@wherry/harness/cases';

const refusal = {
  verb: 'create',
  resource: 'pods',
  namespace: '',
  name: '',
  reason: 'Forbidden',
  message: '',
} as const;

/** A job whose pods end at random, and a controller that fails at random between its writes. */
class World {
  job: Job;
  pods: Pod[] = [];
  /** The pods that ended and must be counted. */
  readonly ended = { Succeeded: new Set<string>(), Failed: new Set<string>() };
  readonly #chance: (below: number) => number;
  #memory: JobMemory | undefined;
  #now = Date.parse('2026-01-01T00:00:00Z');
  #uid = 0;

  constructor(spec: Partial<JobSpec>, chance: (below: number) => number) {
    const template = { spec: { restartPolicy: 'Never', containers: [] } };
    const selector = { matchLabels: {} };
    this.job = {
      metadata: { name: 'work', uid: 'job' },
      spec: { selector, template, backoffLimit: 1e6, ...spec } as JobSpec,
    };
    this.#chance = chance;
  }

  look(): void {
    // This is longer than any backoff.
    this.#now += 3_600_000;
    const plan = this.#plan(undefined);
    const outcome = this.#carryOut(plan);
    if (outcome === 'died') this.#memory = undefined;
    else if (outcome === 'done') this.#memory = plan.remember;
    else this.#carryOut({ status: this.#plan(refusal).status });
  }

  #plan(failure: StepFailure | undefined): Plan<JobMemory> {
    return reconcileJob({ job: this.job, pods: this.pods, memory: this.#memory, failure }, this.#now);
  }

  /** Ends a pod, or removes one that has ended and has no finalizer. */
  happen(): void {
    const pod = this.pods[this.#chance(Math.max(1, this.pods.length))];
    if (pod === undefined) return;
    const { uid = '', deletionTimestamp } = pod.metadata;
    if (pod.status?.phase === undefined) {
      const phase = deletionTimestamp === undefined && this.#chance(3) > 0 ? 'Succeeded' : 'Failed';
      if (hasTrackingFinalizer(pod)) this.ended[phase].add(uid);
      this.#replace(uid, { ...pod, status: { phase } });
    } else if (deletionTimestamp !== undefined && !hasTrackingFinalizer(pod)) this.#replace(uid, undefined);
  }

  #carryOut(plan: Plan): 'done' | 'refused' | 'died' {
    const writes = [
      ...(plan.patch ?? []).map(({ uid, patch }) => () => {
        const { resourceVersion } = (patch as { metadata: Pod['metadata'] }).metadata;
        const pod = this.#find(uid);
        if (resourceVersion !== undefined && resourceVersion !== pod?.metadata.resourceVersion) return false;
        if (pod !== undefined) this.#replace(uid, { ...pod, metadata: { ...pod.metadata, finalizers: [] } });
        return true;
      }),
      ...(plan.create ?? []).map(({ object }) => () => {
        const uid = `${(this.#uid += 1)}`;
        this.pods.push({ ...(object as Pod), metadata: { ...object.metadata, name: uid, uid, resourceVersion: '0' } });
        return true;
      }),
      ...(plan.delete ?? []).map(({ uid }) => () => {
        const pod = this.#find(uid);
        const deletionTimestamp = '2026-01-01T00:00:00Z';
        if (pod !== undefined) this.#replace(uid, { ...pod, metadata: { ...pod.metadata, deletionTimestamp } });
        return true;
      }),
      ...(plan.status ?? []).map(({ object }) => () => {
        this.job = { ...this.job, status: (object as Job).status };
        return true;
      }),
    ];
    for (const write of writes) {
      if (this.#chance(4) === 0) this.happen();
      if (this.#chance(10) === 0) return 'died';
      if (this.#chance(10) === 0 || !write()) return 'refused';
    }
    return 'done';
  }

  #find(uid: string | undefined): Pod | undefined {
    return this.pods.find((pod) => pod.metadata.uid === uid);
  }

  #replace(uid: string | undefined, pod: Pod | undefined): void {
    const resourceVersion = `${(this.#uid += 1)}`;
    const next = pod === undefined ? [] : [{ ...pod, metadata: { ...pod.metadata, resourceVersion } }];
    this.pods = this.pods.flatMap((one) => (one.metadata.uid === uid ? next : [one]));
  }
}

test.each(['NonIndexed', 'Indexed'])(
  '%s: each finished pod is counted once, whenever the controller crashes',
  (completionMode) => {
    fc.assert(
      fc.property(fc.infiniteStream(fc.nat()), (tape) => {
        const chance = (below: number): number => (tape.next().value as number) % below;
        const world = new World({ completionMode, completions: 6, parallelism: 3 }, chance);
        for (let turns = 0; finishedCondition(world.job) === undefined; turns++) {
          if (turns > 5_000) throw new Error('it does not come to its end');
          if (chance(2) === 0) world.happen();
          else world.look();
          if (turns < 100 && chance(10) === 0) {
            const { suspend, parallelism } = { suspend: chance(4) === 0, parallelism: 1 + chance(4) };
            world.job = { ...world.job, spec: { ...world.job.spec, suspend, parallelism } };
          } else if (turns === 100) world.job = { ...world.job, spec: { ...world.job.spec, suspend: false } };
        }
        const { Succeeded, Failed } = world.ended;
        expect(world.job.status).toMatchObject({ succeeded: completionMode === 'Indexed' ? 6 : Succeeded.size });
        expect(world.job.status?.failed ?? 0).toBe(Failed.size);
        expect(world.pods.filter(hasTrackingFinalizer)).toEqual([]);
      }),
      { numRuns: cases(200) },
    );
  },
);
