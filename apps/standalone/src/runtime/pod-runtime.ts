import type { Container, LifecycleHandler, PersistentVolumeClaim, Pod } from '@wherry/api';
import type { Informer } from '@wherry/client';
import type { FieldContext, PodEvent, ProbeResults } from '@wherry/kubelet/pod-core';
import type { ContainerBehaviour } from './behaviour.ts';
import type { ConfigObjects } from './check-configuration.ts';
import type { SimulatedContainer } from './simulated-container.ts';

/** Runs the programs of simulated pods. It exists only with the option `programs`. */
export interface Runtime {
  readonly claims: Informer<PersistentVolumeClaim>;
  /** Resolves when pods can start. */
  waitForSync(signal: AbortSignal): Promise<void>;
  /** Creates the network and the volumes of a pod. */
  createPod(pod: Pod, fields: FieldContext, host: RuntimeHost): PodRuntime;
  /** Updates the files that come from a ConfigMap or Secret. */
  updateVolumes(namespace: string | undefined, name: string): void;
  /** Returns the behaviour that follows from the data file of an image, such as a failing pull. */
  behaviourOfImage(image: string, pullPolicy?: string): ContainerBehaviour;
}

export interface RuntimeHost {
  readonly node: { readonly name: string; readonly running: boolean };
  readonly objects: ConfigObjects;
  /**
   * Returns the behaviour that an annotation or a function has set for a container.
   * It has priority over the program.
   */
  configured(container: Container): ContainerBehaviour;
  record(event: PodEvent): void;
  /** Ends the pod, because it exceeds a limit for its files. */
  evict(message: string): void;
  /** Asks for a sync of the pod. */
  wake(): void;
}

export interface PodRuntime {
  /** Receives the current pod, and updates the files of its volumes. */
  update(pod: Pod): void;
  /** Returns the kubelet's message if a claim of the pod has no volume. */
  checkClaims(): string | undefined;
  /** Returns the kubelet's event if the pod needs a driver that no node of Wherry has. */
  checkDrivers(): Promise<PodEvent | undefined>;
  /** @throws {Error} with the kubelet's message if the variables or the user of the container are invalid */
  create(run: SimulatedContainer, container: Container): void;
  start(id: string): void;
  /** If a script has started since the last call, returns a promise for the moment at which it first waits or ends. */
  settle(): Promise<void> | undefined;
  get(id: string): ContainerProgram | undefined;
  /** Removes an ended container with its log. */
  remove(id: string): void;
  /** Ends all programs, and removes the network and the pod's own volumes. The logs stay. */
  release(): void;
}

/** The program in one run of a container. */
export interface ContainerProgram {
  /** The current usage, and the exit once it has happened. */
  readonly behaviour: ContainerBehaviour;
  readonly log: readonly LogLine[];
  /** Starts the probes, and returns their results. Undefined if the program is not simulated, or is certain to pass. */
  probe(): ProbeResults | undefined;
  keepReadinessOnly(): void;
  /** Rejects if the hook has failed while the container still runs. */
  runHook(handler: LifecycleHandler): Promise<void>;
  /** Sends the stop signal. */
  stop(): void;
  kill(): void;
}

export interface LogLine {
  /** Position in the whole log, whose oldest lines may be gone. */
  readonly number: number;
  readonly atMs: number;
  readonly stream: 'Stdout' | 'Stderr';
  /** One character for each byte, with the line break. */
  readonly bytes: string;
}

/** Thrown if the file of an image or a volume cannot be read. The message is complete. */
export class InputFileError extends Error {}

/** Returns the sentences about something that only a real cluster can do. */
export function notSimulated(what: string, consequence = ''): string {
  const advice = 'For real containers, start a cluster with "wherry up".';
  return [`Wherry does not simulate ${what}.`, consequence, advice].filter(Boolean).join(' ');
}
