import { setTimeout as sleep } from 'node:timers/promises';
import { leases } from '@wherry/api';
import { isNotFound } from '@wherry/apimachinery';
import { formatDuration } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import type { KeyPair } from '@wherry/pki';
import { startClusterWith, createCredentials, applyManifests } from '@wherry/standalone/for-check-operator';
import { openMemoryStore } from '@wherry/store';
import { ClusterState, type Snapshot } from './cluster-state.ts';
import type { IsIgnored } from './fields.ts';
import type { Installation } from './installation.ts';
import { OperatorProcess, type Launch } from './operator-process.ts';
import { CheckInputError, type Settings } from './options.ts';
import { assignPorts, isListening } from './ports.ts';
import { performStep, type Step } from './scenario.ts';
import { maxRecorded, Traffic, type Write } from './traffic.ts';

/** The input of all runs of a check. */
export interface Setup extends Settings {
  readonly steps: readonly Step[];
  readonly installation: Installation;
  readonly isIgnored: IsIgnored;
  readonly webhookCa: string;
  readonly certificate: KeyPair;
  readonly signal: AbortSignal;
}

/** The operator has done something wrong. */
export class RunFailure extends Error {}
/** The run allows no conclusion about the operator. */
export class Undecided extends Error {}

interface Parts {
  readonly client: RestClient;
  readonly state: ClusterState;
  readonly traffic: Traffic;
  readonly launch: Launch & { readonly webhookPort: number };
  readonly resources: AsyncDisposableStack;
}

const tickMs = 20;
const maxExits = 5;
/** A wait that times out after so many changes of one object is no result of a slow machine. */
const maxSlowRewrites = 30;
/** The pause that lets the cluster's controllers finish, when nothing is expected from the operator. */
export const briefMs = 60;

/** Starts a cluster, and installs the operator's manifests. */
export async function startRun(setup: Setup): Promise<Run> {
  const { installation, isIgnored, certificate, signal } = setup;
  signal.throwIfAborted();
  await using resources = new AsyncDisposableStack();
  const storage = resources.use(await openMemoryStore());
  const state = resources.use(new ClusterState(storage, await storage.currentRevision(), isIgnored));
  const traffic = new Traffic(state.masks, isIgnored);
  const parts = { storage, credentials: await createCredentials() };
  const cluster = resources.use(await startClusterWith({ ...setup.cluster, apiserver: { faults: traffic } }, parts));
  resources.defer(() => traffic.faults.close());
  const launch = {
    ...(await assignPorts(setup)),
    certificate,
    kubeconfig: await cluster.kubeconfigFor(installation.user),
  };
  const webhooks = { url: `https://127.0.0.1:${launch.webhookPort}`, ca: setup.webhookCa };
  await applyManifests(cluster.client, installation.manifests, { webhooks, signal }).catch((error: Error) => {
    signal.throwIfAborted();
    throw new CheckInputError(error.message, { cause: error });
  });
  return new Run(setup, { client: cluster.client, state, traffic, launch, resources: resources.move() });
}

/** One cluster with one operator. Its waits also start the operator, as a kubelet would. */
export class Run implements AsyncDisposable {
  readonly setup: Setup;
  readonly state: ClusterState;
  readonly traffic: Traffic;
  /** The number of writes before the fault; undefined until the fault has happened. */
  faultAt: number | undefined;
  /** The number of changes, counted from `countFrom`, above which the operator's writes are endless. */
  maxChanges = 2_000;
  countFrom = 0;
  exits = 0;
  readonly #parts: Parts;
  #process: OperatorProcess | undefined;
  #killed: Promise<void> | undefined;
  #isReady = false;

  constructor(setup: Setup, parts: Parts) {
    this.setup = setup;
    this.state = parts.state;
    this.traffic = parts.traffic;
    this.#parts = parts;
  }

  get output(): string[] {
    return this.#process?.lastLines ?? [];
  }

  /** The writes since `countFrom` that have changed a compared field. */
  get changes(): Write[] {
    return this.traffic.writes.slice(this.countFrom).filter(({ revision = 0 }) => this.state.changes.has(revision));
  }

  get missingPermissions(): string | undefined {
    const denied = [...new Set(this.traffic.denied.values())].toSorted().slice(0, 20);
    return denied.length === 0 ? undefined : `the operator's roles do not allow it to ${denied.join(', or to ')}`;
  }

  snapshot(): Snapshot {
    return this.state.snapshot(new Set(this.traffic.writes.map(({ kind }) => kind)));
  }

  /** Kills the operator. The next wait starts it again. */
  kill(): void {
    this.#killed ??= this.#process?.kill();
  }

  /** Deletes and applies the objects of a step, and keeps the operator running meanwhile. */
  async perform(step: Step): Promise<void> {
    const { timeoutMs, signal } = this.setup;
    const ended = new AbortController();
    let isDone = false;
    const performed = performStep(this.#parts.client, step, timeoutMs / 2, AbortSignal.any([signal, ended.signal]))
      .catch((error: unknown) => error)
      .finally(() => {
        isDone = true;
      });
    await this.wait(() => isDone).finally(() => ended.abort());
    const error = await performed;
    // A failed call of a webhook can be the result of a slow machine.
    if (error instanceof Error) {
      throw this.faultAt === undefined ? new RunFailure(error.message) : new Undecided(error.message);
    }
  }

  /** Waits until the state has no problem after `quietMs` of idle time. @returns the problem that has stayed */
  async settle<T>(quietMs: number, findProblem: () => T | undefined, isOver?: () => boolean): Promise<T | undefined> {
    let problem: T | undefined;
    let checkedAt = -1;
    await this.wait((idleMs) => {
      if (isOver?.()) return true;
      if (idleMs < quietMs) return false;
      if (checkedAt !== this.state.revision) problem = findProblem();
      checkedAt = this.state.revision;
      return problem === undefined || idleMs >= this.setup.patienceMs;
    });
    return problem;
  }

  /**
   * Waits until the operator runs and `isDone` accepts the idle time since the last progress. The time in which the
   * operator or the checker works or waits for a core is not idle, so a busy machine only makes the wait longer.
   */
  async wait(isDone: (idleMs: number) => boolean): Promise<void> {
    const { timeoutMs, patienceMs, signal } = this.setup;
    let idleMs = 0;
    let lastProgress = '';
    const deadline = performance.now() + timeoutMs;
    while (performance.now() < deadline) {
      const operator = await this.#keepRunning();
      const before = performance.now();
      await sleep(tickMs, undefined, { signal });
      const isOnTime = performance.now() - before < 2 * tickMs;
      const obstacle = await this.#findStartObstacle();
      if (this.#killed || operator.exit) continue;
      const progress = `${this.state.changes.size} ${this.traffic.requests.size} ${obstacle}`;
      if (progress !== lastProgress) idleMs = 0;
      else if (isOnTime && this.traffic.pending.size === 0 && !operator.isWorking) idleMs += tickMs;
      lastProgress = progress;
      if (this.state.failure) throw new Undecided(this.state.failure);
      if (this.changes.length > this.maxChanges) throw this.#endlessWrites();
      if (this.traffic.writes.length >= maxRecorded) {
        throw new Undecided(`the operator sent ${maxRecorded} writes, and the checker records no more`);
      }
      if (obstacle === undefined && isDone(idleMs)) return;
      if (obstacle !== undefined && idleMs >= patienceMs) throw new RunFailure(obstacle);
    }
    const lastLabel = this.changes.at(-1)?.label;
    const rewrites = this.changes.filter(({ label }) => label === lastLabel);
    if (this.faultAt === undefined && rewrites.length >= maxSlowRewrites) throw this.#endlessWrites();
    throw new Undecided(`the operator or the machine was still busy after ${formatDuration(timeoutMs)}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using _resources = this.#parts.resources;
    await this.#process?.kill();
  }

  async #findStartObstacle(): Promise<string | undefined> {
    if (this.#isReady) return undefined;
    const { webhookPort } = this.#parts.launch;
    if (this.traffic.requests.size === 0) {
      return 'the operator did not connect to the cluster. It must read the variable KUBECONFIG, or get {kubeconfig} in an argument';
    }
    if (this.setup.installation.hasWebhooks && !(await isListening(webhookPort))) {
      return `the manifests have webhooks, but the operator does not listen on 127.0.0.1:${webhookPort}. Name its port with --webhook-port`;
    }
    this.#isReady = true;
    return undefined;
  }

  /** Returns the operator's process, and first starts a new one if the last has exited or was killed. */
  async #keepRunning(): Promise<OperatorProcess> {
    const old = this.#process;
    if (old !== undefined && old.exit === undefined && this.#killed === undefined) return old;
    await (this.#killed ?? old?.kill());
    if (old?.exit !== undefined) {
      if (this.faultAt === undefined) throw new RunFailure(`the operator exited ${old.exit}`);
      if (old.hasPortConflict) throw new Undecided('a port of the operator was in use. Try --parallel=1');
      this.exits++;
      if (this.exits === maxExits) {
        throw new RunFailure(`the operator exited ${maxExits} times, the last time ${old.exit}`);
      }
    }
    // The new process would otherwise wait until the Lease of the old leader has expired.
    for (const { name, namespace } of this.traffic.leases.values()) {
      await this.#parts.client
        .resource(leases)
        .delete(name, { namespace })
        .catch((error: unknown) => {
          if (!isNotFound(error)) throw error;
        });
    }
    this.traffic.requests.clear();
    this.#isReady = false;
    this.#killed = undefined;
    this.#process = new OperatorProcess(this.#parts.launch);
    await this.#process.started;
    return this.#process;
  }

  #endlessWrites(): RunFailure {
    const { verb, label, revision = 0 } = this.changes.at(-1)!;
    const [path] = this.state.changes.get(revision)!.paths;
    return new RunFailure(
      `the operator never stops writing. Its last write was "${verb} ${label}"${path ? `, which changed ${path}` : ''}`,
    );
  }
}
