import type { Readable } from 'node:stream';
import type { Secret } from '@wherry/api';
import type Docker from 'dockerode';
import { engineMessage, engineStatusCode, findStreamError } from '../runtime/docker/engine/engine-error.ts';
import { nextBackOff, type BackOff } from '../pod/state/back-off.ts';
import type { ImageAccounts } from '../runtime/docker/settings/container-groups.ts';
import { pullOptions, type RegistryCredentials } from './registry-credentials.ts';
import { readImageAccounts } from '../runtime/docker/image-accounts.ts';
import { isImageName, pullPolicyOf, withDefaultTag } from './image-name.ts';
import type { NamedImage, PullRecords } from './pull-records.ts';

/** The result of findLocally(): the image can be used, must be pulled, or is not allowed. */
export type LocalImageResult =
  | { readonly outcome: 'present'; readonly id: string; readonly user: string }
  | { readonly outcome: 'pull'; readonly policy: string }
  | { readonly outcome: 'refused'; readonly reason: string; readonly message: string };

export interface PullFailure {
  readonly error: string;
  readonly delayMs: number;
}

/** Runs a pull and records that this kubelet pulled the image, so that it can be removed when it is no longer used. */
export type RecordPull = (image: string, pull: () => Promise<void>) => Promise<void>;

/** Time without progress after which a pull is aborted. */
const maxIdleMs = 300_000;
const maxBackOffs = 1_000;
const maxKnownImages = 1_000;
/** A shorter password is a part of many words, and hiding these parts would reveal it. */
const minHiddenLength = 6;

/** Finds images on this node, and pulls missing images. */
export class ImageManager {
  readonly #docker: Docker;
  readonly #now: () => number;
  readonly #record: RecordPull;
  readonly #access: PullRecords;
  /** Delay before the next pull, by image name. It applies to all pods that use the image. */
  readonly #backOffs = new Map<string, BackOff>();
  /**
   * The user of each image, and its files /etc/passwd and /etc/group, by image id. They are cached, because they never
   * change. The files are read only when a container needs them.
   */
  readonly #known = new Map<string, { readonly user: string; accounts?: Promise<ImageAccounts> }>();
  /** Pulls in progress. Pods with the same credentials share them. */
  readonly #pulls = new Map<string, Promise<void>>();

  constructor(docker: Docker, now: () => number, record: RecordPull, access: PullRecords) {
    this.#docker = docker;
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
    if (!isImageName(image)) {
      const message = `Failed to apply default image tag "${image}": couldn't parse image name "${image}": invalid reference format`;
      return { outcome: 'refused', reason: 'InvalidImageName', message };
    }
    const effective = pullPolicyOf(policy, image);
    if (effective === 'Always') return { outcome: 'pull', policy: effective };
    const found = await this.inspect(image);
    if (found !== undefined && (await this.#access.allows(image, found.names, readSecrets)))
      return { outcome: 'present', id: found.id, user: found.user };
    if (effective === 'IfNotPresent') return { outcome: 'pull', policy: effective };
    const message = `Container image "${image}" is not present with pull policy of Never`;
    return { outcome: 'refused', reason: 'ErrImageNeverPull', message };
  }

  async inspect(image: string): Promise<{ id: string; user: string; names: NamedImage } | undefined> {
    try {
      const info = await this.#docker.getImage(withDefaultTag(image)).inspect();
      const user = info.Config?.User ?? '';
      if (this.#known.size >= maxKnownImages) this.#known.clear();
      if (!this.#known.has(info.Id)) this.#known.set(info.Id, { user });
      return { id: info.Id, user, names: info };
    } catch (error) {
      if (engineStatusCode(error) === 404) return undefined;
      throw error;
    }
  }

  /** Lets all pods use an image that was loaded from an archive, even if it was pulled with credentials before. */
  noteLoaded(imageId: string): Promise<void> {
    return this.#access.forget(imageId);
  }

  /** Returns the user that an image defines (`USER` in its Dockerfile). The result is cached. */
  async userOf(imageId: string): Promise<string | undefined> {
    return this.#known.get(imageId)?.user ?? (await this.inspect(imageId))?.user;
  }

  /**
   * Returns /etc/passwd and /etc/group of an image. The result is cached.
   * @param labels labels of the pod for the container that is created to read the files
   */
  async accountsOf(imageId: string, labels: Readonly<Record<string, string>>): Promise<ImageAccounts> {
    const known = this.#known.get(imageId);
    if (known?.accounts !== undefined) return known.accounts;
    const accounts = readImageAccounts(this.#docker, imageId, labels);
    if (known !== undefined) known.accounts = accounts;
    return accounts.catch((error: unknown) => {
      if (known !== undefined) delete known.accounts;
      throw error;
    });
  }

  /**
   * Pulls an image. Tries all credentials in turn, or pulls without credentials if there are none. If all attempts
   * fail, returns the error and the delay before the next pull.
   */
  async pull(image: string, credentials: readonly RegistryCredentials[]): Promise<PullFailure | undefined> {
    // Only pods with equal credentials share a pull. Otherwise, a pod without credentials could use a private image.
    const key = JSON.stringify([image, credentials]);
    const pull = this.#pulls.get(key) ?? this.#startPull(key, image, credentials);
    try {
      await pull;
      this.#backOffs.delete(image);
      return undefined;
    } catch (error) {
      const entry = this.#backOffs.get(image) ?? { delayMs: 10_000, lastUpdateMs: this.#now() };
      return { error: engineMessage(error), delayMs: entry.delayMs };
    }
  }

  #startPull(key: string, image: string, credentials: readonly RegistryCredentials[]): Promise<void> {
    const pull = this.#record(image, () => this.#tryEach(image, credentials))
      .catch((error: unknown) => {
        const now = this.#now();
        if (this.#backOffs.size >= maxBackOffs) this.#backOffs.clear();
        this.#backOffs.set(image, nextBackOff(this.#backOffs.get(image), now, now));
        throw error;
      })
      .finally(() => this.#pulls.delete(key));
    this.#pulls.set(key, pull);
    return pull;
  }

  /**
   * Tries all credentials.
   * @throws {Error} with the messages of all failures, in upstream's format
   */
  async #tryEach(image: string, credentials: readonly RegistryCredentials[]): Promise<void> {
    const failures = new Set<string>();
    for (const entry of credentials.length === 0 ? [undefined] : credentials) {
      try {
        return await this.#access.record(image, entry, () => this.#fetch(image, entry));
      } catch (error) {
        failures.add(hidePassword(engineMessage(error), entry));
      }
    }
    const messages = [...failures].join(', ');
    throw new Error(failures.size === 1 ? messages : `[${messages}]`);
  }

  async #fetch(image: string, credentials: RegistryCredentials | undefined): Promise<void> {
    const stream = (await this.#docker.pull(withDefaultTag(image), pullOptions(credentials))) as Readable;
    let tail = '';
    let timer: NodeJS.Timeout | undefined;
    const restartTimer = () => {
      clearTimeout(timer);
      timer = setTimeout(() => stream.destroy(new Error(`pull of ${image} made no progress`)), maxIdleMs);
    };
    try {
      restartTimer();
      for await (const chunk of stream) {
        restartTimer();
        tail = (tail + String(chunk)).slice(-8192);
      }
    } finally {
      clearTimeout(timer);
    }
    const failure = findStreamError(tail);
    if (failure !== undefined) throw new Error(failure);
  }
}

/** Removes a password from the message of a failed pull. It quotes the registry's answer, and becomes an event. */
function hidePassword(message: string, credentials: RegistryCredentials | undefined): string {
  if (credentials === undefined) return message;
  const { username, password } = credentials;
  const hidden = message.replaceAll(Buffer.from(`${username}:${password}`).toString('base64'), '[redacted]');
  return password.length < minHiddenLength ? hidden : hidden.replaceAll(password, '[redacted]');
}
