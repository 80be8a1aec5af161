import type Docker from 'dockerode';
import type { ContainerInfo, ContainerInspectInfo } from 'dockerode';
import type { LinuxContainerUser } from '@wherry/api';
import type { PodLogLinks } from './pod-logs.ts';
import type { ObservedContainer, ObservedPod, ObservedSandbox } from '../pod/state/observed-pod.ts';
import { emptyObservedPod } from '../pod/state/observed-pod.ts';
import { engineStatusCode } from './docker/engine/engine-error.ts';
import { containerLabels, ownerFilter, type ContainerOwner } from './docker/settings/labels.ts';
import { parseInspection, type InspectedContainer, type InspectedLabels } from './docker/inspected-container.ts';
import { readProcessUser } from './docker/process-user.ts';
import { terminationMessage } from './docker/termination-message.ts';

/** Provides the addresses of sandboxes in the pod network, which Docker does not manage. */
export interface SandboxAddresses {
  /** Returns the address of a sandbox, or undefined if its network is not set up. */
  address(podUid: string, attempt: number): string | undefined;
}

/** Functions that are called when a container was found or removed, to add or remove the links to its log files. */
export type ContainerLogs = Pick<PodLogLinks, 'add' | 'remove'>;

/**
 * A cache with the state of all containers of this kubelet. A container is inspected again after each Docker event
 * about it and after the kubelet changed it. relist() finds changes whose events were missed. `onChange` is called with
 * the uid of the pod after each change.
 */
export class ContainerCache {
  readonly #docker: Docker;
  readonly #owner: ContainerOwner;
  readonly #addresses: SandboxAddresses;
  readonly #byId = new Map<string, InspectedContainer>();
  readonly #byPod = new Map<string, Map<string, InspectedContainer>>();
  readonly #onChange: (podUid: string) => void;
  readonly #logs: ContainerLogs | undefined;
  /**
   * Number of inspections that were started. It gives each inspection a number, so that an old result does not replace
   * a newer one.
   */
  #inspections = 0;
  /** Number of the newest inspection whose result is in the cache, by container id. */
  readonly #applied = new Map<string, number>();

  constructor(
    docker: Docker,
    owner: ContainerOwner,
    addresses: SandboxAddresses,
    onChange: (podUid: string) => void,
    logs?: ContainerLogs,
  ) {
    this.#docker = docker;
    this.#owner = owner;
    this.#addresses = addresses;
    this.#onChange = onChange;
    this.#logs = logs;
  }

  podUids(): string[] {
    return [...this.#byPod.keys()];
  }

  /**
   * Returns the labels of one of the pod's containers. If the pod was deleted from the API, they are the only
   * information about it.
   */
  labelsOf(podUid: string): InspectedLabels | undefined {
    return this.#byPod.get(podUid)?.values().next().value?.labels;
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

  #withNetwork(podUid: string, sandbox: Extract<InspectedContainer, { kind: 'sandbox' }>['sandbox']): ObservedSandbox {
    const { hostNetwork, ...rest } = sandbox;
    const address = hostNetwork ? '' : this.#addresses.address(podUid, sandbox.attempt);
    return { ...rest, ip: address ?? '', networkReady: sandbox.running && address !== undefined };
  }

  /** Lists all containers of this kubelet, and inspects those whose state has changed. */
  async relist(): Promise<void> {
    const listed = await this.#docker.listContainers({ all: true, filters: { label: ownerFilter(this.#owner) } });
    const ids = new Set(listed.map((one) => one.Id));
    // A container that is missing from the list may be newer than the list. Only its inspection shows that it is gone.
    for (const id of new Set(this.#byId.keys()).difference(ids)) await this.refresh(id);
    // Sandboxes are inspected first. If the kubelet learnt about an exited container first, it would restart the
    // container in a sandbox that has ended too.
    const isSandbox = (one: ContainerInfo): boolean => one.Labels[containerLabels.type] === 'podsandbox';
    for (const one of listed.toSorted((a, b) => Number(isSandbox(b)) - Number(isSandbox(a)))) {
      if (stateWord(this.#byId.get(one.Id)) !== one.State) await this.refresh(one.Id);
    }
  }

  /**
   * Returns the state of a pod after listing its containers in Docker. This also finds containers that are not in the
   * cache, because the call that created them failed.
   */
  async readPod(podUid: string): Promise<ObservedPod> {
    const label = [...ownerFilter(this.#owner), `${containerLabels.podUid}=${podUid}`];
    const listed = await this.#docker.listContainers({ all: true, filters: { label } });
    for (const { Id: id } of listed) if (!this.#byId.has(id)) await this.refresh(id);
    return this.pod(podUid);
  }

  /** Inspects one container, and reports a change to `onChange`. */
  async refresh(id: string): Promise<void> {
    const inspection = ++this.#inspections;
    try {
      const info = await this.#docker.getContainer(id).inspect();
      const ended = !info.State.Running && Date.parse(info.State.StartedAt) > 0;
      const message = ended ? await terminationMessage(this.#docker, info) : '';
      const user = await this.#userOf(info);
      // Under load, this response can arrive after the response to a later inspection, whose result is newer.
      if ((this.#applied.get(id) ?? 0) > inspection) return;
      const found = parseInspection(info, message, user);
      if (found === undefined) return;
      this.#applied.set(id, inspection);
      this.#put(id, found);
    } catch (error) {
      if (engineStatusCode(error) !== 404) throw error;
      this.forget(id);
    }
  }

  /** Returns the user of a container's first process. It never changes, so it is read only once. */
  async #userOf({
    Id: id,
    State: state,
    Config: config,
  }: ContainerInspectInfo): Promise<LinuxContainerUser | undefined> {
    const known = this.#byId.get(id);
    if (known?.kind === 'container' && known.container.user !== undefined) return known.container.user;
    const isRunning = state.Running && config.Labels[containerLabels.type] !== 'podsandbox';
    return isRunning ? readProcessUser(state.Pid) : undefined;
  }

  forget(id: string): void {
    const known = this.#byId.get(id);
    if (known === undefined) return;
    this.#byId.delete(id);
    this.#applied.delete(id);
    this.#logs?.remove(id);
    const members = this.#byPod.get(known.podUid);
    members?.delete(id);
    if (members?.size === 0) this.#byPod.delete(known.podUid);
    this.#onChange(known.podUid);
  }

  #put(id: string, found: InspectedContainer): void {
    const before = this.#byId.get(id);
    this.#byId.set(id, found);
    if (found.kind === 'container')
      this.#logs?.add({ id, labels: found.labels, logPath: found.container.logPath ?? '' });
    const members = this.#byPod.get(found.podUid) ?? new Map<string, InspectedContainer>();
    members.set(id, found);
    this.#byPod.set(found.podUid, members);
    if (before === undefined || JSON.stringify(before) !== JSON.stringify(found)) this.#onChange(found.podUid);
  }
}

/** Returns the state of a cached container in the terms of Docker's container list, such as `running`. */
function stateWord(known: InspectedContainer | undefined): string | undefined {
  if (known === undefined) return undefined;
  if (known.kind === 'container') return known.container.startError === '' ? known.container.state : 'created';
  return known.sandbox.running ? 'running' : 'exited';
}
