// The symptoms of a damaged image look like those of a wrong command, so the status of a failing container names the damage.
import type { ContainerStatus, Pod, PodStatus } from '@wherry/api';
import { damagedImageMessage } from '@wherry/api/pod-logic';
import type { ImageService } from '../runtime/image-service.ts';

const maxKnownImages = 1_000;

/** Checks the images of failing containers. */
export class DamagedImages {
  readonly #service: Pick<ImageService, 'status' | 'isDamaged'>;
  /** The running checks and those of intact images, by image id. A damaged image can return intact with the same id. */
  readonly #checks = new Map<string, Promise<boolean>>();

  constructor(service: Pick<ImageService, 'status' | 'isDamaged'>) {
    this.#service = service;
  }

  /** Returns the names of the failing containers whose image is damaged. */
  async findContainers({ metadata, spec }: Pod, status: PodStatus): Promise<string[]> {
    if (metadata.deletionTimestamp !== undefined) return [];
    const statuses = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
    const failing = new Set(statuses.filter(isFailing).map(({ name }) => name));
    const found = [];
    for (const { name, image = '' } of [...(spec.initContainers ?? []), ...spec.containers])
      if (failing.has(name) && (await this.#isDamaged(image))) found.push(name);
    return found;
  }

  async #isDamaged(image: string): Promise<boolean> {
    const id = (await this.#service.status(image))?.id;
    if (id === undefined) return false;
    const check = this.#checks.get(id) ?? this.#service.isDamaged(id);
    if (this.#checks.size >= maxKnownImages) this.#checks.clear();
    this.#checks.set(id, check);
    let isIntact = false;
    try {
      isIntact = !(await check);
      return !isIntact;
    } finally {
      if (!isIntact) this.#checks.delete(id);
    }
  }
}

/** Names the damage in the messages of the given containers, as long as they fail. */
export function withImageDamage(status: PodStatus, containers: readonly string[]): PodStatus {
  if (containers.length === 0) return status;
  const copy = structuredClone(status);
  for (const one of [...(copy.initContainerStatuses ?? []), ...(copy.containerStatuses ?? [])]) {
    const state = one.state?.waiting ?? one.state?.terminated;
    if (state === undefined || !containers.includes(one.name) || !isFailing(one)) continue;
    if (state.message?.startsWith(damagedImageMessage)) continue;
    state.message = state.message ? `${damagedImageMessage}: ${state.message}` : damagedImageMessage;
  }
  return copy;
}

/** A reboot ends all containers with the code 255, which must not cause a check of all images. */
function isFailing({ state }: ContainerStatus): boolean {
  if (state?.terminated !== undefined) return ![0, 255].includes(state.terminated.exitCode);
  return /^(CrashLoopBackOff|RunContainerError|CreateContainer)/.test(state?.waiting?.reason ?? '');
}
