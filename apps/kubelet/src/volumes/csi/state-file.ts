import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { uniqueVolumeName } from '@wherry/api';
import { ignoreMissing, writeFileAtomically } from '@wherry/basics';
import type { Logger } from '../../logger.ts';
import { csiStateFolder } from '../disk/pod-paths.ts';
import { sha256 } from './pod-volume.ts';

/**
 * The calls for a volume that may have taken effect, and that the kubelet must therefore undo. A call is recorded before
 * it is made, and is forgotten after its reverse has succeeded. Paths are relative to the root directory.
 */
export interface VolumeState {
  readonly driver: string;
  readonly volumeHandle: string;
  /** The uid of the VolumeAttachment with which the volume was set up; undefined if the driver attaches nothing. */
  readonly attachmentUid?: string | undefined;
  readonly staging?: { readonly path: string; readonly hasSucceeded: boolean } | undefined;
  readonly targets: readonly Target[];
}

export interface Target {
  readonly path: string;
  readonly podUid: string;
  /** Whether the volume was published there once, and its files got the pod's group. */
  readonly hasSucceeded: boolean;
}

/** The `attachmentUid` of a rebuilt state. The volume counts as attached until a pod has set it up again. */
export const unknownAttachment = 'unknown';

const version = 1;

/** The state of one volume, with its file. A volume that is neither staged nor published has no file. */
export class StateFile {
  readonly #folder: string;
  #state: VolumeState;

  constructor(rootDir: string, state: VolumeState) {
    this.#folder = join(rootDir, csiStateFolder);
    this.#state = state;
  }

  /** Reads all files. A damaged one is skipped, so that it cannot keep the other volumes from working. */
  static async readAll(rootDir: string, log: Logger): Promise<StateFile[]> {
    const folder = join(rootDir, csiStateFolder);
    const names = (await readdir(folder).catch(ignoreMissing)) ?? [];
    const files: StateFile[] = [];
    for (const path of names.filter((name) => name.endsWith('.json')).map((name) => join(folder, name))) {
      try {
        files.push(new StateFile(rootDir, parseState(await readFile(path, 'utf8'))));
      } catch (err) {
        log.error({ path, err }, 'state of a volume not read');
      }
    }
    return files;
  }

  get state(): VolumeState {
    return this.#state;
  }

  get isEmpty(): boolean {
    return isEmpty(this.#state);
  }

  target(path: string): Target | undefined {
    return this.#state.targets.find((target) => target.path === path);
  }

  async update(changes: Partial<VolumeState>): Promise<void> {
    const state = { ...this.#state, ...changes };
    if (JSON.stringify(state) === JSON.stringify(this.#state)) return;
    const path = join(this.#folder, `${sha256(uniqueVolumeName(state))}.json`);
    if (isEmpty(state)) await rm(path, { force: true });
    else {
      await mkdir(this.#folder, { recursive: true, mode: 0o750 });
      await writeFileAtomically(path, `${JSON.stringify({ version, ...state })}\n`);
    }
    this.#state = state;
  }

  /** Replaces or adds a target, or removes it if `target` is undefined. */
  setTarget(path: string, target: Omit<Target, 'path'> | undefined): Promise<void> {
    const others = this.#state.targets.filter((other) => other.path !== path);
    const targets = target === undefined ? others : [...others, { path, ...target }];
    return this.update({ targets: targets.toSorted((a, b) => (a.path < b.path ? -1 : 1)) });
  }
}

function isEmpty({ staging, targets }: VolumeState): boolean {
  return staging === undefined && targets.length === 0;
}

function parseState(text: string): VolumeState {
  const { version: found, ...state } = JSON.parse(text) as VolumeState & { version: unknown };
  if (found !== version) throw new Error(`unknown version ${JSON.stringify(found)}`);
  if (!Array.isArray(state.targets)) throw new Error('the list of targets is missing');
  return state;
}
