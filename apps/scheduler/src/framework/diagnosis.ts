import type { PodRejection, PreemptionCandidate, SchedulingDiagnosis } from '@wherry/scheduling';

export const noNodesMessage = 'no nodes available to schedule pods';

/**
 * Returns the message of the event FailedScheduling (upstream's FitError). It contains each reason with the number of
 * nodes.
 */
export function fitErrorMessage(diagnosis: SchedulingDiagnosis, postFilterMessage?: string): string {
  const { nodeCount, preFilterMessage } = diagnosis;
  if (nodeCount === 0) return noNodesMessage;
  let message = `0/${nodeCount} nodes are available:`;
  if (preFilterMessage !== undefined) message += ` ${preFilterMessage}.`;
  else {
    const reasons = countReasons(diagnosis);
    if (reasons.length > 0) message += ` ${reasons.join(', ')}.`;
  }
  return postFilterMessage === undefined ? message : `${message} ${postFilterMessage}`;
}

/** Returns upstream's message for a pod that gets its node by preemption. */
export function preemptionMessage({ node, victims }: PreemptionCandidate): string {
  return `preemption: found a potential placement for pod on node ${node}, preempting ${victims.length} victims`;
}

function countReasons(diagnosis: SchedulingDiagnosis): string[] {
  const counts = new Map<string, number>();
  const count = (rejection: PodRejection, nodes: number): void => {
    for (const reason of rejection.reasons) counts.set(reason, (counts.get(reason) ?? 0) + nodes);
  };
  for (const rejection of diagnosis.rejections.values()) count(rejection, 1);
  const absent = diagnosis.nodeCount - diagnosis.rejections.size;
  if (diagnosis.absent !== undefined && absent > 0) count(diagnosis.absent, absent);
  return [...counts].map(([reason, nodes]) => `${nodes} ${reason}`).toSorted();
}
