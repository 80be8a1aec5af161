import type { Readable } from 'node:stream';

/**
 * The images of a node. The calls follow the ImageService of the Container Runtime Interface (CRI).
 *
 * - Other programs can use the same images. The kubelet decides which ones a pod may use and which ones it may remove.
 * - A name without a tag or digest means the tag latest. An id is a name too.
 * - A refused call throws a RuntimeError. After any other error, the outcome is unknown.
 *
 * @example
 * if ((await images.status('web:1')) === undefined) await images.pull('web:1', undefined);
 */
export interface ImageService {
  /** @param options.all whether to include the intermediate images of builds */
  list(options?: { readonly all: boolean }): Promise<Image[]>;
  /** Returns undefined if the node does not have the image. */
  status(name: string): Promise<ImageStatus | undefined>;
  /** Whether files of an image have lost their content. It is false for an image that cannot be checked. */
  isDamaged(name: string): Promise<boolean>;
  /** Pulls an image. Fails if the pull makes no progress for five minutes, or if the signal cancels it. */
  pull(name: string, login: RegistryLogin | undefined, signal?: AbortSignal): Promise<void>;
  /** Throws unless the registry accepts the login for an image. A pull by digest may not contact the registry. */
  verifyLogin(name: string, login: RegistryLogin | undefined): Promise<void>;
  /** Removes a name, and the image with its last name, or with any name. Fails if a container uses the image. */
  remove(name: string): Promise<void>;
  /** Returns the ids of the images that any container uses, also one of another program. */
  listUsed(): Promise<Set<string>>;
  /** Loads the images in an archive. If the signal is aborted, none is loaded. */
  load(archive: Readable, signal: AbortSignal): Promise<void>;
  /** Reports whether an archive for load() may lack layers that this node already has. */
  reusesLayers(): Promise<boolean>;
  /**
   * Reports how images are added, until the signal is aborted. Reconnects after a failure. CRI has no such events, so
   * its runtimes report only the pulls and loads of this kubelet.
   */
  followEvents(handler: ImageEventHandler, signal: AbortSignal): Promise<void>;
}

export interface Image {
  readonly id: string;
  readonly tags: readonly string[];
  /** Names of the form REPOSITORY@DIGEST, one for each repository from which the image was pulled. */
  readonly digests: readonly string[];
  readonly sizeBytes: number;
  /** Id of the image from which this one was built on this node. */
  readonly parentId?: string | undefined;
}

export interface ImageStatus extends Image {
  /** The default user as USER or USER:GROUP; '' for root. */
  readonly user: string;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** Digests of the uncompressed layers, lowest layer first. */
  readonly layers: readonly string[];
}

export interface RegistryLogin {
  readonly username: string;
  readonly password: string;
  /** A refresh token of OAuth 2, instead of the name and the password. */
  readonly identityToken?: string;
  /** The address of the image's registry or of a mirror. containerd sends the login to no other. */
  readonly server: string;
  /** Docker sends a login to all its mirrors of Docker Hub. If this list lacks one of their hosts, the pull fails. */
  readonly allowedMirrors?: readonly string[];
}

export interface ImageEvent {
  readonly action: 'pull' | 'load' | 'tag';
  /** The name of a pulled image, otherwise its id. */
  readonly name: string;
  readonly timeMs: number;
}

export interface ImageEventHandler {
  /** Called before each connection. Returns the time after which events are wanted. */
  resume(): number;
  received(event: ImageEvent): void;
  failed(error: unknown): void;
}
