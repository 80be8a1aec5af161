import type { Pod } from '@wherry/api';
import { isConflict, isInvalid, isNotFound, StatusError } from '@wherry/apimachinery';
import type { EventRecorder, RestClient } from '@wherry/client';
import type { Autoscaler } from '../core/autoscaler.ts';
import type { Update } from '../core/plan-updates.ts';
import { pods } from './cluster-cache.ts';
import { isWebhookCalled } from './webhook.ts';

interface Context {
  readonly client: RestClient;
  readonly events: EventRecorder;
  readonly signal: AbortSignal;
}

/** The uids of the pods whose resize the apiserver has rejected. */
interface RejectedResizes {
  readonly invalid: Set<string | undefined>;
  /** These pods would not fit on their nodes. */
  readonly tooLarge: Set<string | undefined>;
}

/** A disruption budget refuses all pods for the same reason, so a round gives up after a few. */
const maxFailedEvictions = 3;

/** Resizes and evicts pods. A failure is an event of the autoscaler, and the next round plans again. */
export async function updatePods(
  autoscaler: Autoscaler,
  updates: readonly Update[],
  context: Context,
): Promise<RejectedResizes> {
  const { client, events, signal } = context;
  const rejected: RejectedResizes = { invalid: new Set(), tooLarge: new Set() };
  let canEvict: boolean | undefined;
  let failedEvictions = 0;
  for (const update of updates) {
    if (update.action === 'evict' && failedEvictions === maxFailedEvictions) continue;
    const { name, namespace = '', uid } = update.pod.metadata;
    try {
      if (update.action === 'resize') await resize(update, context);
      else {
        canEvict ??= await isWebhookCalled(client, namespace, signal);
        if (!canEvict) throw new Error('the apiserver does not reach the webhook, so a new pod would be the same');
        await evict(autoscaler, update.pod, context);
      }
    } catch (error) {
      signal.throwIfAborted();
      // The pod is gone, or another pod has its name.
      if (isNotFound(error) || isConflict(error)) continue;
      if (update.action === 'evict') failedEvictions++;
      else if (isInvalid(error)) rejected.invalid.add(uid);
      else if (exceedsNode(error)) rejected.tooLarge.add(uid);
      const reason = update.action === 'resize' ? 'FailedResize' : 'FailedEviction';
      events.event(autoscaler, 'Warning', reason, `Cannot ${update.action} Pod ${name}: ${(error as Error).message}`);
    }
  }
  return rejected;
}

function exceedsNode(error: unknown): boolean {
  return error instanceof StatusError && error.status.details?.causes?.[0]?.reason === 'NodeCapacity';
}

async function resize({ pod, containers, restarts }: Update & { action: 'resize' }, context: Context): Promise<void> {
  const { client, events, signal } = context;
  const { name, namespace, uid } = pod.metadata;
  // A dry run asks the disruption budgets, which do not apply to a resize by themselves.
  if (restarts) await requestEviction(pod, context, true);
  const patch = { metadata: { uid }, spec: { containers } };
  await client.resource(pods).patch(name, patch, { type: 'strategic', subresource: 'resize', namespace, signal });
  events.event(pod, 'Normal', 'InPlaceResizedByVPA', 'Pod was resized in place by VPA Updater.');
}

async function evict(autoscaler: Autoscaler, pod: Pod, context: Context): Promise<void> {
  const { name, namespace, labels } = pod.metadata;
  if (namespace === 'kube-system' && labels?.['k8s-app'] === 'vertical-pod-autoscaler')
    throw new Error('it serves the webhook, so a new pod would be the same');
  await requestEviction(pod, context, false);
  const purpose = 'to apply resource recommendation.';
  context.events.event(pod, 'Normal', 'EvictedByVPA', `Pod was evicted by VPA Updater ${purpose}`);
  context.events.event(autoscaler, 'Normal', 'EvictedPod', `VPA Updater evicted Pod ${name} ${purpose}`);
}

async function requestEviction({ metadata }: Pod, { client, signal }: Context, dryRun: boolean): Promise<void> {
  const { name, namespace, uid } = metadata;
  const deleteOptions = { preconditions: { uid } };
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace }, deleteOptions };
  await client.resource(pods).createSubresource(name, 'eviction', eviction, { namespace, dryRun, signal });
}
