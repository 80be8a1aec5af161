import {
  isPodReady,
  podDisruptionBudgets,
  pods,
  type PersistentVolume,
  type Pod,
  type PodDisruptionBudget,
} from '@wherry/api';
import { isConflict, isNotFound, isTooManyRequests, matchesLabelSelector } from '@wherry/apimachinery';
import { poll } from '@wherry/basics';
import type { ResourceClient, RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { usersOf } from './cluster-objects.ts';

const budgetTimeoutMs = 3_600_000;
const stopMarginMs = 120_000;
const startTimeoutMs = 300_000;

export interface EvictionOptions {
  /** Undefined for the period of each pod. */
  readonly gracePeriodSeconds?: number | undefined;
  /** Whether pods are deleted, whatever their disruption budgets allow. */
  readonly ignoresBudgets?: boolean;
}

/** The pods of some volumes of one namespace. */
export class VolumeUsers {
  readonly #api: ResourceClient<Pod>;
  readonly #budgets: ResourceClient<PodDisruptionBudget>;
  readonly #volumes: readonly PersistentVolume[];
  readonly #options: EvictionOptions;
  readonly #signal: AbortSignal;

  constructor(client: RestClient, volumes: readonly PersistentVolume[], options: EvictionOptions, signal: AbortSignal) {
    this.#api = client.resource(pods);
    this.#budgets = client.resource(podDisruptionBudgets);
    this.#volumes = volumes;
    this.#options = options;
    this.#signal = signal;
  }

  async list(): Promise<Pod[]> {
    const namespace = this.#volumes[0]?.spec.claimRef?.namespace;
    return usersOf((await this.#api.list({ namespace, signal: this.#signal })).items, this.#volumes);
  }

  /** Returns the name of a pod whose disruption budget forbids its eviction now. */
  async findProtected(): Promise<string | undefined> {
    const running = await this.#scheduled();
    for (const pod of running) if (!(await this.#evict(pod, true))) return pod.metadata.name;
    // A dry run counts only its own pod, but all pods must be away at once.
    const ready = running.filter((pod) => isPodReady(pod) && pod.metadata.deletionTimestamp === undefined);
    if (ready.length < 2 || this.#options.ignoresBudgets) return undefined;
    const budgets = await this.#budgets.list({ namespace: ready[0]?.metadata.namespace, signal: this.#signal });
    for (const { spec, status } of budgets.items) {
      const selected = ready.filter(({ metadata }) => matchesLabelSelector(spec?.selector, metadata.labels));
      if (selected.length > (status?.disruptionsAllowed ?? 0)) return selected[0]?.metadata.name;
    }
    return undefined;
  }

  async waitForBudgets(): Promise<void> {
    const patience = { timeoutMs: budgetTimeoutMs, intervalMs: 2_000, signal: this.#signal };
    if (!(await poll(async () => (await this.findProtected()) === undefined, patience)))
      throw new CliError('a disruption budget has allowed no eviction for an hour');
  }

  /** Evicts the pods, and waits until they have ended. Returns their names. The volumes must be held already. */
  async stop(): Promise<string> {
    const running = await this.#scheduled();
    for (const pod of running) {
      // Waiting would not help, because the successors of the evicted pods cannot start.
      if (!(await this.#evict(pod, false)))
        throw new CliError(`all pods of a volume must stop, but a disruption budget protects ${pod.metadata.name}`);
    }
    const uids = running.map(({ metadata }) => metadata.uid);
    const names = running.map(({ metadata }) => metadata.name).join(', ');
    const periods = running.map(
      ({ spec }) => this.#options.gracePeriodSeconds ?? spec.terminationGracePeriodSeconds ?? 0,
    );
    const patience = {
      timeoutMs: Math.max(0, ...periods) * 1000 + stopMarginMs,
      intervalMs: 200,
      signal: this.#signal,
    };
    if (!(await poll(async () => (await this.list()).every(({ metadata }) => !uids.includes(metadata.uid)), patience)))
      throw new CliError(`these pods have not all stopped: ${names}`);
    return names;
  }

  /** Deletes the pods that a scheduler has sent to the old node before it knew of the move. They could never start. */
  async deleteStranded(target: string): Promise<void> {
    for (const pod of await this.#scheduled()) {
      const { name, namespace, uid } = pod.metadata;
      if (pod.spec.nodeName === target || pod.status?.phase !== 'Pending') continue;
      await this.#api.delete(name, { namespace, preconditions: { uid } }).catch(ignoreGone);
    }
  }

  /** Waits until one of the pods is ready, or all have finished. Returns the name of a pod that is late. */
  async waitForStart(): Promise<string | undefined> {
    const findLate = async (): Promise<string | undefined> => {
      const users = await this.list();
      return users.some(isPodReady) ? undefined : users[0]?.metadata.name;
    };
    const patience = { timeoutMs: startTimeoutMs, intervalMs: 200, signal: this.#signal };
    return (await poll(async () => (await findLate()) === undefined, patience)) ? undefined : findLate();
  }

  async #scheduled(): Promise<Pod[]> {
    return (await this.list()).filter(({ spec }) => spec.nodeName);
  }

  /** Returns false if a disruption budget forbids the eviction. */
  async #evict({ metadata: { name, namespace, uid } }: Pod, dryRun: boolean): Promise<boolean> {
    const deleteOptions = { preconditions: { uid }, gracePeriodSeconds: this.#options.gracePeriodSeconds };
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace }, deleteOptions };
    const options = { namespace, dryRun, signal: this.#signal };
    try {
      if (this.#options.ignoresBudgets) await this.#api.delete(name, { ...deleteOptions, ...options });
      else await this.#api.createSubresource(name, 'eviction', eviction, options);
    } catch (error) {
      if (isTooManyRequests(error)) return false;
      ignoreGone(error);
    }
    return true;
  }
}

/** A conflict means that another pod has the name now. */
function ignoreGone(error: unknown): void {
  if (!isNotFound(error) && !isConflict(error)) throw error;
}
