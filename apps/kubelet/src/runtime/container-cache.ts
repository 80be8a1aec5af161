import { readOomKills } from '../cgroups/group-kill.ts';
import {
  type ObservedContainer,
  type ObservedPod,
  type ObservedSandbox,
  emptyObservedPod,
} from '../pod/state/observed-pod.ts';
import { sortPodIps } from '../pod/state/pod-addresses.ts';
import type {
  ContainerRuntime,
  RuntimeStatus,
  PodIdentity,
  SandboxStatus,
  ListedContainer,
} from './container-runtime.ts';
import { MissedOomKills } from './missed-oom-kills.ts';
import type { PodLogLinks } from './pod-logs.ts';
import { RuntimeError } from './runtime-error.ts';

/** Time for which relist() waits for the inspections of containers that are being started. */
const startPatienceMs = 30_000;

/** Provides the addresses of sandboxes in the pod network. */
export interface SandboxAddresses {
  /** The addresses of the node, which decide the order of a pod's. */
  readonly hostIPs: readonly string[];
  /** Returns the addresses of a sandbox; none if its network is not set up. */
  of(podUid: string, attempt: number): readonly string[];
}

/** Functions that are called when a container was found or removed, to add or remove the links to its log files. */
export type ContainerLogs = Pick<PodLogLinks, 'add' | 'remove'>;

/**
 * A cache with the state of all containers of this kubelet. A container is inspected again after each event
 * about it and after the kubelet changed it. relist() finds changes whose events were missed. `onChange` is called with
 * the uid of the pod after each change.
 */
export class ContainerCache {
  readonly #runtime: ContainerRuntime;
  readonly #addresses: SandboxAddresses;
  readonly #byId = new Map<string, RuntimeStatus>();
  readonly #byPod = new Map<string, Map<string, RuntimeStatus>>();
  readonly #onChange: (podUid: string) => void;
  readonly #logs: ContainerLogs | undefined;
  /**
   * Number of inspections that were started. It gives each inspection a number, so that an old result does not replace
   * a newer one.
   */
  #inspections = 0;
  /** Number of the newest inspection whose result is in the cache, by container id. */
  readonly #applied = new Map<string, number>();
  readonly #oomKills = new MissedOomKills(readOomKills);

  constructor(
    runtime: ContainerRuntime,
    addresses: SandboxAddresses,
    onChange: (podUid: string) => void,
    logs?: ContainerLogs,
  ) {
    this.#runtime = runtime;
    this.#addresses = addresses;
    this.#onChange = onChange;
    this.#logs = logs;
  }

  podUids(): string[] {
    return [...this.#byPod.keys()];
  }

  /** Returns the identity of a pod that has a sandbox or a container. */
  identityOf(podUid: string): PodIdentity | undefined {
    return this.#byPod.get(podUid)?.values().next().value?.pod;
  }

  /** Returns the cached state of the pod's sandboxes and containers. */
  pod(podUid: string): ObservedPod {
    const members = this.#byPod.get(podUid);
    if (members === undefined) return emptyObservedPod;
    const sandboxes: ObservedSandbox[] = [];
    const containers: ObservedContainer[] = [];
    for (const one of members.values()) {
      if (one.kind === 'container') containers.push(one.container);
      else sandboxes.push(this.#withNetwork(podUid, one.sandbox));
    }
    sandboxes.sort((a, b) => b.attempt - a.attempt);
    containers.sort((a, b) => b.attempt - a.attempt || b.createdAtMs - a.createdAtMs);
    return { sandboxes, containers };
  }

  #withNetwork(podUid: string, sandbox: SandboxStatus): ObservedSandbox {
    const { hostNetwork, ips: reported, ...rest } = sandbox;
    const found = hostNetwork ? [] : (reported ?? this.#addresses.of(podUid, sandbox.attempt));
    const ips = sortPodIps(found, this.#addresses.hostIPs);
    return { ...rest, ips, networkReady: sandbox.running && (hostNetwork || ips.length > 0) };
  }

  /** Lists all containers of this kubelet, and inspects those whose state has changed. */
  async relist(): Promise<void> {
    const listed = await this.#runtime.list();
    const ids = new Set(listed.map((one) => one.id));
    const refusals: RuntimeError[] = [];
    // One damaged container must not hide the changes of all others.
    const postpone = (error: unknown): void => {
      if (!(error instanceof RuntimeError)) throw error;
      refusals.push(error);
    };
    // A container that is missing from the list may be newer than the list. Only its inspection shows that it is gone.
    for (const id of new Set(this.#byId.keys()).difference(ids)) await this.refresh(id).catch(postpone);
    const starting: string[] = [];
    // Sandboxes are inspected first. If the kubelet learnt about an exited container first, it would restart the
    // container in a sandbox that has ended too.
    for (const one of listed.toSorted((a, b) => Number(b.isSandbox) - Number(a.isSandbox))) {
      if (isListedAs(this.#byId.get(one.id), one.state)) continue;
      if (one.state === 'created' && !one.isSandbox) starting.push(one.id);
      else await this.refresh(one.id).catch(postpone);
    }
    // Docker locks a container during its start, which hangs if the server of a volume goes away at that moment. The
    // next round repeats an inspection that fails after the wait.
    await waitAtMost(Promise.all(starting.map((id) => this.refresh(id).catch(postpone))), startPatienceMs);
    if (refusals[0] !== undefined) throw refusals[0];
  }

  /**
   * Returns the state of a pod after listing its containers in the runtime. This also finds containers that are not in
   * the cache, because the call that created them failed.
   */
  async readPod(podUid: string): Promise<ObservedPod> {
    for (const { id } of await this.#runtime.list(podUid)) if (!this.#byId.has(id)) await this.refresh(id);
    return this.pod(podUid);
  }

  /** Inspects one container, and reports a change to `onChange`. */
  async refresh(id: string): Promise<void> {
    const inspection = ++this.#inspections;
    const found = await this.#runtime.status(id);
    if (found === undefined) return this.#forget(id);
    // Under load, this response can arrive after the response to a later inspection, whose result is newer.
    if ((this.#applied.get(id) ?? 0) > inspection) return;
    this.#applied.set(id, inspection);
    const known = this.#byId.get(id);
    this.#put(id, this.#oomKills.complete(withKnownUser(found, known), known));
  }

  /** Removes a sandbox or container from the runtime and from the cache. */
  async remove(id: string): Promise<void> {
    if (this.#byId.get(id)?.kind === 'sandbox') await this.#runtime.removeSandbox(id);
    else await this.#runtime.removeContainer(id);
    this.#forget(id);
  }

  #forget(id: string): void {
    const known = this.#byId.get(id);
    if (known === undefined) return;
    this.#byId.delete(id);
    this.#applied.delete(id);
    this.#oomKills.forget(id);
    this.#logs?.remove(id);
    const members = this.#byPod.get(known.pod.uid);
    members?.delete(id);
    if (members?.size === 0) this.#byPod.delete(known.pod.uid);
    this.#onChange(known.pod.uid);
  }

  #put(id: string, found: RuntimeStatus): void {
    const before = this.#byId.get(id);
    this.#byId.set(id, found);
    if (found.kind === 'container') this.#logs?.add(found.pod, found.container);
    const members = this.#byPod.get(found.pod.uid) ?? new Map<string, RuntimeStatus>();
    members.set(id, found);
    this.#byPod.set(found.pod.uid, members);
    if (before === undefined || JSON.stringify(before) !== JSON.stringify(found)) this.#onChange(found.pod.uid);
  }
}

async function waitAtMost(task: Promise<unknown>, timeoutMs: number): Promise<void> {
  const late = Promise.withResolvers<void>();
  const timer = setTimeout(late.resolve, timeoutMs);
  await Promise.race([task, late.promise]).finally(() => clearTimeout(timer));
}

/** Keeps the user of a container, which the runtime reports only while the container runs. */
function withKnownUser(found: RuntimeStatus, known: RuntimeStatus | undefined): RuntimeStatus {
  if (found.kind !== 'container' || known?.kind !== 'container' || known.container.user === undefined) return found;
  return { ...found, container: { ...found.container, user: known.container.user } };
}

/** Returns whether the listed state matches the cached status. */
function isListedAs(known: RuntimeStatus | undefined, state: ListedContainer['state']): boolean {
  if (known === undefined) return false;
  if (known.kind === 'sandbox') return state === (known.sandbox.running ? 'running' : 'exited');
  return state === known.container.state || (state === 'created' && known.container.startError !== '');
}
