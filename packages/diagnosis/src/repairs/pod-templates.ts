import type { CronJob, Deployment, Pod, PodSpec } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { commandOn, editCommands, note } from './commands.ts';
import { recreateCommands } from './recreate.ts';

/** Whether the pods of a workload can be changed by an update of the workload. */
export function hasMutableTemplate({ kind }: KubeObject): boolean {
  return kind !== 'Pod' && kind !== 'Job';
}

/** Formats the commands for a change of the pods of a workload, or of a single pod. */
export function editPodsCommands(workload: KubeObject, change: string): string {
  if (hasMutableTemplate(workload)) return editCommands(workload, change);
  const owner = controllerOf(workload);
  if (owner === undefined) return recreateCommands(workload, change);
  // The owner would create the object again as it was.
  const source = owner.kind === 'Node' ? 'manifest of the static pod on the node' : owner.kind;
  return `${note(`In the ${source} ${owner.name}, ${change}. The current settings:`)}\n${commandOn('get', workload, '-o', 'yaml')}`;
}

/** Returns the JSON pointer to the spec of a workload's pods. */
export function podSpecPath({ kind }: KubeObject): string {
  return kind === 'CronJob' ? '/spec/jobTemplate/spec/template/spec' : '/spec/template/spec';
}

export function podSpecOf(workload: KubeObject): PodSpec {
  if (workload.kind === 'Pod') return (workload as Pod).spec;
  const { spec } = workload.kind === 'CronJob' ? (workload as CronJob).spec.jobTemplate : (workload as Deployment);
  return spec?.template.spec ?? { containers: [] };
}
