import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomically } from '@wherry/basics';
import type { Attachment } from './plugins.ts';

export interface PodAttachment extends Attachment {
  readonly podUid: string;
  /** The number of the pod's sandbox. */
  readonly attempt: number;
  /** The addresses of the sandbox, if the record was rebuilt from it. Result and capabilities are unknown then. */
  readonly foundAddresses?: readonly string[] | undefined;
}

/** The attachments of a kubelet. Each is written before its ADD, so that it can be deleted after any crash. */
export class AttachmentFiles {
  readonly #folder: string;

  constructor(kubeletRoot: string) {
    this.#folder = join(kubeletRoot, 'network', 'cni');
  }

  /** @param damaged called for each file that cannot be read */
  async readAll(damaged: (path: string, error: Error) => void): Promise<PodAttachment[]> {
    const names = existsSync(this.#folder) ? await readdir(this.#folder) : [];
    const attachments: PodAttachment[] = [];
    for (const path of names.filter((name) => name.endsWith('.json')).map((name) => join(this.#folder, name))) {
      try {
        const { version, ...found } = JSON.parse(await readFile(path, 'utf8')) as PodAttachment & { version: unknown };
        if (version !== 1) throw new Error(`unknown version ${JSON.stringify(version)}`);
        attachments.push(found);
      } catch (error) {
        damaged(path, error as Error);
      }
    }
    return attachments;
  }

  async write(attachment: PodAttachment): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    await writeFileAtomically(this.#pathOf(attachment), JSON.stringify({ version: 1, ...attachment }));
  }

  remove(attachment: PodAttachment): Promise<void> {
    return rm(this.#pathOf(attachment), { force: true });
  }

  #pathOf({ podUid, attempt }: PodAttachment): string {
    return join(this.#folder, `${podUid}_${attempt}.json`);
  }
}
