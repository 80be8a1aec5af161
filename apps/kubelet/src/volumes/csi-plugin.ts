import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Node, PersistentVolume, Volume } from '@wherry/api';
import { ignoreMissing } from '@wherry/basics';
import type { Plugin } from '../plugins/plugin-handler.ts';
import type { CsiVolumes } from './csi/csi-volumes.ts';
import type { CsiOptions } from './csi-options.ts';
import { csiStateFolder, findCsiFolders } from './disk/pod-paths.ts';
import { ensureCsiNode } from './objects/csi-node.ts';
import type { VolumePlugin, VolumeRequest, VolumeUsage } from './volume-plugin.ts';

/** The volumes of CSI drivers. The code in csi/ and gRPC are loaded only on a node that has a driver or such a volume. */
export class CsiPlugin implements VolumePlugin {
  readonly name = 'csi';
  readonly supportsBlock = true;
  readonly #options: CsiOptions;
  #opened: Promise<CsiVolumes> | undefined;
  #volumes: CsiVolumes | undefined;
  #node: Node | undefined;

  static async open(options: CsiOptions): Promise<CsiPlugin> {
    const plugin = new CsiPlugin(options);
    const states = await readdir(join(options.rootDir, csiStateFolder)).catch(ignoreMissing);
    if (states?.length || (await findCsiFolders(options.rootDir)).length > 0) await plugin.#open();
    return plugin;
  }

  private constructor(options: CsiOptions) {
    this.#options = options;
  }

  sourceOf(volume: Volume, claimed?: PersistentVolume): { readonly readOnly?: boolean | undefined } | undefined {
    return (claimed?.spec ?? volume).csi;
  }

  isReadOnly({ readOnly }: { readonly readOnly?: boolean }): boolean {
    return readOnly === true;
  }

  async setUp(_: unknown, request: VolumeRequest): Promise<string> {
    return (await this.#open()).setUp(request);
  }

  async tearDown(podUid: string): Promise<void> {
    await (await this.#opened)?.tearDown(podUid);
  }

  hasPendingUnmounts(podUids: ReadonlySet<string>): boolean {
    return this.#volumes?.hasPendingUnmounts(podUids) ?? false;
  }

  async podUids(): Promise<string[]> {
    return (await this.#opened)?.podUids() ?? [];
  }

  async usage(path: string): Promise<VolumeUsage | undefined> {
    return (await this.#opened)?.usage(path);
  }

  async register(plugin: Plugin, gone: AbortSignal): Promise<void> {
    await (await this.#open()).register(plugin, gone);
  }

  /** Receives each version of this node's Node object. */
  followNode(node: Node): void {
    const { client, log } = this.#options;
    // A driver that registers creates the object too, so a failure needs no retry.
    if (node.metadata.uid !== this.#node?.metadata.uid)
      ensureCsiNode(client, node).catch((err: unknown) => log.warn({ err }, 'CSINode not written'));
    this.#node = node;
    // Without the state on disk, the list of the Node must still be emptied.
    const opened = node.status?.volumesInUse?.length ? this.#open() : this.#opened;
    const failed = (err: unknown): void => log.error({ err }, 'CSI volumes not opened');
    opened?.then((volumes) => volumes.followNode(node), failed);
  }

  #open(): Promise<CsiVolumes> {
    this.#opened ??= import('./csi/csi-volumes.ts').then(async ({ CsiVolumes }) => {
      const volumes = await CsiVolumes.open(this.#options);
      if (this.#node !== undefined) volumes.followNode(this.#node);
      this.#volumes = volumes;
      return volumes;
    });
    return this.#opened;
  }
}
