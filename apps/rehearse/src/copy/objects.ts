import {
  claimKeysOfPod,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type Resource,
  type Volume,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { keyOf, refOf, type ObjectRef } from '@wherry/diagnosis';

export interface UsedClaim {
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume | undefined;
}

export type VolumeSource = Volume | PersistentVolume['spec'];

/** The built-in objects of a cluster at one time. */
export class Objects {
  readonly all: readonly KubeObject[];
  readonly #byKind: ReadonlyMap<string | undefined, KubeObject[]>;
  readonly #byKey: ReadonlyMap<string, KubeObject>;

  constructor(all: readonly KubeObject[]) {
    this.all = all;
    this.#byKind = Map.groupBy(all, ({ kind }) => kind);
    this.#byKey = new Map(all.map((object) => [keyOf(refOf(object)), object]));
  }

  list<T extends KubeObject>({ kind }: Resource<T>): readonly T[] {
    return (this.#byKind.get(kind) ?? []) as T[];
  }

  get<T extends KubeObject>({ kind }: Resource<T>, name: string | undefined, namespace?: string): T | undefined {
    return this.find({ kind, name: name ?? '', namespace }) as T | undefined;
  }

  find(ref: ObjectRef): KubeObject | undefined {
    return this.#byKey.get(keyOf(ref));
  }

  /** Returns the object that replaces a pod, or the pod itself. That object may be missing, such as a custom resource. */
  workloadOf(pod: Pod): ObjectRef {
    const { name, namespace } = pod.metadata;
    if (controllerOf(pod)?.kind === 'Node')
      return { kind: 'StaticPod', name: name.slice(0, -`-${pod.spec.nodeName}`.length), namespace };
    const owner = ownerRefOf(pod);
    if (owner === undefined) return { kind: 'Pod', name, namespace };
    const replicaSet = owner.kind === 'ReplicaSet' ? this.find(owner) : undefined;
    const deployment = replicaSet && ownerRefOf(replicaSet);
    return deployment?.kind === 'Deployment' ? deployment : owner;
  }

  volumeSourcesOf(pod: Pod): VolumeSource[] {
    return [...(pod.spec.volumes ?? []), ...this.claimsOf(pod).flatMap(({ volume }) => volume?.spec ?? [])];
  }

  claimsOf(pod: Pod): UsedClaim[] {
    return claimKeysOfPod(pod).flatMap((key) => {
      const claim = this.#byKey.get(`PersistentVolumeClaim/${key}`) as PersistentVolumeClaim | undefined;
      if (claim === undefined) return [];
      const volume = this.find({ kind: 'PersistentVolume', name: claim.spec.volumeName ?? '' });
      return [{ claim, volume: volume as PersistentVolume | undefined }];
    });
  }
}

/** Returns the controller of an object. The kind of a custom resource includes its group, as in `Cluster.example.com`. */
export function ownerRefOf(object: KubeObject): ObjectRef | undefined {
  const owner = controllerOf(object);
  if (owner === undefined) return undefined;
  const [group = ''] = owner.apiVersion.split('/');
  const kind = group.includes('.') ? `${owner.kind}.${group}` : owner.kind;
  return { kind, name: owner.name, namespace: object.metadata.namespace };
}

export function isCustom({ kind }: ObjectRef): boolean {
  return kind.includes('.');
}
