import {
  allowsTopologyOf,
  claimKeysOfPod,
  isBeingImported,
  isNodeOutOfService,
  isNodeReady,
  nodeReachesVolume,
  storageClassOf,
  type Job,
  type Node,
  type PersistentVolume,
  type Pod,
} from '@wherry/api';
import { copiesOf } from '@wherry/api/volume-copies';
import { isSimulatedNode } from '@wherry/api/volume-usage';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { podSpecOrEmpty, whyPodsDoNotFit } from '@wherry/diagnosis';
import {
  claimArguments,
  claimKeyOf,
  findNode,
  isLocalPath,
  liveClaimOf,
  nodeNameOf,
  usersOf,
  type ClusterObjects,
} from './cluster-objects.ts';
import { dataProblem, existingFolderOf, type Destination } from './existing-data.ts';

export interface MovePlan extends Destination {
  /** Volumes of one namespace, whose pods are stopped once for all of them. */
  readonly volumes: readonly PersistentVolume[];
  /** Whether pods may be evicted that get no successor. */
  readonly force: boolean;
  /** Whether to move although pods may not start on the target. The scheduler's filters still apply to existing pods. */
  readonly skipPodChecks?: boolean;
}

export const skipAdvice = 'To move anyway, use "wherry volume move" with --skip-pod-checks';

/** Returns the first reason why the volumes must stay where they are, or undefined. */
export function moveProblem(cluster: ClusterObjects, plan: MovePlan): string | undefined {
  const users = usersOf(cluster.pods, plan.volumes);
  const problems = [
    ...plan.volumes.map(
      (volume) =>
        volumeProblem(cluster, volume) ?? dataProblem(cluster, volume, plan) ?? sourceProblem(cluster, volume, plan),
    ),
    ...users.map((pod) => podProblem(cluster, pod, plan)),
  ];
  return problems.find((problem) => problem !== undefined) ?? targetProblem(cluster, users, plan);
}

/** Returns the volumes, and the other local-path volumes that their pods cannot leave behind. */
export function withCompanions(cluster: ClusterObjects, volumes: readonly PersistentVolume[]): PersistentVolume[] {
  const found = new Set(volumes);
  // The loop also visits the volumes that it adds.
  for (const volume of found)
    for (const other of lastingVolumesOf(cluster, usersOf([...cluster.pods, ...cluster.laterPods], [volume])))
      if (isLocalPath(other)) found.add(other);
  return [...found];
}

/** Whether the pods have lost their data or their node, so that stopping them does no harm. */
export function arePodsDown(cluster: ClusterObjects, { volumes }: Pick<MovePlan, 'volumes'>): boolean {
  return volumes.every((volume) => copiesOf(volume, cluster.disks).isMissing || isOnLostNode(cluster, volume));
}

/** Whether the owner has declared that the node of a volume is switched off. */
export function isOnLostNode(cluster: ClusterObjects, volume: PersistentVolume): boolean {
  const node = findNode(cluster, nodeNameOf(volume));
  return node === undefined || (!isNodeReady(node) && isNodeOutOfService(node));
}

/** Whether the claim is deleted together with its pod. */
export function isEphemeral(cluster: ClusterObjects, volume: PersistentVolume): boolean {
  return liveClaimOf(cluster, volume)?.metadata.ownerReferences?.some(({ kind }) => kind === 'Pod') === true;
}

function volumeProblem(cluster: ClusterObjects, volume: PersistentVolume): string | undefined {
  const claim = claimKeyOf(volume);
  if (liveClaimOf(cluster, volume) === undefined) return `the claim ${claim} was deleted`;
  if (volume.metadata.deletionTimestamp !== undefined) return `the volume of the claim ${claim} is being deleted`;
  if (isBeingImported(volume)) return `the import of the claim ${claim} is not finished`;
  return isEphemeral(cluster, volume) ? `the claim ${claim} belongs to a pod, and ends with it` : undefined;
}

function sourceProblem(cluster: ClusterObjects, volume: PersistentVolume, plan: MovePlan): string | undefined {
  const name = nodeNameOf(volume);
  const isReady = isNodeReady(findNode(cluster, name));
  const subject = `the node ${name} of the claim ${claimKeyOf(volume)}`;
  const claims = claimArguments(plan.volumes);
  if (!plan.isRestore && existingFolderOf(cluster, volume, plan) === undefined) {
    if (isReady) return undefined;
    return `${subject} is not ready. If it is lost for good, run: wherry volume restore ${claims} --from FILE --to ${plan.to}`;
  }
  if (isReady && plan.isRestore)
    return `${subject} is ready. To keep its current data, run: wherry volume move ${claims} --to ${plan.to}`;
  if (isReady) return cluster.disks.read.includes(name) ? undefined : `${subject} does not report its folders`;
  if (isOnLostNode(cluster, volume)) return undefined;
  return `${subject} may still be running. Make sure that it is switched off, and run: kubectl taint node ${name} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`;
}

function podProblem(cluster: ClusterObjects, pod: Pod, plan: MovePlan): string | undefined {
  const { name, deletionTimestamp } = pod.metadata;
  if (!pod.spec.nodeName || deletionTimestamp !== undefined) return undefined;
  const owner = controllerOf(pod);
  if (owner === undefined) {
    if (plan.force || plan.isRestore) return undefined;
    return `no controller would create the pod ${name} again; delete it first, or use --force`;
  }
  const workload = cluster.workloads.find(({ metadata }) => metadata.uid === owner.uid);
  if (workload?.kind === 'Job' && !plan.force && !arePodsDown(cluster, plan)) {
    const evicted = usersOf(cluster.pods, plan.volumes).filter((one) => controllerOf(one)?.uid === owner.uid);
    if (failsAfterEvictions(workload as Job, evicted.length))
      return `the Job ${owner.name} would fail if its pod ${name} were evicted; wait until it ends, or use --force`;
  }
  const pinned = workload && podSpecOrEmpty(workload).nodeName;
  if (!pinned || pinned === plan.to) return undefined;
  return `the pod ${name} cannot run on ${plan.to}: its template has the nodeName ${pinned}`;
}

function failsAfterEvictions({ spec, status }: Job, count: number): boolean {
  const rule = spec.podFailurePolicy?.rules?.find(({ onPodConditions }) =>
    onPodConditions?.some(({ type }) => type === 'DisruptionTarget'),
  );
  if (rule !== undefined && rule.action !== 'Count') return rule.action !== 'Ignore';
  return spec.backoffLimitPerIndex === 0 || (status?.failed ?? 0) + count > (spec.backoffLimit ?? Infinity);
}

function targetProblem(cluster: ClusterObjects, users: readonly Pod[], plan: MovePlan): string | undefined {
  const { volumes, to } = plan;
  const node = findNode(cluster, to);
  if (node === undefined) return `the node ${to} does not exist`;
  if (!isNodeReady(node)) return `the node ${to} is not ready`;
  if (isSimulatedNode(node)) return `the node ${to} is simulated, and has no disk`;
  const classNames = volumes.map(storageClassOf);
  const closed = cluster.classes.find((one) => classNames.includes(one.metadata.name) && !allowsTopologyOf(one, node));
  if (closed !== undefined) return `allowedTopologies of the class ${closed.metadata.name} excludes ${to}`;
  const problem = placementProblem(cluster, users, node, plan);
  if (problem !== undefined || plan.skipPodChecks || arePodsDown(cluster, plan)) return problem;
  for (const pod of usersOf(cluster.laterPods, volumes)) {
    const { nodeName } = pod.spec;
    const reason =
      nodeName && nodeName !== to
        ? `its template has the nodeName ${nodeName}`
        : placementProblem(cluster, [...users, pod], node, plan);
    const owner = controllerOf(pod);
    if (reason !== undefined) return `the ${owner?.kind} ${owner?.name} could no longer run: ${reason}\n${skipAdvice}`;
  }
  return undefined;
}

function placementProblem(
  cluster: ClusterObjects,
  users: readonly Pod[],
  node: Node,
  plan: MovePlan,
): string | undefined {
  const { volumes, to } = plan;
  const left = lastingVolumesOf(cluster, users).filter(
    (one) => !volumes.includes(one) && !nodeReachesVolume(node, one),
  );
  const fixed = left.find((volume) => !isLocalPath(volume));
  if (fixed !== undefined) return `a pod also uses the claim ${claimKeyOf(fixed)}, which ${to} cannot reach`;
  // The claims of a pod can be in several backups, or in folders that are there already.
  if (left.length > 0 && !arePodsDown(cluster, plan))
    return `a pod uses several local claims, so name them all: ${claimArguments(withCompanions(cluster, volumes))}`;
  // A terminating pod and its successor would count twice.
  const active = users.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const claims = cluster.volumes.filter((one) => !isLocalPath(one)).flatMap((one) => liveClaimOf(cluster, one) ?? []);
  return whyPodsDoNotFit(cluster, active.length > 0 ? active : users, node, { ...cluster, claims });
}

function lastingVolumesOf(cluster: ClusterObjects, pods: readonly Pod[]): PersistentVolume[] {
  const keys = pods.flatMap(claimKeysOfPod);
  return cluster.volumes.filter(
    (volume) => keys.includes(claimKeyOf(volume)) && liveClaimOf(cluster, volume) && !isEphemeral(cluster, volume),
  );
}
