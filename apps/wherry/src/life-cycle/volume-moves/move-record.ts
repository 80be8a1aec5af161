import { hash, randomUUID } from 'node:crypto';
import {
  localPath,
  localPathAffinity,
  persistentVolumes,
  replacementOf,
  replacementRecordName,
  staleNodesOf,
  volumeAnnotations,
  volumeMove,
  volumeMoveOf,
  type Node,
  type PersistentVolume,
  type VolumeMove,
  type VolumeMoveStep,
} from '@wherry/api';
import { isAlreadyExists, isConflict } from '@wherry/apimachinery';
import { retry } from '@wherry/basics';
import type { ResourceClient, RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { claimKeyOf, ignoreNotFound, isBeingReplaced, nodeNameOf } from './cluster-objects.ts';

const maxStaleNodes = 32;
/** The finalizer keeps programs that delete released volumes away from a replacement record. */
const recordFinalizer = 'local-path.wherry.io/replacement';
const afterConflicts = {
  timeoutMs: 30_000,
  isTemporary: (error: unknown) => isConflict(error) || isAlreadyExists(error),
};

export class TakenOverError extends CliError {}

/**
 * The record of a move in its PersistentVolume, as one run of a command holds it. Each write compares the resource
 * version and the run's secret, so a run that another one has replaced changes nothing.
 */
export class MoveRecord {
  readonly name: string;
  readonly secret: string = randomUUID();
  /** Whether this run begins the move. */
  readonly isNew: boolean;
  volume: PersistentVolume;
  move: VolumeMove;
  readonly #api: ResourceClient<PersistentVolume>;

  /** Changes nothing. The target counts only if the volume has no unfinished move. */
  constructor(
    client: RestClient,
    volume: PersistentVolume,
    { to, isRestore, existingFolder }: Pick<VolumeMove, 'to' | 'isRestore' | 'existingFolder'>,
  ) {
    const unfinished = volumeMoveOf(volume);
    if (unfinished === undefined && volume.metadata.annotations?.[volumeMove.annotation] !== undefined)
      throw new CliError(`the move of ${claimKeyOf(volume)} has a record that this version of Wherry cannot read`);
    this.name = volume.metadata.name;
    this.isNew = unfinished === undefined;
    this.volume = volume;
    this.move = {
      version: 1,
      id: randomUUID(),
      step: 'copying',
      from: nodeNameOf(volume),
      to,
      isRestore,
      reclaimPolicy: volume.spec.persistentVolumeReclaimPolicy ?? 'Retain',
      ...unfinished,
      ...(existingFolder && { existingFolder }),
      secretHash: hash('sha256', this.secret),
    };
    this.#api = client.resource(persistentVolumes);
  }

  /** Begins the move, or takes it over from an earlier run. */
  async acquire(): Promise<void> {
    await retry(async () => {
      const volume = await this.#completeReplacement();
      const found = volumeMoveOf(volume);
      const isExpected = this.isNew
        ? !found && volume.metadata.uid === this.volume.metadata.uid
        : found?.id === this.move.id;
      if (!isExpected) throw this.#takenOver();
      const move = { ...this.move, step: found?.step ?? 'copying' };
      volume.spec.persistentVolumeReclaimPolicy = 'Retain';
      this.#remember(await this.#api.update(withMove(volume, move)));
    }, afterConflicts);
  }

  async goTo(step: VolumeMoveStep): Promise<void> {
    await this.#change((volume) => withMove(volume, { ...this.move, step }));
  }

  /** Lets pods start on the source again. The target's copy may have the volume's path already, and is outdated now. */
  async goBack(): Promise<void> {
    await this.#change((volume) => {
      if (isBeingReplaced(volume) || this.move.step === 'finishing')
        throw new CliError(`the claim ${claimKeyOf(volume)} has already switched to ${this.move.to}`);
      const hadPathBefore = this.move.existingFolder === this.name;
      const stale = this.move.step === 'switching' && !hadPathBefore ? [this.move.to] : [];
      return withMove(withStaleNodes(volume, [...staleNodesOf(volume), ...stale]), { ...this.move, step: 'copying' });
    });
  }

  /** Records that the target has set its outdated data aside. */
  async clearTarget(): Promise<void> {
    await this.#change((volume) =>
      withStaleNodes(
        volume,
        staleNodesOf(volume).filter((node) => node !== this.move.to),
      ),
    );
  }

  /**
   * Replaces the PersistentVolume by one on the target, with the same name and claim.
   * @param leavesChanges whether the source may have data that the target lacks
   */
  async switchTo(target: Node, leavesChanges = false): Promise<void> {
    await retry(async () => {
      const volume = await this.#readOwn();
      const mark = leavesChanges ? { [volumeMove.uncopiedNodeAnnotation]: this.move.from } : {};
      const record = replacementRecord(volume, annotated(movedVolume(volume, this.move, target), mark));
      const earlier = await this.#api.get(record.metadata.name).catch(ignoreNotFound);
      if (earlier === undefined) await this.#api.create(record);
      else await this.#api.update(annotated(earlier, record.metadata.annotations));
      const { uid, resourceVersion } = volume.metadata;
      await this.#api.delete(this.name, { preconditions: { uid, resourceVersion } });
    }, afterConflicts);
    await retry(() => this.#completeReplacement(), afterConflicts);
    await this.#readOwn();
  }

  /** Removes the records, and gives the volume its reclaim policy back. */
  async close(reclaimPolicy = this.move.reclaimPolicy): Promise<void> {
    await retry(async () => {
      const record = await this.#api.get(replacementRecordName(this.name)).catch(ignoreNotFound);
      // Read after the record, so that this run never deletes the record of a later one.
      await this.#readOwn();
      if (record === undefined) return;
      const { uid, resourceVersion } = record.metadata;
      await this.#api.delete(record.metadata.name, { preconditions: { uid, resourceVersion } });
      await this.#removeFinalizers(record);
    }, afterConflicts);
    await this.#change((volume) => {
      volume.spec.persistentVolumeReclaimPolicy = reclaimPolicy;
      return annotated(volume, { [volumeMove.annotation]: undefined });
    });
  }

  /** Returns the PersistentVolume. If a switch has deleted the old one, it first creates the new one. */
  async #completeReplacement(): Promise<PersistentVolume> {
    const old = await this.#api.get(this.name).catch(ignoreNotFound);
    if (old !== undefined && !isBeingReplaced(old)) return old;
    const record = await this.#api.get(replacementRecordName(this.name)).catch(ignoreNotFound);
    const next = record && replacementOf(record);
    if (next === undefined) return this.#api.get(this.name);
    if (old !== undefined) await this.#removeFinalizers(old);
    return this.#api.create(next);
  }

  async #removeFinalizers({ metadata: { name, uid } }: PersistentVolume): Promise<void> {
    await this.#api.patch(name, { metadata: { uid, finalizers: null } }, { type: 'merge' }).catch(ignoreNotFound);
  }

  async #change(edit: (volume: PersistentVolume) => PersistentVolume): Promise<void> {
    await retry(async () => this.#remember(await this.#api.update(edit(await this.#readOwn()))), afterConflicts);
  }

  async #readOwn(): Promise<PersistentVolume> {
    const volume = await this.#api.get(this.name);
    if (volumeMoveOf(volume)?.secretHash !== this.move.secretHash) throw this.#takenOver();
    this.#remember(volume);
    return volume;
  }

  #remember(volume: PersistentVolume): void {
    this.volume = volume;
    this.move = volumeMoveOf(volume) ?? this.move;
  }

  #takenOver(): TakenOverError {
    return new TakenOverError(
      `another command is moving the claim ${claimKeyOf(this.volume)}, so this one has stopped`,
    );
  }
}

function movedVolume(old: PersistentVolume, move: VolumeMove, target: Node): PersistentVolume {
  const { name, labels, annotations, finalizers, ownerReferences } = old.metadata;
  const onTarget = { [volumeAnnotations.selectedNode]: move.to, [localPath.usedAnnotation]: 'true' };
  const volume = {
    metadata: { name, labels, annotations: { ...annotations, ...onTarget }, finalizers, ownerReferences },
    spec: { ...old.spec, nodeAffinity: localPathAffinity(target) },
  };
  const stale = [...staleNodesOf(old).filter((node) => node !== move.to), move.from];
  return withMove(withStaleNodes(volume, stale), { ...move, step: 'finishing' });
}

/** The record is reserved for a claim that never exists, so no claim can get it. */
function replacementRecord({ metadata, spec }: PersistentVolume, next: PersistentVolume): PersistentVolume {
  const name = replacementRecordName(metadata.name);
  return {
    metadata: {
      name,
      annotations: { [volumeMove.replacementAnnotation]: JSON.stringify(next) },
      finalizers: [recordFinalizer],
    },
    spec: {
      accessModes: spec.accessModes,
      capacity: spec.capacity,
      claimRef: { namespace: 'kube-system', name, uid: metadata.uid },
      hostPath: { path: '/dev/null' },
      persistentVolumeReclaimPolicy: 'Retain',
    },
  };
}

function withMove(volume: PersistentVolume, move: VolumeMove): PersistentVolume {
  return annotated(volume, { [volumeMove.annotation]: JSON.stringify(move) });
}

export function withStaleNodes(volume: PersistentVolume, nodes: readonly string[]): PersistentVolume {
  const text = [...new Set(nodes)].slice(-maxStaleNodes).join();
  return annotated(volume, { [volumeMove.staleNodesAnnotation]: text || undefined });
}

/** Returns the volume with changed annotations. An undefined value removes one. */
function annotated(volume: PersistentVolume, changes: Record<string, string | undefined> = {}): PersistentVolume {
  const annotations = { ...volume.metadata.annotations };
  for (const [key, value] of Object.entries(changes)) {
    if (value === undefined) delete annotations[key];
    else annotations[key] = value;
  }
  return { ...volume, metadata: { ...volume.metadata, annotations } };
}
