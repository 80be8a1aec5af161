import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { localPath, persistentVolumes, storageClasses, type PersistentVolume } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { readMountTable } from '@wherry/host';
import { onTestFinished } from 'vitest';
import { HostWithVolumes } from './host-with-volumes.ts';
import { type CommandResult, runCommand } from './run-command.ts';
import { temporaryFolder } from './temporary-folder.ts';

/** A host with a folder to import, and with a claim name and a StorageClass of its own. */
export class ImportingHost extends HostWithVolumes {
  readonly claim: string = `data-${randomUUID()}`;
  /** A folder that does not belong to Wherry. */
  readonly outside: string = temporaryFolder();
  readonly source: string = join(this.outside, 'source');
  readonly nodePath: string = join(this.outside, 'disk/volumes');
  readonly #client: RestClient;

  constructor(client: RestClient) {
    super();
    this.#client = client;
    this.sh(`mkdir -p ${this.outside}/disk ${this.source}/sub; cd ${this.source}; head -c 2M /dev/urandom > sub/random
      ln sub/random linked; ln -s ../linked sub/inside; chown -R 999:998 .; chmod 2750 .`);
    onTestFinished(() => {
      for (const { path } of readMountTable()) if (path.startsWith(this.outside)) this.sh(`umount --lazy ${path}`);
    });
  }

  async createClass(): Promise<void> {
    const { claim: name, nodePath } = this;
    await this.#client
      .resource(storageClasses)
      .create({ metadata: { name }, provisioner: localPath.provisioner, parameters: { nodePath } });
  }

  /** Runs `volume import` with the claim as its second argument. */
  import(first: string = this.source, ...flags: string[]): Promise<CommandResult> {
    const { home, adminKubeconfig } = this.paths;
    const args = [first, this.claim, `--storage-class=${this.claim}`, `--home=${home}`, ...flags];
    return runCommand(['volume', 'import', ...args], { folder: home, env: { KUBECONFIG: adminKubeconfig } });
  }

  async volumes(): Promise<PersistentVolume[]> {
    const { items } = await this.#client.resource(persistentVolumes).list();
    return items.filter(({ metadata, spec }) => spec.claimRef?.name === this.claim && !metadata.deletionTimestamp);
  }

  /** Lists the attributes and checksums of all files. `more` are further directives of find, such as `%C@`. */
  describe(folder: string, more = ''): string {
    const attributes = `find . -printf '%p %y %m %U %G %n %T@ %l ${more}\\n'`;
    return this.sh(`cd ${folder}; { ${attributes}; find . -type f -exec sha256sum {} +; } | sort`);
  }
}
