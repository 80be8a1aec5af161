import { isPodTerminal, pods, type Node, type Pod, type PodStatus } from '@wherry/api';
import { isAlreadyExists, isConflict, isNotFound } from '@wherry/apimachinery';
import { pause } from '@wherry/basics';
import { recordPodEvent } from '../events.ts';
import { fullName, isStaticPod, staticPodAnnotations } from '../pod/state/pod-properties.ts';
import { maxTimerMs } from '../timers.ts';
import type { KubeletComponents } from '../worker/kubelet-components.ts';
import type { PodManager } from '../worker/pod-manager.ts';
import type { PodWorker } from '../worker/pod-worker.ts';

/** Time between rounds that nothing requests. A failed request is repeated after it. */
const periodMs = 10_000;
/** Limits the rate of requests if something deletes mirror pods as fast as they are created. */
const minPauseMs = 200;

export function isMirrorPod({ metadata }: Pod): boolean {
  return metadata.annotations?.[staticPodAnnotations.mirror] !== undefined;
}

/**
 * Keeps one mirror pod in the API for each static pod, with the static pod's status. Nothing that happens to a mirror
 * pod affects the containers.
 */
export class MirrorPods {
  readonly #parts: KubeletComponents;
  readonly #manager: PodManager;
  /** The mirror pods of this node, by namespace and name. */
  readonly #mirrors = new Map<string, Pod>();
  /** The last failure for each name, so that it is reported once. */
  #failures = new Map<string, string>();
  #waker = new AbortController();

  constructor(parts: KubeletComponents, manager: PodManager) {
    this.#parts = parts;
    this.#manager = manager;
  }

  /** Called for each version of a mirror pod from the informer. */
  set(mirror: Pod): void {
    this.#mirrors.set(fullName(mirror), mirror);
    this.#parts.statuses.observe(mirror);
    this.changed();
  }

  remove(mirror: Pod): void {
    this.#mirrors.delete(fullName(mirror));
    this.#parts.statuses.forget(mirror.metadata.uid ?? '');
    this.changed();
  }

  /** Called when a static pod or its status has changed. */
  changed(): void {
    this.#waker.abort();
  }

  /** Call this after the pods of the node were listed. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#waker = new AbortController();
      await this.#reconcileAll(signal);
      await pause(minPauseMs, signal);
      const woken = AbortSignal.any([signal, this.#waker.signal]);
      const hasWork = this.#mirrors.size > 0 || this.#manager.workers.some(({ pod }) => isStaticPod(pod));
      await pause(hasWork ? periodMs : maxTimerMs, woken);
    }
  }

  async #reconcileAll(signal: AbortSignal): Promise<void> {
    const statics = this.#manager.workers.filter(({ pod }) => isStaticPod(pod));
    const workers = new Map(statics.map((worker) => [fullName(worker.pod), worker]));
    const failures = new Map<string, string>();
    for (const name of new Set([...workers.keys(), ...this.#mirrors.keys()])) {
      const worker = workers.get(name);
      try {
        await this.#reconcile(worker, this.#mirrors.get(name), signal);
      } catch (error) {
        if (signal.aborted) return;
        const { message } = error as Error;
        failures.set(name, message);
        if (this.#failures.get(name) === message) continue;
        const [namespace, pod] = name.split('/');
        this.#parts.log.warn({ pod, namespace, err: error }, 'mirror pod not written');
        if (worker !== undefined) recordPodEvent(this.#parts, worker.pod, 'Warning', 'FailedMirrorPod', message);
      }
    }
    this.#failures = failures;
  }

  async #reconcile(worker: PodWorker | undefined, mirror: Pod | undefined, signal: AbortSignal): Promise<void> {
    if (mirror === undefined) return worker === undefined ? undefined : this.#create(worker.pod, signal);
    if (worker === undefined || !represents(mirror, worker.pod, worker.reported)) return this.#delete(mirror, signal);
    const { reported } = worker;
    if (reported === undefined) return;
    // The start time outlives a restart of the kubelet, and admission may have given the mirror pod another class.
    const { startTime = reported.startTime, qosClass } = mirror.status ?? {};
    this.#parts.statuses.set(mirror, { ...reported, startTime, qosClass });
  }

  async #create(pod: Pod, signal: AbortSignal): Promise<void> {
    const node = this.#parts.node();
    if (node === undefined || pod.metadata.deletionTimestamp !== undefined) return;
    const api = this.#parts.client.resource(pods);
    try {
      await api.create(mirrorOf(pod, node), { signal });
    } catch (error) {
      // The informer may not have reported the mirror pod of the last round yet.
      const { name, namespace } = pod.metadata;
      if (!isAlreadyExists(error) || !isMirrorPod(await api.get(name, { namespace, signal }))) throw error;
    }
  }

  async #delete(mirror: Pod, signal: AbortSignal): Promise<void> {
    const { name, namespace, uid, deletionGracePeriodSeconds, finalizers = [] } = mirror.metadata;
    if (deletionGracePeriodSeconds === 0 && finalizers.length > 0) return;
    const options = { namespace, gracePeriodSeconds: 0, preconditions: { uid }, signal };
    try {
      await this.#parts.client.resource(pods).delete(name, options);
    } catch (error) {
      if (!isNotFound(error) && !isConflict(error)) throw error;
    }
  }
}

function represents(mirror: Pod, pod: Pod, status: PodStatus | undefined): boolean {
  const { annotations, deletionTimestamp } = mirror.metadata;
  if (deletionTimestamp !== undefined || annotations?.[staticPodAnnotations.mirror] !== pod.metadata.uid) return false;
  // A pod of the API never leaves the phases Failed and Succeeded, but a static pod runs again after a reboot.
  return !isPodTerminal(mirror) || status === undefined || isPodTerminal({ ...pod, status });
}

function mirrorOf({ metadata, spec }: Pod, node: Node): Pod {
  const { name, namespace, labels, uid = '' } = metadata;
  const annotations = { ...metadata.annotations, [staticPodAnnotations.mirror]: uid };
  const owner = { apiVersion: 'v1', kind: 'Node', name: node.metadata.name, uid: node.metadata.uid ?? '' };
  return {
    metadata: { name, namespace, labels, annotations, ownerReferences: [{ ...owner, controller: true }] },
    spec,
  };
}
