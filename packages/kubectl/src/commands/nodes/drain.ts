import { setTimeout as sleep } from 'node:timers/promises';
import type { Pod } from '@wherry/api';
import {
  bool,
  CliError,
  type CommandSpec,
  defineCommand,
  duration,
  int,
  type Invocation,
  isStatusReason,
  SilentExit,
  statusOf,
  string,
  throwCollected,
} from '@wherry/command-line';
import { waitForDeletion } from '../modify/delete.ts';
import { serverResources } from '../../resources/discovery.ts';
import { type ApiResource, findApiResource, resourcePath } from '../../resources/api-resource.ts';
import {
  getObject,
  getObjectIfExists,
  getObjects,
  listObjects,
  type ResourceInfo,
} from '../../resources/read-objects.ts';
import { requireResource, listTargets } from '../../resources/select.ts';
import { fieldAt } from '../../resources/unstructured.ts';
import { dryRunFlag, parseDryRun, dryRunSuffixes, type DryRun } from '../../resources/write-options.ts';
import { planDrain, type DrainPlan } from './drain-plan.ts';

const nodeFlags = {
  ...dryRunFlag,
  selector: string("Selector (label query) to filter on, supports '=', '==', '!=', 'in', 'notin'.", '', { short: 'l' }),
};
type NodeInvocation = Pick<Invocation, 'session' | 'io' | 'args' | 'out' | 'path'> & {
  readonly flags: { readonly selector: string; readonly 'dry-run': string };
};

async function findNodes({ session, io, args, flags, path }: NodeInvocation): Promise<readonly ResourceInfo[]> {
  if (args.length === 0 && !flags.selector)
    throw new CliError(`USAGE: ${path} NODE [flags]\nSee '${path} -h' for help and examples`);
  const named = args.map((name) => (name.includes('/') ? name : `nodes/${name}`));
  const infos = await listTargets(session, io, {
    args: named.length > 0 ? named : ['nodes'],
    selector: flags.selector,
    verb: 'drain',
  });
  for (const info of infos) {
    if (info.resource.plural !== 'nodes') throw new CliError(`cannot cordon a ${info.resource.kind}`);
  }
  await getObjects(session, infos);
  return infos;
}

async function setUnschedulable(
  invocation: NodeInvocation,
  info: ResourceInfo,
  unschedulable: boolean,
  dryRun: DryRun,
): Promise<void> {
  const { session, out } = invocation;
  const node = await getObject(session, info);
  const word = unschedulable ? 'cordoned' : 'uncordoned';
  const suffix = dryRunSuffixes[dryRun];
  if (Boolean(fieldAt(node, 'spec', 'unschedulable')) === unschedulable) {
    out(`node/${info.name} already ${word}${suffix}\n`);
    return;
  }
  if (dryRun !== 'client') {
    await session.request({
      method: 'PATCH',
      path: resourcePath(info.resource, undefined, info.name),
      query: { fieldManager: 'kubectl', dryRun: dryRun === 'server' ? 'All' : undefined },
      contentType: 'application/strategic-merge-patch+json',
      body: { spec: { unschedulable: unschedulable ? true : null } },
    });
  }
  out(`node/${info.name} ${word}${suffix}\n`);
}

function cordonCommand(name: 'cordon' | 'uncordon', summary: string): CommandSpec {
  return defineCommand({
    name,
    summary,
    usage: 'NODE',
    flags: nodeFlags,
    run: async (invocation) => {
      const dryRun = parseDryRun(invocation.flags['dry-run']);
      const errors: unknown[] = [];
      for (const info of await findNodes(invocation)) {
        try {
          await setUnschedulable(invocation, info, name === 'cordon', dryRun);
        } catch (error) {
          errors.push(error);
        }
      }
      throwCollected(errors);
    },
  });
}

export const cordon = cordonCommand('cordon', 'Mark node as unschedulable');
export const uncordon = cordonCommand('uncordon', 'Mark node as schedulable');

export const drainFlags = {
  ...nodeFlags,
  'chunk-size': int('Return large lists in chunks rather than all at once. Pass 0 to disable.', 500),
  'delete-emptydir-data': bool(
    'Continue even if there are pods using emptyDir (local data that will be deleted when the node is drained).',
  ),
  'disable-eviction': bool('Force drain to use delete, even if eviction is supported.'),
  force: bool('Continue even if there are pods that do not declare a controller.'),
  'grace-period': int(
    'Period of time in seconds given to each pod to terminate gracefully. If negative, the default value specified in the pod will be used.',
    -1,
  ),
  'ignore-daemonsets': bool('Ignore DaemonSet-managed pods.'),
  'pod-selector': string('Label selector to filter pods on the node'),
  'skip-wait-for-delete-timeout': int('If pod DeletionTimestamp older than N seconds, skip waiting for the pod.', 0),
  timeout: duration('The length of time to wait before giving up, zero means infinite', 0),
};

export const drain = defineCommand({
  name: 'drain',
  summary: 'Drain node in preparation for maintenance',
  usage: 'NODE',
  flags: drainFlags,
  run: (invocation) => runDrain(invocation),
});

/** Runs on a cordoned node that can be drained, with the pods that would be evicted. */
type BeforeEvictions = (node: string, pods: readonly Pod[], isDryRun: boolean) => Promise<void>;

export async function runDrain(invocation: Invocation<typeof drainFlags>, before?: BeforeEvictions): Promise<void> {
  const { flags } = invocation;
  const dryRun = parseDryRun(flags['dry-run']);
  const infos = await findNodes(invocation);
  for (const info of infos) await setUnschedulable(invocation, info, true, dryRun);
  const failed: string[] = [];
  const errors: unknown[] = [];
  for (const info of infos) {
    try {
      if (before !== undefined) await before(info.name, (await readPlan(invocation, info)).evict, dryRun !== 'none');
      await drainNode(invocation, info, dryRun);
      invocation.out(`node/${info.name} drained${dryRunSuffixes[dryRun]}\n`);
    } catch (error) {
      const reason = (error as Error).message;
      invocation.err(
        `error: unable to drain node ${JSON.stringify(info.name)} due to error: ${reason}, continuing command...\n`,
      );
      failed.push(info.name);
      errors.push(error);
    }
  }
  if (failed.length > 0)
    invocation.err(`There are pending nodes to be drained:\n${failed.map((n) => ` ${n}\n`).join('')}`);
  if (errors.length === 0) return;
  for (const error of errors) invocation.err(`${(error as Error).message}\n`);
  throw new SilentExit(1);
}

const noLimitMs = 2 ** 31 - 1;

/** @throws {CliError} if the node cannot be drained */
async function readPlan({ session, flags }: Invocation<typeof drainFlags>, node: ResourceInfo): Promise<DrainPlan> {
  const pods = requireResource(await serverResources(session), 'pods');
  const found = (await listObjects(session, pods, {
    namespace: undefined,
    selector: flags['pod-selector'],
    chunkSize: flags['chunk-size'],
    fieldSelector: `spec.nodeName=${node.name}`,
  })) as unknown as Pod[];
  const patienceMs = flags['skip-wait-for-delete-timeout'] * 1000;
  const plan = planDrain(
    found.filter((pod) => msUntilSkipped(pod, patienceMs) > 0),
    {
      force: flags.force,
      ignoreDaemonSets: flags['ignore-daemonsets'],
      deleteEmptyDirData: flags['delete-emptydir-data'],
    },
  );
  if (plan.refusals.length > 0) {
    throw new CliError(plan.refusals.length === 1 ? (plan.refusals[0] ?? '') : `[${plan.refusals.join(', ')}]`);
  }
  return plan;
}

async function drainNode(invocation: Invocation<typeof drainFlags>, node: ResourceInfo, dryRun: DryRun): Promise<void> {
  const { session, flags } = invocation;
  const pods = requireResource(await serverResources(session), 'pods');
  const plan = await readPlan(invocation, node);
  if (plan.warnings.length > 0) invocation.err(`Warning: ${plan.warnings.join('; ')}\n`);
  if (dryRun === 'client') {
    for (const pod of plan.evict)
      invocation.out(`evicting pod ${pod.metadata.namespace}/${pod.metadata.name} (dry run)\n`);
    return;
  }
  const deadline = Date.now() + (flags.timeout > 0 ? flags.timeout : noLimitMs);
  const results = await Promise.allSettled(plan.evict.map((pod) => evict(invocation, pods, pod, deadline, dryRun)));
  throwCollected(results.flatMap((r) => (r.status === 'rejected' ? [r.reason as unknown] : [])));
}

const retryEvictionMs = 5000;

async function evict(
  invocation: Invocation<typeof drainFlags>,
  pods: ApiResource,
  pod: Pod,
  deadline: number,
  dryRun: DryRun,
): Promise<void> {
  const { session, flags, io } = invocation;
  const { name, namespace, uid } = pod.metadata;
  const byDeletion =
    flags['disable-eviction'] ||
    !findApiResource(await serverResources(session), 'pods')?.subresources.includes('eviction');
  const grace = flags['grace-period'] >= 0 ? { gracePeriodSeconds: flags['grace-period'] } : {};
  const deleteOptions = { apiVersion: 'v1', kind: 'DeleteOptions', ...grace };
  const query = dryRun === 'server' ? { dryRun: 'All' } : {};
  for (;;) {
    if (!byDeletion)
      invocation.out(`evicting pod ${namespace}/${name}${dryRun === 'server' ? ' (server dry run)' : ''}\n`);
    try {
      if (byDeletion) {
        await session.request({
          method: 'DELETE',
          path: resourcePath(pods, namespace, name),
          query,
          body: deleteOptions,
        });
      } else {
        const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace }, deleteOptions };
        await session.request({ method: 'POST', path: resourcePath(pods, namespace, name, 'eviction'), query, body });
      }
      break;
    } catch (error) {
      if (isStatusReason(error, 'NotFound')) return;
      // The status 429 means that a PodDisruptionBudget forbids the eviction at the moment.
      if (statusOf(error)?.code !== 429)
        throw new CliError(
          `error when evicting pods/${JSON.stringify(name)} -n ${JSON.stringify(namespace)}: ${(error as Error).message}`,
        );
      invocation.err(
        `error when evicting pods/${JSON.stringify(name)} -n ${JSON.stringify(namespace)} (will retry after 5s): ${(error as Error).message}\n`,
      );
      if (Date.now() + retryEvictionMs > deadline)
        throw new CliError(`global timeout reached: ${flags.timeout / 1000}s`);
      await sleep(retryEvictionMs, undefined, { signal: io.signal });
    }
  }
  if (dryRun !== 'none') return;
  const info = { resource: pods, namespace, name, source: '' };
  const patienceMs = flags['skip-wait-for-delete-timeout'] * 1000;
  const ending = patienceMs > 0 ? await getObjectIfExists(session, info) : undefined;
  const skipMs = ending ? msUntilSkipped(ending as unknown as Pod, patienceMs) : Number.POSITIVE_INFINITY;
  const leftMs = deadline - Date.now();
  try {
    await waitForDeletion(invocation, info, uid, Math.max(Math.min(leftMs, skipMs), 1));
  } catch (error) {
    // A CliError means that the time is over.
    if (skipMs >= leftMs || !(error instanceof CliError)) throw error;
    return invocation.out(`pod "${name}" has DeletionTimestamp older than ${patienceMs / 1000} seconds, skipping\n`);
  }
  invocation.out(`pod/${name} ${byDeletion ? 'deleted' : 'evicted'}\n`);
}

/** A pod on a lost node never ends. Returns how long the drain still waits for a pod. */
function msUntilSkipped({ metadata: { deletionTimestamp } }: Pod, patienceMs: number): number {
  if (patienceMs <= 0 || !deletionTimestamp) return Number.POSITIVE_INFINITY;
  return Date.parse(deletionTimestamp) + patienceMs - Date.now();
}
