import { constants, existsSync } from 'node:fs';
import { copyFile, mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type HostFile, nodejsFiles } from '@wherry/host/nodejs-files';
import type { ContainerMount } from '../runtime/container-config.ts';
import { MountError } from '../runtime/runtime-error.ts';

/**
 * Mounts Node.js and its libraries read-only into containers. Neither image nor pod can choose a path.
 *
 * Pods of kube-system get the kubelet's own files, so that add-ons and daemons share them in memory. Other pods get a
 * copy, because bugs of the kernel such as Dirty Pipe have let processes change any file that they can read.
 */
export class NodejsMounts {
  readonly #copyFolder: string;
  readonly #program: string;
  #copying: Promise<HostFile[]> | undefined;
  #copies: HostFile[] | undefined;

  constructor(rootDir: string, program: string = process.execPath) {
    this.#copyFolder = join(rootDir, 'nodejs');
    this.#program = program;
  }

  /** @param others the other mounts of the container, which hide these files as they hide those of an image */
  async forContainer(namespace: string | undefined, others: readonly ContainerMount[]): Promise<ContainerMount[]> {
    const files = await (namespace === 'kube-system' ? this.#ownFiles() : this.#ensureCopies());
    const hidden = others.map(({ target }) => join('/', target, '/'));
    return files
      .filter(({ target }) => !hidden.some((folder) => join(target, '/').startsWith(folder)))
      .map((file) => ({ ...file, readOnly: true }));
  }

  /** The list is not cached, because an update of the host can change it. */
  async #ownFiles(): Promise<HostFile[]> {
    if (!existsSync(this.#program))
      throw new MountError(`the image needs the kubelet's Node.js, but ${this.#program} is missing`);
    return await nodejsFiles(this.#program);
  }

  async #ensureCopies(): Promise<HostFile[]> {
    if (this.#copies?.every(({ source }) => existsSync(source))) return this.#copies;
    this.#copies = undefined;
    this.#copying ??= this.#copy().finally(() => (this.#copying = undefined));
    this.#copies = await this.#copying;
    return this.#copies;
  }

  /** The copy of an earlier kubelet may be outdated or incomplete. Running containers keep its deleted files. */
  async #copy(): Promise<HostFile[]> {
    const files = await this.#ownFiles();
    await rm(this.#copyFolder, { recursive: true, force: true });
    const copies: HostFile[] = [];
    for (const { source, target } of files) {
      const copy = join(this.#copyFolder, target);
      await mkdir(dirname(copy), { recursive: true });
      await copyFile(source, copy, constants.COPYFILE_FICLONE);
      copies.push({ source: copy, target });
    }
    return copies;
  }
}
