import type { Container, EphemeralContainer, Pod } from '@wherry/api';
import { deepEqual } from '@wherry/apimachinery';
import type { Timer } from '@wherry/client';
import { findExceededStorageLimit, hasStorageLimit } from '@wherry/kubelet/container-core';
import type { FieldContext, PodEvent } from '@wherry/kubelet/pod-core';
import type { Machine } from '@wherry/shell';
import { Sandbox } from '../network/sandbox.ts';
import { notSimulated, type PodRuntime, type RuntimeHost } from '../runtime/pod-runtime.ts';
import type { SimulatedContainer } from '../runtime/simulated-container.ts';
import { ContainerMachine } from './container-machine.ts';
import { ContainerRun } from './container-run.ts';
import { setUpContainer, type PodParts, type SharedParts } from './container-setup.ts';
import { findExternalStorage, findRefusal } from './fields/drivers.ts';
import { startPause } from './fields/pause.ts';
import { findUnsimulatedFields } from './fields/pod-fields.ts';
import { PodVolumes } from './pod-volumes.ts';

/** A kubelet measures the files of its pods this often. */
const storageCheckMs = 10_000;

/** The network, the volumes and the containers of one pod. */
export class RunningPod implements PodRuntime, PodParts {
  readonly shared: SharedParts;
  readonly fields: FieldContext;
  readonly host: RuntimeHost;
  readonly sandbox: Sandbox;
  readonly volumes: PodVolumes;
  pod: Pod;
  readonly #runs = new Map<string, ContainerRun>();
  #reportedFields: readonly string[] = [];
  #checkedSpec: Pod['spec'] | undefined;
  #pause: Machine | undefined;
  #storageCheck: Timer | undefined;
  #hasNewScript = false;
  #onRelease: (() => void) | undefined;

  constructor(
    { pod, fields, host, shared }: Pick<PodParts, 'pod' | 'fields' | 'host' | 'shared'>,
    onRelease: () => void,
  ) {
    this.pod = pod;
    this.fields = fields;
    this.host = host;
    this.shared = shared;
    this.#onRelease = onRelease;
    this.volumes = new PodVolumes(pod, fields, host, shared);
    this.sandbox = new Sandbox(this, fields.podIps);
    shared.network.add(this.sandbox);
  }

  get node(): RuntimeHost['node'] {
    return this.host.node;
  }

  get running(): ContainerRun[] {
    return [...this.#runs.values()].filter(({ machine }) => !machine.hasEnded);
  }

  /** A placeholder may listen on any port. Returns undefined if the answer depends on a program that runs. */
  isPortOpen(port: number): boolean | undefined {
    const answers = this.running.map(({ machine, isPlaceholder }) => {
      const { listen } = this.host.configured(machine.container);
      if (listen) return listen.includes(port);
      return isPlaceholder ? true : undefined;
    });
    if (answers.includes(true)) return true;
    return answers.includes(undefined) ? undefined : false;
  }

  update(pod: Pod): void {
    if (!deepEqual(pod.metadata.labels, this.pod.metadata.labels)) this.shared.network.forgetPolicies();
    this.pod = pod;
    this.volumes.update(pod);
  }

  checkClaims(): string | undefined {
    return this.volumes.checkClaims();
  }

  checkDrivers(): Promise<PodEvent | undefined> {
    return findRefusal(this.shared.client, this.pod, (volume) => this.volumes.persistentOf(volume));
  }

  create(run: SimulatedContainer, container: Container): void {
    this.volumes.warnOfSizeLimits();
    this.#reportFields();
    if (this.#runs.size === 0 && this.shared.preset.checksDrivers) this.#reportExternalStorage();
    const machine = new ContainerMachine(this, container, setUpContainer(this, container));
    this.#runs.set(run.id, new ContainerRun(run, machine));
  }

  start(id: string): void {
    const run = this.#runs.get(id)!;
    try {
      run.start();
      if (this.#sharesProcesses && run.machine.plainServer) run.machine.ensureProcesses();
      this.#hasNewScript ||= run.machine.hasProcesses;
    } catch (error) {
      run.failToStart((error as Error).message);
    }
  }

  neighbourOf({ targetContainerName: name }: EphemeralContainer): Machine | undefined {
    if (this.#sharesProcesses) {
      this.#pause ??= startPause(this.shared.clock, this.shared.network.viewFrom(this.sandbox));
      return this.#pause;
    }
    if (!name || !this.shared.preset.appliesPodFields) return undefined;
    const target = this.running.find(({ machine }) => machine.container.name === name);
    if (target && !target.isPlaceholder) return target.machine.ensureProcesses();
    this.#notice(`the processes of the container ${name}`, 'The debug container sees only its own.');
    return undefined;
  }

  noteWrite(): void {
    if (this.#storageCheck || !this.shared.preset.appliesPodFields || !hasStorageLimit(this.pod)) return;
    this.#storageCheck = this.shared.clock.after(storageCheckMs, () => this.#checkStorage());
  }

  settle(): Promise<void> | undefined {
    if (!this.#hasNewScript) return undefined;
    this.#hasNewScript = false;
    return this.shared.processor.settle();
  }

  get(id: string): ContainerRun | undefined {
    return this.#runs.get(id);
  }

  remove(id: string): void {
    this.#runs.get(id)?.kill();
    this.#runs.delete(id);
  }

  /** Ends all processes and timers, and keeps the volumes. */
  kill(): void {
    for (const run of this.running) run.kill();
    this.#pause?.killAll();
    this.#storageCheck?.cancel();
  }

  release(): void {
    this.kill();
    this.shared.network.remove(this.sandbox);
    this.volumes.release();
    // After a second call, another pod may have the same name.
    this.#onRelease?.();
    this.#onRelease = undefined;
  }

  get #sharesProcesses(): boolean {
    return this.shared.preset.appliesPodFields && this.pod.spec.shareProcessNamespace === true;
  }

  /** Reports each field once. An ephemeral container can bring further ones. */
  #reportFields(): void {
    if (!this.shared.preset.appliesPodFields || this.#checkedSpec === this.pod.spec) return;
    this.#checkedSpec = this.pod.spec;
    const fields = findUnsimulatedFields(this.pod.spec).filter((one) => !this.#reportedFields.includes(one));
    if (fields.length === 0) return;
    this.#reportedFields = [...this.#reportedFields, ...fields];
    const noun = fields.length === 1 ? 'field' : 'fields';
    this.#notice(`the ${noun} ${fields.join(', ')}`, 'On a real node, the pod may behave differently or not start.');
  }

  #reportExternalStorage(): void {
    for (const storage of findExternalStorage(this.pod, (volume) => this.volumes.persistentOf(volume))) {
      this.#notice(storage, 'The volume starts as an empty folder. On a real node, the pod may not start.');
    }
  }

  #notice(what: string, consequence: string): void {
    this.host.record({ type: 'Warning', reason: 'NotSimulated', message: notSimulated(what, consequence) });
  }

  #checkStorage(): void {
    const containers = this.running.map(({ machine }) => ({
      name: machine.container.name,
      rootfsBytes: machine.rootfsBytes,
      logBytes: 0,
      memoryBytes: 0,
    }));
    const usage = { pod: this.pod, containers, volumes: this.volumes.measureEmptyDirs(), processes: 0, inodes: 0 };
    const exceeded = findExceededStorageLimit(usage, false);
    // After an eviction the timer stays set, so that further writes do not repeat it.
    if (exceeded) this.host.evict(exceeded.message);
    else this.#storageCheck = undefined;
  }
}
