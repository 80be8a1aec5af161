import { resourceQuotas, toleratesTaint, type Pod } from '@wherry/api';
import { SimulatedNodes } from '@wherry/standalone/for-rehearse';
import { playUntilRest, type Stage } from './stage.ts';

const unreachable = { key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' };
/** The period of the node controller. */
const checkMs = 5_000;
/** At its slowest rate, the node controller taints one node in this time. */
const taintMs = 100_000;
/** A pod that tolerates a lost node for longer counts as one that stays there. */
const maxTolerationMs = 24 * 3_600_000;
/** The period in which quotas are counted again, and the longest back-off of a controller. */
const quotaRetryMs = 300_000 + 1_000_000;

/** Cuts the power of nodes, and plays until their pods are replaced. */
export async function loseNodes(stage: Stage, names: readonly string[]): Promise<void> {
  const { cluster, original } = stage;
  const { nodes, pods } = SimulatedNodes.stateOf(cluster.nodes);
  const isTainted = (name: string) =>
    nodes.store.get(name)?.spec.taints?.some(({ key, effect }) => key === unreachable.key && effect === 'NoExecute');
  for (const name of names) cluster.nodes.stop(name);
  const endMs = cluster.clock.epochMs() + original.nodeGraceMs + names.length * taintMs;
  while (!names.every(isTainted) && cluster.clock.epochMs() < endMs) {
    await cluster.clock.advance(checkMs);
    // The controller reads the Lease of a silent node again a moment later.
    await cluster.clock.advance(0);
  }
  const stranded = names.flatMap((name) => pods.informer.store.byIndex('node', name));
  await cluster.clock.advance(Math.max(0, ...stranded.flatMap(tolerationsMs).filter((ms) => ms <= maxTolerationMs)));
  await waitForQuotas(stage, stranded);
  await playUntilRest(stage);
}

/** A lost pod uses its quota until its grace period has ended, and the quota's controller has counted again. */
async function waitForQuotas({ cluster, original }: Stage, stranded: readonly Pod[]): Promise<void> {
  const limited = new Set(original.objects.list(resourceQuotas).map(({ metadata }) => metadata.namespace));
  const gracesMs = stranded
    .filter(({ metadata }) => limited.has(metadata.namespace))
    .map(({ spec }) => Math.min(1_000 * (spec.terminationGracePeriodSeconds ?? 0), maxTolerationMs));
  if (gracesMs.length > 0) await cluster.clock.advance(Math.max(...gracesMs) + quotaRetryMs);
}

function tolerationsMs({ spec }: Pod): number[] {
  return (spec.tolerations ?? [])
    .filter((toleration) => toleratesTaint(toleration, unreachable))
    .map(({ tolerationSeconds = 0 }) => Number(tolerationSeconds) * 1_000);
}
