import type { Container, LifecycleHandler, Pod } from '@wherry/api';
import { certificateWarning } from '@wherry/kubelet/certificate-core';
import {
  ContainerStartError,
  nextBackOff,
  toPendingSandbox,
  type Action,
  type BackOff,
  type ContainerStarter,
  type FieldContext,
  type HookTarget,
  type ImageLookup,
  type NodeSteps,
  type PendingSandbox,
  type PullResult,
  type WantedImage,
} from '@wherry/kubelet/pod-core';
import { configuredBehaviour } from '../runtime/behaviour.ts';
import { checkContainer, checkVolumes } from '../runtime/check-configuration.ts';
import { addressIn } from './families.ts';
import type { SimulatedHandle } from './pod-host.ts';
import type { PodRuntime } from '../runtime/pod-runtime.ts';
import { SimulatedImages } from './simulated-images.ts';

/** The steps of a pod that would touch the host on a real node. */
export class SimulatedSteps implements NodeSteps {
  /** A change of the pod or of a missing object ends each wait, so this time only keeps the event fresh. */
  readonly retryMs = 600_000;
  readonly images: SimulatedImages;
  /** Whether the pod was deleted, and its containers have ended. */
  isGone = false;
  readonly #worker: SimulatedHandle;

  constructor(worker: SimulatedHandle) {
    this.#worker = worker;
    this.images = new SimulatedImages(worker);
  }

  nextBackOff(before: BackOff | undefined, afterExitMs: number): BackOff {
    const { parts, host } = this.#worker;
    return nextBackOff(before, afterExitMs, parts.now(), host.firstBackOffMs);
  }

  createSandbox(pod: Pod): PendingSandbox {
    const { host, runtime } = this.#worker;
    const address = pod.spec.hostNetwork === true ? host.ip : host.allocateAddress();
    const ips = host.families.map((family) => addressIn(family, address));
    return toPendingSandbox(runtime.createSandbox(ips, this.#createPrograms(pod, ips)));
  }

  async lookUpImage(_: Pod, wanted: WantedImage): Promise<ImageLookup> {
    return this.images.lookUp(wanted);
  }

  pullImage(_: Pod, wanted: WantedImage): Promise<PullResult> {
    return this.images.pull(wanted);
  }

  prepareStarts(pod: Pod, sandbox: PendingSandbox): ContainerStarter {
    const { host, runtime } = this.#worker;
    return {
      waitForVolumes: async () => {
        this.#checkVolumes(pod);
        if (host.preset.checksDrivers) await this.#checkDrivers();
      },
      mayStart: async (container) => this.images.mayStart(container),
      createContainer: async (container, { attempt, round }) => {
        if (host.objects && !host.programs)
          checkContainer(pod, container, host.objects, this.#fields(await sandbox.ips));
        return runtime.createContainer(container, attempt, round);
      },
      holdFor: () => ({ reason: 'CreateContainerConfigError', delayMs: this.retryMs }),
    };
  }

  async runHook({ container, containerId: id }: HookTarget, handler: LifecycleHandler): Promise<void> {
    const { runtime, history, pod, behaviour } = this.#worker;
    // The time of a configured stop includes the preStop hook.
    const stopsNow = history.kills[id] && configuredBehaviour(pod, behaviour, container).stop;
    await Promise.all([runtime.programs?.get(id)?.runHook(handler), stopsNow && runtime.stopContainer(id, Infinity)]);
  }

  resizeContainer(_: Pod, { id, settings }: Action<'resizeContainer'>): Promise<void> {
    return this.#worker.runtime.updateContainerResources(id, settings);
  }

  async resizePod(): Promise<void> {
    this.#worker.history.resize.isPodStale = false;
  }

  async release(): Promise<void> {
    this.#worker.release();
  }

  async tearDown(): Promise<void> {
    this.isGone = true;
    this.#worker.release();
  }

  #checkVolumes(pod: Pod): void {
    const { host, runtime } = this.#worker;
    if (host.objects === undefined) return;
    const problem = checkVolumes(pod, host.objects) ?? runtime.programs?.checkClaims();
    // As on a real node, only the first start waits for certificates.
    const certificates = runtime.pod().containers.length === 0 ? host.objects.certificates?.() : undefined;
    if (problem === undefined && !certificates?.values().some((volume) => volume.problem)) return;
    const message = problem ?? (certificates && certificateWarning(certificates));
    if (message !== undefined) this.#worker.record({ type: 'Warning', reason: 'FailedMount', message });
    throw new ContainerStartError('ContainerCreating', 'a volume is not ready');
  }

  async #checkDrivers(): Promise<void> {
    const refusal = await this.#worker.runtime.programs?.checkDrivers();
    if (refusal === undefined) return;
    this.#worker.record(refusal);
    throw new ContainerStartError('ContainerCreating', refusal.message);
  }

  #createPrograms(pod: Pod, ips: readonly string[]): PodRuntime | undefined {
    const worker = this.#worker;
    const { programs, objects } = worker.host;
    if (programs === undefined || objects === undefined) return undefined;
    return programs.runtime.createPod(pod, this.#fields(ips), {
      node: programs.node,
      objects,
      configured: (container: Container) => configuredBehaviour(worker.pod, worker.behaviour, container),
      evict(message) {
        if (worker.history.failed === undefined) worker.evict({ message, graceSeconds: 1, isDisruption: false });
      },
      record: (event) => worker.record(event),
      wake: () => worker.wake(),
    });
  }

  #fields(podIps: readonly string[]): FieldContext {
    const { host, parts, pod } = this.#worker;
    const allocatable = host.node()?.status?.allocatable ?? {};
    return { podIps, hostIps: parts.hostIPs, nodeName: pod.spec.nodeName ?? '', allocatable };
  }
}
