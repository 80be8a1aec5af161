import { stat } from 'node:fs/promises';
import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import {
  addAttachment,
  AttachmentFiles,
  checkAttachment,
  checkStatus,
  collectGarbage,
  deleteAttachment,
  type Network,
  type PluginResult,
  type PodAttachment,
  readNetwork,
} from '@wherry/cni';
import type { Logger } from '../../logger.ts';
import type { HostPort } from '../../pod/settings/host-ports.ts';
import { type ExistingSandbox, readSandboxAddresses } from '../existing-sandboxes.ts';
import { type PodNetwork, type RunningSandbox, type SandboxKey, sandboxKeyText } from '../network.ts';
import { NetworkReadiness } from './network-readiness.ts';
import { podArguments, podCapabilities, toPortMappings } from './pod-capabilities.ts';

export interface CniOptions {
  readonly rootDir: string;
  readonly configFolder: string;
  readonly pluginFolders: readonly string[];
  /** Time after which a plugin is killed. */
  readonly timeoutMs: number;
  readonly log: Logger;
  podCidrs(): readonly string[];
  /** Called when the network has become ready or not ready. */
  changed(): void;
}

/** The network of an add-on with Docker. The kubelet calls the CNI plugins, which also open the host ports. */
export class CniNetwork implements PodNetwork {
  readonly readiness: NetworkReadiness;
  readonly #options: CniOptions;
  readonly #files: AttachmentFiles;
  readonly #attachments = new Map<string, PodAttachment>();
  /** Number of calls of ADD and DEL that run or wait. */
  #changes = 0;
  #collecting: Promise<unknown> = Promise.resolve();

  private constructor(options: CniOptions) {
    this.#options = options;
    this.#files = new AttachmentFiles(options.rootDir);
    this.readiness = new NetworkReadiness(() => this.#findProblem(), options.changed, options.log);
  }

  static async open(options: CniOptions, sandboxes: readonly ExistingSandbox[]): Promise<CniNetwork> {
    const network = new CniNetwork(options);
    const damaged = (path: string, error: Error): void =>
      options.log.error({ path, err: error }, 'attachment not read');
    for (const one of await network.#files.readAll(damaged)) network.#attachments.set(sandboxKeyText(one), one);
    for (const sandbox of sandboxes.filter(({ key }) => !network.#attachments.has(sandboxKeyText(key)))) {
      // After a failure, the pod gets a new sandbox.
      await network
        .#rebuild(sandbox)
        .catch((err: unknown) => options.log.error({ id: sandbox.id, err }, 'attachment not rebuilt'));
    }
    return network;
  }

  get problem(): string | undefined {
    return this.readiness.problem;
  }

  reserve(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  async setUp(key: SandboxKey, { id, pid, pod }: RunningSandbox): Promise<void> {
    const { timeoutMs } = this.#options;
    if (this.addresses(key).length > 0) return;
    await this.tearDown(key);
    try {
      const attachment: PodAttachment = {
        ...key,
        ...(await this.#describe(id, pid)),
        args: podArguments(pod, id),
        capabilities: podCapabilities(pod, this.#options.podCidrs()),
      };
      await this.#change(async () => {
        await this.#record(attachment);
        const result = await addAttachment(attachment, timeoutMs);
        if (addressesIn(result).length === 0) throw new Error('the plugins have returned no IP address');
        await this.#record({ ...attachment, result });
      });
    } catch (error) {
      // If this fails too, the attachment stays recorded, and is deleted before the pod's next sandbox.
      await this.tearDown(key).catch((err: unknown) => this.#options.log.warn({ id, err }, 'attachment not deleted'));
      throw new Error(`failed to setup network for sandbox "${id}": ${(error as Error).message}`, { cause: error });
    }
  }

  /** The plugins have opened the ports. A rebuilt attachment learns them here, so that its DEL closes them. */
  async expose(key: SandboxKey, _: readonly string[], ports: readonly HostPort[]): Promise<void> {
    const attachment = this.#attachments.get(sandboxKeyText(key));
    if (attachment?.foundAddresses === undefined || 'portMappings' in attachment.capabilities) return;
    await this.#record({ ...attachment, capabilities: { portMappings: toPortMappings(ports) } });
  }

  async tearDown(key: SandboxKey): Promise<void> {
    const attachment = this.#attachments.get(sandboxKeyText(key));
    if (attachment === undefined) return;
    await this.#change(async () => {
      await this.#delete(attachment).catch((error: Error) => {
        throw new Error(`failed to destroy network for sandbox "${attachment.containerId}": ${error.message}`, {
          cause: error,
        });
      });
      await this.#files.remove(attachment);
      this.#attachments.delete(sandboxKeyText(key));
    });
  }

  addresses(key: SandboxKey): readonly string[] {
    const attachment = this.#attachments.get(sandboxKeyText(key));
    return attachment?.foundAddresses ?? addressesIn(attachment?.result);
  }

  holders(): SandboxKey[] {
    return [...this.#attachments.values()].map(({ podUid, attempt }) => ({ podUid, attempt }));
  }

  /**
   * Makes the plugins release what belongs to no sandbox, and check the others. A pod that fails the check keeps
   * running, because some plugins report differences that are harmless.
   */
  async maintain(checkFailed: (podUid: string, message: string) => void): Promise<void> {
    const { pluginFolders, timeoutMs } = this.#options;
    if (this.problem !== undefined) return;
    for (const [key, attachment] of this.#attachments) {
      await checkAttachment(attachment, timeoutMs).catch((error: Error) => {
        if (this.#attachments.has(key)) checkFailed(attachment.podUid, error.message);
      });
    }
    const network = await this.#readNetwork();
    if (this.#changes > 0) return;
    const ids = [...this.#attachments.values()].map(({ containerId }) => containerId);
    const collecting = collectGarbage({ network, pluginFolders }, ids, timeoutMs);
    this.#collecting = Promise.allSettled([collecting]);
    await collecting;
  }

  /** Without a record, the garbage collection of the plugins would release the address of a running sandbox. */
  async #rebuild(sandbox: ExistingSandbox): Promise<void> {
    const { id, key, pid, pod } = sandbox;
    const foundAddresses = await readSandboxAddresses(sandbox);
    if (foundAddresses.length === 0) return;
    await this.#record({
      ...key,
      ...(await this.#describe(id, pid)),
      args: podArguments({ metadata: pod }, id),
      capabilities: {},
      foundAddresses,
    });
    this.#options.log.warn({ pod: pod.name, namespace: pod.namespace }, 'attachment rebuilt');
  }

  async #describe(containerId: string, pid: number) {
    const path = `/proc/${pid}/ns/net`;
    const { pluginFolders } = this.#options;
    return {
      network: await this.#readNetwork(),
      pluginFolders,
      containerId,
      netns: { path, inode: (await stat(path)).ino },
    };
  }

  /** Uses the configuration of the ADD. If that fails and the file has changed, it may have been repaired since. */
  async #delete(attachment: PodAttachment): Promise<void> {
    const { pluginFolders, timeoutMs } = this.#options;
    try {
      await deleteAttachment(attachment, timeoutMs);
    } catch (error) {
      const network = await this.#readNetwork().catch(() => attachment.network);
      if (isDeepStrictEqual(network, attachment.network)) throw error;
      await deleteAttachment({ ...attachment, network, pluginFolders }, timeoutMs);
    }
  }

  async #change(work: () => Promise<void>): Promise<void> {
    this.#changes++;
    try {
      await this.#collecting;
      await work();
    } finally {
      this.#changes--;
    }
  }

  async #record(attachment: PodAttachment): Promise<void> {
    await this.#files.write(attachment);
    this.#attachments.set(sandboxKeyText(attachment), attachment);
  }

  #readNetwork(): Promise<Network> {
    return readNetwork(this.#options.configFolder, this.#options.pluginFolders);
  }

  async #findProblem(): Promise<string | undefined> {
    const { pluginFolders, timeoutMs } = this.#options;
    try {
      await checkStatus({ network: await this.#readNetwork(), pluginFolders }, timeoutMs);
      return undefined;
    } catch (error) {
      return `Network plugin returns error: ${(error as Error).message}`;
    }
  }
}

function addressesIn(result: PluginResult | undefined): string[] {
  const addresses = (result?.ips ?? []).map(({ address }) => String(address).replace(/\/\d+$/, ''));
  return addresses.filter((address) => isIP(address) !== 0);
}
