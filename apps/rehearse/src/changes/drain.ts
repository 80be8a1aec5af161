import { nodes, pods, type Pod } from '@wherry/api';
import { isNotFound, StatusError } from '@wherry/apimachinery';
import { keyOf } from '@wherry/client';
import { planDrain } from '@wherry/kubectl/drain-plan';
import { SimulatedNodes } from '@wherry/standalone/for-rehearse';
import { playUntilRest, type Stage } from './stage.ts';

export interface DrainResult {
  /** The pods that the drain tries to evict. */
  readonly pods: readonly Pod[];
  /** The pods that are still there. A pod without a `refusal` was evicted, but has not ended. */
  readonly remaining: readonly { readonly pod: Pod; readonly refusal: string | undefined }[];
  /** The flags without which `kubectl drain` would not begin. */
  readonly flags: readonly string[];
}

/** As in kubectl. */
const retryMs = 5_000;
const permissive = { ignoreDaemonSets: true, deleteEmptyDirData: true, force: true };
const flagNames = {
  ignoreDaemonSets: '--ignore-daemonsets',
  deleteEmptyDirData: '--delete-emptydir-data',
  force: '--force',
};

/** Cordons a node, and evicts its pods for as long as anything changes. */
export async function drainNode(stage: Stage, name: string): Promise<DrainResult> {
  const { client, nodes: simulation, clock } = stage.cluster;
  const { store } = SimulatedNodes.stateOf(simulation).pods.informer;
  await client.resource(nodes).patch(name, { spec: { unschedulable: true } }, { type: 'merge' });
  await clock.advance(0);
  const onNode = store.byIndex('node', name);
  const { evict } = planDrain(onNode, permissive);
  const refusals = new Map(evict.map((pod) => [pod, '']));
  await playUntilRest(stage, async () => {
    for (const pod of refusals.keys()) {
      const refusal = await tryEviction(stage, pod);
      if (refusal === undefined) refusals.delete(pod);
      else refusals.set(pod, refusal);
    }
    return refusals.size > 0 ? retryMs : undefined;
  });
  const remaining = evict
    .filter((pod) => store.get(keyOf(pod))?.metadata.uid === pod.metadata.uid)
    .map((pod) => ({ pod, refusal: refusals.get(pod) }));
  const flags = Object.entries(flagNames)
    .filter(([option]) => planDrain(onNode, { ...permissive, [option]: false }).refusals.length > 0)
    .map(([, flag]) => flag);
  return { pods: evict, remaining, flags };
}

/** @returns the message of a refusal */
async function tryEviction({ cluster }: Stage, { metadata: { name, namespace } }: Pod): Promise<string | undefined> {
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace } };
  try {
    await cluster.client.resource(pods).createSubresource(name, 'eviction', eviction, { namespace });
    return undefined;
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    return isNotFound(error) ? undefined : error.message;
  }
}
