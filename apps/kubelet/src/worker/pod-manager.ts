import { isPodTerminal, nodes, type Node, type Pod, type PodToPrepare } from '@wherry/api';
import { recordPodEvent } from '../events.ts';
import type { DeviceUse } from '../plugins/devices/device-manager.ts';
import type { AdmissionRejection } from '../pod/admission/admission-rejection.ts';
import { admitPod, checkPodSize } from '../pod/admission/admit.ts';
import { compareWaitingResizes, grantResize, hasFreedResources } from '../pod/plan/resize.ts';
import { nodeShutdownReasons } from '../pod/state/pod-history.ts';
import { isEnding, isStaticPod, runningContainers } from '../pod/state/pod-properties.ts';
import type { KubeletComponents } from './kubelet-components.ts';
import { allocateDevices, refreshDevices } from './pod-devices.ts';
import { PodWorker } from './pod-worker.ts';
import { prepareArrival } from './prepare-arrival.ts';

/** Manages the pods of this node. It admits new pods, grants resizes, and runs one worker for each pod. */
export class PodManager {
  /** Functions that are called when a pod or its status may have changed. */
  readonly listeners = new Set<() => void>();
  readonly #parts: KubeletComponents;
  readonly #allowedSysctls: readonly string[];
  readonly #workers = new Map<string, PodWorker>();
  #synced = false;

  /** @param allowedSysctls names and prefixes in --allowed-unsafe-sysctls */
  constructor(parts: KubeletComponents, allowedSysctls: readonly string[]) {
    this.#parts = parts;
    this.#allowedSysctls = allowedSysctls;
  }

  get pods(): Pod[] {
    return this.workers.map((worker) => worker.pod);
  }

  /** The pods that use resources of this node, with the resources that were granted to them. */
  get activePods(): Pod[] {
    return this.workers.filter((worker) => this.#isActive(worker)).map((worker) => worker.granted);
  }

  get workers(): PodWorker[] {
    return [...this.#workers.values()];
  }

  find(namespace: string, name: string): PodWorker | undefined {
    for (const worker of this.#workers.values()) {
      if (worker.pod.metadata.name === name && worker.pod.metadata.namespace === namespace) return worker;
    }
    return undefined;
  }

  /** Called when a pod was bound to this node or has changed. */
  set(pod: Pod): void {
    const uid = pod.metadata.uid ?? '';
    const known = this.#workers.get(uid);
    if (known !== undefined) {
      const before = known.granted;
      if (known.pod.metadata.generation !== pod.metadata.generation) this.#resize(known, pod);
      known.update(pod);
      if (isPodTerminal(pod) || hasFreedResources(before, known.granted)) this.#retryResizes();
      return;
    }
    const worker = this.#begin(pod);
    const { sandboxes, containers } = this.#parts.containerCache.pod(uid);
    this.#parts.devices.recover(uid, containers, pod.status);
    const isNew = sandboxes.length + containers.length === 0 && pod.metadata.deletionTimestamp === undefined;
    const tooLarge = containers.length === 0 && !isPodTerminal(pod) ? checkPodSize(pod) : undefined;
    if (tooLarge !== undefined) worker.reject(tooLarge);
    else if (isNew && (pod.status?.phase ?? 'Pending') === 'Pending') this.#admit(worker, pod);
    else if (worker.history.allocation !== undefined) this.#resize(worker, pod);
    worker.update(pod);
  }

  remove(pod: Pod): void {
    this.#workers.get(pod.metadata.uid ?? '')?.remove(pod);
    this.#retryResizes();
  }

  wake(podUid: string): void {
    const known = this.#workers.get(podUid);
    if (known !== undefined) known.wake();
    else if (this.#synced) this.#removeOrphan(podUid);
  }

  /** Called when a ConfigMap, Secret or token has changed that the pod mounts or waits for. */
  refreshVolumes(podUid: string): void {
    this.#workers.get(podUid)?.refreshVolumes();
  }

  /** Lets a pod fail that cannot start on this node, unless one of its containers runs. */
  reject(podUid: string, rejection: AdmissionRejection): void {
    const worker = this.#workers.get(podUid);
    if (worker === undefined || isEnding(worker.pod, worker.history)) return;
    if (runningContainers(this.#parts.containerCache.pod(podUid)).length > 0) return;
    worker.reject(rejection);
    worker.wake();
  }

  /** Called when the devices of a plugin have changed. */
  refreshDevices(resource: string): void {
    for (const worker of this.#workers.values()) refreshDevices(worker, resource);
  }

  /** Reports whether a pod still needs its devices. Until all pods were listed, an unknown pod may need them. */
  deviceUseOf(podUid: string): DeviceUse {
    const worker = this.#workers.get(podUid);
    const isActive = worker === undefined ? !this.#synced : this.#isActive(worker);
    if (isActive && worker?.removed === false) return 'active';
    return isActive || runningContainers(this.#parts.containerCache.pod(podUid)).length > 0 ? 'ending' : 'ended';
  }

  /** Called after `wherry image load`. Containers that wait for an image look for it again. */
  retryImages(): void {
    for (const worker of this.#workers.values()) {
      const { holds } = worker.history;
      for (const [name, { reason }] of Object.entries(holds))
        if (reason === 'ErrImagePull' || reason === 'ErrImageNeverPull') delete holds[name];
      worker.wake();
    }
  }

  /**
   * Called after all pods of this node were listed for the first time. Removes the containers, addresses and volumes of
   * pods that no longer exist.
   */
  async synced(): Promise<void> {
    const { containerCache, volumes } = this.#parts;
    const withVolumes = await volumes.podUids();
    this.#synced = true;
    const withAddress = (this.#parts.network()?.holders() ?? []).map((holder) => holder.podUid);
    for (const uid of [...containerCache.podUids(), ...withAddress, ...withVolumes]) {
      if (!this.#workers.has(uid)) this.#removeOrphan(uid);
    }
  }

  #begin(pod: Pod): PodWorker {
    const uid = pod.metadata.uid ?? '';
    const onChange = (): void => this.listeners.forEach((listener) => listener());
    const worker = new PodWorker(this.#parts, pod, onChange, () => {
      this.#workers.delete(uid);
      onChange();
      this.#retryResizes();
      // Another container of the pod may have been found in the meantime. It must be removed too.
      if (this.#parts.containerCache.identityOf(uid) !== undefined) this.wake(uid);
    });
    this.#workers.set(uid, worker);
    return worker;
  }

  #admit(worker: PodWorker, pod: Pod): void {
    const refusal = this.#check(pod, this.#node());
    // The cached Node object may lack the latest labels, so the node is read again before the pod is rejected.
    if (refusal?.reason === 'NodeAffinity') worker.waitFor(this.#admitWithNewestNode(worker, pod));
    else if (refusal !== undefined) worker.reject(refusal);
    else if (this.#parts.devices.requestsOf(pod).length > 0) worker.waitFor(allocateDevices(worker, pod));
  }

  async #admitWithNewestNode(worker: PodWorker, pod: Pod): Promise<void> {
    const { client, nodeName, log } = this.#parts;
    const node = await client
      .resource(nodes)
      .get(nodeName)
      .catch((error: unknown) => {
        log.warn({ err: error }, 'node not read');
        return this.#node();
      });
    const refusal = this.#check(pod, node);
    if (refusal !== undefined) worker.reject(refusal);
    else await allocateDevices(worker, pod);
  }

  /** Gets ready for a pod that will follow its volume to this node. Rejects if the pod could not start here. */
  async prepareArrival(input: PodToPrepare, signal: AbortSignal): Promise<void> {
    const node = this.#parts.node();
    const refusal =
      node && this.#check({ ...input.pod, spec: { ...input.pod.spec, nodeName: node.metadata.name } }, node);
    if (refusal !== undefined) throw new Error(refusal.message);
    await prepareArrival(this.#parts, input, signal);
  }

  #check(pod: Pod, node: Node): AdmissionRejection | undefined {
    if (this.#parts.isShuttingDown()) {
      return { reason: nodeShutdownReasons.rejected, message: 'Pod was rejected as the node is shutting down.' };
    }
    const { appArmor, strictGroups } = this.#parts.runtime.info;
    const pressure = this.#parts.pressure();
    // A static pod must start without the Node object, and whichever pods of the API have started before it.
    const isStatic = isStaticPod(pod);
    return admitPod({
      pod: isStatic ? { ...pod, spec: { ...pod.spec, nodeSelector: undefined, affinity: undefined } } : pod,
      others: isStatic ? [] : this.#othersOf(pod),
      node: { ...node, status: { allocatable: this.#allocatableOf(node) } },
      appArmor,
      strictGroups,
      allowedSysctls: this.#allowedSysctls,
      pressure,
    });
  }

  /** Leaves out the resources of device plugins. Their numbers in the Node object can be outdated. */
  #allocatableOf({ status }: Node): Record<string, string> {
    const all = Object.entries(status?.allocatable ?? {});
    return Object.fromEntries(all.filter(([resource]) => !this.#parts.devices.provides(resource)));
  }

  /**
   * Returns the Node object of this node. Until it is registered, returns a substitute with the node's allocatable
   * resources.
   */
  #node(): Node {
    const { node, nodeName, allocatable } = this.#parts;
    return node() ?? { metadata: { name: nodeName }, spec: {}, status: { allocatable: { ...allocatable } } };
  }

  /**
   * Returns the other pods that use resources of this node, with the resources that were granted to them. A pod that was
   * deleted by force may still run. It does not count, because the scheduler gives its resources away at once.
   */
  #othersOf(pod: Pod): Pod[] {
    return this.workers
      .filter((worker) => worker.uid !== pod.metadata.uid && !worker.removed && this.#isActive(worker))
      .map((worker) => worker.granted);
  }

  #isActive({ uid, pod, history }: PodWorker): boolean {
    if (history.released || isPodTerminal(pod)) return false;
    const isRefused = history.failed !== undefined && this.#parts.containerCache.pod(uid).containers.length === 0;
    return !isRefused;
  }

  #resize(worker: PodWorker, pod: Pod): void {
    const event = grantResize(pod, worker, {
      observed: () => this.#parts.containerCache.pod(worker.uid),
      others: () => this.#othersOf(pod),
      allocatable: this.#allocatableOf(this.#node()),
    });
    if (event !== undefined) recordPodEvent(this.#parts, pod, event.type, event.reason, event.message);
  }

  /** Checks pending resizes again, after another pod has ended or shrunk. */
  #retryResizes(): void {
    const waiting = this.workers.filter(
      ({ removed, history }) => !removed && history.resize.pending?.reason === 'Deferred',
    );
    waiting.sort((a, b) => compareWaitingResizes(a.pod, b.pod));
    for (const worker of waiting) {
      this.#resize(worker, worker.pod);
      worker.wake();
    }
  }

  /**
   * Removes the containers, volumes and address of a pod that no longer exists in the API. Its name is only known from
   * its containers.
   */
  #removeOrphan(podUid: string): void {
    const { name = 'unknown', namespace = '', graceSeconds = 30 } = this.#parts.containerCache.identityOf(podUid) ?? {};
    const pod: Pod = {
      metadata: { name, namespace, uid: podUid },
      spec: { containers: [], terminationGracePeriodSeconds: graceSeconds },
    };
    this.#parts.log.info({ podUid, pod: pod.metadata.name }, 'removing orphaned pod');
    this.#begin(pod).remove(pod);
  }
}
