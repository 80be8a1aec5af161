// A new template starts a rollout in the real cluster, which must neither block itself nor add a second writer.
import type { DaemonSet, Deployment, PodSpec } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { stopFirstCommands } from '../checks/rollouts.ts';
import { note } from '../repairs/commands.ts';
import { withReplacement } from '../repairs/old-pods.ts';
import { allContainers, patchPodsCommands, podSpecOf } from '../repairs/pod-templates.ts';
import { Allowance, wantedPods } from '../repairs/quotas.ts';
import { singleReplicaCommands } from '../repairs/volumes.ts';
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
  const spec = podSpecOf(workload);
  const steps = [];
  if (isSurging(workload) && wantedPods(workload) === 1 && writtenVolumeOf(spec))
    steps.push(singleReplicaCommands(workload));
  else if (isSurging(workload) && needsOwnNode(spec)) steps.push(stopFirstCommands(workload));
  else if (isSurging(workload)) steps.push(...quotaCommands(new Allowance(before, workload), spec));
  else if (replacesPods(workload)) steps.push(note('The change stops pods before it starts their successors.'));
  if ((workload as Deployment).spec.paused) steps.push(note('The change takes effect when you resume the rollout.'));
  return withReplacement(before, [workload], [...steps, note(`${advice}:`), commands].join('\n'));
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
