import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { backupHooks, type HookedVolumes, type VolumeRecord } from '@wherry/api';
import { humanDuration } from '@wherry/basics';
import { isMountedAnywhere } from '@wherry/host';
import { realPathOf } from '../../host/files/mounts.ts';
import { readJsonOrWarn } from '../../host/files/record-file.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import type { OmittedVolume } from '../../store/backups/archive.ts';
import type { HookAttempt } from '../../store/backups/make-backup.ts';
import { HookConnection } from './hook-connection.ts';

/** Once the hooks of a namespace have delayed a backup for this time, no further ones start. */
const namespaceLimitMs = 900_000;

export class UnpreparedVolumesError extends Error {
  readonly volumes: readonly VolumeRecord[];

  constructor(volumes: readonly VolumeRecord[], reason: string) {
    super(reason);
    this.volumes = volumes;
  }
}

/** Claims that are saved between the same two hooks, because they have pods in common. */
interface Group {
  readonly claims: readonly string[];
  readonly namespace: string;
  /** The number of attempts that have reached this group. */
  runs: number;
  /** The time by which the latest run has delayed the backup. A repetition is often the fault of another volume. */
  delayMs: number;
  postFailure?: string | undefined;
}

/** Has the kubelet run the hooks of pods for one backup, which may need several attempts. */
export class VolumeHooks {
  readonly #paths: ClusterPaths;
  readonly #signal: AbortSignal | undefined;
  readonly #groups = new Map<string, Group>();
  readonly #remoteVolumes: ReadonlySet<string>;
  #open: { group: Group; connection: HookConnection } | undefined;

  constructor(paths: ClusterPaths, { isSkipped = false, signal }: { isSkipped?: boolean; signal?: AbortSignal } = {}) {
    this.#paths = paths;
    this.#signal = signal;
    const file = join(paths.kubeletRoot, backupHooks.folder, backupHooks.recordName);
    const record = isSkipped
      ? undefined
      : readJsonOrWarn<HookedVolumes>(file, 'no hooks run until the kubelet restarts');
    this.#remoteVolumes = new Set(record?.remoteVolumes);
    for (const ofPod of record?.claims ?? []) {
      const joined = new Set(ofPod.flatMap((claim) => this.#groups.get(claim) ?? []));
      const claims = [...new Set([...ofPod, ...[...joined].flatMap((group) => group.claims)])];
      const group = { claims, namespace: claims[0]?.split('/')[0] ?? '', runs: 0, delayMs: 0 };
      for (const claim of claims) this.#groups.set(claim, group);
    }
  }

  /** The failures of post hooks. These do not keep a volume out of the backup. */
  get postFailures(): string[] {
    return [...new Set(this.#groups.values())].flatMap(({ postFailure }) => postFailure ?? []);
  }

  /** Returns the omission of a volume whose hooks this backup will not start. */
  findOmission(volume: VolumeRecord): OmittedVolume | undefined {
    const reason = this.#remoteVolumes.has(basename(volume.path))
      ? 'a pod on another node has hooks, which this host cannot run. Run that pod on this node, or remove its hooks'
      : this.#delayProblem(this.#groups.get(volume.claim));
    return reason === undefined ? undefined : { ...volume, problem: `was not saved: ${reason}` };
  }

  /**
   * Begins an attempt to save volumes. Disposing the result runs the post hooks that are due.
   *
   * A failed hook ends the attempt. So that little work is repeated, the hooks that have not run yet come first, and
   * volumes without hooks last.
   */
  attempt(volumes: readonly VolumeRecord[]): HookAttempt & AsyncDisposable {
    const startedAtMs = performance.now();
    const members = Map.groupBy(volumes, ({ claim }) => this.#groups.get(claim));
    const groups = [...members.keys()].filter((group) => group !== undefined).toSorted((a, b) => a.runs - b.runs);
    let hasEnded = false;
    let running: Promise<string | undefined> | undefined;
    const runAt = async (
      index: number,
      volume: VolumeRecord,
      run: (group: Group, own: VolumeRecord[]) => Promise<string | undefined>,
    ) => {
      // The archive reads ahead, so it can reach a volume after the write of the file has failed.
      if (hasEnded) throw new Error('the backup has ended');
      const group = this.#groups.get(volume.claim);
      const own = members.get(group) ?? [];
      if (group === undefined || own.at(index) !== volume) return;
      running = run(group, own);
      const reason = await running;
      this.#signal?.throwIfAborted();
      if (reason === undefined) return;
      // Otherwise, hooks that fail only after a success could have the volumes of others read many times.
      if (group.runs > 1) group.delayMs += performance.now() - startedAtMs;
      throw new UnpreparedVolumesError(own, reason);
    };
    return {
      order: [...groups, undefined].flatMap((group) => members.get(group) ?? []),
      hasHooks: ({ claim }) => this.#groups.has(claim),
      before: (volume) => runAt(0, volume, (group, own) => this.#runPre(group, own)),
      after: (volume) => runAt(-1, volume, (_, own) => this.#confirm(own)),
      [Symbol.asyncDispose]: async () => {
        hasEnded = true;
        await running;
        await this.#runPost();
      },
    };
  }

  /** Returns the reason why the volumes are not prepared. */
  async #runPre(group: Group, volumes: readonly VolumeRecord[]): Promise<string | undefined> {
    group.runs += 1;
    const problem = this.#delayProblem(group);
    if (problem !== undefined) return problem;
    const startedAtMs = performance.now();
    const connection = new HookConnection(this.#paths, this.#signal);
    const greeting = await connection.waitForKubelet();
    // A volume that no container uses needs no hooks, and so no kubelet.
    if (greeting.unprepared !== undefined) return volumes.some(isInUse) ? greeting.unprepared : undefined;
    this.#open = { group, connection };
    const { unprepared } = await connection.runPreHooks(group.claims);
    group.delayMs = performance.now() - startedAtMs;
    return unprepared;
  }

  /** Returns the reason why the volumes have not stayed prepared while they were read. */
  async #confirm(volumes: readonly VolumeRecord[]): Promise<string | undefined> {
    if (this.#open !== undefined) return this.#runPost();
    return volumes.some(isInUse) ? 'its pod started during the backup' : undefined;
  }

  async #runPost(): Promise<string | undefined> {
    if (this.#open === undefined) return undefined;
    const { group, connection } = this.#open;
    this.#open = undefined;
    const startedAtMs = performance.now();
    const { unprepared, postFailure } = await connection.runPostHooks();
    group.delayMs += performance.now() - startedAtMs;
    group.postFailure = postFailure;
    return unprepared;
  }

  #delayProblem(group: Group | undefined): string | undefined {
    const ofNamespace = [...new Set(this.#groups.values())].filter(({ namespace }) => namespace === group?.namespace);
    if (ofNamespace.reduce((sum, { delayMs }) => sum + delayMs, 0) < namespaceLimitMs) return undefined;
    return `the hooks of its namespace have taken more than ${humanDuration(namespaceLimitMs)}`;
  }
}

function isInUse({ path }: VolumeRecord): boolean {
  // Pods reach a shared volume through NFS, also on the node that exports it.
  const mounts = readFileSync('/proc/self/mounts', 'utf8').split('\n');
  if (mounts.some((line) => line.split(' ')[0]?.endsWith(`/${basename(path)}`))) return true;
  const realPath = realPathOf(path);
  return realPath !== undefined && isMountedAnywhere(realPath);
}
