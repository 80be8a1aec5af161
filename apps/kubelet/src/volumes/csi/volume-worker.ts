import { join } from 'node:path';
import { uniqueVolumeName, volumeAttachments, type Pod, type VolumeAttachment } from '@wherry/api';
import { GrpcError } from '@wherry/grpc';
import { recordPodEvent } from '../../events.ts';
import type { CsiOptions } from '../csi-options.ts';
import type { ServiceAccountTokens } from '../objects/tokens.ts';
import { attachLimitTask } from './attach-limit.ts';
import { readDriverSpec, type Drivers } from './drivers.ts';
import { Expansion } from './expansion.ts';
import {
  isPlainDirectory,
  publish,
  stage,
  unpublish,
  unstage,
  type CallScope,
  type Publication,
} from './node-calls.ts';
import { attachmentName, lifecycleProblem, type PodVolume } from './pod-volume.ts';
import { type StateFile, unknownAttachment } from './state-file.ts';
import { TaskQueue } from './task-queue.ts';
import type { VolumesInUse } from './volumes-in-use.ts';

/** The parts that the workers of all volumes share. */
export interface WorkerParts extends CsiOptions {
  readonly drivers: Drivers;
  readonly inUse: VolumesInUse;
  readonly tokens: ServiceAccountTokens;
  /** Reports whether drivers that already run may not have registered again yet. */
  readonly isStarting: () => boolean;
}

/** A pod that wants the volume. */
export interface VolumeUser {
  readonly volume: PodVolume;
  /** Whether this process has published the volume. After a restart, every call is made again. */
  isReady: boolean;
  /** Resolved when the volume is ready, or when an attempt has failed. */
  readonly attempted: PromiseWithResolvers<void>;
  /** The step of the current attempt, for the message of an error. */
  step: 'stage' | 'publish';
}

const driverWaitMs = 1_000;
/** The CSIDriver is read again at this interval while the volume is not attached, because it may have changed. */
const attachmentWaitMs = 10_000;
const republishMs = 60_000;
/** A kubelet may not watch claims, so it reads them at this interval. */
const expansionCheckMs = 10_000;

/**
 * Brings one volume on this node to the state that its pods need:
 * listed as in use -> attached by the controller -> staged -> published for each pod -> expanded, and back.
 */
export class VolumeWorker {
  readonly name: string;
  readonly #parts: WorkerParts;
  readonly #file: StateFile;
  /** Has the tasks `PATH` and `limit PATH` for each target path, and the tasks `expand` and `unstage`. */
  readonly #tasks: TaskQueue;
  readonly #users = new Map<string, VolumeUser>();
  readonly #expansion: Expansion;
  #needsAttachment: boolean;
  #isStaged = false;

  /** @param ended called when no pod wants the volume and everything is undone */
  constructor(parts: WorkerParts, file: StateFile, ended: () => void) {
    this.name = uniqueVolumeName(file.state);
    this.#parts = parts;
    this.#file = file;
    this.#expansion = new Expansion(parts);
    this.#needsAttachment = file.state.attachmentUid !== undefined;
    this.#tasks = new TaskQueue(() => this.#users.size === 0 && file.isEmpty && ended());
    // The pods of this node are not known yet, and one of them may need a volume that is already staged.
    if (!file.isEmpty) this.#unstageIfUnused(parts.isStarting);
  }

  get driver(): string {
    return this.#file.state.driver;
  }

  get needsAttachment(): boolean {
    return this.#needsAttachment;
  }

  /** The target paths that are wanted or not undone yet, with the uids of their pods. */
  get targets(): Map<string, string> {
    const targets = new Map(this.#file.state.targets.map(({ path, podUid }) => [path, podUid]));
    for (const [path, { volume }] of this.#users) targets.set(path, volume.pod.metadata.uid ?? '');
    return targets;
  }

  user(targetPath: string): VolumeUser | undefined {
    return this.#users.get(targetPath);
  }

  /** Starts to publish the volume for a pod. */
  add(volume: PodVolume): VolumeUser {
    const user: VolumeUser = { volume, isReady: false, attempted: Promise.withResolvers(), step: 'stage' };
    this.#users.set(volume.targetPath, user);
    const failed = (error: unknown): void => {
      const [reason, steps] = volume.isBlock ? blockSteps : mountSteps;
      this.#report(volume.pod, reason, `${steps[user.step]} failed for volume "${volume.name}"`, error);
      user.attempted.resolve();
    };
    this.#tasks.set(volume.targetPath, { run: () => this.#setUp(user), failed });
    if (volume.claimed !== undefined) this.#tasks.set(`limit ${volume.targetPath}`, attachLimitTask(this.#parts, user));
    return user;
  }

  /** Resolves when the volume is no longer published at a path. The volume is unstaged after its last pod. */
  remove(targetPath: string): Promise<void> {
    const { pod, name } = this.#users.get(targetPath)?.volume ?? { name: this.name };
    this.#users.delete(targetPath);
    return new Promise((resolve) => {
      const run = async (): Promise<number | undefined> => {
        if (this.#file.target(targetPath) !== undefined) {
          if (this.#waitsForDriver()) return driverWaitMs;
          await unpublish(this.#scope('Unmounter.TearDownAt failed to get CSI client'), targetPath);
        }
        this.#unstageIfUnused();
        if (this.#users.size === 0) this.#tasks.delete('expand');
        resolve();
        return undefined;
      };
      const step = `UnmountVolume.TearDown failed for volume "${name}"`;
      this.#tasks.set(targetPath, { run, failed: (error) => this.#report(pod, 'FailedUnmount', step, error) });
      this.#tasks.delete(`limit ${targetPath}`);
    });
  }

  /** Publishes the volume again if its driver asks for that, and checks its size. */
  refresh(targetPath: string): void {
    this.#tasks.hurry(targetPath);
    this.#tasks.hurry('expand');
  }

  attachmentsChanged(): void {
    if (!this.#parts.inUse.mayMount(this.name)) return;
    for (const [path, { isReady }] of this.#users) if (!isReady) this.#tasks.hurry(path);
  }

  driverRegistered(): void {
    this.#tasks.restart();
  }

  async #setUp(user: VolumeUser): Promise<number | undefined> {
    const { volume } = user;
    const { client, inUse, tokens } = this.#parts;
    if (this.#waitsForDriver()) return driverWaitMs;
    user.step = volume.claimed === undefined || user.isReady ? 'publish' : 'stage';
    const scope = this.#scope(driverCallers[user.step]);
    const driverSpec = await readDriverSpec(client, this.driver);
    const problem = lifecycleProblem(volume, driverSpec);
    if (problem !== undefined) throw new Error(`kubernetes.io/csi: ${problem}`);
    if (this.#file.isEmpty || this.#file.state.attachmentUid === unknownAttachment)
      this.#needsAttachment = volume.claimed !== undefined && driverSpec?.attachRequired !== false;
    inUse.update();
    if (this.#needsAttachment && !inUse.mayMount(this.name)) return attachmentWaitMs;
    const attachment = this.#needsAttachment ? await this.#readAttachment(volume) : undefined;
    const publication = { volume, driverSpec, publishContext: attachment?.status?.attachmentMetadata };
    await this.#stage(scope, publication, attachment?.metadata.uid);
    user.step = 'publish';
    this.#checkSoleUser(volume);
    await publish(scope, publication, tokens);
    if (!user.isReady) await this.#finishSetUp(scope, user);
    return driverSpec?.requiresRepublish ? republishMs : undefined;
  }

  async #readAttachment(volume: PodVolume): Promise<VolumeAttachment> {
    const name = attachmentName(volume, this.#parts.nodeName);
    const attachment = await this.#parts.client.resource(volumeAttachments).get(name);
    if (attachment.status?.attached === true && attachment.metadata.deletionTimestamp === undefined) return attachment;
    throw new Error(`the VolumeAttachment ${name} is not attached`);
  }

  async #stage(scope: CallScope, publication: Publication, attachmentUid: string | undefined): Promise<void> {
    const { volume } = publication;
    // After a forced detach, another node may have written to the volume. The old mount would damage that data.
    if (attachmentUid !== this.#file.state.attachmentUid && this.#file.target(volume.targetPath) === undefined) {
      if (this.#file.state.targets.length > 0)
        throw new Error('the volume was detached while another pod on this node used it; that pod must end first');
      this.#isStaged = false;
      await unstage(scope);
    }
    await this.#file.update({ attachmentUid });
    if (this.#isStaged || volume.claimed === undefined || !scope.driver.capabilities.has('STAGE_UNSTAGE_VOLUME'))
      return;
    await stage(scope, publication);
    this.#isStaged = true;
  }

  #checkSoleUser({ claimed, pod }: PodVolume): void {
    if (claimed?.spec.accessModes?.includes('ReadWriteOncePod') !== true) return;
    if (this.#file.state.targets.some(({ podUid }) => podUid !== pod.metadata.uid))
      throw new Error('volume uses the ReadWriteOncePod access mode and is already in use by another pod');
  }

  /** A volume that has grown without a pod is expanded before its containers start. They start after a failure too. */
  async #finishSetUp(scope: CallScope, user: VolumeUser): Promise<void> {
    const { volume } = user;
    if (volume.claimed !== undefined && (await isPlainDirectory(join(scope.rootDir, volume.targetPath)))) {
      const message = `The driver has published the volume "${volume.name}", but the kubelet sees no mount, so the pod writes to the disk of the node. The driver needs mountPropagation: Bidirectional.`;
      recordPodEvent(this.#parts, volume.pod, 'Warning', 'VolumeNotMounted', message);
    }
    if (volume.claimed !== undefined && scope.driver.capabilities.has('EXPAND_VOLUME')) {
      await this.#expansion.check(scope, volume).catch((error: unknown) => this.#expansionFailed(error, user));
      const failed = (error: unknown): void => this.#expansionFailed(error, this.#writer());
      if (!this.#tasks.has('expand')) this.#tasks.set('expand', { run: () => this.#expand(), failed });
    }
    user.isReady = true;
    user.attempted.resolve();
    this.#parts.ready(volume.pod.metadata.uid ?? '');
  }

  async #expand(): Promise<number | undefined> {
    const user = this.#writer();
    if (user === undefined) return undefined;
    if (this.#parts.drivers.find(this.driver) !== undefined)
      await this.#expansion.check(this.#scope('Expander.NodeExpand'), user.volume);
    return expansionCheckMs;
  }

  /** Returns a pod for which the volume is published, and prefers one that may write. */
  #writer(): VolumeUser | undefined {
    const ready = [...this.#users.values()].filter(({ isReady }) => isReady);
    return ready.find(({ volume }) => !volume.isReadOnly) ?? ready[0];
  }

  #expansionFailed(error: unknown, user: VolumeUser | undefined): void {
    const step = `NodeExpandVolume.NodeExpandVolume failed for volume "${user?.volume.name ?? this.name}"`;
    // An apiserver that does not answer a routine check is no problem of the volume.
    this.#report(error instanceof GrpcError ? user?.volume.pod : undefined, 'VolumeResizeFailed', step, error);
  }

  #unstageIfUnused(mustWait = (): boolean => false): void {
    const run = async (): Promise<number | undefined> => {
      if (this.targets.size > 0 || this.#file.isEmpty) return undefined;
      if (mustWait() || this.#waitsForDriver()) return driverWaitMs;
      this.#isStaged = false;
      await unstage(this.#scope('attacher.UnmountDevice failed to create newCsiDriverClient'));
      return undefined;
    };
    const step = `UnmountDevice failed for volume "${this.name}"`;
    this.#tasks.set('unstage', { run, failed: (error) => this.#report(undefined, '', step, error) });
  }

  #waitsForDriver(): boolean {
    return this.#parts.isStarting() && this.#parts.drivers.find(this.driver) === undefined;
  }

  /** @param caller upstream's text for a missing driver */
  #scope(caller: string): CallScope {
    const { client, log, rootDir, publicRootDir, drivers } = this.#parts;
    return { client, log, rootDir, publicRootDir, file: this.#file, driver: drivers.get(this.driver, caller) };
  }

  #report(pod: Pod | undefined, reason: string, step: string, err: unknown): void {
    this.#parts.log.warn({ volume: this.name, pod: pod?.metadata.name, step, err }, 'volume operation failed');
    if (pod !== undefined) recordPodEvent(this.#parts, pod, 'Warning', reason, `${step} : ${(err as Error).message}`);
  }
}

/** Upstream's reasons of events, and its names of the steps. */
const mountSteps = ['FailedMount', { stage: 'MountVolume.MountDevice', publish: 'MountVolume.SetUp' }] as const;
const blockSteps = ['FailedMapVolume', { stage: 'MapVolume.SetUpDevice', publish: 'MapVolume.MapPodDevice' }] as const;
const driverCallers = {
  stage: 'attacher.MountDevice failed to create newCsiDriverClient',
  publish: 'mounter.SetUpAt failed to get CSI client',
};
