import type { Node, Pod } from '@wherry/api';
import { isNodeReady } from '@wherry/api/pod-logic';
import type { ClusterView } from '../../cluster-view.ts';
import { faultOf, type Fault } from '../../finding.ts';
import { note } from '../../repairs/commands.ts';
import { localClaimsOf, volumeCommand } from '../../repairs/local-volumes.ts';
import { listNames, sentence, titleOf } from '../../wording.ts';
import { excludeNodes, nodesThatFit, preferredNodes, rulesOfMessage, type Exclusion } from './node-rules.ts';

/** Explains a pod that cannot run on the node of its local-path volumes. Undefined if that is not the problem. */
export function explainVolumeNode(view: ClusterView, pod: Pod, schedulerMessage: string): Fault | undefined {
  const claims = localClaimsOf(view, pod);
  const homes = [...new Set(claims.flatMap(({ nodeName }) => view.get('Node', nodeName) ?? []))];
  const [home] = homes;
  if (home === undefined || !homes.every(isNodeReady)) return undefined;
  const isSplit = homes.length > 1;
  const rule = isSplit ? undefined : ruleAgainst(view, pod, home, schedulerMessage);
  if (!isSplit && rule === undefined) return undefined;
  const why = rule
    ? `its data is on the node ${home.metadata.name}, but ${rule.message}`
    : 'its volumes are on different nodes';
  const target = findTargetNode(view, pod, []);
  const moving = claims.filter(({ nodeName }) => nodeName !== target);
  const advice =
    rule?.reason === 'Cordoned'
      ? `If ${home.metadata.name} should take pods again, uncordon it. Otherwise move the data:`
      : 'Move the data to a node that can run the pod:';
  const move = `${note(advice)}\n${volumeCommand('move', moving, '--to', target ?? 'NODE')}`;
  return faultOf(pod, {
    reason: rule?.reason ?? 'VolumeNode',
    // Each pod of a StatefulSet has its own claims, and so its own repair.
    part: claims.map(({ claim }) => claim.metadata.name).join(),
    cause: `No node can run ${titleOf(view.topOf(pod))}: ${sentence(why)}`,
    evidence: [
      `Local volumes: ${listNames(claims.map(({ claim, nodeName }) => `${claim.metadata.name} on ${nodeName}`))}.`,
    ],
    repair: target === undefined && rule !== undefined ? rule.repair : move,
  });
}

/** Returns a node that could run a pod after a move of its volumes. Nodes that have some of the volumes come first. */
export function findTargetNode(view: ClusterView, pod: Pod, except: readonly string[]): string | undefined {
  const homes = new Set(localClaimsOf(view, pod).map(({ nodeName }) => nodeName));
  const candidates = preferredNodes(view, pod)
    .filter((node) => isNodeReady(node) && !except.includes(node.metadata.name))
    .toSorted((a, b) => Number(homes.has(b.metadata.name)) - Number(homes.has(a.metadata.name)));
  return candidates[0]?.metadata.name;
}

function ruleAgainst(view: ClusterView, pod: Pod, node: Node, schedulerMessage: string): Exclusion | undefined {
  const rule = excludeNodes(view, pod).find(({ nodes }) => nodes.includes(node));
  if (rule !== undefined || nodesThatFit(view, pod).includes(node)) return rule;
  return rulesOfMessage(view, pod, schedulerMessage, [node])[0];
}
