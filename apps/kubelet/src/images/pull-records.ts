import { createHmac, randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { Secret } from '@wherry/api';
import { readFileIfPresent } from '@wherry/pki/files';
import type { Logger } from '../logger.ts';
import { withDefaultTag } from '../runtime/image-name.ts';
import type { ImageService, Image } from '../runtime/image-service.ts';
import { RuntimeError } from '../runtime/runtime-error.ts';
import { RecordFile } from './record-file.ts';
import { fullImageName, repositoryOf } from './registry-address.ts';
import { findRegistryCredentials, type RegistryCredentials } from './registry-credentials.ts';

/** Credentials that a registry has accepted for a repository. Without `login`, all pods can use the image. */
interface Grant {
  readonly repository: string;
  readonly login?: { readonly secret: string; readonly hash: string } | undefined;
}

/** A pull with credentials whose result is not recorded yet. */
interface PullIntent {
  readonly image: string;
  /** Ids of the images that were on the node before the pull. */
  readonly before: readonly string[];
}

interface RecordsFile {
  readonly version: 1;
  /** Key of the hashes, so that equal passwords have different hashes on each node. */
  readonly salt: string;
  readonly images: readonly { readonly id: string; readonly grants: readonly Grant[] }[];
  readonly intents: readonly PullIntent[];
}

/** Maximum number of grants for one repository of an image. Pods with older ones are verified by the registry again. */
const maxGrants = 100;
/** A login that no pod has. It marks a repository from which an image was pulled with unknown credentials. */
const unknownLogin = { secret: '', hash: '' };

/**
 * Records which images this kubelet has pulled with credentials, and which credentials the registry has accepted for
 * them (KEP-2535). Other pods must pull such an image themselves before they use it. Images that came to the node in
 * any other way have no record, and all pods can use them.
 *
 * Records belong to the id of an image, so they apply to every way of naming it. A pull is written down before it
 * begins, so that its image is protected even if the kubelet is killed.
 */
export class PullRecords {
  readonly #service: ImageService;
  readonly #file: RecordFile;
  readonly #salt: string;
  readonly #grants: Map<string, readonly Grant[]>;
  readonly #running = new Set<PullIntent>();
  /** Pulls that have ended, possibly in an earlier run of the kubelet, and whose image was not looked up. */
  readonly #unsettled: Set<PullIntent>;

  private constructor(service: ImageService, file: string, { salt, images, intents }: RecordsFile) {
    this.#service = service;
    this.#file = new RecordFile(
      file,
      (): RecordsFile => ({
        version: 1,
        salt,
        images: [...this.#grants].map(([id, grants]) => ({ id, grants })),
        intents: [...this.#running, ...this.#unsettled],
      }),
    );
    this.#salt = salt;
    this.#grants = new Map(images.map(({ id, grants }) => [id, grants]));
    this.#unsettled = new Set(intents);
  }

  /**
   * Reads the records.
   * @param pulledIds all images that this kubelet has pulled. If the file is damaged, each must be verified again.
   */
  static async open(
    service: ImageService,
    file: string,
    log: Logger,
    pulledIds: readonly string[],
  ): Promise<PullRecords> {
    const empty: RecordsFile = { version: 1, salt: randomBytes(16).toString('hex'), images: [], intents: [] };
    const text = await readFileIfPresent(file);
    try {
      return new PullRecords(service, file, text === undefined ? empty : parseRecords(text));
    } catch (error) {
      log.error({ path: file, err: error }, 'pull records not read, so pulled images are verified again');
      return new PullRecords(service, file, { ...empty, images: pulledIds.map((id) => ({ id, grants: [] })) });
    }
  }

  /**
   * Reports whether a pod can use an image of this node without a pull.
   * @param reference the name of the image in the pod's spec
   * @param readSecrets returns the pod's imagePullSecrets; it is called only for protected images
   */
  async allows(reference: string, image: Image, readSecrets: () => Promise<readonly Secret[]>): Promise<boolean> {
    await this.#settle();
    const grants = this.#grants.get(image.id);
    const intents = [...this.#running, ...this.#unsettled];
    if (grants === undefined) return !intents.some((intent) => mayHaveBrought(intent, image));
    const ofName = grants.filter(({ repository }) => repository === repositoryOf(reference));
    // A tag in a repository from which the kubelet has not pulled the image was made by an administrator of the node.
    const isPulled = ofName.length > 0 || intents.some((one) => repositoryOf(one.image) === repositoryOf(reference));
    if (!isPulled && grants.length > 0 && hasTag(image, reference)) return true;
    const candidates = ofName.length > 0 ? ofName : grants;
    if (candidates.some(({ login }) => login === undefined)) return true;
    const secrets = await readSecrets();
    for (const repository of new Set(candidates.map((grant) => grant.repository))) {
      const known = candidates.filter((grant) => grant.repository === repository);
      const offered = findRegistryCredentials(repository, secrets).map((one) => this.#grantOf(repository, one));
      // As in upstream, a copy of the Secret is accepted, and so is the same Secret after a change of its password.
      const accepted = offered.find(({ login }) =>
        known.some((grant) => grant.login?.hash === login?.hash || grant.login?.secret === login?.secret),
      );
      if (accepted === undefined) continue;
      if (this.#add(image.id, accepted)) await this.#file.write();
      return true;
    }
    return false;
  }

  /**
   * Runs a pull and records its result.
   * @throws {Error} if the pull fails, or if the registry does not accept the credentials for a protected image
   */
  async record(image: string, credentials: RegistryCredentials | undefined, pull: () => Promise<void>): Promise<void> {
    const grant = this.#grantOf(repositoryOf(image), credentials);
    if (credentials === undefined) {
      await pull();
      const id = await this.#verify(image);
      if (id !== undefined && this.#add(id, grant)) await this.#file.write();
      return;
    }
    const intent = { image, before: await this.#listImages() };
    this.#running.add(intent);
    let isRefused = false;
    try {
      await this.#file.write();
      await pull().catch((error: unknown) => {
        isRefused = error instanceof RuntimeError;
        throw error;
      });
      this.#protect(intent, await this.#verify(image, credentials, intent), grant);
    } catch (error) {
      // The runtime may have the image although its answer was lost.
      if (!isRefused) this.#unsettled.add(intent);
      throw error;
    } finally {
      this.#running.delete(intent);
      await this.#file.write();
      // An image with this name that is built or loaded later must not be taken for the result of the pull.
      await this.#settle();
    }
  }

  /** Removes the protection of an image, because somebody has loaded it onto the node. */
  async forget(id: string): Promise<void> {
    if (this.#grants.delete(id)) await this.#file.write();
  }

  /**
   * Returns the id of an image after its pull. The runtime may answer a pull by digest from its own copy of the
   * manifest, so for a protected image the registry is asked separately.
   * @param own the intent of this pull
   */
  async #verify(image: string, credentials?: RegistryCredentials, own?: PullIntent): Promise<string | undefined> {
    const found = await this.#service.status(image);
    if (found === undefined || !image.includes('@')) return found?.id;
    const others = [...this.#running, ...this.#unsettled].filter((intent) => intent !== own);
    if (this.#grants.has(found.id) || others.some((intent) => mayHaveBrought(intent, found))) {
      await this.#service.verifyLogin(image, credentials);
    }
    return found.id;
  }

  async #settle(): Promise<void> {
    if (this.#unsettled.size === 0) return;
    for (const intent of this.#unsettled) {
      const found = await this.#service.status(intent.image);
      const grant = { repository: repositoryOf(intent.image), login: unknownLogin };
      if (found !== undefined && mayHaveBrought(intent, found)) this.#protect(intent, found.id, grant);
      this.#unsettled.delete(intent);
    }
    await this.#file.write();
  }

  /** Creates the record of the image that a pull has brought. An image that was on the node before gets none. */
  #protect({ before }: PullIntent, id: string | undefined, grant: Grant): void {
    if (id === undefined) return;
    if (!this.#grants.has(id) && !before.includes(id)) this.#grants.set(id, []);
    this.#add(id, grant);
  }

  /** Adds a grant to the record of an image, if it has one. Returns whether the record has changed. */
  #add(id: string, grant: Grant): boolean {
    const grants = this.#grants.get(id);
    if (grants === undefined || grants.some((known) => isDeepStrictEqual(known, grant))) return false;
    const dropped = new Set(grants.filter(({ repository }) => repository === grant.repository).slice(0, 1 - maxGrants));
    this.#grants.set(id, [...grants.filter((known) => !dropped.has(known)), grant]);
    return true;
  }

  #grantOf(repository: string, credentials: RegistryCredentials | undefined): Grant {
    // The login of the node is available to every pod.
    if (credentials?.secret === undefined) return { repository };
    const { username, password, secret } = credentials;
    const hash = createHmac('sha256', this.#salt)
      .update(JSON.stringify([username, password]))
      .digest('hex');
    return { repository, login: { secret, hash } };
  }

  /** Returns the ids of the node's images, and drops the records of images that were removed. */
  async #listImages(): Promise<string[]> {
    await this.#settle();
    const recorded = [...this.#grants.keys()];
    const ids = new Set((await this.#service.list({ all: true })).map(({ id }) => id));
    for (const id of recorded) if (!ids.has(id)) this.#grants.delete(id);
    return [...ids];
  }
}

function parseRecords(text: string): RecordsFile {
  const found = JSON.parse(text) as Omit<RecordsFile, 'version'> & { readonly version: unknown };
  if (found.version !== 1) throw new Error(`unknown version ${String(found.version)}`);
  return { ...found, version: 1 };
}

/** A pulled image has a digest in the repository of the pull. */
function mayHaveBrought({ image, before }: PullIntent, { id, digests }: Image): boolean {
  return !before.includes(id) && digests.some((name) => repositoryOf(name) === repositoryOf(image));
}

function hasTag({ tags }: Image, reference: string): boolean {
  const name = fullImageName(withDefaultTag(reference));
  return tags.some((tag) => fullImageName(tag) === name);
}
