import type { CriListedSandbox } from '@wherry/grpc/cri';
import { containerLabels } from '../labels.ts';

/** The number of user and group ids in the user namespace of a pod. */
export const idsPerPod = 65_536;
/** The ranges begin above those that useradd assigns in /etc/subuid, and end below 2^31. */
const firstId = 2 ** 30;
const maxRanges = 2 ** 30 / idsPerPod;

/**
 * Assigns the ids of the host to which the user namespace of a pod is mapped. The annotations of the sandboxes are the
 * only record, so kubelets that share a runtime see the ranges of each other. Files do not depend on the range, because
 * volumes are mounted with the same mapping.
 */
export class UserRanges {
  readonly #listSandboxes: () => Promise<readonly CriListedSandbox[]>;
  /** The ranges of sandboxes that are being created. */
  readonly #reserved = new Set<number>();

  constructor(listSandboxes: () => Promise<readonly CriListedSandbox[]>) {
    this.#listSandboxes = listSandboxes;
  }

  /** Reserves a range that no other pod has. Dispose of the result when the sandbox exists. */
  async reserve(podUid: string): Promise<{ readonly firstHostId: number } & Disposable> {
    // A reservation can end during the list, which may then lack its sandbox.
    const before = [...this.#reserved];
    const others = (await this.#listSandboxes()).filter(({ metadata }) => metadata?.uid !== podUid);
    const recorded = others.map(({ annotations }) => Number(annotations[containerLabels.firstHostId]));
    const taken = new Set([...before, ...this.#reserved, ...recorded]);
    // The search begins at a random range, so that two kubelets hardly ever choose the same one at the same time.
    const start = Math.floor(Math.random() * maxRanges);
    for (let index = 0; index < maxRanges; index++) {
      const firstHostId = firstId + ((start + index) % maxRanges) * idsPerPod;
      if (taken.has(firstHostId)) continue;
      this.#reserved.add(firstHostId);
      return { firstHostId, [Symbol.dispose]: () => void this.#reserved.delete(firstHostId) };
    }
    throw new Error('could not find an empty slot to allocate a user namespace');
  }
}
