import type { Secret } from '@wherry/api';
import { ownImageName } from '@wherry/api/pod-logic';
import { mountNodejsLabel } from '@wherry/host/nodejs-files';
import { nextBackOff, type BackOff } from '../pod/state/back-off.ts';
import { invalidNameMessage, isImageName, neverPullMessage, pullPolicyOf } from '../runtime/image-name.ts';
import type { ImageService, ImageStatus } from '../runtime/image-service.ts';
import type { PullRecords } from './pull-records.ts';
import type { RegistryCredentials } from './registry-credentials.ts';
import { SharedPull } from './shared-pull.ts';

/** The result of findLocally(): the image can be used, must be pulled, or is not allowed. */
export type LocalImageResult =
  | { readonly outcome: 'present'; readonly id: string }
  | { readonly outcome: 'pull'; readonly policy: string }
  | { readonly outcome: 'refused'; readonly reason: string; readonly message: string };

export interface PullFailure {
  readonly error: string;
  readonly delayMs: number;
}

/** Runs a pull and records that this kubelet pulled the image, so that it can be removed when it is no longer used. */
export type RecordPull = (image: string, pull: () => Promise<void>) => Promise<void>;

const maxBackOffs = 1_000;
const maxKnownImages = 1_000;
/** A shorter password is a part of many words, and hiding these parts would reveal it. */
const minHiddenLength = 6;

/** Finds images on this node, and pulls missing images. */
export class ImageManager {
  readonly #service: ImageService;
  readonly #now: () => number;
  readonly #record: RecordPull;
  readonly #access: PullRecords;
  /** Delay before the next pull, by image name. It applies to all pods that use the image. */
  readonly #backOffs = new Map<string, BackOff>();
  /** The settings of each image, by image id. */
  readonly #settings = new Map<string, { user: string; lacksNodejs: boolean }>();
  /** Pulls in progress. Pods with the same credentials share them. */
  readonly #pulls = new Map<string, SharedPull>();

  constructor(service: ImageService, now: () => number, record: RecordPull, access: PullRecords) {
    this.#service = service;
    this.#now = now;
    this.#record = record;
    this.#access = access;
  }

  /**
   * Decides by the pull policy whether the image can be used, must be pulled or is not allowed. It does not contact the
   * registry. An image that was pulled with credentials which the pod lacks counts as missing.
   * @param readSecrets returns the pod's imagePullSecrets
   */
  async findLocally(
    image: string,
    policy: string | undefined,
    readSecrets: () => Promise<readonly Secret[]>,
  ): Promise<LocalImageResult> {
    if (!isImageName(image))
      return { outcome: 'refused', reason: 'InvalidImageName', message: invalidNameMessage(image) };
    const effective = pullPolicyOf(policy, image);
    if (effective === 'Always') return { outcome: 'pull', policy: effective };
    const found = await this.inspect(ownImageName(image) ?? image);
    if (found !== undefined && (await this.#access.allows(image, found, readSecrets)))
      return { outcome: 'present', id: found.id };
    if (effective === 'IfNotPresent') return { outcome: 'pull', policy: effective };
    return { outcome: 'refused', reason: 'ErrImageNeverPull', message: neverPullMessage(policy, image) };
  }

  async inspect(image: string): Promise<ImageStatus | undefined> {
    const found = await this.#service.status(image);
    if (found === undefined) return undefined;
    if (this.#settings.size >= maxKnownImages) this.#settings.clear();
    this.#settings.set(found.id, { user: found.user, lacksNodejs: lacksNodejs(found) });
    return found;
  }

  /** Lets all pods use an image that was loaded from an archive, even if it was pulled with credentials before. */
  noteLoaded(imageId: string): Promise<void> {
    return this.#access.forget(imageId);
  }

  /** Returns the user that an image defines (`USER` in its Dockerfile). The result is cached. */
  async userOf(imageId: string): Promise<string | undefined> {
    return this.#settings.get(imageId)?.user ?? (await this.inspect(imageId))?.user;
  }

  /** Reports whether an image asks for the kubelet's Node.js. The result is cached. */
  async lacksNodejs(imageId: string): Promise<boolean> {
    return this.#settings.get(imageId)?.lacksNodejs ?? lacksNodejs(await this.inspect(imageId));
  }

  /**
   * Pulls an image. Tries all credentials in turn, and then none unless the pod has a Secret for it. If all attempts
   * fail, returns the error and the delay before the next pull.
   * @param signal ends the wait with a failure. The pull goes on while others wait for it.
   */
  async pull(
    image: string,
    credentials: readonly RegistryCredentials[],
    signal?: AbortSignal,
  ): Promise<PullFailure | undefined> {
    // Only pods with equal credentials share a pull. Otherwise, a pod without credentials could use a private image.
    const key = JSON.stringify([image, credentials]);
    try {
      signal?.throwIfAborted();
      const running = this.#pulls.get(key);
      const pull = running === undefined || running.isCancelled ? this.#startPull(key, image, credentials) : running;
      await pull.wait(signal);
      this.#backOffs.delete(image);
      return undefined;
    } catch (error) {
      const entry = this.#backOffs.get(image) ?? { delayMs: 10_000, lastUpdateMs: this.#now() };
      return { error: (error as Error).message, delayMs: entry.delayMs };
    }
  }

  #startPull(key: string, image: string, credentials: readonly RegistryCredentials[]): SharedPull {
    const pull: SharedPull = new SharedPull((signal) =>
      this.#record(image, () => this.#tryEach(image, credentials, signal))
        .catch((error: unknown) => {
          if (signal.aborted) throw error;
          const now = this.#now();
          if (this.#backOffs.size >= maxBackOffs) this.#backOffs.clear();
          this.#backOffs.set(image, nextBackOff(this.#backOffs.get(image), now, now));
          throw error;
        })
        .finally(() => {
          if (this.#pulls.get(key) === pull) this.#pulls.delete(key);
        }),
    );
    this.#pulls.set(key, pull);
    return pull;
  }

  /**
   * Tries all credentials.
   * @throws {Error} with the messages of all failures, in upstream's format
   */
  async #tryEach(image: string, credentials: readonly RegistryCredentials[], signal: AbortSignal): Promise<void> {
    const failures = new Set<string>();
    // An outdated login of the node must not keep pods without Secrets from pulling public images.
    const hasSecret = credentials.some(({ secret }) => secret !== undefined);
    for (const entry of hasSecret ? credentials : [...credentials, undefined]) {
      signal.throwIfAborted();
      // A runtime can finish a pull just after it was cancelled. A private image would then lack its protection.
      const cancel = entry?.secret === undefined ? signal : undefined;
      try {
        return await this.#access.record(image, entry, () => this.#service.pull(image, entry, cancel));
      } catch (error) {
        failures.add(hidePassword((error as Error).message, entry));
      }
    }
    const messages = [...failures].join(', ');
    throw new Error(failures.size === 1 ? messages : `[${messages}]`);
  }
}

/** Removes a password from the message of a failed pull. It quotes the registry's answer, and becomes an event. */
function hidePassword(message: string, credentials: RegistryCredentials | undefined): string {
  if (credentials === undefined) return message;
  const { username, password, identityToken } = credentials;
  if (identityToken !== undefined) return message.replaceAll(identityToken, '[redacted]');
  const hidden = message.replaceAll(Buffer.from(`${username}:${password}`).toString('base64'), '[redacted]');
  return password.length < minHiddenLength ? hidden : hidden.replaceAll(password, '[redacted]');
}

function lacksNodejs(image: ImageStatus | undefined): boolean {
  return image?.labels?.[mountNodejsLabel] === 'true';
}
