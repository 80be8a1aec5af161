import type {
  CSINode,
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  ReplicaSet,
  ReplicationController,
  StatefulSet,
  StorageClass,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { Placement } from '@wherry/diagnosis';
import { readObjects } from '../cluster-api.ts';
import type { SshTarget } from '../ssh.ts';

export interface Workloads {
  readonly pods: readonly Pod[];
  /** The objects of `replicatedKinds`. */
  readonly controllers: readonly (ReplicaSet | StatefulSet | ReplicationController)[];
}

export interface Cluster extends Workloads, Placement {
  readonly volumes: readonly PersistentVolume[];
  readonly claims: readonly PersistentVolumeClaim[];
  readonly classes: readonly StorageClass[];
  readonly csiNodes: readonly CSINode[];
}

export const replicatedKinds: readonly string[] = ['ReplicaSet', 'StatefulSet', 'ReplicationController'];
const workloadResources = 'pods,replicasets.apps,statefulsets.apps,replicationcontrollers';
const placementResources = 'nodes,namespaces,persistentvolumes,persistentvolumeclaims,storageclasses,csinodes';

export async function readWorkloads(plane: SshTarget): Promise<Workloads> {
  return workloadsIn(await readObjects<KubeObject>(plane, workloadResources, '--all-namespaces'));
}

export async function readCluster(plane: SshTarget): Promise<Cluster> {
  const all = await readObjects<KubeObject>(plane, `${workloadResources},${placementResources}`, '--all-namespaces');
  return {
    ...workloadsIn(all),
    nodes: ofKind<Node>(all, 'Node'),
    namespaces: ofKind<Namespace>(all, 'Namespace'),
    volumes: ofKind<PersistentVolume>(all, 'PersistentVolume'),
    claims: ofKind<PersistentVolumeClaim>(all, 'PersistentVolumeClaim'),
    classes: ofKind<StorageClass>(all, 'StorageClass'),
    csiNodes: ofKind<CSINode>(all, 'CSINode'),
  };
}

export function nodeNamed({ nodes }: Pick<Cluster, 'nodes'>, name: string): Node | undefined {
  return nodes.find(({ metadata }) => metadata.name === name);
}

function workloadsIn(all: readonly KubeObject[]): Workloads {
  return {
    pods: ofKind<Pod>(all, 'Pod'),
    controllers: ofKind<Workloads['controllers'][number]>(all, ...replicatedKinds),
  };
}

function ofKind<T extends KubeObject>(all: readonly KubeObject[], ...kinds: string[]): T[] {
  return all.filter(({ kind = '' }) => kinds.includes(kind)) as T[];
}
