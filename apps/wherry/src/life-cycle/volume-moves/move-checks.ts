import {
  allowsTopologyOf,
  claimKeysOfPod,
  isNodeOutOfService,
  isNodeReady,
  nodeReachesVolume,
  storageClassOf,
  type PersistentVolume,
  type Pod,
} from '@wherry/api';
import { isSimulatedNode } from '@wherry/api/volume-usage';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { whyPodsDoNotFit } from '@wherry/diagnosis';
import {
  claimArguments,
  claimKeyOf,
  isLocalPath,
  liveClaimOf,
  nodeNameOf,
  usersOf,
  type ClusterObjects,
} from './cluster-objects.ts';

export interface MovePlan {
  /** Volumes of one namespace, whose pods are stopped once for all of them. */
  readonly volumes: readonly PersistentVolume[];
  readonly to: string;
  readonly isRestore: boolean;
  /** Whether pods without a controller may be evicted. */
  readonly force: boolean;
}

/** Returns the first reason why the volumes must stay where they are, or undefined. */
export function moveProblem(cluster: ClusterObjects, plan: MovePlan): string | undefined {
  const users = usersOf(cluster.pods, plan.volumes);
  const problems = [
    ...plan.volumes.map((volume) => volumeProblem(cluster, volume) ?? sourceProblem(cluster, volume, plan)),
    ...users.map((pod) => podProblem(cluster, pod, plan)),
  ];
  return problems.find((problem) => problem !== undefined) ?? targetProblem(cluster, users, plan);
}

/** Returns the volumes, and the other local-path volumes that their pods cannot leave behind. */
export function withCompanions(cluster: ClusterObjects, volumes: readonly PersistentVolume[]): PersistentVolume[] {
  const found = new Set(volumes);
  // The loop also visits the volumes that it adds.
  for (const volume of found)
    for (const other of lastingVolumesOf(cluster, usersOf(cluster.pods, [volume])))
      if (isLocalPath(other)) found.add(other);
  return [...found];
}

/** Whether the claim is deleted together with its pod. */
export function isEphemeral(cluster: ClusterObjects, volume: PersistentVolume): boolean {
  return liveClaimOf(cluster, volume)?.metadata.ownerReferences?.some(({ kind }) => kind === 'Pod') === true;
}

function volumeProblem(cluster: ClusterObjects, volume: PersistentVolume): string | undefined {
  const claim = claimKeyOf(volume);
  if (liveClaimOf(cluster, volume) === undefined) return `the claim ${claim} was deleted`;
  if (volume.metadata.deletionTimestamp !== undefined) return `the volume of the claim ${claim} is being deleted`;
  return isEphemeral(cluster, volume) ? `the claim ${claim} belongs to a pod, and ends with it` : undefined;
}

function sourceProblem(cluster: ClusterObjects, volume: PersistentVolume, plan: MovePlan): string | undefined {
  const name = nodeNameOf(volume);
  const node = cluster.nodes.find(({ metadata }) => metadata.name === name);
  const isReady = node !== undefined && isNodeReady(node);
  const subject = `the node ${name} of the claim ${claimKeyOf(volume)}`;
  const claims = claimArguments(plan.volumes);
  if (!plan.isRestore) {
    if (isReady) return undefined;
    return `${subject} is not ready. If it is lost for good, run: wherry volume restore ${claims} --from FILE --to ${plan.to}`;
  }
  if (isReady)
    return `${subject} is ready. To keep its current data, run: wherry volume move ${claims} --to ${plan.to}`;
  if (node === undefined || isNodeOutOfService(node)) return undefined;
  return `${subject} may still be running. Make sure that it is switched off, and run: kubectl taint node ${name} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`;
}

function podProblem({ workloads }: ClusterObjects, pod: Pod, plan: MovePlan): string | undefined {
  const { name, deletionTimestamp } = pod.metadata;
  if (!pod.spec.nodeName || deletionTimestamp !== undefined) return undefined;
  const owner = controllerOf(pod);
  if (owner === undefined) {
    if (plan.force || plan.isRestore) return undefined;
    return `no controller would create the pod ${name} again; delete it first, or use --force`;
  }
  const pinned = workloads.find(({ metadata }) => metadata.uid === owner.uid)?.spec.template?.spec?.nodeName;
  if (!pinned || pinned === plan.to) return undefined;
  return `the pod ${name} cannot run on ${plan.to}: its template has the nodeName ${pinned}`;
}

function targetProblem(cluster: ClusterObjects, users: readonly Pod[], plan: MovePlan): string | undefined {
  const { volumes, to } = plan;
  const node = cluster.nodes.find(({ metadata }) => metadata.name === to);
  if (node === undefined) return `the node ${to} does not exist`;
  if (!isNodeReady(node)) return `the node ${to} is not ready`;
  if (isSimulatedNode(node)) return `the node ${to} is simulated, and has no disk`;
  const classNames = volumes.map(storageClassOf);
  const closed = cluster.classes.find((one) => classNames.includes(one.metadata.name) && !allowsTopologyOf(one, node));
  if (closed !== undefined) return `allowedTopologies of the class ${closed.metadata.name} excludes ${to}`;
  const left = lastingVolumesOf(cluster, users).filter(
    (one) => !volumes.includes(one) && !nodeReachesVolume(node, one),
  );
  const fixed = left.find((volume) => !isLocalPath(volume));
  if (fixed !== undefined) return `a pod also uses the claim ${claimKeyOf(fixed)}, which ${to} cannot reach`;
  // The claims of a pod can be in several backups.
  if (left.length > 0 && !plan.isRestore)
    return `a pod uses several local claims, so name them all: ${claimArguments(withCompanions(cluster, volumes))}`;
  // A terminating pod and its successor would count twice.
  const active = users.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  return whyPodsDoNotFit(cluster, active.length > 0 ? active : users, node);
}

function lastingVolumesOf(cluster: ClusterObjects, pods: readonly Pod[]): PersistentVolume[] {
  const keys = pods.flatMap(claimKeysOfPod);
  return cluster.volumes.filter(
    (volume) => keys.includes(claimKeyOf(volume)) && liveClaimOf(cluster, volume) && !isEphemeral(cluster, volume),
  );
}
