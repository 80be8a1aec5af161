// The observer uses no code of the rehearsal, so that a mistake there cannot confirm itself.
import { inspect } from 'node:util';
import {
  type CronJob,
  cronJobs,
  type EndpointSlice,
  endpointSlices,
  jobs,
  type Pod,
  type PodCondition,
  pods,
} from '@wherry/api';
import { Informer, type RestClient } from '@wherry/client';
import { eventually } from '../../../harness/wait.ts';
import { type Fate, fateOf, fateOfCronJob, type Sample } from './fate.ts';

export interface Truth {
  /** The observed fates. The keys look like `Deployment/truth/single`. */
  readonly fates: ReadonlyMap<string, Fate>;
  /** Fates that the test cannot observe, and derives from a rule. They are checked, but count in no figure. */
  readonly assumed?: ReadonlyMap<string, Fate>;
  /** The keys of pods. */
  readonly preempted: readonly string[];
  /** The keys of the budgets whose pods a drain has left behind. */
  readonly blockers: readonly string[];
}

/** Longer than the first back-off of a Job, the scheduler's longest one, and the pause between the evictions of a drain. */
const quietMs = 30_000;
const startOfJobMs = 300_000;

/**
 * Counts the serving pods of all workloads, and the ready endpoints of all Services, during one scenario.
 *
 * @example
 * await using observer = await Observer.start(client, Date.now);
 * observer.begin('lose', node);
 * await kill(node);
 * await eventually(() => expect(observer.unsettled()).toEqual([]));
 * const truth = await observer.finish();
 */
export class Observer implements AsyncDisposable {
  readonly #client: RestClient;
  readonly #now: () => number;
  readonly #pods: Informer<Pod>;
  readonly #slices: Informer<EndpointSlice>;
  readonly #stop = new AbortController();
  readonly #running: Promise<unknown>;
  readonly #samples = new Map<string, Sample[]>();
  readonly #preempted = new Set<string>();
  #cronJobs: readonly CronJob[] = [];
  #lost: string | undefined;
  #drained: string | undefined;
  #changedMs = 0;

  private constructor(client: RestClient, now: () => number) {
    this.#client = client;
    this.#now = now;
    this.#pods = new Informer(client, pods, { startsWithNewest: true });
    this.#slices = new Informer(client, endpointSlices, { startsWithNewest: true });
    this.#running = Promise.all([this.#pods.run(this.#stop.signal), this.#slices.run(this.#stop.signal)]);
  }

  static async start(client: RestClient, now: () => number): Promise<Observer> {
    const { items } = await client.resource(cronJobs).list();
    const observer = new Observer(client, now);
    observer.#cronJobs = items;
    await Promise.all([observer.#pods.waitForSync(), observer.#slices.waitForSync()]);
    return observer;
  }

  /** Marks the moment of the loss, or the start of another change. */
  begin(action: 'lose' | 'drain' | 'apply', node?: string): void {
    for (const [key, count] of this.#count()) this.#samples.set(key, [{ atMs: this.#now(), count }]);
    if (action === 'lose') this.#lost = node;
    else this.#drained = node;
    const record = (): void => this.#record();
    const handler = { onAdd: record, onUpdate: record, onDelete: record };
    this.#pods.addHandler(handler);
    this.#slices.addHandler(handler);
    this.#pods.addHandler({
      onUpdate: (_, pod) => {
        if (conditionOf(pod, 'DisruptionTarget')?.reason === 'PreemptionByScheduler')
          this.#preempted.add(keyOf('Pod', pod.metadata));
      },
    });
  }

  /** Returns the reasons to expect more changes. */
  unsettled(): string[] {
    const moving = this.#pods.store.list().filter((pod) => !this.#isAtRest(pod));
    const reasons = moving.map((pod) => keyOf('Pod', pod.metadata));
    return this.#now() - this.#changedMs < quietMs ? [...reasons, 'a recent change'] : reasons;
  }

  /** Returns the truth of a settled cluster. It creates a Job from each CronJob. */
  async finish(): Promise<Truth> {
    const fates = this.#fates();
    const preempted = [...this.#preempted];
    const blockers = await this.#blockers();
    for (const cronJob of this.#cronJobs)
      fates.set(keyOf('CronJob', cronJob.metadata), fateOfCronJob(await this.#canRun(cronJob)));
    return { fates, preempted, blockers };
  }

  /** Returns the truth of a cluster that has lost its API, from the uids of the pods whose containers still run. */
  finishWithoutApi(running: ReadonlySet<string>): Truth {
    this.#record(running);
    // Without an API, the test cannot try a Job.
    const assumed = new Map(this.#cronJobs.map(({ metadata }) => [keyOf('CronJob', metadata), fateOfCronJob(false)]));
    return { fates: this.#fates(), assumed, preempted: [...this.#preempted], blockers: [] };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  #record(running?: ReadonlySet<string>): void {
    this.#changedMs = this.#now();
    const counts = this.#count(running);
    for (const [key, samples] of this.#samples) {
      const count = counts.get(key) ?? 0;
      if (count !== samples.at(-1)!.count) samples.push({ atMs: this.#changedMs, count });
    }
  }

  #count(running?: ReadonlySet<string>): Map<string, number> {
    const counts = new Map<string, number>();
    const add = (key: string, node: string | undefined, uid: string): void => {
      if (node !== this.#lost && (running?.has(uid) ?? true)) counts.set(key, (counts.get(key) ?? 0) + 1);
    };
    for (const pod of this.#pods.store.list().filter(isServing))
      add(workloadOf(pod), pod.spec.nodeName, pod.metadata.uid!);
    for (const slice of this.#slices.store.list()) {
      for (const { conditions, nodeName, targetRef } of slice.endpoints ?? []) {
        if (conditions?.ready && targetRef) add(serviceOf(slice), nodeName, targetRef.uid!);
      }
    }
    return counts;
  }

  #fates(): Map<string, Fate> {
    const lostDaemons = this.#pods.store.list().filter((pod) => pod.spec.nodeName === this.#lost && isDaemon(pod));
    const excused = new Set(lostDaemons.map(workloadOf));
    return new Map([...this.#samples].map(([key, samples]) => [key, fateOf(samples, excused.has(key))]));
  }

  #isAtRest(pod: Pod): boolean {
    const { metadata, spec, status } = pod;
    if (status?.phase === 'Succeeded' || status?.phase === 'Failed') return true;
    if (!spec.nodeName) return isUnschedulable(pod);
    if (spec.nodeName !== this.#lost) return isServing(pod);
    const toleration = spec.tolerations?.find(({ key }) => !key || key === 'node.kubernetes.io/unreachable');
    const staysForever = toleration !== undefined && toleration.tolerationSeconds === undefined;
    return staysForever || metadata.deletionTimestamp !== undefined;
  }

  /** Asks the apiserver why it does not evict the pods that are left. */
  async #blockers(): Promise<string[]> {
    const left = this.#pods.store.list().filter(({ spec }) => spec.nodeName && spec.nodeName === this.#drained);
    const blockers = new Set<string>();
    for (const { metadata } of left.filter((pod) => !isDaemon(pod))) {
      const { name, namespace } = metadata;
      const eviction = {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name },
        deleteOptions: { dryRun: ['All'] },
      };
      try {
        await this.#client.resource(pods).createSubresource(name!, 'eviction', eviction, { namespace });
      } catch (error) {
        const budget = /The disruption budget (\S+) needs/.exec(inspect(error, { depth: 6 }))?.[1];
        if (budget === undefined) throw error;
        blockers.add(keyOf('PodDisruptionBudget', { namespace, name: budget }));
      }
    }
    return [...blockers];
  }

  async #canRun({ metadata: { name, namespace }, spec }: CronJob): Promise<boolean> {
    const job = await this.#client
      .resource(jobs)
      .create({ metadata: { generateName: `${name}-`, namespace: namespace! }, spec: spec.jobTemplate.spec! });
    const isDecided = (pod: Pod): boolean =>
      workloadOf(pod) === keyOf('Job', job.metadata) && (isServing(pod) || isUnschedulable(pod));
    return isServing(
      await eventually(
        `a Job of ${name} runs or finds no node`,
        () => this.#pods.store.list().find(isDecided) ?? false,
        startOfJobMs,
      ),
    );
  }
}

export function keyOf(
  kind: string,
  { namespace, name }: { namespace?: string | undefined; name?: string | undefined },
): string {
  return `${kind}/${namespace}/${name}`;
}

export function isServing(pod: Pod): boolean {
  return conditionOf(pod, 'Ready')?.status === 'True' && pod.metadata.deletionTimestamp === undefined;
}

function isUnschedulable(pod: Pod): boolean {
  return conditionOf(pod, 'PodScheduled')?.reason === 'Unschedulable' && !pod.status?.nominatedNodeName;
}

function isDaemon(pod: Pod): boolean {
  return workloadOf(pod).startsWith('DaemonSet/');
}

function conditionOf(pod: Pod, type: string): PodCondition | undefined {
  return pod.status?.conditions?.find((condition) => condition.type === type);
}

function workloadOf({ metadata }: Pod): string {
  const { namespace, labels, ownerReferences } = metadata;
  const owner = ownerReferences?.find(({ controller }) => controller);
  if (owner === undefined) return keyOf('Pod', metadata);
  const hash = labels?.['pod-template-hash'];
  if (hash === undefined) return keyOf(owner.kind, { namespace, name: owner.name });
  return keyOf('Deployment', { namespace, name: owner.name.replace(`-${hash}`, '') });
}

function serviceOf({ metadata: { namespace, labels } }: EndpointSlice): string {
  return keyOf('Service', { namespace, name: labels?.['kubernetes.io/service-name'] });
}
