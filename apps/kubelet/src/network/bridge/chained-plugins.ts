import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  addAttachment,
  AttachmentFiles,
  builtInConfigurationFile,
  deleteAttachment,
  type PluginResult,
  type PodAttachment,
} from '@wherry/cni';
import type { CniOptions } from '../cni/cni-network.ts';
import { podArguments, podCapabilities } from '../cni/pod-capabilities.ts';
import { type RunningSandbox, type SandboxKey, sandboxKeyText } from '../network.ts';
import { builtInNetwork, readChainedPlugins } from './cni-configuration.ts';

export type ChainOptions = Pick<CniOptions, 'rootDir' | 'configFolder' | 'pluginFolders' | 'timeoutMs' | 'log'>;

/** With Docker, the kubelet does the work of the plugin `bridge`. This class calls the plugins that follow it. */
export class ChainedPlugins {
  readonly #options: ChainOptions;
  readonly #files: AttachmentFiles;
  readonly #attachments = new Map<string, PodAttachment>();

  private constructor(options: ChainOptions) {
    this.#options = options;
    this.#files = new AttachmentFiles(options.rootDir);
  }

  static async open(options: ChainOptions): Promise<ChainedPlugins> {
    const chain = new ChainedPlugins(options);
    const found = await chain.#files.readAll((path, err) => options.log.error({ path, err }, 'attachment not read'));
    for (const one of found)
      if (one.network.name === builtInNetwork.name) chain.#attachments.set(sandboxKeyText(one), one);
    return chain;
  }

  /** Undefined unless the owner has created the file. Other programs of a host with Docker may read the same folder. */
  configFolder(): string | undefined {
    const { configFolder } = this.#options;
    return existsSync(join(configFolder, builtInConfigurationFile)) ? configFolder : undefined;
  }

  /** No container may start in such a sandbox, because a plugin may be meant to restrict its traffic. */
  isIncomplete(key: SandboxKey): boolean {
    const attachment = this.#attachments.get(sandboxKeyText(key));
    return attachment !== undefined && attachment.result === undefined;
  }

  /** Connects a sandbox with `connect`, and passes the result to the plugins. */
  async add(key: SandboxKey, { id, pid, pod }: RunningSandbox, connect: () => Promise<PluginResult>): Promise<void> {
    const { configFolder, pluginFolders, timeoutMs } = this.#options;
    await this.delete(key);
    const plugins = await readChainedPlugins(configFolder);
    if (plugins.length === 0) {
      await connect();
      return;
    }
    const path = `/proc/${pid}/ns/net`;
    const attachment: PodAttachment = {
      ...key,
      network: { ...builtInNetwork, disableGC: true, plugins },
      pluginFolders,
      containerId: id,
      netns: { path, inode: (await stat(path)).ino },
      args: podArguments(pod, id),
      capabilities: podCapabilities(pod, []),
    };
    // The record without a result marks the sandbox as incomplete, also after a restart of the kubelet.
    await this.#record(attachment);
    const bridgeResult = await connect();
    const result = await addAttachment(attachment, timeoutMs, bridgeResult);
    await this.#record({ ...attachment, result });
  }

  /** A failure is only logged: the add-on may have been uninstalled, and the kubelet releases the address itself. */
  async delete(key: SandboxKey): Promise<void> {
    const { timeoutMs, log } = this.#options;
    const attachment = this.#attachments.get(sandboxKeyText(key));
    if (attachment === undefined) return;
    await deleteAttachment(attachment, timeoutMs).catch((err: unknown) => log.warn({ err }, 'attachment not deleted'));
    await this.#files.remove(attachment);
    this.#attachments.delete(sandboxKeyText(key));
  }

  async #record(attachment: PodAttachment): Promise<void> {
    await this.#files.write(attachment);
    this.#attachments.set(sandboxKeyText(attachment), attachment);
  }
}
