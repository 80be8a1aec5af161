import { once } from 'node:events';
import type { Readable } from 'node:stream';
import {
  type Cri,
  type CriImage,
  ignoreNotFound,
  inspectImage,
  isCriImageDamaged,
  loadImages,
  qualifiedName,
} from '@wherry/grpc/cri';
import { withDefaultTag } from '../image-name.ts';
import type { Image, ImageEventHandler, ImageService, ImageStatus, RegistryLogin } from '../image-service.ts';
import { containerLabels } from '../labels.ts';
import { RuntimeError } from '../runtime-error.ts';
import { converted } from './cri-calls.ts';

/** The runtime itself ends a pull that makes no progress. This limit is for a runtime that hangs. */
const pullTimeoutMs = 6 * 3_600_000;
/** The status of the node waits for the list. */
const listTimeoutMs = 20_000;

/** The images of a CRI runtime. */
export class CriImages implements ImageService {
  readonly #cri: Cri;
  readonly #handlers = new Set<ImageEventHandler>();

  constructor(cri: Cri) {
    this.#cri = cri;
  }

  async list(): Promise<Image[]> {
    return (await converted(this.#cri.images.call('ListImages', {}, listTimeoutMs))).images.map(imageOf);
  }

  async status(name: string): Promise<ImageStatus | undefined> {
    const found = await converted(inspectImage(this.#cri, /^[a-f\d]{64}$/.test(name) ? name : withDefaultTag(name)));
    if (found === undefined) return undefined;
    const user = found.configuration.User ?? (found.username || (found.uid?.value.toString() ?? ''));
    return { ...imageOf(found), user, labels: found.configuration.Labels, layers: found.layers };
  }

  isDamaged(name: string): Promise<boolean> {
    return converted(isCriImageDamaged(this.#cri, name));
  }

  async pull(name: string, login: RegistryLogin | undefined, signal?: AbortSignal): Promise<void> {
    await this.verifyLogin(name, login, signal);
    this.#report('pull', withDefaultTag(name));
  }

  /** CRI runtimes ask the registry at each pull, also for a digest that they have. */
  async verifyLogin(name: string, login: RegistryLogin | undefined, signal?: AbortSignal): Promise<void> {
    const auth = login && {
      username: login.username,
      password: login.password,
      identityToken: login.identityToken,
      serverAddress: registryUrl(login),
    };
    await converted(
      this.#cri.images.call(
        'PullImage',
        { image: { image: qualifiedName(withDefaultTag(name)) }, auth },
        pullTimeoutMs,
        signal,
      ),
    );
  }

  async remove(name: string): Promise<void> {
    const found = await this.status(name);
    if (found === undefined) return;
    // CRI runtimes would remove it.
    if ((await this.listUsed()).has(found.id)) throw new RuntimeError(`a container uses the image ${name}`);
    await converted(this.#cri.images.call('RemoveImage', { image: { image: found.id } }).catch(ignoreNotFound));
  }

  async listUsed(): Promise<Set<string>> {
    const [{ containers }, { images }] = await converted(
      Promise.all([this.#cri.runtime.call('ListContainers', {}), this.#cri.images.call('ListImages', {})]),
    );
    const references = new Set(
      containers.flatMap(({ image, imageRef, imageId, annotations }) => [
        image?.image,
        imageRef,
        imageId,
        ...(annotations[containerLabels.volumeImages]?.split(',') ?? []),
      ]),
    );
    const isUsed = ({ id, repoDigests, pinned }: CriImage): boolean =>
      pinned || [id, ...repoDigests].some((reference) => references.has(reference));
    return new Set(images.filter(isUsed).map(({ id }) => id));
  }

  async load(archive: Readable, signal: AbortSignal): Promise<void> {
    for (const id of await converted(loadImages(this.#cri, archive, signal))) this.#report('load', id);
  }

  reusesLayers(): Promise<boolean> {
    return Promise.resolve(false);
  }

  async followEvents(handler: ImageEventHandler, signal: AbortSignal): Promise<void> {
    handler.resume();
    this.#handlers.add(handler);
    if (!signal.aborted) await once(signal, 'abort');
    this.#handlers.delete(handler);
  }

  #report(action: 'pull' | 'load', name: string): void {
    for (const handler of this.#handlers) handler.received({ action, name, timeMs: Date.now() });
  }
}

function imageOf({ id, repoTags, repoDigests, size }: CriImage): Image {
  return { id, tags: repoTags, digests: repoDigests, sizeBytes: size };
}

/** containerd sends a login only to the host of this URL. */
function registryUrl({ server }: RegistryLogin): string {
  return server === 'https://index.docker.io/v1/' ? 'https://registry-1.docker.io' : `https://${server}`;
}
