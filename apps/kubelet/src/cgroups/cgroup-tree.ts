import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename } from 'node:path';
import { podQosClass, podRequests, type Pod } from '@wherry/api';
import { ignoreMissing } from '@wherry/basics';
import { removeCgroup } from '@wherry/host';
import type { Logger } from '../logger.ts';
import { cpuShares } from '../pod/settings/resource-settings.ts';
import type { ObservedContainer } from '../pod/state/observed-pod.ts';
import { allContainers } from '../pod/state/pod-properties.ts';
import { type CgroupDriver, cgroupPath, fromCgroupParent, isSlice, toCgroupParent } from './cgroup-paths.ts';
import { type CgroupSettings, podCgroupSettings } from './cgroup-settings.ts';
import { cgroupPathsOf, isProcessGone, readWorkingSet } from './cgroup-usage.ts';
import { cgroupFolder, createCgroup, isCgroupV2, writeCgroupFiles } from './cgroupfs.ts';
import { enableGroupKill } from './group-kill.ts';
import { limitSwap, swapLimitBytes } from './swap.ts';
import { keepSlicesDuringShutdown, setSliceProperties, startSlices } from './systemd-slices.ts';

export interface CgroupTreeOptions {
  /** The names in --cgroup-root. */
  readonly cgroupRoot: readonly string[];
  /** The resources of all pods together: the capacity of the node without the reserved resources. */
  readonly forPods: { readonly cpuMilli: number; readonly memoryBytes: number; readonly pids: number };
  /** Maximum number of processes and threads in a pod; -1 for no limit. */
  readonly podPids: number;
  /** The swap space for pods, divided by the memory of the node. If undefined, only the runtime limits swap. */
  readonly swapPerMemory?: number | undefined;
  readonly log: Pick<Logger, 'warn'>;
  /** The folder that contains /sys, /proc and /run; '' except in tests. */
  readonly root: string;
  /** Returns the driver of the runtime. It can change when the runtime restarts. */
  driver(): CgroupDriver;
  /** Returns the pods that have not ended, with the resources that were granted to them. */
  pods(): readonly Pod[];
  /** Stores the paths of cgroups that are about to be created, so that they can be removed with the cluster. */
  record(paths: readonly string[]): Promise<void>;
  /** Called when the tree cannot be created or limited, once for each reason. */
  failed(message: string): void;
}

const qosNames = { Guaranteed: [], Burstable: ['burstable'], BestEffort: ['besteffort'] } as const;

/**
 * The cgroups of the pods on this node. The runtime creates those of containers below them.
 *
 * ```
 * kubepods             the resources that are not reserved
 *   pod<uid>           a Guaranteed pod
 *   burstable/pod<uid>   the weight of the class is the sum of its pods' requests
 *   besteffort/pod<uid>  the class has the lowest weight
 * ```
 *
 * - A pod stays in the cgroup of its sandbox, also if that is outside the tree.
 * - While the tree cannot be created, new pods get no cgroup. Their containers still have limits.
 */
export class CgroupTree {
  readonly #options: CgroupTreeOptions;
  /** The driver with which the tree was created. */
  #createdWith: CgroupDriver | undefined;
  #failure: string | undefined;
  #burstableShares: number | undefined;
  #weighing: Promise<void> = Promise.resolve();

  constructor(options: CgroupTreeOptions) {
    this.#options = options;
  }

  /** Creates the tree if it is missing, and sets the limits of all pods together. A failure goes to `failed`. */
  async ensure(): Promise<void> {
    const { cpuMilli, memoryBytes, pids } = this.#options.forPods;
    try {
      await this.#create();
      await this.#set(
        this.#path(),
        { cpuShares: cpuShares(cpuMilli), memoryBytes, pids },
        'the memory limit of all pods',
      );
      this.#failure = undefined;
    } catch (error) {
      const effect = this.#exists ? 'Failed to limit the cgroup of all pods' : 'Pods run without cgroups of their own';
      const message = `${effect}: ${(error as Error).message}`;
      if (message !== this.#failure) this.#options.failed(message);
      this.#failure = message;
    }
  }

  /** Returns the parent cgroup for a new sandbox and its containers, or undefined if there is no tree. */
  parentOf(pod: Pod): string | undefined {
    return this.#exists ? toCgroupParent(this.#path(...qosNames[podQosClass(pod)], nameOf(pod))) : undefined;
  }

  /**
   * Sets the weight and the limits of a pod whose sandbox runs.
   * @param parent the parent cgroup of that sandbox
   */
  async setPod(pod: Pod, parent: string, running: readonly ObservedContainer[]): Promise<void> {
    const { podPids } = this.#options;
    const settings = { ...podCgroupSettings(pod, running), pids: podPids > 0 ? podPids : undefined };
    // The start of the pod does not wait for the weight of its class.
    void this.#weighBurstable();
    await this.#set(fromCgroupParent(parent), settings, 'pod memory limit');
  }

  /**
   * Removes the cgroup of a pod that has ended. If that fails, collect() tries again.
   * @param parents the parent cgroups of the pod's sandboxes
   */
  async removePod(pod: Pod, parents: readonly string[]): Promise<void> {
    // The class of a pod that no longer exists in the API is unknown. Earlier versions had no --cgroup-root.
    const inTree = Object.values(qosNames).map((qos) => this.#path(...qos, nameOf(pod)));
    const earlier = cgroupPath(['kubepods', nameOf(pod)], this.#options.driver());
    const { root } = this.#options;
    const found = [...inTree, earlier].filter((path) => existsSync(cgroupFolder(path, 'pids', root)));
    for (const path of new Set([...found, ...parents.map(fromCgroupParent)])) await this.#remove(path);
    await this.#weighBurstable();
  }

  /** Repairs the tree, and removes the cgroups of pods that have ended. All pods of the node must be known. */
  async collect(): Promise<void> {
    await this.ensure();
    if (!this.#exists) return;
    const { root } = this.#options;
    for (const qos of Object.values(qosNames)) {
      const parent = this.#path(...qos);
      const prefix = basename(this.#path(...qos, 'pod'), '.slice');
      const names = (await readdir(cgroupFolder(parent, 'pids', root)).catch(ignoreMissing)) ?? [];
      const used = new Set(this.#options.pods().map((pod) => this.#path(...qos, nameOf(pod))));
      const paths = names.filter((name) => name.startsWith(prefix)).map((name) => `${parent}/${name}`);
      for (const path of paths) if (!used.has(path)) await this.#remove(path);
    }
    await this.#weighBurstable();
  }

  /** Applies the settings of running containers that Docker lacks. A failure is logged, because they work without. */
  async adjustContainers(podUid: string, containers: readonly ObservedContainer[]): Promise<void> {
    const { root, log, swapPerMemory } = this.#options;
    if (!this.#exists || !isCgroupV2(root)) return;
    const pod = this.#options.pods().find(({ metadata }) => metadata.uid === podUid);
    for (const container of containers) {
      try {
        const folder = folderOfContainer(container, root);
        if (folder === undefined) continue;
        const spec = pod && allContainers(pod).find(({ name }) => name === container.name);
        if (spec && swapPerMemory !== undefined) await limitSwap(folder, swapLimitBytes(pod, spec, swapPerMemory));
        enableGroupKill(folder);
      } catch (error) {
        if (!isProcessGone(error)) log.warn({ id: container.id, err: error }, 'cgroup of container not adjusted');
      }
    }
  }

  /** Returns the memory that pods can still use before they reach their common limit. */
  availableMemoryBytes(): number {
    const { forPods, root } = this.#options;
    const used = this.#exists ? readWorkingSet(this.#path(), root) : undefined;
    return used === undefined ? Infinity : Math.max(forPods.memoryBytes - used, 0);
  }

  get #exists(): boolean {
    return this.#createdWith === this.#options.driver();
  }

  #path(...names: readonly string[]): string {
    return cgroupPath([...this.#options.cgroupRoot, 'kubepods', ...names], this.#options.driver());
  }

  async #create(): Promise<void> {
    const { cgroupRoot, root } = this.#options;
    const driver = this.#options.driver();
    const burstable = this.#path('burstable');
    const bestEffort = this.#path('besteffort');
    const isMissing = (path: string): boolean => !existsSync(cgroupFolder(path, 'pids', root));
    if (this.#exists && !isMissing(burstable) && !isMissing(bestEffort)) return;
    const ancestors = cgroupRoot.map((_, index) => cgroupPath(cgroupRoot.slice(0, index + 1), driver));
    const own = [...ancestors.filter(isMissing), this.#path()];
    await this.#options.record(own);
    if (driver === 'systemd') {
      for (const path of own) await keepSlicesDuringShutdown(path, root);
      await startSlices([burstable, bestEffort]);
    } else await createCgroup(burstable, root);
    // This writes every setting that a pod has. So if the kernel lacks one, pods run without the tree and do not fail.
    await this.#set(bestEffort, { cpuShares: cpuShares(0) });
    this.#createdWith = driver;
    this.#burstableShares = undefined;
  }

  /** @throws {Error} if the cgroup uses more memory than the new limit, because the kernel would kill processes */
  async #set(path: string, settings: CgroupSettings, limitName = 'memory limit'): Promise<void> {
    const { root } = this.#options;
    const { memoryBytes } = settings;
    const used = memoryBytes === undefined ? 0 : (readWorkingSet(path, root) ?? 0);
    if (used > (memoryBytes ?? Infinity)) {
      const numbers = `${limitName} (${memoryBytes}) below current usage (${used})`;
      throw new Error(`cannot decrease memory limits: attempting to set ${numbers}`);
    }
    if (isSlice(path)) return setSliceProperties(path, settings, root);
    await createCgroup(path, root);
    await writeCgroupFiles(path, settings, root);
  }

  /** Updates the weight of the class Burstable. Updates run one after another, so that the last one has the newest sum. */
  #weighBurstable(): Promise<void> {
    const update = async (): Promise<void> => {
      const pods = this.#options.pods().filter((pod) => podQosClass(pod) === 'Burstable');
      const shares = cpuShares(pods.reduce((sum, pod) => sum + podRequests(pod).cpuMilli, 0));
      if (!this.#exists || shares === this.#burstableShares) return;
      await this.#set(this.#path('burstable'), { cpuShares: shares });
      this.#burstableShares = shares;
    };
    this.#weighing = this.#weighing
      .then(update)
      .catch((error: unknown) => this.#options.log.warn({ err: error }, 'weight of burstable pods not set'));
    return this.#weighing;
  }

  async #remove(path: string): Promise<void> {
    const { log, root } = this.#options;
    try {
      if (!(await removeCgroup(path, root))) log.warn({ path }, 'cgroup not removed because it has processes');
    } catch (error) {
      log.warn({ path, err: error }, 'cgroup not removed');
    }
  }
}

function nameOf(pod: Pod): string {
  return `pod${pod.metadata.uid ?? ''}`;
}

/** The process may have moved to a cgroup below that of its container, or its id may belong to another one by now. */
function folderOfContainer(container: ObservedContainer, root: string): string | undefined {
  const names = (cgroupPathsOf(container, root).get('') ?? '').split('/');
  const own = names.findIndex((name) => name.includes(container.id));
  return own === -1 ? undefined : `${root}/sys/fs/cgroup${names.slice(0, own + 1).join('/')}`;
}
