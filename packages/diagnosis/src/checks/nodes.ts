import type { Node, Pod } from '@wherry/api';
import { readyCondition } from '@wherry/api/pod-logic';
import { humanDuration } from '@wherry/basics/duration';
import type { ClusterView } from '../cluster-view.ts';
import { faultOf, type Fault } from '../finding.ts';
import { nodeConditionReasons } from '../reasons.ts';
import { adviceCommands, irreversible, kubectl } from '../repairs/commands.ts';
import { startPartCommand } from '../simulation.ts';
import { countOf, sentence, titleOf } from '../wording.ts';

/** A new node is not ready until its network is set up. */
const joinMs = 120_000;

export function* checkNodes(view: ClusterView): Iterable<Fault> {
  for (const node of view.list('Node')) {
    if (isNodeLost(view, node)) {
      yield explainLostNode(view, node);
      continue;
    }
    for (const { type, status, message, lastTransitionTime } of node.status?.conditions ?? []) {
      const reason = nodeConditionReasons.find((one) => one === type);
      if (status !== 'True' || reason === undefined) continue;
      if (type === 'NetworkUnavailable' && view.ageMs(node.metadata.creationTimestamp) < joinMs) continue;
      yield faultOf(node, {
        reason,
        cause: `${titleOf(node)} takes no new pods, because it has the condition ${type}: ${sentence(message)}`,
        evidence: [`The condition began ${humanDuration(view.ageMs(lastTransitionTime))} ago.`],
        repair: adviceCommands(node, 'Correct this on the host'),
      });
    }
  }
}

export function isNodeLost(view: ClusterView, node: Node): boolean {
  const ready = readyCondition(node)?.status;
  return ready === 'Unknown' || (ready !== 'True' && view.ageMs(node.metadata.creationTimestamp) > joinMs);
}

/** A pod in the host's network runs without a pod network, and may be the add-on that fails to install one. */
export function isStoppedByNode(view: ClusterView, pod: Pod, node: Node): boolean {
  return isNodeLost(view, node) && !(pod.spec.hostNetwork === true && lacksPodNetwork(node));
}

/** Formats the advice for the volumes of a lost node. Two nodes that write to one volume can destroy its data. */
export function releaseVolumesCommands(nodeName: string): string {
  const taint = 'node.kubernetes.io/out-of-service=nodeshutdown:NoExecute';
  const condition = 'Release the volumes only if the host is certainly switched off.';
  return irreversible(condition, kubectl(undefined, 'taint', 'node', nodeName, taint));
}

function lacksPodNetwork(node: Node): boolean {
  const { status, message = '' } = readyCondition(node) ?? {};
  return status === 'False' && message.startsWith('container runtime network not ready');
}

function explainLostNode(view: ClusterView, node: Node): Fault {
  const { status, message, lastTransitionTime } = readyCondition(node) ?? {};
  const { name, creationTimestamp } = node.metadata;
  const since = humanDuration(view.ageMs(lastTransitionTime ?? creationTimestamp));
  const evidence = [`Its condition Ready has been ${status ?? 'missing'} for ${since}: ${sentence(message)}`];
  if (status === 'False') {
    const cause = `${titleOf(node)} is not ready. Its kubelet reports: ${sentence(message)}`;
    const advice = lacksPodNetwork(node)
      ? 'If the cluster needs a network add-on, install it or repair its pod on this node'
      : 'Correct this on the host';
    return faultOf(node, { reason: 'NodeNotReady', cause, evidence, repair: adviceCommands(node, advice) });
  }
  const start = startPartCommand(view, name);
  if (start !== undefined) {
    const cause = `${titleOf(node)} has stopped reporting, because it was stopped in the simulation.`;
    return faultOf(node, { reason: 'NodeLost', cause, evidence, repair: start });
  }
  const cause = `${titleOf(node)} has stopped reporting. Its host is off or cut off, or its kubelet does not run.`;
  const volumes = node.status?.volumesAttached?.length ?? 0;
  if (volumes > 0) {
    evidence.push(`It still has ${countOf(volumes, 'attached volume')}. Pods on other nodes may be waiting for them.`);
    const repair = `# Start the host and its kubelet, if you can.\n${releaseVolumesCommands(name)}`;
    return faultOf(node, { reason: 'NodeLost', cause, evidence, repair });
  }
  const repair = irreversible(
    'Start the host and its kubelet. If it is gone for good, delete the node with its pods.',
    kubectl(undefined, 'delete', 'node', name),
  );
  return faultOf(node, { reason: 'NodeLost', cause, evidence, repair });
}
