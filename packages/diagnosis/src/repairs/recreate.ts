import type { Job, PersistentVolumeClaim, Pod } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { titleOf } from '../wording.ts';
import { commandOn, kubectl, note } from './commands.ts';

/** A sentence that asks the user to edit a manifest, or the arguments of kubectl commands that edit it. */
export type Change = string | readonly (readonly string[])[];

const jobLabels = ['controller-uid', 'job-name'].flatMap((name) => [name, `batch.kubernetes.io/${name}`]);

/**
 * Formats the commands for a change of a field that cannot be updated. The manifest stays in a file, and the old object
 * is deleted only after the apiserver has accepted the new one in a dry run.
 */
export function recreateCommands(object: KubeObject, change: Change): string {
  const file = fileOf(object, 'yaml');
  const isCopied = object.kind === 'Pod' && hasOwnFiles(object as Pod);
  const warning = isCopied
    ? 'The next line creates a copy. Delete the old pod when you no longer need its files.'
    : `The next line deletes ${titleOf(object)}, and creates it again from the file.`;
  const prepare =
    typeof change === 'string'
      ? [saveCommand(object), note(`In ${file}, ${change}. ${warning}`)]
      : [saveCommand(object, change), note(warning)];
  const rename = { metadata: { name: null, generateName: `${shortName(object)}-` } };
  const createCopy = `${localCommand(file, mergeArguments(rename))} | kubectl create -f -`;
  if (isCopied) return [...prepare, createCopy].join('\n');
  // The old pods of a Job stay, with their logs. A new StatefulSet adopts the old pods.
  const keepsPods = object.kind === 'Job' || object.kind === 'StatefulSet';
  const replace = `kubectl replace --force${keepsPods ? ' --cascade=orphan' : ''} -f ${file}`;
  const steps = [`${createCopy} --dry-run=server`, ...stepsBeforeDeletion(object), replace];
  return [...prepare, steps.join(' && ')].join('\n');
}

/** Formats a command that ends an object, after one that saves a manifest from which it can be created again. */
export function afterSaving(object: KubeObject, command: string): string {
  const warning = note(`This deletes ${titleOf(object)}, after saving its manifest.`);
  return `${warning}\n${saveCommand(object)} && ${command}`;
}

export function mergeArguments(patch: object): string[] {
  return ['patch', '--type=merge', '-p', JSON.stringify(patch)];
}

function saveCommand(object: KubeObject, edits: Exclude<Change, string> = []): string {
  const generated = generatedFields(object);
  const filters = [...(generated ? [mergeArguments(generated)] : []), ...edits].map((args) => localCommand('-', args));
  const save = `${[commandOn('get', object, '-o', 'yaml'), ...filters].join(' | ')} > ${fileOf(object, 'yaml')}`;
  return object.kind === 'Secret' ? `(umask 077 && ${save})` : save;
}

/** Returns a patch that removes the fields with which the apiserver refuses a new object. */
export function generatedFields(object: KubeObject): object | undefined {
  if (object.kind === 'Pod' && (object as Pod).spec.ephemeralContainers) return { spec: { ephemeralContainers: null } };
  if (object.kind !== 'Job' || (object as Job).spec.manualSelector === true) return undefined;
  const metadata = { labels: Object.fromEntries(jobLabels.map((name) => [name, null])) };
  return { metadata, spec: { selector: null, template: { metadata } } };
}

export function stepsBeforeDeletion(object: KubeObject): string[] {
  // The claim may have got a volume with data since the repair was printed.
  if (object.kind === 'PersistentVolumeClaim') {
    const phase = (object as PersistentVolumeClaim).status?.phase === 'Lost' ? 'Lost' : 'Pending';
    return [commandOn('wait', object, `--for=jsonpath={.status.phase}=${phase}`, '--timeout=3s')];
  }
  if (object.kind === 'Pod') {
    return startedContainers(object as Pod).map(
      (name) => `${commandOn('logs', object, '-c', name)} >> ${fileOf(object, 'log')}`,
    );
  }
  if (object.kind !== 'Job') return [];
  const { conditions = [] } = (object as Job).status ?? {};
  if (conditions.some(({ status }) => status === 'True')) return [];
  // Otherwise the pods of the old Job would run beside those of the new one.
  return [
    commandOn('patch', object, '-p', '{"spec":{"suspend":true}}'),
    commandOn('wait', object, '--for=jsonpath={.status.conditions[-1].status}=True'),
  ];
}

function startedContainers({ status }: Pod): string[] {
  // The node has removed the containers of a pod that it has evicted.
  if (status?.reason === 'Evicted') return [];
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])]
    .filter(({ state, lastState }) => state?.running ?? (state?.terminated ?? lastState?.terminated)?.containerID)
    .map(({ name }) => name);
}

export function hasRun(pod: Pod): boolean {
  return pod.status?.phase === 'Failed' || startedContainers(pod).length > 0;
}

function hasOwnFiles(pod: Pod): boolean {
  return hasRun(pod) && (pod.spec.volumes ?? []).some(({ emptyDir, ephemeral }) => emptyDir ?? ephemeral);
}

function localCommand(file: string, args: readonly string[]): string {
  return kubectl(undefined, ...args, '--local', '-f', file, '-o', 'yaml');
}

/** The UID keeps a repair from overwriting the file of another one. The name needs no quotes. */
function fileOf(object: KubeObject, extension: string): string {
  const { kind = '', metadata } = object;
  const name = `${kind.toLowerCase()}-${shortName(object)}-${metadata.uid?.slice(0, 8)}.${extension}`;
  return name.replaceAll(/[^\w.-]/g, '-');
}

function shortName({ metadata }: KubeObject): string {
  return metadata.name.slice(0, 40).replaceAll(/[^a-z0-9]/g, '-');
}
