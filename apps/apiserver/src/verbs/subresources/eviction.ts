import {
  Eviction,
  type DeleteOptions,
  isPodReady,
  isPodTerminal,
  withCondition,
  type Pod,
  type PodDisruptionBudget,
} from '@wherry/api';
import {
  badRequest,
  clone,
  conflict,
  fieldInvalid,
  invalid,
  isConflict,
  notFound,
  StatusError,
  success,
  type KubeObject,
} from '@wherry/apimachinery';
import { apiserverUser } from '../../access/identify.ts';
import { mutate, validate } from '../../admission/chain.ts';
import type { ServerRegistry } from '../../admission/plugin.ts';
import { parseBody } from '../../encoding/body.ts';
import { groupResource, ensureNamespaceMatches, formatMetaTime } from '../../registry/object-meta.ts';
import { findServed } from '../../registry/registry.ts';
import { cacheKey, type Served } from '../../registry/served.ts';
import { jsonAnswer, type Answer, type RequestContext } from '../../request/context.ts';
import { deleteObject } from '../../writes/delete.ts';
import { updateObject } from '../../writes/update.ts';
import { checkDeleteOptions } from '../check-options.ts';
import { isDryRun, writeOptionsOf } from '../create.ts';
import { decodeAs } from '../decode-object.ts';
import { admissionRequestFor } from './admission-request.ts';
import { matchingBudgets, budgetNotProcessedError, decrementBudget } from './disruption.ts';

const attempts = 6;

/** POST pods/NAME/eviction (policy/v1): deletes a pod unless a PodDisruptionBudget forbids it. */
export async function evict(context: RequestContext, registry: ServerRegistry, served: Served): Promise<Answer> {
  const { value } = await parseBody(context, Eviction);
  // Old clients send v1beta1, which has the same fields. Upstream accepts both.
  const isOld = (value as { apiVersion?: unknown } | null)?.apiVersion === 'policy/v1beta1';
  const apiVersion = isOld ? 'policy/v1beta1' : 'policy/v1';
  const sent = decodeAs(context, Eviction, { kind: 'Eviction', apiVersion }, value) as Eviction;
  const { name, namespace } = context.info;
  ensureNamespaceMatches(served, sent.metadata, namespace);
  if (sent.metadata.name !== name) throw badRequest('name in URL does not match name in Eviction object');
  checkOptions(sent, name);
  const options: DeleteOptions = { ...sent.deleteOptions, ...(isDryRun(context) ? { dryRun: ['All'] } : {}) };
  const eviction = { context, registry, served, key: cacheKey(served, namespace, name), options };
  await admit(eviction, sent);
  await evictPod(eviction);
  return jsonAnswer(201, { ...success(), code: 201 });
}

function checkOptions({ deleteOptions }: Eviction, name: string): void {
  checkDeleteOptions(deleteOptions ?? {});
  if (deleteOptions?.ignoreStoreReadErrorWithClusterBreakingPotential !== true) return;
  const field = 'deleteOptions.ignoreStoreReadErrorWithClusterBreakingPotential';
  const why = 'can not be set for pod eviction, try after removing the option';
  throw invalid({ group: 'policy', kind: 'Eviction' }, name, [fieldInvalid(field, true, why)]);
}

type Preconditions = NonNullable<DeleteOptions['preconditions']>;

interface EvictionRequest {
  context: RequestContext;
  registry: ServerRegistry;
  served: Served;
  key: string;
  options: DeleteOptions;
}

/** Runs the admission plugins for an eviction. This must happen before the budget is decremented. */
async function admit({ context, registry, served, options }: EvictionRequest, sent: Eviction): Promise<void> {
  const request = {
    ...admissionRequestFor(context, served, 'eviction', sent, Eviction),
    dryRun: (options.dryRun?.length ?? 0) > 0,
  };
  await mutate(registry, request);
  await validate(registry, request);
}

async function evictPod(eviction: EvictionRequest): Promise<void> {
  const { registry, served, key, context, options } = eviction;
  for (let attempt = 1; ; attempt++) {
    await registry.hub.sync();
    const pod = served.cache.get(key)?.object as Pod | undefined;
    if (pod === undefined) throw notFound(groupResource(served), context.info.name);
    if (!needsNoBudget(pod)) return evictWithinBudget(eviction, pod);
    // A pending pod needs no budget, so it is only evicted if it has not changed in the meantime.
    const guarded = pod.status?.phase === 'Pending' && pod.metadata.deletionTimestamp === undefined;
    try {
      return await disrupt(eviction, guarded ? pod : undefined);
    } catch (error) {
      // If the client requires a resourceVersion, a retry would fail again.
      const again = isConflict(error) && options.preconditions?.resourceVersion === undefined;
      if (!again || attempt === attempts) throw error;
    }
  }
}

/**
 * Evicts a pod that may have a budget. A failed eviction is not retried, because a retry would decrement the budget
 * again.
 */
async function evictWithinBudget(eviction: EvictionRequest, pod: Pod): Promise<void> {
  const budget = onlyBudget(eviction, pod);
  if (budget === undefined) return disrupt(eviction, undefined);
  if (!isPodReady(pod) && countsNot(budget)) {
    // This uses no budget, so the pod is only evicted if it has not changed in the meantime.
    return disrupt(eviction, pod).catch((error: unknown) => {
      const ours = eviction.options.preconditions?.resourceVersion === undefined;
      throw isConflict(error) && ours ? budgetNotProcessedError(budget.metadata.name) : error;
    });
  }
  await decrement(eviction, budget.metadata.name);
  await disrupt(eviction, undefined);
}

/** Whether the pod needs no budget: it has ended, has not started, or is already being deleted. */
function needsNoBudget(pod: Pod): boolean {
  return isPodTerminal(pod) || pod.status?.phase === 'Pending' || pod.metadata.deletionTimestamp !== undefined;
}

function onlyBudget({ registry, context }: EvictionRequest, pod: Pod): PodDisruptionBudget | undefined {
  const cache = findServed(registry, 'policy', 'v1', 'poddisruptionbudgets')?.cache;
  const all = (cache?.list(context.info.namespace) ?? []).map((entry) => entry.object as PodDisruptionBudget);
  const found = matchingBudgets(pod.metadata.labels, all);
  if (found.length > 1) {
    const message = 'This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.';
    throw new StatusError({ kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, code: 500 });
  }
  return found[0];
}

/** Whether a budget allows the eviction of unready pods without being decremented. */
function countsNot({ spec, status }: PodDisruptionBudget): boolean {
  if (spec.unhealthyPodEvictionPolicy === 'AlwaysAllow') return true;
  const desired = status?.desiredHealthy ?? 0;
  return desired > 0 && (status?.currentHealthy ?? 0) >= desired;
}

async function decrement({ registry, context, options }: EvictionRequest, budgetName: string): Promise<void> {
  const served = findServed(registry, 'policy', 'v1', 'poddisruptionbudgets')!;
  const { namespace, name } = context.info;
  const dryRun = (options.dryRun?.length ?? 0) > 0;
  const write = { user: apiserverUser, now: context.now, dryRun, subresource: 'status' };
  await updateObject(registry, served, cacheKey(served, namespace, budgetName), budgetName, write, (old) =>
    decrementBudget(old as PodDisruptionBudget, name, context.now),
  );
}

/**
 * Adds the condition DisruptionTarget to the pod, then deletes it.
 * @param unchanged if set, the pod is only evicted if it still has this state
 */
async function disrupt(eviction: EvictionRequest, unchanged: Pod | undefined): Promise<void> {
  const { registry, served, key, options, context } = eviction;
  const { uid, resourceVersion = unchanged?.metadata.resourceVersion } = options.preconditions ?? {};
  const wanted = { uid, resourceVersion };
  if ((options.dryRun?.length ?? 0) > 0) return remove(eviction, wanted);
  const write = { user: apiserverUser, now: context.now, dryRun: false, subresource: 'status' };
  const entry = await updateObject(registry, served, key, context.info.name, write, (old, { revision }) => {
    checkPreconditions(wanted, old, String(revision));
    return targeted(clone(old) as Pod, context.now);
  });
  // The update of the condition has changed the resourceVersion.
  await remove(
    eviction,
    resourceVersion === undefined ? wanted : { ...wanted, resourceVersion: String(entry.revision) },
  );
}

function checkPreconditions(wanted: Preconditions, { metadata }: KubeObject, version: string): void {
  const { uid, resourceVersion } = wanted;
  const differs = (what: string, sent: string, found: string, maybe: string) =>
    conflict(
      { group: '', resource: 'Pod' },
      metadata.name,
      `the ${what} in the precondition (${sent}) does not match the ${what} in record (${found}). The object might have been ${maybe}`,
    );
  if (uid !== undefined && uid !== metadata.uid) {
    throw differs('UID', uid, metadata.uid ?? '', 'deleted and then recreated');
  }
  if (resourceVersion !== undefined && resourceVersion !== version) {
    throw differs('ResourceVersion', resourceVersion, version, 'modified');
  }
}

function targeted(pod: Pod, now: Date): Pod {
  const condition = {
    type: 'DisruptionTarget',
    status: 'True',
    reason: 'EvictionByEvictionAPI',
    message: 'Eviction API: evicting',
    observedGeneration: pod.metadata.generation,
  };
  pod.status = { ...pod.status, conditions: withCondition(pod.status?.conditions, condition, formatMetaTime(now)) };
  return pod;
}

async function remove(eviction: EvictionRequest, preconditions: Preconditions): Promise<void> {
  const { registry, served, key, options, context } = eviction;
  await deleteObject(registry, served, key, context.info.name, { ...options, preconditions }, writeOptionsOf(context));
}
