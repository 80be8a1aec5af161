import { hash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import {
  parseVolumeFolderName,
  persistentVolumes,
  volumeMoveOf,
  type PersistentVolume,
  type VolumeMove,
  type VolumeMoveStep,
  type VolumeTask,
} from '@wherry/api';
import { isStaleFolder } from '@wherry/api/volume-copies';
import { isForbidden, isNotFound } from '@wherry/apimachinery';
import { ignoreMissing, poll, retry } from '@wherry/basics';
import { VolumeRecords } from '../disk/volume-records.ts';
import { LatestRun } from './latest-run.ts';
import type { MoverOptions, TaskCall } from './move-context.ts';
import { MoveFolders, removeFolder } from './move-folders.ts';

export class TaskRefusedError extends Error {}

/** Runs a task, and returns a remark for the user. */
export type AcceptedTask = (call: TaskCall) => Promise<string | void>;

type MoveTask = Exclude<VolumeTask, 'remove'>;

/** The tasks that each step allows on the source and on the target. */
const allowedTasks: Record<VolumeMoveStep, Record<'from' | 'to', readonly MoveTask[]>> = {
  copying: { from: ['prepare', 'send', 'clean-up'], to: ['prepare-pod', 'receive', 'unpack', 'keep-copy', 'clean-up'] },
  stopping: { from: ['release', 'send'], to: ['receive'] },
  switching: { from: [], to: ['activate'] },
  finishing: { from: ['clean-up'], to: [] },
};

/**
 * Does this node's part of moving volumes. Paths and nodes come from the PersistentVolume, never from a request, so
 * access to the kubelet alone is not enough to read or write a volume.
 */
export class VolumeMover {
  readonly #options: MoverOptions;
  readonly #records: VolumeRecords;
  readonly #runs = new LatestRun();

  constructor(options: MoverOptions) {
    this.#options = options;
    this.#records = new VolumeRecords(options.rootDir);
  }

  /** @throws {TaskRefusedError} unless the volume's move allows the task now, for the run that has this secret */
  async accept(folder: string, task: string, secret: string): Promise<AcceptedTask> {
    const parsed = parseVolumeFolderName(folder);
    if (parsed === undefined) throw new TaskRefusedError('this is not the name of a provisioned volume');
    if (task === 'remove') return () => this.#remove(folder);
    await this.#check(parsed.volume, task as MoveTask, secret);
    const { moveTasks } = await import('./move-tasks.ts');
    return (call) =>
      this.#runs.run(parsed.volume, secret, async (replaced) => {
        // The move may have changed while the tasks of an earlier run were ending.
        const current = await this.#check(parsed.volume, task as MoveTask, secret);
        const signal = AbortSignal.any([call.signal, replaced]);
        return moveTasks[task as MoveTask]({ ...this.#options, ...call, ...current, secret, signal });
      });
  }

  /** Renames the folders of volumes that have left while this node was away, so that no backup takes them as current. */
  async setStaleFoldersAside(signal: AbortSignal): Promise<void> {
    const checkAll = async (): Promise<void> => {
      const errors: unknown[] = [];
      for (const { path, arrivalTime } of await this.#records.list()) {
        const folder = parseVolumeFolderName(basename(path));
        if (folder?.role !== 'current') continue;
        await this.#setAsideIfStale(folder.volume, arrivalTime).catch((error) => errors.push(error));
      }
      await this.#recordOldFolders();
      if (errors.length > 0) throw errors[0];
    };
    await retry(checkAll, { timeoutMs: 600_000, intervalMs: 30_000, signal }).catch((err: unknown) => {
      if (!signal.aborted) this.#options.log.warn({ err }, 'outdated volume folders not set aside');
    });
  }

  /** Restores before version 0.5.0 have not recorded the data that they replaced. */
  async #recordOldFolders(): Promise<void> {
    for (const [parent, records] of Map.groupBy(await this.#records.list(), ({ path }) => dirname(path))) {
      const claims = new Map(records.map(({ path, claim }) => [parseVolumeFolderName(basename(path))?.volume, claim]));
      for (const name of (await readdir(parent).catch(ignoreMissing)) ?? []) {
        const folder = parseVolumeFolderName(name);
        const claim = folder?.role === 'old' ? claims.get(folder.volume) : undefined;
        if (claim === undefined || (await this.#records.has(name))) continue;
        await this.#records.writeFolder({ path: join(parent, name), claim });
      }
    }
  }

  /** Returns the new path of the folder. With `arrivalTime`, a folder stays that is newer than the store. */
  async #setAsideIfStale(name: string, arrivalTime?: string): Promise<string | void> {
    const readIfStale = async (): Promise<PersistentVolume | undefined> => {
      const volume = await this.#read(name);
      const node = this.#options.nodeName;
      const move = volume && volumeMoveOf(volume);
      if (move?.to === node && move.existingFolder !== undefined) return undefined;
      return volume && isStaleFolder(volume, { node, arrivalTime }) ? volume : undefined;
    };
    if ((await readIfStale()) === undefined) return;
    return this.#runs.run(name, Symbol(), async () => {
      const volume = await readIfStale();
      if (volume !== undefined) return new MoveFolders(volume, this.#options).cleanUp();
    });
  }

  async #check(name: string, task: MoveTask, secret: string): Promise<{ volume: PersistentVolume; move: VolumeMove }> {
    const volume = await this.#readWhenAllowed(name);
    const move = volume && volumeMoveOf(volume);
    if (volume === undefined || move === undefined) throw new TaskRefusedError(`the volume ${name} is not being moved`);
    if (hash('sha256', secret) !== move.secretHash)
      throw new TaskRefusedError(`another command is moving the volume ${name}`);
    const side = (['from', 'to'] as const).find((one) => move[one] === this.#options.nodeName);
    if (side === undefined || !allowedTasks[move.step][side].includes(task))
      throw new TaskRefusedError(`the step "${move.step}" of the move has no such task for this node`);
    return { volume, move };
  }

  /** Deletes an old or stale folder, or an incomplete copy whose move has ended. */
  async #remove(name: string): Promise<void> {
    const record = (await this.#records.list()).find(({ path }) => basename(path) === name);
    const folder = parseVolumeFolderName(name);
    const refusal = new TaskRefusedError(`${name} is not a folder that a move has left on this node`);
    if (record === undefined || folder === undefined) throw refusal;
    if (folder.role !== 'incoming') {
      if (folder.role === 'current') await this.#readWhenAllowed(folder.volume);
      const old = folder.role === 'old' ? record.path : await this.#setAsideIfStale(folder.volume);
      if (!old) throw refusal;
      return removeFolder(old, this.#records);
    }
    const checkUnused = async (): Promise<void> => {
      const volume = await this.#read(folder.volume);
      if (volume !== undefined && volumeMoveOf(volume) !== undefined)
        throw new TaskRefusedError(`the volume ${folder.volume} is being moved`);
    };
    await checkUnused();
    await this.#runs.run(folder.volume, Symbol(), async () => {
      await checkUnused();
      await removeFolder(record.path, this.#records);
    });
  }

  /** The authorizer may learn of a change of the volume a little later than the command. */
  #readWhenAllowed(name: string): Promise<PersistentVolume | undefined> {
    return poll(() => this.#read(name), { timeoutMs: 5_000, intervalMs: 250 });
  }

  /** Returns undefined for a volume that is gone, or that does not concern this node. */
  async #read(name: string): Promise<PersistentVolume | undefined> {
    try {
      return await this.#options.client.resource(persistentVolumes).get(name);
    } catch (error) {
      if (isForbidden(error) || isNotFound(error)) return undefined;
      throw error;
    }
  }
}
