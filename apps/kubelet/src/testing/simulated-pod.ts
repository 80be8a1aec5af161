import type { Container, ContainerStatus, Pod, PodSpec } from '@wherry/api';
import { createResourceSettings } from '../pod/settings/resource-settings.ts';
import type { PodAction } from '../pod/plan/action.ts';
import { nextBackOff } from '../pod/state/back-off.ts';
import { findLastRuns } from '../pod/state/lost-containers.ts';
import type { ObservedContainer, ObservedPod, ObservedSandbox } from '../pod/state/observed-pod.ts';
import { planPod } from '../pod/plan/plan.ts';
import { forgetChangedContainers, newPodHistory } from '../pod/state/pod-history.ts';
import { allContainers, reportedStatus, specHash } from '../pod/state/pod-properties.ts';
import { computePodStatus } from '../pod/status/status.ts';

/** A pod whose plans are executed in memory, for tests of the planner and the status over many syncs. */
export class SimulatedPod {
  pod: Pod;
  nowMs = Date.parse('2026-01-01T00:00:00Z');
  history = newPodHistory(this.nowMs);
  /** All executed actions, in order. */
  readonly actions: PodAction[] = [];
  /** The pod after each computation of its status. */
  readonly reports: Pod[] = [];
  #sandboxes: ObservedSandbox[] = [];
  #containers: ObservedContainer[] = [];

  constructor(spec: PodSpec) {
    this.pod = { metadata: { name: 'p', namespace: 'default', uid: 'u' }, spec };
  }

  /** Names of the containers that were started, in order. */
  get starts(): string[] {
    return this.actions.flatMap((action) => (action.type === 'startContainer' ? action.name : []));
  }

  get observed(): ObservedPod {
    return { sandboxes: this.#sandboxes, containers: this.#containers };
  }

  status(name: string): ContainerStatus | undefined {
    return reportedStatus(this.pod, name);
  }

  /** Syncs the pod until its plan is empty. */
  settle(): this {
    for (let syncs = 0; syncs < 100; syncs += 1) if (this.sync().length === 0) return this;
    throw new Error('the plans do not end');
  }

  /** Reports the status and executes one plan, in the order of the pod's worker. */
  sync(): readonly PodAction[] {
    const { pod, observed, history, nowMs } = this;
    history.lastRuns = findLastRuns(pod, observed, history, nowMs);
    forgetChangedContainers(history, allContainers(pod));
    const { actions } = planPod(pod, observed, history, nowMs);
    this.pod = { ...pod, status: computePodStatus({ pod, observed, history, nowMs }, { hostIPs: ['192.0.2.1'] }) };
    this.reports.push(this.pod);
    for (const action of actions) this.#execute(action);
    return actions;
  }

  wait(seconds: number): this {
    this.nowMs += seconds * 1000;
    return this;
  }

  exit(name: string, exitCode: number, message = ''): this {
    this.nowMs += 10;
    const exit = { state: 'exited', exitCode, message, finishedAtMs: this.nowMs } as const;
    this.#containers = this.#containers.map((c) => (c.name === name && c.state === 'running' ? { ...c, ...exit } : c));
    return this;
  }

  /** Removes the newest instance of a container, as `docker rm -f` does. */
  remove(name: string): this {
    const newest = this.#containers.find((c) => c.name === name);
    this.#containers = this.#containers.filter((c) => c !== newest);
    return this;
  }

  removeSandboxes(): this {
    this.#sandboxes = [];
    return this;
  }

  /** Removes everything that does not run, as `docker container prune` does. */
  prune(): this {
    this.#sandboxes = this.#sandboxes.filter(({ running }) => running);
    this.#containers = this.#containers.filter(({ state }) => state === 'running');
    return this;
  }

  /** Removes all containers and sandboxes. */
  wipe(): this {
    this.#containers = [];
    return this.removeSandboxes();
  }

  restartKubelet(): this {
    this.history = newPodHistory(this.history.acceptedAtMs);
    return this.wait(2);
  }

  reboot(): this {
    for (const { name } of allContainers(this.pod)) this.exit(name, 255);
    this.#sandboxes = this.#sandboxes.map((sandbox) => ({ ...sandbox, running: false, networkReady: false }));
    return this.restartKubelet();
  }

  /** Changes an init or app container in the pod's spec. */
  change(name: string, fields: Partial<Container>): this {
    const changed = (container: Container) => (container.name === name ? { ...container, ...fields } : container);
    const { containers, initContainers } = this.pod.spec;
    const lists = { containers: containers.map(changed), initContainers: initContainers?.map(changed) };
    this.pod = { ...this.pod, spec: { ...this.pod.spec, ...lists } };
    return this;
  }

  #execute(action: PodAction): void {
    this.nowMs += 10;
    const id = `id-${this.actions.push(action)}`;
    switch (action.type) {
      case 'createSandbox': {
        const network = { ips: ['10.244.0.5'], networkReady: true };
        const sandbox = { id, attempt: action.attempt, running: true, pid: 1, createdAtMs: this.nowMs, ...network };
        this.#sandboxes = [sandbox, ...this.#sandboxes];
        break;
      }
      case 'startContainer':
        this.#start(id, action);
        break;
      case 'killContainer':
        this.history.kills[action.id] = { deadlineMs: this.nowMs, restart: action.restart };
        this.exit(action.name, 143);
        break;
      case 'resizeContainer':
        this.#containers = this.#containers.map((c) =>
          c.id === action.id ? { ...c, resources: { ...c.resources, ...action.settings } } : c,
        );
        break;
      case 'removeContainer':
      case 'stopSandbox':
        this.#sandboxes = this.#sandboxes.filter((sandbox) => sandbox.id !== action.id);
        this.#containers = this.#containers.filter((container) => container.id !== action.id);
        break;
      case 'release':
        this.history.released = true;
        this.removeSandboxes();
        break;
      case 'resizePod':
      case 'tearDown':
        throw new Error(`${action.type} is not simulated`);
    }
  }

  #start(id: string, { name, attempt, round, afterExitMs }: Extract<PodAction, { type: 'startContainer' }>): void {
    const { pod, history, nowMs } = this;
    const container = allContainers(pod).find((candidate) => candidate.name === name) ?? { name };
    if (afterExitMs !== undefined) history.restarts[name] = nextBackOff(history.restarts[name], afterExitMs, nowMs);
    const instance: ObservedContainer = {
      id,
      qualifiedId: `docker://${id}`,
      name,
      attempt,
      round,
      sandboxId: this.#sandboxes[0]?.id ?? '',
      state: 'running',
      pid: 2,
      createdAtMs: nowMs,
      startedAtMs: nowMs,
      finishedAtMs: 0,
      exitCode: 0,
      oomKilled: false,
      startError: '',
      message: '',
      image: container.image ?? '',
      imageId: 'docker://sha256:1',
      specHash: specHash(container),
      resources: createResourceSettings(pod, container),
    };
    this.#containers = [instance, ...this.#containers].sort((a, b) => b.attempt - a.attempt);
  }
}
