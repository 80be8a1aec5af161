import { isNodeOutOfService, isPodTerminal, readyCondition, type Node, type Pod } from '@wherry/api';
import { formatTime } from '@wherry/client';
import type { DeleteStep, PatchStep, Plan, Verification } from '../runner/plan.ts';

export interface PodGcView {
  readonly pods: readonly Pod[];
  readonly nodes: readonly Node[];
  readonly terminatedThreshold: number;
  readonly memory: PodGcMemory | undefined;
}
/** The deleted nodes to which pods are still assigned, and the time at which each node was first missing. */
export interface PodGcMemory {
  readonly missingSince: Readonly<Record<string, number>>;
}

const periodMs = 20_000;
/** Delay before the pods of a deleted node are deleted, because the node may register again. */
const missingNodeDelayMs = 40_000;

/** Deletes pods that no kubelet manages any more, and the oldest finished pods if there are too many. */
export function reconcilePodGc(view: PodGcView, now: number): Plan<PodGcMemory> {
  const missingSince = missingNodes(view, now);
  const deletions = new Map<string, DeleteStep>();
  const patch: PatchStep[] = [];
  const remove = (pod: Pod, message: string | undefined, verify?: Verification): void => {
    const { namespace, name, uid = '' } = pod.metadata;
    if (deletions.has(uid)) return;
    deletions.set(uid, { resource: 'pods', namespace, name, uid, gracePeriodSeconds: 0, verify });
    if (!isPodTerminal(pod)) patch.push({ ...markFailed(pod, message, now), verify });
  };
  for (const pod of excessTerminated(view)) remove(pod, undefined);
  const nodes = new Map(view.nodes.map((node) => [node.metadata.name, node]));
  for (const pod of view.pods) {
    const { nodeName } = pod.spec;
    const leaving = pod.metadata.deletionTimestamp !== undefined;
    if (nodeName === undefined || nodeName === '') {
      if (leaving) remove(pod, undefined);
      continue;
    }
    const node = nodes.get(nodeName);
    if (node === undefined) {
      if (now - (missingSince[nodeName] ?? now) < missingNodeDelayMs) continue;
      const verify: Verification = { resource: 'nodes', namespace: undefined, name: nodeName, state: 'absent' };
      remove(pod, 'PodGC: node no longer exists', verify);
    } else if (leaving && isOutOfService(node)) {
      remove(pod, undefined);
    }
  }
  return { patch, delete: [...deletions.values()], requeueAfterMs: periodMs, remember: { missingSince } };
}

function missingNodes({ pods, nodes, memory }: PodGcView, now: number): Record<string, number> {
  const known = new Set(nodes.map((node) => node.metadata.name));
  const missing: Record<string, number> = {};
  for (const { spec } of pods) {
    const name = spec.nodeName;
    if (name === undefined || name === '' || known.has(name)) continue;
    missing[name] = memory?.missingSince[name] ?? now;
  }
  return missing;
}

/** Returns the oldest finished pods above the threshold. A threshold of 0 or less keeps all. */
function excessTerminated({ pods, terminatedThreshold }: PodGcView): Pod[] {
  if (terminatedThreshold <= 0) return [];
  const ended = pods.filter(isPodTerminal);
  const excess = ended.length - terminatedThreshold;
  if (excess <= 0) return [];
  const age = ({ metadata }: Pod): string => `${metadata.creationTimestamp ?? ''} ${metadata.name}`;
  return ended.toSorted((a, b) => (age(a) < age(b) ? -1 : 1)).slice(0, excess);
}

export function isOutOfService(node: Node | undefined): boolean {
  if (node === undefined) return false;
  const ready = readyCondition(node)?.status;
  return ready !== 'True' && isNodeOutOfService(node);
}

function markFailed(pod: Pod, message: string | undefined, now: number): PatchStep {
  const { namespace, name, uid } = pod.metadata;
  const type = 'DisruptionTarget';
  const lastTransitionTime = formatTime(now);
  const conditions =
    message === undefined
      ? undefined
      : [{ type, status: 'True', reason: 'DeletionByPodGC', message, lastTransitionTime }];
  const patch = { metadata: { uid }, status: { phase: 'Failed', conditions } };
  return { resource: 'pods', namespace, name, uid, type: 'strategic', subresource: 'status', patch };
}
