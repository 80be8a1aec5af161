import type { Node } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { keyOf } from '@wherry/client';
import { failOnProblems } from '../../../checks/host-checks.ts';
import type { MemberHealth } from '../../../store/check-store.ts';
import { quorumProblem } from '../../../store/majority.ts';
import { hasOwnCordon, isHeld } from '../cluster-api.ts';
import { findEntry } from '../find-hosts.ts';
import type { BootState } from './host-boot.ts';
import { isRecent, markOf, type RebootMark } from './mark.ts';
import { type Cluster, nodeNamed } from './read-cluster.ts';
import { evictedPods, lockedOutPods, type WaitingPod, waitingPods } from './waiting-pods.ts';

export interface HostFacts {
  readonly ssh: string;
  readonly nodeName: string;
  /** The state of the host, if ssh reaches it. */
  readonly state: (BootState & { readonly hasJoined: boolean; readonly isUpgrading: boolean }) | undefined;
}

export interface RebootFacts<Host extends HostFacts = HostFacts> {
  readonly hosts: readonly Host[];
  readonly cluster: Cluster;
  readonly members: readonly MemberHealth[];
  readonly nowMs: number;
}

export interface Selection {
  /** Names of nodes, or fields `ssh`. An empty list selects all hosts. */
  readonly names: readonly string[];
  readonly ifRequired: boolean;
}

export interface Decision {
  /** `finish` completes the work of an earlier run: it waits for the host and its pods, and uncordons the node. */
  readonly action: 'finish' | 'reboot' | 'none';
  readonly reason: string;
  /** The mark of an earlier run. */
  readonly mark?: RebootMark | undefined;
}

export interface RebootPlan<Host extends HostFacts = HostFacts> {
  /** The hosts in the order of the work. */
  readonly hosts: readonly (Host & Decision)[];
  readonly waiting: readonly WaitingPod[];
  readonly warnings: readonly string[];
}

/**
 * Decides the action for each host.
 * @throws {CliError} with all reasons why the reboots must not begin
 */
export function planReboot<Host extends HostFacts>(facts: RebootFacts<Host>, selection: Selection): RebootPlan<Host> {
  const { cluster, members } = facts;
  const known = facts.hosts.map((host) => withMarkedNode(host, cluster.nodes));
  const unknown = selection.names.filter((name) => findEntry(known, name) === undefined);
  failOnProblems(
    unknown.map((name) => `${JSON.stringify(name)} is neither a host in the file nor the node of one that ssh reaches`),
  );
  const decided = known.map((host) => ({ ...host, ...decide(host, facts, selection) }));
  // An unfinished node comes first, so that two are never cordoned at once. Pods of the others may also need it.
  const held = cluster.nodes.filter(isHeld).map(({ metadata }) => metadata.name);
  const heldFirst = (a: HostFacts, b: HostFacts): number =>
    Number(held.includes(b.nodeName)) - Number(held.includes(a.nodeName));
  const finishFirst = (a: Decision, b: Decision): number =>
    Number(b.action === 'finish') - Number(a.action === 'finish');
  const hosts = decided.toSorted((a, b) => heldFirst(a, b) || finishFirst(a, b));
  const rebooting = hosts.filter(({ action }) => action === 'reboot');
  const finishing = hosts.filter(({ action }) => action === 'finish').map(({ nodeName }) => nodeName);
  // The finished hosts are back before the first drain.
  const laterMembers = members.map((one) => (finishing.includes(one.name) ? { ...one, problem: undefined } : one));
  const later = { ...cluster, nodes: cluster.nodes.map((node) => asAfterItsReboot(node, finishing)) };
  failOnProblems(
    rebooting.flatMap((host) => {
      const problem = hostProblem(host, cluster, selection);
      return problem ?? clusterProblems(host.nodeName, cluster, laterMembers);
    }),
  );
  const waiting = rebooting.flatMap(({ nodeName }) => waitingPods(later, nodeName));
  return { hosts, waiting, warnings: warningsAbout(hosts, { ...facts, cluster: later }) };
}

export function selects({ names }: Selection, { ssh, nodeName }: Pick<HostFacts, 'ssh' | 'nodeName'>): boolean {
  return names.length === 0 || names.includes(ssh) || names.includes(nodeName);
}

/** Returns the reasons in the cluster why a node must not reboot now. */
export function clusterProblems(nodeName: string, cluster: Cluster, members: readonly MemberHealth[]): string[] {
  const problems: string[] = [];
  const member = members.find(({ name }) => name === nodeName);
  const quorum = member && quorumProblem(members, member.endpoint);
  if (quorum !== undefined) problems.push(`${nodeName}: ${quorum}`);
  // Even without a drain, the kubelet ends such a pod for good when its host shuts down.
  const unmanaged = evictedPods(cluster, nodeName).filter((pod) => controllerOf(pod) === undefined);
  if (unmanaged.length > 0)
    problems.push(
      `${nodeName}: no controller would create these pods again: ${unmanaged.map(keyOf).join(', ')}; delete them first`,
    );
  return problems;
}

function withMarkedNode<Host extends HostFacts>(host: Host, nodes: readonly Node[]): Host {
  const marked = host.state === undefined ? nodes.find((node) => markOf(node)?.ssh === host.ssh) : undefined;
  return marked === undefined ? host : { ...host, nodeName: marked.metadata.name };
}

function decide(host: HostFacts, facts: RebootFacts, selection: Selection): Decision {
  const { nodeName, state } = host;
  const { names, ifRequired } = selection;
  const isSelected = selects(selection, host);
  const isNamed = isSelected && names.length > 0;
  if (state?.hasJoined === false && !isNamed) return { action: 'none', reason: 'it has not joined' };
  const node = nodeNamed(facts.cluster, nodeName);
  const found = markOf(node);
  const mark = found && isRecent(found, facts.nowMs) ? found : undefined;
  const isUnfinished = found !== undefined && isHeld(node!) && state?.isUpgrading !== true;
  if (state === undefined) {
    if (!isSelected) return { action: 'none', reason: 'it is not named, and ssh cannot log in' };
    if (isUnfinished && mark) return { action: 'finish', reason: 'it has not returned from its reboot', mark };
    return { action: 'reboot', reason: 'ssh cannot log in' };
  }
  const isDone = mark !== undefined && mark.bootId !== state.bootId;
  // A boot clears the request for a reboot, so the request of a host that is done comes from newer updates.
  const isDue = ifRequired ? state.isRequired !== false : !isDone;
  if (isSelected && isDue) {
    const reason = ifRequired ? 'its updates ask for it' : 'it is selected';
    return { action: 'reboot', reason: isUnfinished && !isDone ? 'an earlier run has begun with it' : reason, mark };
  }
  if (isSelected && isDone) return { action: 'finish', reason: `it has rebooted since ${mark.startedAt}`, mark };
  if (isUnfinished) return { action: 'finish', reason: 'an earlier run has left it unfinished', mark };
  return { action: 'none', reason: isSelected ? 'its updates do not ask for a reboot' : 'it is not named' };
}

function hostProblem({ ssh, nodeName, state }: HostFacts, cluster: Cluster, selection: Selection): string | undefined {
  if (state === undefined) return `ssh cannot log in to ${ssh}; repair that, or name the other hosts`;
  if (!state.hasJoined) return `${ssh} has not joined the cluster`;
  if (nodeNamed(cluster, nodeName) === undefined) return `${ssh} has joined, but the cluster has no node for it`;
  if (state.isUpgrading) return `the upgrade of ${ssh} is unfinished; run "wherry hosts apply" first`;
  if (!state.hasSystemd) return `${ssh} does not run systemd; drain and reboot it yourself`;
  if (selection.ifRequired && state.isRequired === undefined)
    return `${ssh} has neither dpkg nor needs-restarting, so --if-required does not work there`;
  return undefined;
}

/** Predicts a node without the traces of an earlier run, which ends before the next node is drained. */
function asAfterItsReboot(node: Node, finishing: readonly string[]): Node {
  const isReturning = finishing.includes(node.metadata.name);
  if (!isReturning && !hasOwnCordon(node)) return node;
  const taints = node.spec.taints?.filter(({ key }) => !key.startsWith('node.kubernetes.io/'));
  const unschedulable = node.spec.unschedulable === true && !hasOwnCordon(node);
  const status = { ...node.status, conditions: [{ type: 'Ready', status: 'True' }] };
  return { ...node, spec: { ...node.spec, taints, unschedulable }, status } as Node;
}

function warningsAbout(hosts: RebootPlan['hosts'], { cluster, members, nowMs }: RebootFacts): string[] {
  const warnings: string[] = [];
  const rebooting = hosts.filter(({ action }) => action === 'reboot').map(({ nodeName }) => nodeName);
  const voters = members.filter(({ learner }) => !learner);
  if (voters.length < 3 && voters.some(({ name }) => rebooting.includes(name)))
    warnings.push(
      'with fewer than three control planes, the API is away while one of them reboots. Other nodes keep their pods',
    );
  for (const name of rebooting) {
    const pods = lockedOutPods(cluster, name).map(keyOf);
    if (pods.length > 0)
      warnings.push(`you have cordoned ${name}, so these pods wait until you uncordon it: ${pods.join(', ')}`);
  }
  for (const node of cluster.nodes) {
    const { name } = node.metadata;
    const mark = markOf(node);
    if (!hosts.some(({ nodeName }) => nodeName === name))
      warnings.push(`the node ${name} is not in the file, or ssh cannot log in to it`);
    else if (mark !== undefined && !isRecent(mark, nowMs) && rebooting.includes(name))
      warnings.push(`the run of ${mark.startedAt} is too old to be continued, so ${name} does not count as done`);
  }
  return warnings;
}
