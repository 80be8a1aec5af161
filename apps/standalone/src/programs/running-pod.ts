import type { Container, Pod } from '@wherry/api';
import { deepEqual } from '@wherry/apimachinery';
import type { FieldContext } from '@wherry/kubelet/pod-core';
import { Sandbox } from '../network/sandbox.ts';
import type { PodRuntime, RuntimeHost } from '../nodes/pod-runtime.ts';
import type { SimulatedContainer } from '../nodes/simulated-container.ts';
import { ContainerMachine } from './container-machine.ts';
import { ContainerRun } from './container-run.ts';
import { setUpContainer, type PodParts, type SharedParts } from './container-setup.ts';
import { PodVolumes } from './pod-volumes.ts';

/** The network, the volumes and the containers of one pod. */
export class RunningPod implements PodRuntime, PodParts {
  readonly shared: SharedParts;
  readonly fields: FieldContext;
  readonly host: RuntimeHost;
  readonly sandbox: Sandbox;
  readonly volumes: PodVolumes;
  pod: Pod;
  readonly #runs = new Map<string, ContainerRun>();
  #hasNewScript = false;
  #onRelease: (() => void) | undefined;

  constructor({ pod, fields, host, shared }: Omit<PodParts, 'sandbox' | 'volumes'>, onRelease: () => void) {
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

  start(started: SimulatedContainer, container: Container): string | undefined {
    this.volumes.warnOfSizeLimits();
    try {
      const machine = new ContainerMachine(this, container, setUpContainer(this, container));
      const run = new ContainerRun(started, machine);
      this.#runs.set(started.id, run);
      run.start();
      this.#hasNewScript ||= run.machine.hasProcesses;
      return undefined;
    } catch (error) {
      this.remove(started.id);
      return (error as Error).message;
    }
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

  release(): void {
    for (const run of this.running) run.kill();
    this.shared.network.remove(this.sandbox);
    this.volumes.release();
    // After a second call, another pod may have the same name.
    this.#onRelease?.();
    this.#onRelease = undefined;
  }
}
