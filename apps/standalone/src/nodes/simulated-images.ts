import type { Container } from '@wherry/api';
import {
  isImageName,
  neverPullMessage,
  nextBackOff,
  pullErrorShownMs,
  pullPolicyOf,
  type BackOff,
  type PodEvent,
  type PodHistory,
} from '@wherry/kubelet/pod-core';
import type { ContainerBehaviour } from './behaviour.ts';

/** Nothing but a change of the pod can make an invalid image valid, and a change ends the wait. */
const refusedMs = 600_000;

/** The pulls of one pod, and the time that its containers need to start. */
export class SimulatedImages {
  readonly #history: PodHistory;
  readonly #firstBackOffMs: number;
  readonly #present: Set<string>;
  /** End of each pull that is under way, by container name. */
  readonly #untilMs = new Map<string, number>();
  readonly #backOffs = new Map<string, BackOff>();

  constructor(history: PodHistory, present: Iterable<string>, firstBackOffMs: number) {
    this.#history = history;
    this.#present = new Set(present);
    this.#firstBackOffMs = firstBackOffMs;
  }

  /** Ends the pulls that are due. @returns the times at which the others end */
  advance(nowMs: number): number[] {
    for (const [name, untilMs] of this.#untilMs) {
      if (untilMs > nowMs) continue;
      this.#untilMs.delete(name);
      delete this.#history.pulling[name];
      this.#history.pulled[name] = name;
    }
    return [...this.#untilMs.values()];
  }

  /**
   * Returns whether a container can be created now. Otherwise it begins a pull, or records the failure in the history.
   * @param checksNames whether to refuse an image whose name is invalid
   */
  prepare(
    container: Container,
    behaviour: ContainerBehaviour,
    checksNames: boolean,
    nowMs: number,
    record: (event: PodEvent) => void,
  ): boolean {
    const { name, image = '', imagePullPolicy } = container;
    const note = (type: PodEvent['type'], reason: string, message: string): void =>
      record({ container: name, type, reason, message });
    const pull = this.#present.has(image) ? undefined : behaviour.pull;
    const policy = pullPolicyOf(imagePullPolicy, image);
    const refusal = checksNames ? refusalOf(container, policy === 'Never' && pull?.error !== undefined) : undefined;
    if (refusal !== undefined) {
      note('Warning', refusal.reason === 'InvalidImageName' ? 'InspectFailed' : refusal.reason, refusal.message);
      note('Warning', 'Failed', `Error: ${refusal.reason}`);
      this.#history.holds[name] = { ...refusal, sinceMs: nowMs, untilMs: nowMs + refusedMs };
      return false;
    }
    const isPulled = pull !== undefined || policy === 'Always';
    if (this.#history.pulled[name] === undefined) {
      if (isPulled) note('Normal', 'Pulling', `Pulling image "${image}"`);
      const delayMs = (pull?.afterMs ?? 0) + (pull?.error === undefined ? (behaviour.startMs ?? 0) : 0);
      if (delayMs > 0) {
        this.#history.pulling[name] = true;
        this.#untilMs.set(name, nowMs + delayMs);
        return false;
      }
    }
    delete this.#history.pulled[name];
    if (pull?.error !== undefined) {
      note('Warning', 'Failed', `Failed to pull image "${image}": ${pull.error}`);
      note('Warning', 'Failed', 'Error: ErrImagePull');
      this.#hold(name, image, pull.error, nowMs);
      return false;
    }
    this.#present.add(image);
    const present = `Container image "${image}" already present on machine and can be accessed by the pod`;
    note('Normal', 'Pulled', isPulled ? `Successfully pulled image "${image}"` : present);
    return true;
  }

  #hold(name: string, image: string, error: string, nowMs: number): void {
    const backOff = nextBackOff(this.#backOffs.get(image), nowMs, nowMs, this.#firstBackOffMs);
    this.#backOffs.set(image, backOff);
    // With a shortened back-off, the status must still change to ImagePullBackOff before the next pull.
    const shownMs = Math.min(pullErrorShownMs, backOff.delayMs / 2);
    this.#history.holds[name] = {
      reason: 'ErrImagePull',
      message: error,
      backOffMessage: `Back-off pulling image "${image}": ErrImagePull: ${error}`,
      sinceMs: nowMs + shownMs - pullErrorShownMs,
      untilMs: nowMs + backOff.delayMs,
    };
  }
}

function refusalOf(
  { image = '', imagePullPolicy }: Container,
  isAbsent: boolean,
): { reason: string; message: string } | undefined {
  if (!isImageName(image)) {
    const message = `Failed to apply default image tag "${image}": couldn't parse image name "${image}": invalid reference format`;
    return { reason: 'InvalidImageName', message };
  }
  const message = neverPullMessage(imagePullPolicy, image);
  return isAbsent ? { reason: 'ErrImageNeverPull', message } : undefined;
}
