import {
  lastBackupOf,
  losesBackupsOn,
  nodes,
  staleNodesOf,
  type VolumeMoveStep,
  type VolumeTask,
  type VolumeTaskProgress,
} from '@wherry/api';
import { copiesOf } from '@wherry/api/volume-copies';
import { together } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { scheduleAdvice } from '../../checks/cluster/check-volume-backups.ts';
import type { Progress } from '../../host/progress.ts';
import {
  claimArguments,
  claimKeyOf,
  findNode,
  liveClaimOf,
  nodeNameOf,
  readClusterObjects,
  type ClusterObjects,
} from './cluster-objects.ts';
import { closeMove, tryTask } from './end-move.ts';
import { describeCopyProgress, runKubeletTask, type VolumeArchive } from './kubelet-task.ts';
import { arePodsDown, isOnLostNode, moveProblem, withCompanions, type MovePlan } from './move-checks.ts';
import type { MoveRecord } from './move-record.ts';
import { PodPreparation } from './prepare-pods.ts';
import { VolumeUsers, type EvictionOptions } from './volume-users.ts';

/** The pods change much during a long copy. Further copies while they run keep the last one short. */
const longCopyMs = 60_000;
const maxCopiesWhileRunning = 3;

export class ClaimDeletedError extends CliError {}

export interface MoveOptions extends MovePlan, EvictionOptions {
  readonly client: RestClient;
  readonly progress: Progress;
  readonly signal: AbortSignal;
  /** For a restore, the data of each volume by its name. */
  readonly archives?: ReadonlyMap<string, VolumeArchive>;
}

/** Takes volumes through the steps of their move together. Each volume joins at the step in its record. */
export class MoveSteps {
  /** Whether data has reached the target, which another run need not copy again. */
  hasCopied = false;
  /** The cluster at the start of this run. */
  readonly #cluster: ClusterObjects;
  readonly #options: MoveOptions;
  readonly #records: readonly MoveRecord[];
  readonly #users: VolumeUsers;
  readonly #preparation: PodPreparation;

  constructor(cluster: ClusterObjects, options: MoveOptions, records: readonly MoveRecord[]) {
    this.#cluster = cluster;
    this.#options = options;
    this.#records = records;
    // No kubelet confirms the end of the pods on a lost node.
    const isLost = options.volumes.every((volume) => isOnLostNode(cluster, volume));
    const eviction = {
      ignoresBudgets: options.ignoresBudgets === true || arePodsDown(cluster, options),
      gracePeriodSeconds: isLost ? 0 : options.gracePeriodSeconds,
    };
    this.#users = new VolumeUsers(options.client, options.volumes, eviction, options.signal);
    this.#preparation = new PodPreparation(options);
  }

  async run(): Promise<void> {
    // An earlier run of a restore may have unpacked another backup.
    if (this.#options.isRestore && this.#at('finishing').length === 0)
      for (const record of this.#records) await record.goBack();
    const [first] = this.#at('copying');
    if (first !== undefined) await this.#copyWhileRunning(first);
    if (this.#at('stopping').length > 0) await this.#stopAndCopyRest();
    if (this.#at('switching').length > 0) await this.#switch();
    await this.#finish();
  }

  /** The move is complete by now, so a pod that does not start is only a warning. */
  async waitForPods(): Promise<void> {
    const { progress, to, volumes } = this.#options;
    if ((await this.#users.list()).length === 0) return;
    if (arePodsDown(this.#cluster, this.#options)) {
      const cluster = await readClusterObjects(this.#options.client);
      const left = withCompanions(
        cluster,
        this.#records.map(({ volume }) => volume),
      ).filter((one) => nodeNameOf(one) !== to);
      if (left.length > 0)
        return progress.warn(`the pod starts when these claims are on ${to} too: ${claimArguments(left)}`);
    }
    await progress.step(`start on ${to}`, async () => {
      const late = await this.#users.waitForStart();
      if (late === undefined) return;
      progress.warn(`the pod is not ready yet; see: wherry why pod/${late} -n ${volumes[0]?.spec.claimRef?.namespace}`);
    });
  }

  async #copyWhileRunning(first: MoveRecord): Promise<void> {
    const { progress, isRestore } = this.#options;
    const records = this.#at('copying');
    for (const record of records) await this.#prepareFolders(record);
    for (let round = 0; round < maxCopiesWhileRunning; round++) {
      const beganMs = performance.now();
      if (round === 0) await this.#copyAndPull(first);
      else await this.#copy('copy the changes of', this.#options.signal);
      const pod = await this.#users.findProtected();
      if (pod !== undefined) {
        progress.warn(`a disruption budget protects the pod ${pod}; the move goes on when it allows an eviction`);
        await this.#users.waitForBudgets();
      }
      if (isRestore || performance.now() - beganMs < longCopyMs) break;
    }
    await this.#checkAgain(first);
    for (const record of records) await record.goTo('stopping');
  }

  async #prepareFolders(record: MoveRecord): Promise<void> {
    const { to, existingFolder } = record.move;
    if (existingFolder !== undefined)
      return this.#options.progress.note(
        `${claimKeyOf(record.volume)} gets the folder ${existingFolder} that ${to} has already`,
      );
    if (readsSource(record)) await this.#task(record, 'from', 'prepare');
    if (!staleNodesOf(record.volume).includes(to)) return;
    await this.#task(record, 'to', 'clean-up');
    await record.clearTarget();
  }

  async #copyAndPull(first: MoveRecord): Promise<void> {
    const { progress, to } = this.#options;
    let isPrepared = false;
    const prepare = async (signal: AbortSignal): Promise<void> => {
      await this.#preparation.run(this.#cluster, first, signal);
      isPrepared = true;
    };
    const copy = async (signal: AbortSignal): Promise<void> => {
      await this.#copy('copy', signal);
      if (!isPrepared) progress.note(`the pods keep running until ${to} has their images`);
    };
    await together(this.#options.signal, prepare, copy);
  }

  async #copy(verb: string, signal: AbortSignal): Promise<void> {
    const { progress, to, isRestore } = this.#options;
    for (const record of this.#at('copying').filter(({ move }) => move.existingFolder === undefined)) {
      const title = `${verb} ${claimKeyOf(record.volume)} to ${to}`;
      await progress.step(title, () => this.#task(record, 'to', isRestore ? 'unpack' : 'receive', signal));
      this.hasCopied = true;
    }
  }

  async #stopAndCopyRest(): Promise<void> {
    const { progress } = this.#options;
    const records = this.#at('stopping');
    await progress.step('stop the pods', () => this.#users.stop());
    for (const record of records.filter(readsSource))
      await progress.step(`copy the rest of ${claimKeyOf(record.volume)}, and verify`, async () => {
        await this.#task(record, 'from', 'release');
        await this.#task(record, 'to', 'receive');
      });
    for (const record of records) await record.goTo('switching');
  }

  async #switch(): Promise<void> {
    const { client, progress, to } = this.#options;
    const records = this.#at('switching');
    await progress.step(`switch to ${to}`, async () => {
      const target = await client.resource(nodes).get(to);
      for (const record of records) await this.#task(record, 'to', 'activate');
      for (const record of records) {
        const leavesChanges = !readsSource(record) && !copiesOf(record.volume, this.#cluster.disks).isMissing;
        await record.switchTo(target, leavesChanges);
      }
    });
  }

  async #finish(): Promise<void> {
    const { progress, to, isRestore } = this.#options;
    await this.#users.deleteStranded(to);
    for (const record of this.#records) {
      const { from } = record.move;
      const old = isRestore ? undefined : await tryTask(this.#options, record, from, 'clean-up');
      if (old)
        progress.note(`${from} keeps ${old} until you run: wherry volume prune ${claimArguments([record.volume])}`);
      const target = findNode(this.#cluster, to);
      if (target !== undefined && losesBackupsOn(record.volume, target, Date.now()))
        progress.warn(`${claimKeyOf(record.volume)} no longer has scheduled backups; ${scheduleAdvice(to)}`);
      else if (lastBackupOf(record.volume)?.node === from)
        progress.note(
          `${from} made the backups of ${claimKeyOf(record.volume)}; check that ${to} backs up its volumes too`,
        );
      await closeMove(this.#options, record);
    }
  }

  /** A copy can take hours, so the checks are repeated before any pod is stopped. */
  async #checkAgain(record: MoveRecord): Promise<void> {
    const cluster = await readClusterObjects(this.#options.client);
    const volumes = cluster.volumes.filter(({ metadata }) => this.#records.some(({ name }) => name === metadata.name));
    const orphan = volumes.find((volume) => liveClaimOf(cluster, volume) === undefined);
    if (orphan !== undefined) throw new ClaimDeletedError(`the claim ${claimKeyOf(orphan)} was deleted`);
    const problem = moveProblem(cluster, { ...this.#options, volumes });
    if (problem !== undefined) throw new CliError(problem);
    await this.#preparation.run(cluster, record, this.#options.signal);
  }

  #at(step: VolumeMoveStep): MoveRecord[] {
    return this.#records.filter(({ move }) => move.step === step);
  }

  #task(
    { name, secret, move }: MoveRecord,
    side: 'from' | 'to',
    task: VolumeTask,
    signal = this.#options.signal,
  ): Promise<string> {
    const { client, progress, archives } = this.#options;
    const onProgress = (latest: VolumeTaskProgress): void => {
      this.hasCopied ||= latest.bytes > 0;
      progress.update(describeCopyProgress(latest));
    };
    const archive = task === 'unpack' ? archives?.get(name) : undefined;
    return runKubeletTask(client, { node: move[side], folder: name, task, secret, archive, signal, onProgress });
  }
}

function readsSource({ move }: MoveRecord): boolean {
  return !move.isRestore && move.existingFolder === undefined;
}
