// A new template starts a rollout in the real cluster, which must neither block itself nor add a second writer.
import type { DaemonSet, Deployment, PodSpec, TopologySpreadConstraint } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { stopFirstCommands } from '../checks/workloads/rollouts.ts';
import { note, onlyIf, replaceCommand } from '../repairs/commands.ts';
import { withReplacement } from '../repairs/old-pods.ts';
import { allContainers, patchPodsCommands, podSpecOrEmpty } from '../repairs/pod-templates.ts';
import { Allowance, wantedPods } from '../repairs/quotas.ts';
import type { WorkloadIncident } from './outage.ts';
import { writtenVolumeOf } from './volumes.ts';

/** Formats a patch of the fields that `change` sets. `advice` is a sentence without its end. */
export function patchTemplateCommands(
  incident: WorkloadIncident,
  advice: string,
  change: (spec: PodSpec) => unknown,
): string {
  return templateCommands(incident, advice, patchPodsCommands(incident.workload, 'make this change', change));
}

/** Completes the commands that change a template with the steps and warnings that the rollout needs. */
export function templateCommands({ before, workload }: WorkloadIncident, advice: string, commands: string): string {
  if (workload.kind === 'Job')
    return note(`${advice}. Do this in the manifest of the next Job, because a running one cannot change.`);
  const spec = podSpecOrEmpty(workload);
  const volume = writtenVolumeOf(spec);
  const isOnlyWriter = volume !== undefined && wantedPods(workload) === 1;
  const steps = [];
  if (isSurging(workload) && isOnlyWriter)
    steps.push(
      note('Keep the update from starting a second writer:'),
      replaceCommand(workload, '/spec/strategy', { type: 'Recreate' }),
    );
  else if (isSurging(workload) && needsOwnNode(spec)) steps.push(stopFirstCommands(workload));
  else if (isSurging(workload)) steps.push(...quotaCommands(new Allowance(before, workload), spec));
  else if (replacesPods(workload)) steps.push(note('The change stops pods before it starts their successors.'));
  if ((workload as Deployment).spec.paused) steps.push(note('The change takes effect when you resume the rollout.'));
  if (steps.at(-1)?.includes('kubectl ')) steps.push(note('Then change the template:'));
  const all = withReplacement(before, [workload], [...steps, commands].join('\n'));
  // On another node, a pod lacks the files of its host, or writes beside an old pod whose node is only cut off.
  const risksData = isOnlyWriter || (volume !== undefined && spec.volumes?.some(({ hostPath }) => hostPath));
  if (!risksData) return `${note(`${advice}:`)}\n${all}`;
  return `${note(`${advice}.`)}\n${onlyIf(`If a pod on another node can safely use ${volume}`, all)}`;
}

/** Formats the commands that make room in the quotas for a rollout of all replicas. */
export function quotaCommands(allowance: Allowance, spec: PodSpec): string[] {
  const commands = allowance.raiseCommands(spec, true);
  return commands.length === 0 ? [] : [note('The quota needs room for another pod:'), ...commands];
}

/** Whether a workload replaces its running pods when its template changes. */
export function replacesPods(workload: KubeObject): boolean {
  return workload.kind === 'Deployment' || (workload as DaemonSet).spec.updateStrategy?.type === 'RollingUpdate';
}

/** Whether an update starts a new pod while the old one runs. */
export function isSurging(workload: KubeObject): boolean {
  const surge = (workload as Deployment).spec.strategy?.rollingUpdate?.maxSurge ?? 0;
  return surge !== 0 && surge !== '0%';
}

/** Whether a host port or an anti-affinity may keep a second pod away from a node. */
export function needsOwnNode(spec: PodSpec): boolean {
  return hasHostPort(spec) || !!spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.length;
}

export function hasHostPort(spec: PodSpec): boolean {
  return allContainers(spec).some(({ ports }) => ports?.some(({ hostPort }) => hostPort || spec.hostNetwork));
}

/** Lets a constraint count only the pods of one revision. Otherwise a rollout can gather all new pods on one node. */
export function perRevision({ kind }: KubeObject, constraint: TopologySpreadConstraint): TopologySpreadConstraint {
  return kind === 'Deployment' ? { matchLabelKeys: ['pod-template-hash'], ...constraint } : constraint;
}
