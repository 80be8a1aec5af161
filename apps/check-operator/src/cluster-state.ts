import type { ReplicaSet } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { Manifest } from '@wherry/standalone/for-check-operator';
import type { Storage, WatchEvent } from '@wherry/store';
import { differingPaths, fieldsOf, labelOf, type Fields, type IsIgnored } from './fields.ts';
import { Masks } from './masks.ts';
import { contains } from './scenario.ts';

/** The objects of a cluster, with masked names and values. Several objects can have the same label. */
export type Snapshot = readonly { readonly label: string; readonly fields: Fields }[];

/** The effect of a write on the object of its request. */
export interface Change {
  readonly type: 'created' | 'updated' | 'terminating' | 'gone';
  readonly paths: readonly string[];
}

export const unrecordedKinds: ReadonlySet<string> = new Set(['Event', 'Lease']);
/** The cluster derives these kinds from others. They are compared only if the operator writes them. */
const derivedKinds = new Set(['ControllerRevision', 'Endpoints', 'EndpointSlice', 'IPAddress']);
const costlyKinds = new Set(['Pod', 'Job', 'PersistentVolumeClaim']);
const maxWrittenBytes = 128 * 1024 * 1024;

/** A copy of all objects. It follows the store, because a read through the API may need the operator's webhook. */
export class ClusterState implements Disposable {
  readonly masks: Masks = new Masks();
  /** The changes by revision. A revision that has changed only ignored fields has no entry. */
  readonly changes: Map<number, Change> = new Map();
  /** The number of created pods, Jobs and claims, by kind. */
  readonly creations: Map<string, number> = new Map();
  revision = 0;
  /** The reason why the copy is no longer updated. */
  failure: string | undefined;
  readonly #objects = new Map<string, KubeObject>();
  readonly #isIgnored: IsIgnored;
  readonly #watch: { close(): void };
  #writtenBytes = 0;

  /** @param storage an empty store at the given revision */
  constructor(storage: Storage, revision: number, isIgnored: IsIgnored) {
    this.#isIgnored = isIgnored;
    this.#watch = storage.watch('/registry/', revision + 1, {
      onBatch: ({ events }) => events.forEach((event) => this.#apply(event)),
      onEnd: (error) => {
        this.failure ??= `the checker lost its watch of the store: ${error?.message}`;
      },
    });
  }

  snapshot(writtenKinds: ReadonlySet<string>): Snapshot {
    const skippedKinds: ReadonlySet<string | undefined> = derivedKinds.difference(writtenKinds);
    return this.#compared()
      .filter((object) => !isHistory(object) && !skippedKinds.has(object.kind))
      .map((object) => ({
        label: this.#labelOf(object),
        fields: fieldsOf(object, this.#isIgnored, (text) => this.masks.value(text)),
      }));
  }

  /**
   * Returns the objects with the kind, namespace and name of a manifest.
   * A manifest without a name matches all names.
   */
  find({ object: { kind, metadata } }: Manifest): KubeObject[] {
    return [...this.#objects.values()].filter((object) => {
      const { name, namespace } = object.metadata;
      const hasName = (metadata?.name ?? name) === name;
      const isInNamespace = !namespace || namespace === (metadata?.namespace ?? 'default');
      return object.kind === kind && hasName && isInNamespace;
    });
  }

  /** Describes the first stuck deletion, missing owner or unmet expectation. */
  findProblem(expected: readonly Manifest[]): string | undefined {
    const uids = new Set(this.#objects.values().map(({ metadata }) => metadata.uid));
    for (const object of this.#compared()) {
      const { deletionTimestamp, finalizers, ownerReferences } = object.metadata;
      if (deletionTimestamp && finalizers?.length) {
        return `the deletion of ${this.#labelOf(object)} is stuck on the finalizer ${finalizers.join(', ')}`;
      }
      const owner = ownerReferences?.find(({ uid, kind }) => !uids.has(uid) && !unrecordedKinds.has(kind));
      if (owner) return `${this.#labelOf(object)} has the owner ${owner.kind} ${owner.name}, which does not exist`;
    }
    const unmet = expected.find((manifest) => {
      const { apiVersion: _version, ...part } = manifest.object;
      return !this.find(manifest).some((object) => contains(object, part));
    });
    return unmet && `no ${unmet.object.kind} matches ${unmet.file}`;
  }

  [Symbol.dispose](): void {
    this.#watch.close();
  }

  #compared(): KubeObject[] {
    return [...this.#objects.values()].filter(({ kind = '', metadata }) => !this.#isIgnored(kind, metadata.name));
  }

  #labelOf({ kind, metadata }: KubeObject): string {
    return this.masks.name(labelOf(kind, metadata));
  }

  #apply({ type, kv }: WatchEvent): void {
    // A transaction begins with the object of the request. The apiserver adds others, such as the usage of a quota.
    const isSideEffect = this.revision === kv.modRevision;
    this.revision = kv.modRevision;
    const old = this.#objects.get(kv.key);
    const text = type === 'put' ? Buffer.from(kv.value).toString() : '';
    this.#writtenBytes += text.length;
    if (this.#writtenBytes > maxWrittenBytes) {
      this.failure = `more than ${maxWrittenBytes / 2 ** 20} MiB of objects were written`;
    }
    // The store also has records that are no objects, such as those of allocated ports.
    const object = text.startsWith('{"kind":') ? (JSON.parse(text) as KubeObject) : old;
    if (object?.kind === undefined || unrecordedKinds.has(object.kind)) return;
    if (type === 'put') {
      this.#objects.set(kv.key, object);
      this.masks.learn(object);
    } else {
      this.#objects.delete(kv.key);
      this.masks.learnDeletion(object);
    }
    if (this.#isIgnored(object.kind, object.metadata.name)) return;
    if (!old && costlyKinds.has(object.kind)) {
      this.creations.set(object.kind, (this.creations.get(object.kind) ?? 0) + 1);
    }
    const change = changeOf(old, type === 'put' ? object : undefined, this.#isIgnored);
    if (change === undefined || this.changes.has(kv.modRevision)) return;
    this.changes.set(kv.modRevision, isSideEffect ? { type: 'updated', paths: [] } : change);
  }
}

/** Returns undefined if both versions of an object are equal for the comparison. */
function changeOf(
  old: KubeObject | undefined,
  object: KubeObject | undefined,
  isIgnored: IsIgnored,
): Change | undefined {
  if (old === undefined) return { type: 'created', paths: [] };
  // The removal of the last finalizer reaches the store only as a deletion.
  if (object === undefined)
    return { type: 'gone', paths: old.metadata.finalizers?.length ? ['metadata.finalizers'] : [] };
  const differing = differingPaths(fieldsOf(old, isIgnored), fieldsOf(object, isIgnored));
  if (differing.length === 0) return undefined;
  if (object.metadata.deletionTimestamp && !old.metadata.deletionTimestamp) return { type: 'terminating', paths: [] };
  // The lists were sorted, so the index of an item is not its position in the object.
  const paths = new Set(differing.map((path) => path.replace(/\[\d+\]$/, '')));
  // This field is compared with the generation, so it also differs after a change of the spec.
  if (observedGenerationOf(old) === observedGenerationOf(object)) paths.delete('status.observedGeneration');
  return { type: 'updated', paths: [...paths] };
}

function observedGenerationOf(object: KubeObject): unknown {
  return (object as { status?: { observedGeneration?: unknown } }).status?.observedGeneration;
}

/** A controller may skip a state or return to one, so the records of earlier rollouts can differ. */
function isHistory(object: KubeObject): boolean {
  if (object.kind !== 'ReplicaSet') return false;
  return object.metadata.ownerReferences?.[0]?.kind === 'Deployment' && (object as ReplicaSet).spec?.replicas === 0;
}
