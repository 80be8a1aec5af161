import { mkdir } from 'node:fs/promises';
import { type Cri, type CriListedSandbox, type CriSandboxConfig, ignoreNotFound, inspectImage } from '@wherry/grpc/cri';
import type { Logger } from '../../logger.ts';
import type { ContainerConfig, ContainerOwner, SandboxConfig } from '../container-config.ts';
import type { ListedContainer, RuntimeStatus } from '../container-runtime.ts';
import { containerLabels, ownerLabels, podIdentityOf } from '../labels.ts';
import { podLogFolder, removeIfEmpty } from '../pod-logs.ts';
import { readSandboxStatus } from './cri-status.ts';
import { buildPauseImage } from './pause-image.ts';
import { createSandboxConfig } from './settings/sandbox-config.ts';
import { UserRanges } from './user-ranges.ts';

interface SandboxOptions {
  readonly owner: ContainerOwner;
  readonly podLogsDir: string;
  readonly log: Logger;
}

/**
 * The sandboxes of a CRI runtime. CRI removes a sandbox together with its containers, but the kubelet needs their logs
 * and exit codes for longer. So a removed sandbox is only stopped and hidden until its last container is removed. A
 * restarted kubelet sees it again, and removes it again.
 */
export class CriSandboxes {
  readonly #cri: Cri;
  readonly #options: SandboxOptions;
  readonly #userRanges: UserRanges;
  /** Ids that are known to belong to sandboxes. Knowing this saves a call for each inspection. */
  readonly #known = new Set<string>();
  readonly #hidden = new Set<string>();
  readonly #loadingPause = new Map<string, Promise<void>>();

  constructor(cri: Cri, options: SandboxOptions) {
    this.#cri = cri;
    this.#options = options;
    this.#userRanges = new UserRanges(() => this.#list({}));
  }

  has(id: string): boolean {
    return this.#known.has(id);
  }

  /**
   * Creates and starts a sandbox. The runtime also connects it to the pod network.
   * @param image the runtime's image for sandboxes, if it reports one
   */
  async run(given: SandboxConfig, image?: string): Promise<string> {
    const { pod, attempt, placement } = given;
    const uid = pod.metadata.uid ?? '';
    const earlier = await this.#list({ ...ownerLabels(this.#options.owner), [containerLabels.podUid]: uid });
    for (const { id, annotations } of earlier) {
      if (annotations[containerLabels.restartCount] === String(attempt)) await this.remove(id);
      // A sandbox that has ended keeps its address and host ports until it is stopped.
      else await this.#cri.runtime.call('StopPodSandbox', { podSandboxId: id }).catch(ignoreNotFound);
    }
    using range = pod.spec.hostUsers === false ? await this.#userRanges.reserve(uid) : undefined;
    const config = createSandboxConfig({ ...given, ...this.#options, firstHostId: range?.firstHostId });
    // The attempt is a part of the runtime's name for the sandbox, and a hidden sandbox still has its name.
    const unused = Math.max(attempt, ...earlier.map(({ metadata }) => (metadata?.attempt ?? 0) + 1));
    const metadata = { ...config.metadata, attempt: unused };
    const request = { config: { ...config, metadata }, runtimeHandler: placement.handler };
    const folder = config.logDirectory ?? '';
    await mkdir(folder, { recursive: true, mode: 0o755 });
    try {
      const { podSandboxId } = await this.#cri.runtime.call('RunPodSandbox', request).catch(async (error: Error) => {
        await this.#replaceMissingImage(error, sandboxImageIn(error.message, image, request));
        return this.#cri.runtime.call('RunPodSandbox', request);
      });
      this.#known.add(podSandboxId);
      return podSandboxId;
    } catch (error) {
      removeIfEmpty(folder);
      throw error;
    }
  }

  /** Loads the kubelet's own image for sandboxes under a name, unless the runtime has that name. */
  loadPauseImage(name: string): Promise<void> {
    const load = async (): Promise<void> => {
      if ((await inspectImage(this.#cri, name)) === undefined) await buildPauseImage(this.#cri, [name]);
    };
    const loading = this.#loadingPause.get(name) ?? load().finally(() => this.#loadingPause.delete(name));
    this.#loadingPause.set(name, loading);
    return loading;
  }

  /** Returns the settings of a container's sandbox, which CRI needs again for each container. */
  async configOf(container: ContainerConfig): Promise<CriSandboxConfig> {
    const { pod, sandboxId } = container;
    const [sandbox] = pod.spec.hostUsers === false ? await this.#list({}, sandboxId) : [];
    const firstHostId = sandbox && Number(sandbox.annotations[containerLabels.firstHostId]);
    return createSandboxConfig({ ...container, ...this.#options, attempt: 0, firstHostId });
  }

  async list(labelSelector: Record<string, string>): Promise<ListedContainer[]> {
    const listed = await this.#list(labelSelector);
    // Another program can remove a hidden sandbox.
    if (!(containerLabels.podUid in labelSelector)) {
      for (const id of this.#hidden.difference(new Set(listed.map((one) => one.id)))) this.#forget(id);
    }
    return listed
      .filter(({ id }) => !this.#hidden.has(id))
      .map(({ id, state }) => ({ id, isSandbox: true, state: state === 'SANDBOX_READY' ? 'running' : 'exited' }));
  }

  async status(id: string): Promise<RuntimeStatus | undefined> {
    const found = await readSandboxStatus(this.#cri, id, this.#options.owner);
    if (this.#hidden.has(id)) return undefined;
    if (found === undefined) this.#known.delete(id);
    else this.#known.add(id);
    return found;
  }

  async remove(podSandboxId: string): Promise<void> {
    await this.#cri.runtime.call('StopPodSandbox', { podSandboxId }).catch(ignoreNotFound);
    this.#hidden.add(podSandboxId);
    await this.containerRemoved(podSandboxId);
  }

  /** Completes the removal of a hidden sandbox, if it has no more containers. */
  async containerRemoved(podSandboxId: string): Promise<void> {
    if (!this.#hidden.has(podSandboxId)) return;
    try {
      const { containers } = await this.#cri.runtime.call('ListContainers', { filter: { podSandboxId } });
      if (containers.length > 0) return;
      const [sandbox] = await this.#list({}, podSandboxId);
      await this.#cri.runtime.call('RemovePodSandbox', { podSandboxId }).catch(ignoreNotFound);
      const pod = sandbox && podIdentityOf(sandbox.labels);
      if (pod !== undefined) removeIfEmpty(podLogFolder(this.#options.podLogsDir, pod));
      this.#forget(podSandboxId);
    } catch (error) {
      // The next list shows the sandbox, so that the kubelet tries again.
      this.#hidden.delete(podSandboxId);
      throw error;
    }
  }

  #forget(id: string): void {
    this.#known.delete(id);
    this.#hidden.delete(id);
  }

  async #list(labelSelector: Record<string, string>, id?: string): Promise<readonly CriListedSandbox[]> {
    return (await this.#cri.runtime.call('ListPodSandbox', { filter: { id, labelSelector } })).items;
  }

  /**
   * Loads the kubelet's own image for sandboxes under the name of the one that the runtime could not pull, so that a node
   * needs no registry. Throws the error again if it has another cause.
   */
  async #replaceMissingImage(error: Error, name: string | undefined): Promise<void> {
    if (name === undefined) throw error;
    this.#options.log.warn(
      { image: name, err: error },
      'sandbox image not pulled, so the built-in one is used if it is missing',
    );
    await this.loadPauseImage(name).catch((failure: Error) => {
      throw new Error(`${error.message}; ${failure.message}`, { cause: failure });
    });
  }
}

/**
 * Returns the image for sandboxes if an error names it. containerd 2 does not report its image, so a name like that of a
 * pause image counts too, unless it comes from the pod: errors can quote its annotations.
 */
function sandboxImageIn(message: string, reported: string | undefined, request: object): string | undefined {
  const names = message.match(/[\w.:/@-]+/g)?.map((word) => word.replaceAll(/^docker:\/\/|:$/g, '')) ?? [];
  const ofPod = JSON.stringify(request);
  const isPause = (name: string): boolean => /^\w[\w.:/-]*(pause|sandbox)[\w.-]*:[\w.-]+$/.test(name.slice(0, 256));
  const found = names.find((name) => !name.includes('@') && (name === reported || isPause(name)));
  return found === undefined || ofPod.includes(found) ? undefined : found;
}
