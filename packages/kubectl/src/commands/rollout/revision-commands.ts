import type { ControllerRevision, Deployment, ReplicaSet } from '@wherry/api';
import { deepEqual } from '@wherry/apimachinery';
import { CliError, defineCommand, int, type Invocation } from '@wherry/command-line';
import { hasLastApplied } from '../../resources/last-applied.ts';
import { ResultPrinter, outputFlags } from '../../printing/result-printer.ts';
import { serverResources } from '../../resources/discovery.ts';
import { singularName } from '../../resources/api-resource.ts';
import { podTemplateOfReplicaSet } from '../../resources/pods.ts';
import { getObject, type ResourceInfo, listObjects } from '../../resources/read-objects.ts';
import { requireResource } from '../../resources/select.ts';
import { fieldAt, type Unstructured } from '../../resources/unstructured.ts';
import { dryRunFlag, parseDryRun } from '../../resources/write-options.ts';
import { describePodTemplate } from '../describe/pod-template.ts';
import {
  type ControllerRevisionInfo,
  controllerRevisionsOf,
  controllerRevisionForUndo,
  podTemplateOfRevision,
} from './controller-revisions.ts';
import {
  annotationsAfterUndo,
  formatRolloutHistory,
  requireDeploymentRevision,
  type DeploymentRevision,
  deploymentRevisionsOf,
  deploymentRevisionForUndo,
} from './history.ts';
import {
  forEachRolloutTarget,
  patchWorkload,
  strategicPatchType,
  rolloutTargetFlags,
  type RolloutInvocation,
  rolloutTargets,
  noVisitorMessage,
  rolloutKinds,
} from './rollout-targets.ts';

export const history = defineCommand({
  name: 'history',
  summary: 'View rollout history',
  usage: '(TYPE NAME | TYPE/NAME) [flags]',
  flags: {
    ...outputFlags,
    ...rolloutTargetFlags,
    revision: int('See the details, including podTemplate of the revision specified', 0),
  },
  run: async (invocation) => {
    const { revision } = invocation.flags;
    if (revision < 0) throw new CliError(`revision must be a positive integer: ${revision}`);
    const printer = invocation.flags.output ? await ResultPrinter.create(invocation) : undefined;
    await forEachRolloutTarget(
      await rolloutTargets(invocation, 'history', rolloutKinds, noVisitorMessage('history')),
      async (info) => {
        if (printer !== undefined) {
          const all = await readRevisionObjects(invocation, info);
          if (revision > 0 && !all.has(revision)) throw new CliError('unable to find the specified revision');
          for (const [number, object] of all)
            if (revision === 0 || number === revision) printer.print(info.resource, object, '');
          return;
        }
        const name = `${singularName(info.resource)}/${info.name}`;
        if (info.resource.kind !== 'Deployment') return await printStoredHistory(invocation, info, name, revision);
        const { revisions } = await readRevisions(invocation, info);
        if (revision === 0) {
          invocation.out(`${name} \n${formatRolloutHistory(revisions)}`);
          return;
        }
        if (revisions.length === 0) return printNoHistory(invocation, name, revision);
        const { replicaSet, changeCause } = requireDeploymentRevision(revisions, revision);
        invocation.out(
          `${name} with revision #${revision}\n${describePodTemplate(withChangeCause(replicaSet, changeCause))}\n`,
        );
      },
    );
  },
});

/** Returns the ReplicaSets of a Deployment, or another workload with each of its earlier templates. */
async function readRevisionObjects(
  invocation: RolloutInvocation,
  info: ResourceInfo,
): Promise<Map<number | bigint, Unstructured>> {
  if (info.resource.kind === 'Deployment') {
    const { revisions } = await readRevisions(invocation, info);
    return new Map(revisions.map(({ revision, replicaSet }) => [revision, replicaSet as unknown as Unstructured]));
  }
  const { object, revisions } = await readStoredRevisions(invocation, info);
  const spec = object['spec'] as object;
  return new Map(
    revisions.map((one) => [one.revision, { ...object, spec: { ...spec, template: podTemplateOfRevision(one) } }]),
  );
}

async function printStoredHistory(
  invocation: RolloutInvocation & Pick<Invocation, 'out'>,
  info: ResourceInfo,
  name: string,
  revision: number,
): Promise<void> {
  const { revisions } = await readStoredRevisions(invocation, info);
  if (revision === 0) return invocation.out(`${name} \n${formatRolloutHistory(revisions)}`);
  if (revisions.length === 0) return printNoHistory(invocation, name, revision);
  const found = revisions.find((r) => r.revision === revision);
  if (!found) throw new CliError('unable to find the specified revision');
  invocation.out(`${name} with revision #${revision}\n${describePodTemplate(podTemplateOfRevision(found))}\n`);
}

/**
 * Prints an empty history for an object without revisions, like kubectl. If there are other revisions, a missing
 * revision is an error instead.
 */
function printNoHistory(invocation: Pick<Invocation, 'out'>, name: string, revision: number): void {
  invocation.out(`${name} with revision #${revision}\n${formatRolloutHistory([])}`);
}

function withChangeCause({ spec }: ReplicaSet, changeCause: string): ReplicaSet['spec']['template'] {
  if (!spec.template || changeCause === '<none>') return spec.template;
  const { metadata } = spec.template;
  const annotations = { ...metadata?.annotations, 'kubernetes.io/change-cause': changeCause };
  return { ...spec.template, metadata: { ...metadata, annotations } } as ReplicaSet['spec']['template'];
}

export const undo = defineCommand({
  name: 'undo',
  summary: 'Undo a previous rollout',
  usage: '(TYPE NAME | TYPE/NAME) [flags]',
  flags: {
    ...outputFlags,
    ...dryRunFlag,
    ...rolloutTargetFlags,
    'to-revision': int('The revision to rollback to. Default to 0 (last revision).', 0),
  },
  run: async (invocation) => {
    const { flags } = invocation;
    const dryRun = parseDryRun(flags['dry-run']);
    const resultPrinter = await ResultPrinter.create(invocation, dryRun);
    if (flags['to-revision'] < 0) throw new CliError('revision must be a positive integer: ' + flags['to-revision']);
    await forEachRolloutTarget(
      await rolloutTargets(invocation, 'undo', rolloutKinds, noVisitorMessage('rollbacker')),
      async (info) => {
        const object = await getObject(invocation.session, info);
        if (hasLastApplied(object))
          invocation.err(
            `Warning: resource ${info.resource.plural}/${info.name} was previously managed with 'wherry apply'. Rolling back will not update the kubectl.kubernetes.io/last-applied-configuration annotation, which may cause unexpected behavior on future 'wherry apply' operations. Consider using 'wherry apply' with your previous configuration file instead.\n`,
          );
        const plan = info.resource.kind === 'Deployment' ? planDeploymentUndo : planStoredUndo;
        const { revision, template, preview, patchType, patch } = await plan(invocation, info, flags['to-revision']);
        const print = (result: Unstructured, operation: string) =>
          resultPrinter.print(info.resource, result, operation);
        if (dryRun === 'client') print(object, preview);
        else if (deepEqual(template, fieldAt(object, 'spec', 'template')))
          print(object, `skipped rollback (current template already matches revision ${revision})`);
        else print(await patchWorkload(invocation, info, patchType, patch, dryRun), 'rolled back');
      },
    );
  },
});

async function planDeploymentUndo(invocation: RolloutInvocation, info: ResourceInfo, toRevision: number) {
  const { deployment, revisions } = await readRevisions(invocation, info);
  if (deployment.spec.paused)
    throw new CliError(
      `you cannot rollback a paused deployment; resume it first with 'wherry rollout resume deployment/${info.name}' and try again`,
    );
  const { revision, replicaSet } = deploymentRevisionForUndo(deployment, revisions, toRevision);
  const template = podTemplateOfReplicaSet(replicaSet);
  const patch = [
    { op: 'replace', path: '/spec/template', value: template },
    { op: 'add', path: '/metadata/annotations', value: annotationsAfterUndo(deployment, replicaSet) },
  ];
  const preview = describePodTemplate(replicaSet.spec.template);
  return { revision, template, preview, patchType: 'application/json-patch+json', patch };
}

async function planStoredUndo(invocation: RolloutInvocation, info: ResourceInfo, toRevision: number) {
  const found = controllerRevisionForUndo((await readStoredRevisions(invocation, info)).revisions, toRevision);
  const template = podTemplateOfRevision(found);
  const preview = `will roll back to ${describePodTemplate(template)}`;
  return { revision: found.revision, template, preview, patchType: strategicPatchType, patch: found.object.data };
}

async function readStoredRevisions(
  { session }: RolloutInvocation,
  info: ResourceInfo,
): Promise<{ object: Unstructured; revisions: ControllerRevisionInfo[] }> {
  const object = await getObject(session, info);
  const resource = requireResource(await serverResources(session), 'controllerrevisions.apps');
  const all = await listObjects(session, resource, { namespace: info.namespace });
  return { object, revisions: controllerRevisionsOf(object, all as unknown as ControllerRevision[]) };
}

async function readRevisions(
  invocation: RolloutInvocation,
  info: ResourceInfo,
): Promise<{ deployment: Deployment; revisions: DeploymentRevision[] }> {
  const { session } = invocation;
  const deployment = (await getObject(session, info)) as unknown as Deployment;
  const replicaSets = requireResource(await serverResources(session), 'replicasets.apps');
  const sets = await listObjects(session, replicaSets, { namespace: info.namespace });
  return { deployment, revisions: deploymentRevisionsOf(deployment, sets as unknown as ReplicaSet[]) };
}
