import {
  bool,
  CliError,
  defineCommand,
  duration,
  int,
  type Invocation,
  isStatusReason,
  string,
  throwCollected,
  addSourceToError,
} from '@wherry/command-line';
import { resourcePath, singularName } from '../../resources/api-resource.ts';
import type { ResourceInfo } from '../../resources/read-objects.ts';
import { listTargetsFromFlags, selectionFlags } from '../../resources/select.ts';
import { fieldAt, type Unstructured } from '../../resources/unstructured.ts';
import { maxWaitMs, watchObjectUntil } from '../../resources/watch.ts';
import { dryRunFlag, parseCascade, parseDryRun, dryRunSuffixes, type DryRun } from '../../resources/write-options.ts';
import { confirm } from '../confirm.ts';

const deleteFlags = {
  ...selectionFlags,
  ...dryRunFlag,
  cascade: string(
    'Must be "background", "orphan", or "foreground". Selects the deletion cascading strategy for the dependents.',
    'background',
    { noOptDefault: 'background' },
  ),
  force: bool('If true, immediately remove resources from API and bypass graceful deletion.'),
  'grace-period': int(
    'Period of time in seconds given to the resource to terminate gracefully. Ignored if negative.',
    -1,
  ),
  'ignore-not-found': bool('Treat "resource not found" as a successful delete.'),
  interactive: bool('If true, delete only after the user has confirmed the list of resources.', false, { short: 'i' }),
  now: bool('If true, resources are signaled for immediate shutdown (same as --grace-period=1).'),
  output: string('Output mode. Use "-o name" for shorter output (resource/name).', '', { short: 'o' }),
  raw: string('Raw URI to DELETE to the server.'),
  timeout: duration(
    'The length of time to wait before giving up on a delete, zero means determine a timeout from the size of the object',
    0,
  ),
  wait: bool('If true, wait for resources to be gone before returning. This waits for finalizers.', true),
};

export const deleteCommand = defineCommand({
  name: 'delete',
  summary: 'Delete resources by file names, stdin, resources and names, or by resources and label selector',
  usage: '([-f FILENAME] | TYPE [(NAME | -l label | --all)])',
  examples: `# Delete the objects in a manifest
wherry delete -f web.yaml
# Delete all pods and services with a label
wherry delete pods,services -l app=web
# Delete a pod with a grace period of one second
wherry delete pod web --now`,
  flags: deleteFlags,
  run: runDelete,
});

async function runDelete(invocation: Invocation<typeof deleteFlags>): Promise<void> {
  const { flags, session, args } = invocation;
  const dryRun = parseDryRun(flags['dry-run']);
  if (flags.raw) {
    if (flags.interactive) throw new CliError('--interactive can not be used with --raw');
    const separator = flags.raw.includes('?') ? '&' : '?';
    const path = dryRun === 'none' ? flags.raw : `${flags.raw}${separator}dryRun=All`;
    invocation.out(String(JSON.stringify(await session.request({ method: 'DELETE', path }))));
    return;
  }
  const body = deleteOptions(invocation);
  if (flags.all && flags.selector) {
    throw new CliError("setting 'all' parameter but found a non empty selector. ");
  }
  if (flags.output && flags.output !== 'name')
    throw new CliError(`unexpected -o output mode: ${flags.output}. We only support '-o name'`);
  const infos = await listTargetsFromFlags(invocation, args, 'delete');
  if (infos.length === 0) {
    invocation.out('No resources found\n');
    return;
  }
  if (flags.interactive && !(await confirmDeletion(invocation, infos)))
    return invocation.out('deletion is cancelled\n');
  const ignoreNotFound = flags['ignore-not-found'] || flags.all || flags.selector !== '';
  const errors: unknown[] = [];
  const deleted: { info: ResourceInfo; uid: string | undefined }[] = [];
  for (const info of infos) {
    try {
      const answer = await requestDelete(invocation, info, body, dryRun);
      deleted.push({ info, uid: uidOf(answer) });
      invocation.out(resultText(info, flags.output, body.gracePeriodSeconds === 0 && flags.force, dryRun));
    } catch (error) {
      if (!(ignoreNotFound && isStatusReason(error, 'NotFound'))) {
        errors.push(info.source ? addSourceToError(error, 'deleting', info.source) : error);
      }
    }
  }
  if (flags.wait && dryRun === 'none' && !(body.gracePeriodSeconds === 0 && flags.force)) {
    const limit = flags.timeout > 0 ? flags.timeout : maxWaitMs;
    for (const { info, uid } of deleted) {
      try {
        await waitForDeletion(invocation, info, uid, limit);
      } catch (error) {
        errors.push(error);
      }
    }
  }
  throwCollected(errors);
}

async function confirmDeletion(
  invocation: Pick<Invocation, 'io' | 'out'>,
  infos: readonly ResourceInfo[],
): Promise<boolean> {
  const names = infos.map(({ resource, name }) => `${singularName(resource)}/${name}\n`).join('');
  const question = `You are about to delete the following ${infos.length} resource(s):\n${names}Do you want to continue?`;
  return await confirm(invocation, question);
}

interface DeleteOptions {
  readonly apiVersion: 'v1';
  readonly kind: 'DeleteOptions';
  readonly propagationPolicy: string;
  readonly gracePeriodSeconds?: number;
}

function deleteOptions({ flags, err }: Invocation<typeof deleteFlags>): DeleteOptions {
  const propagationPolicy = parseCascade(flags.cascade);
  let grace = flags['grace-period'];
  if (flags.now) {
    if (grace !== -1) throw new CliError('--now and --grace-period cannot be specified together');
    grace = 1;
  }
  if (flags.force) {
    if (grace > 0) throw new CliError('--force and --grace-period greater than 0 cannot be specified together');
    if (grace < 0) grace = 0;
    err(
      'Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. The resource may continue to run on the cluster indefinitely.\n',
    );
  } else if (grace === 0) {
    // Without --force, kubectl replaces a grace period of 0 with 1 second, so that the kubelet confirms the end of the
    // pod.
    grace = 1;
  }
  return {
    apiVersion: 'v1',
    kind: 'DeleteOptions',
    propagationPolicy,
    ...(grace >= 0 ? { gracePeriodSeconds: grace } : {}),
  };
}

async function requestDelete(
  { session }: Pick<Invocation, 'session'>,
  info: ResourceInfo,
  body: DeleteOptions,
  dryRun: DryRun,
): Promise<Unstructured> {
  const path = resourcePath(info.resource, info.namespace, info.name);
  if (dryRun === 'client') return await session.request<Unstructured>({ method: 'GET', path });
  const query = dryRun === 'server' ? { dryRun: 'All' } : {};
  return await session.request<Unstructured>({ method: 'DELETE', path, query, body });
}

/** Returns the UID from the response to a deletion, which is either the deleted object or a Status object. */
function uidOf(answer: Unstructured): string | undefined {
  const uid = answer.kind === 'Status' ? fieldAt(answer, 'details', 'uid') : answer.metadata?.uid;
  return typeof uid === 'string' ? uid : undefined;
}

function resultText(info: ResourceInfo, output: string, forced: boolean, dryRun: DryRun): string {
  const type = singularName(info.resource);
  if (output === 'name') return `${type}/${info.name}\n`;
  const suffix = dryRunSuffixes[dryRun];
  const location = info.namespace ? ` from ${info.namespace} namespace` : '';
  return `${type} ${JSON.stringify(info.name)} ${forced ? 'force deleted' : 'deleted'}${location}${suffix}\n`;
}

export async function waitForDeletion(
  { session, io }: Pick<Invocation, 'session' | 'io'>,
  info: ResourceInfo,
  uid: string | undefined,
  timeoutMs: number,
): Promise<void> {
  const listPath = resourcePath(info.resource, info.namespace);
  const isGone = (object: Unstructured | undefined): boolean =>
    object === undefined || (uid !== undefined && object.metadata.uid !== uid);
  if (!(await watchObjectUntil(session, { listPath, name: info.name }, isGone, timeoutMs, io.signal))) {
    throw new CliError(`timed out waiting for the condition on ${info.resource.plural}/${info.name}`);
  }
}
