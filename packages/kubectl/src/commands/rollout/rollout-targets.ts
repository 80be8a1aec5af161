import { CliError, type Invocation, throwCollected } from '@wherry/command-line';
import { qualifiedName, resourcePath } from '../../resources/api-resource.ts';
import type { ResourceInfo } from '../../resources/read-objects.ts';
import { listTargetsFromFlags, selectionFlags } from '../../resources/select.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { parseDryRun, writeQuery } from '../../resources/write-options.ts';

const { filename, recursive, selector } = selectionFlags;
export const rolloutTargetFlags = { filename, recursive, selector };

export type RolloutInvocation = Pick<Invocation, 'session' | 'io' | 'args' | 'err'> & {
  readonly flags: { filename: readonly string[]; recursive: boolean; selector: string };
};

export const rolloutKinds = ['Deployment', 'DaemonSet', 'StatefulSet'];

export const strategicPatchType = 'application/strategic-merge-patch+json';

/** Returns the objects of a rollout command. `unsupported` returns the error for kinds that are not in `kinds`. */
export async function rolloutTargets(
  invocation: RolloutInvocation,
  verb: string,
  kinds: readonly string[],
  unsupported: (info: ResourceInfo) => string,
): Promise<readonly ResourceInfo[]> {
  if (invocation.args.length === 0 && invocation.flags.filename.length === 0)
    throw new CliError('required resource not specified');
  // A type without names selects all objects of the type.
  const flags = { ...invocation.flags, all: namesTypeAlone(invocation) };
  const infos = await listTargetsFromFlags({ ...invocation, flags }, invocation.args, `rollout ${verb}`);
  const isSupported = ({ resource }: ResourceInfo): boolean =>
    resource.group === 'apps' && kinds.includes(resource.kind);
  for (const info of infos)
    if (!isSupported(info)) invocation.session.deferredErrors.push(new CliError(unsupported(info)));
  if (infos.length === 0) invocation.err(`No resources found in ${await invocation.session.namespace()} namespace.\n`);
  return infos.filter(isSupported);
}

export function noVisitorMessage(operation: string): (info: ResourceInfo) => string {
  return ({ resource }) =>
    `error retrieving ${operation} for ${JSON.stringify(resource.kind)}, no visitor method exists for {${resource.group} ${resource.kind}}`;
}

export function notSupportedMessage(operation: string): (info: ResourceInfo) => string {
  return ({ resource, name }) => `${qualifiedName(resource)} ${JSON.stringify(name)} ${operation} is not supported`;
}

function namesTypeAlone({ args, flags }: RolloutInvocation): boolean {
  return args.length === 1 && !args[0]?.includes('/') && flags.selector === '' && flags.filename.length === 0;
}

export async function forEachRolloutTarget(
  infos: readonly ResourceInfo[],
  act: (info: ResourceInfo) => Promise<void>,
): Promise<void> {
  const errors: unknown[] = [];
  for (const info of infos) {
    try {
      await act(info);
    } catch (error) {
      errors.push(error);
    }
  }
  throwCollected(errors);
}

export async function patchWorkload(
  { session, flags }: Pick<Invocation, 'session' | 'flags'>,
  info: ResourceInfo,
  contentType: string,
  body: unknown,
  dryRun: ReturnType<typeof parseDryRun> = 'none',
): Promise<Unstructured> {
  return await session.request<Unstructured>({
    method: 'PATCH',
    path: resourcePath(info.resource, info.namespace, info.name),
    query: writeQuery(dryRun, (flags['field-manager'] as string | undefined) ?? 'kubectl'),
    contentType,
    body,
  });
}
