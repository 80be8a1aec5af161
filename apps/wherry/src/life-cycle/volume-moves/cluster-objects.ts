import {
  claimKeysOfPod,
  cronJobs,
  csiNodes,
  deployments,
  isPodTerminal,
  jobs,
  localPath,
  namespaces,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  replacementOf,
  replicaSets,
  replicationControllers,
  statefulSets,
  storageClasses,
  volumeMoveOf,
  type CSINode,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type Resource,
  type StorageClass,
} from '@wherry/api';
import { localPathNodeOf, readNodeFolders, type NodeFolders } from '@wherry/api/volume-usage';
import { isNotFound, type KubeObject } from '@wherry/apimachinery';
import { keyOf, listInPages, type RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { laterPodsOf, type Placement, type Workload } from '@wherry/diagnosis';

/** The objects that decide whether a volume can move. */
export interface ClusterObjects extends Placement {
  /** A volume that a move has deleted for its replacement is listed as it will be created. */
  readonly volumes: readonly PersistentVolume[];
  readonly claims: readonly PersistentVolumeClaim[];
  readonly classes: readonly StorageClass[];
  readonly csiNodes: readonly CSINode[];
  readonly workloads: readonly Workload[];
  /** The pods that workloads without a pod would create, such as the next one of a CronJob. */
  readonly laterPods: readonly Pod[];
  readonly disks: NodeFolders;
}

const nodeTimeoutMs = 10_000;

export async function readClusterObjects(client: RestClient): Promise<ClusterObjects> {
  const list = async <T extends KubeObject>(resource: Resource<T>): Promise<T[]> =>
    (await listInPages(client.resource(resource), {})).items.map((item) => ({ ...item, kind: resource.kind }));
  const objects = {
    volumes: withReplacements(await list(persistentVolumes)),
    claims: await list(persistentVolumeClaims),
    classes: await list(storageClasses),
    csiNodes: await list(csiNodes),
    nodes: await list(nodes),
    pods: await list(pods),
    namespaces: await list(namespaces),
    workloads: [
      ...(await list(deployments)),
      ...(await list(replicaSets)),
      ...(await list(replicationControllers)),
      ...(await list(statefulSets)),
      ...(await list(cronJobs)),
      ...(await list(jobs)),
    ],
  };
  const disks = await readNodeFolders(objects.nodes, (path) =>
    client.request({ method: 'GET', path, timeoutMs: nodeTimeoutMs }),
  );
  return { ...objects, laterPods: laterPodsOf(objects), disks };
}

export function withReplacements(all: readonly PersistentVolume[]): PersistentVolume[] {
  const volumes = new Map(all.filter((one) => replacementOf(one) === undefined).map((one) => [keyOf(one), one]));
  for (const next of all.flatMap((record) => replacementOf(record) ?? [])) {
    const existing = volumes.get(keyOf(next));
    if (existing === undefined || isBeingReplaced(existing)) volumes.set(keyOf(next), next);
  }
  return [...volumes.values()];
}

/** The deletion of the old PersistentVolume is the moment of the switch. */
export function isBeingReplaced(volume: PersistentVolume): boolean {
  return volume.metadata.deletionTimestamp !== undefined && volumeMoveOf(volume)?.step === 'switching';
}

/** Returns the volume of a claim. An unfinished move is also found after the claim was deleted. */
export function volumeOfClaim({ volumes, claims }: ClusterObjects, key: string): PersistentVolume {
  const moving = volumes.find((volume) => claimKeyOf(volume) === key && volumeMoveOf(volume) !== undefined);
  if (moving !== undefined) return moving;
  const claim = claims.find((one) => keyOf(one) === key);
  if (claim === undefined) throw new CliError(`the claim ${key} does not exist`);
  const volume = volumes.find(
    ({ metadata, spec }) => metadata.name === claim.spec.volumeName && spec.claimRef?.uid === claim.metadata.uid,
  );
  if (volume === undefined) throw new CliError(`the claim ${key} has no volume`);
  if (!isLocalPath(volume)) throw new CliError(`the claim ${key} has no volume of ${localPath.provisioner}`);
  return volume;
}

export function isLocalPath(volume: PersistentVolume): boolean {
  return localPathNodeOf(volume) !== undefined;
}

export function nodeNameOf(volume: PersistentVolume): string {
  return localPathNodeOf(volume) ?? '';
}

/** Returns the place of a volume's data, for people to read. */
export function locationOf({ spec: { nfs, csi, hostPath, local } }: PersistentVolume): string | undefined {
  if (nfs !== undefined) return `${nfs.server}:${nfs.path}`;
  if (csi !== undefined) return `${csi.driver}:${csi.volumeHandle}`;
  return (hostPath ?? local)?.path;
}

export function claimKeyOf({ spec }: PersistentVolume): string {
  return `${spec.claimRef?.namespace}/${spec.claimRef?.name}`;
}

/** Returns the claim of a volume, unless it is deleted or being deleted. */
export function liveClaimOf({ claims }: ClusterObjects, { spec }: PersistentVolume): PersistentVolumeClaim | undefined {
  return claims.find(({ metadata }) => metadata.uid === spec.claimRef?.uid && !metadata.deletionTimestamp);
}

export function findNode({ nodes }: ClusterObjects, name: string): Node | undefined {
  return nodes.find(({ metadata }) => metadata.name === name);
}

/** Returns the pods that use one of the volumes, or wait for it. */
export function usersOf(all: readonly Pod[], volumes: readonly PersistentVolume[]): Pod[] {
  const keys = volumes.map(claimKeyOf);
  return all.filter((pod) => !isPodTerminal(pod) && claimKeysOfPod(pod).some((key) => keys.includes(key)));
}

/** Returns the words that name the claims of some volumes in a command. They are in one namespace. */
export function claimArguments(volumes: readonly PersistentVolume[]): string {
  const names = volumes.map(({ spec }) => spec.claimRef?.name);
  return `${names.join(' ')} -n ${volumes[0]?.spec.claimRef?.namespace}`;
}

export function ignoreNotFound(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
  return undefined;
}
