import type { Pod } from '@wherry/api';
import { keyOf } from '@wherry/client';
import {
  CertificateSources,
  certificateWarning,
  withEarlierFiles,
  type CertificateOptions,
  type CertificatesByVolume,
} from '@wherry/kubelet/certificate-core';
import { recordPodEvent } from '@wherry/kubelet/pod-core';

interface PodFiles {
  readonly pod: Pod;
  readonly volumes: CertificatesByVolume;
  /** Whether the pod ran before a restart of the cluster, and its lost files are about to return. */
  readonly isRestoring: boolean;
}

const none: CertificatesByVolume = new Map();

/** Keeps the certificates and trust bundles of simulated pods, in place of the tmpfs of a real node. */
export class SimulatedCertificates {
  readonly #options: Omit<CertificateOptions, 'changed'>;
  readonly #sources: CertificateSources;
  readonly #pods = new Map<string, PodFiles>();

  /** @param changed called with the key of a pod that needs update() */
  constructor(options: Omit<CertificateOptions, 'changed'>, changed: (key: string) => void) {
    this.#options = options;
    this.#sources = new CertificateSources({
      ...options,
      changed: (uid) => {
        const found = this.#pods.get(uid);
        if (found !== undefined) changed(keyOf(found.pod));
      },
    });
  }

  run(signal: AbortSignal): Promise<void> {
    return this.#sources.run(signal);
  }

  get(uid: string): CertificatesByVolume {
    return this.#pods.get(uid)?.volumes ?? none;
  }

  isRestoring(uid: string): boolean {
    return this.#pods.get(uid)?.isRestoring ?? false;
  }

  /** Reads the current files of a pod. The problem of a running pod becomes an event. */
  update(pod: Pod): void {
    const current = this.#sources.read(pod);
    if (current.size === 0) return;
    const { uid = '' } = pod.metadata;
    const before = this.get(uid);
    const volumes = new Map(current);
    for (const [name, volume] of current) {
      const earlier = (path: string): string | undefined => before.get(name)?.files.get(path);
      volumes.set(name, withEarlierFiles(volume, earlier));
    }
    const isRunning = pod.status?.phase === 'Running';
    const wasRestoring = this.#pods.get(uid)?.isRestoring ?? isRunning;
    const isRestoring = wasRestoring && volumes.values().some(({ problem }) => problem?.isEarly);
    this.#pods.set(uid, { pod, volumes, isRestoring });
    const warning = certificateWarning(volumes);
    if (isRunning && warning !== undefined && warning !== certificateWarning(before))
      recordPodEvent(this.#options, pod, 'Warning', 'FailedMount', warning);
  }

  /** Ends the requests of a node that has stopped. Its pods keep their files. */
  pause(nodeName: string): void {
    for (const [uid, { pod }] of this.#pods) if (pod.spec.nodeName === nodeName) this.#sources.forget(uid);
  }

  forget(uid: string): void {
    this.#pods.delete(uid);
    this.#sources.forget(uid);
  }
}
