import { rm } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { localPath, nodes, type Node } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import type { Logger } from '../../logger.ts';
import { mountsBelow } from './mounts.ts';
import { removeSizeLimit } from './size-limit.ts';
import type { VolumeRecords } from './volume-records.ts';

/**
 * Deletes directories of volumes that the provisioner wherry.io/local-path created on this node. The controller
 * requests a deletion with an annotation of the Node object, which is cleared afterwards.
 */
export class LocalPathCleaner {
  readonly #client: RestClient;
  readonly #log: Logger;
  readonly #records: VolumeRecords;
  readonly #removing = new Set<string>();

  constructor(client: RestClient, log: Logger, records: VolumeRecords) {
    this.#client = client;
    this.#log = log;
    this.#records = records;
  }

  /** Processes the annotations. Call this after each change of the Node object. Failed deletions are then repeated. */
  follow({ metadata }: Node): void {
    for (const [key, path] of Object.entries(metadata.annotations ?? {})) {
      if (!key.startsWith(localPath.removalAnnotationPrefix) || path === '' || this.#removing.has(key)) continue;
      this.#removing.add(key);
      this.#remove(metadata, key, path)
        .catch((error: unknown) => this.#log.warn({ path, err: error }, 'volume directory not removed'))
        .finally(() => this.#removing.delete(key));
    }
  }

  async #remove({ name, uid }: Node['metadata'], key: string, path: string): Promise<void> {
    const volume = key.slice(localPath.removalAnnotationPrefix.length);
    await removeVolume(volume, path);
    await this.#records.remove(volume);
    this.#log.info({ path }, 'volume directory removed');
    await this.#client
      .resource(nodes)
      .patch(name, { metadata: { uid, annotations: { [key]: '' } } }, { type: 'merge' });
  }
}

/**
 * Deletes the directory of a volume. An annotation could contain any path of this host, so only directories with the
 * name of a provisioned volume are deleted.
 */
async function removeVolume(name: string, path: string): Promise<void> {
  if (!/^pvc-[0-9a-f-]{36}$/.test(name) || basename(path) !== name || resolve(path) !== path)
    throw new Error(`${path} is not the directory of a provisioned volume`);
  if ((await mountsBelow(path)).length > 0) throw new Error(`something is mounted below ${path}`);
  await removeSizeLimit(path);
  await rm(path, { recursive: true, force: true });
}
