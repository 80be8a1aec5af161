import { basename, join } from 'node:path';
import { nodes, sharedVolumes, type Node, type SharedFolder } from '@wherry/api';
import { logLevelOf } from '@wherry/apimachinery';
import { ConcurrencyLimit } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import type { Logger } from '../../logger.ts';
import { mountPointsIn, removeMountPoint } from './mount.ts';
import { removeSharedFolder } from './shared-folder.ts';

/** The folder in the root directory in which exports are mounted during a removal. */
export const removalMountsFolder = 'plugins/wherry.io~shared';

const maxRemovals = 4;
const maxMessageLength = 800;

/** Removes the folders of shared volumes. The controller requests this with annotations of the Node object. */
export class SharedFolderCleaner {
  readonly #client: RestClient;
  readonly #log: Logger;
  readonly #folder: string;
  readonly #limit = new ConcurrencyLimit(maxRemovals);
  readonly #removing = new Set<string>();
  /** Resolved when the mounts of an earlier kubelet are gone. */
  readonly #swept: Promise<unknown>;
  #annotations: Readonly<Record<string, string>> = {};

  constructor(client: RestClient, log: Logger, rootDir: string) {
    this.#client = client;
    this.#log = log;
    this.#folder = join(rootDir, removalMountsFolder);
    this.#swept = mountPointsIn(this.#folder)
      .then((points) => Promise.all(points.map(removeMountPoint)))
      .catch((err: unknown) => log.warn({ path: this.#folder, err }, 'export not unmounted'));
  }

  /** Processes the annotations. Call this after each change of the Node object. */
  follow({ metadata }: Node): void {
    this.#annotations = metadata.annotations ?? {};
    for (const key of Object.keys(this.#annotations)) {
      if (this.#requestAt(key) === undefined || this.#removing.has(key)) continue;
      this.#removing.add(key);
      this.#limit
        .run(() => this.#answer(metadata, key))
        .catch((err: unknown) =>
          this.#log[logLevelOf(err)]({ volume: basename(key), err }, 'removal of a volume not reported'),
        )
        .finally(() => this.#removing.delete(key));
    }
  }

  #requestAt(key: string): string | undefined {
    const value = key.startsWith(sharedVolumes.removalAnnotationPrefix) ? this.#annotations[key] : undefined;
    const isAnswer = value === sharedVolumes.removedAnswer || value?.startsWith(sharedVolumes.failurePrefix);
    return isAnswer ? undefined : value;
  }

  async #answer({ name, uid }: Node['metadata'], key: string): Promise<void> {
    await this.#swept;
    // The request may have been withdrawn while it waited.
    const request = this.#requestAt(key);
    if (request === undefined) return;
    const answer = await this.#remove(key, request).then(
      () => sharedVolumes.removedAnswer,
      (error: Error) => `${sharedVolumes.failurePrefix}${error.message.slice(0, maxMessageLength)}`,
    );
    const patch = { metadata: { uid, annotations: { [key]: answer } } };
    await this.#client.resource(nodes).patch(name, patch, { type: 'merge' });
  }

  async #remove(key: string, request: string): Promise<void> {
    const volume = basename(key);
    const folder = JSON.parse(request) as SharedFolder;
    if (basename(folder.path) !== volume) throw new Error(`${folder.path} is not the folder of the volume ${volume}`);
    await removeSharedFolder(folder, join(this.#folder, volume), () => this.#requestAt(key) === request);
    this.#log.info({ server: folder.server, path: folder.path }, 'volume directory removed');
  }
}
