import { isPodActive, type Deployment } from '@wherry/api';
import type { Cluster } from '@wherry/standalone/for-rehearse';
import type { Original } from '../copy/original.ts';
import type { PodHistory } from './pod-history.ts';

/** A running copy on which one change is played. */
export interface Stage {
  readonly original: Original;
  readonly cluster: Cluster;
  readonly history: PodHistory;
}

/** Longer than the first back-offs of controllers, and than the time for which `why` lets a pod start. */
export const quietMs = 90_000;
const maxSteps = 10_000;

/**
 * Advances the clock until no pod has changed for a while.
 * @param act is called before each step, and may return the longest time until its next call
 */
export async function playUntilRest(stage: Stage, act?: () => Promise<number | undefined>): Promise<void> {
  const { cluster, history, original } = stage;
  const minReadyMs = [...original.objects.all, ...original.manifest].reduce(
    (longest, one) => Math.max(longest, 1_000 * (Number((one as Deployment).spec?.minReadySeconds) || 0)),
    0,
  );
  const startMs = cluster.clock.epochMs();
  for (let step = 0; step < maxSteps; step++) {
    const nextMs = (await act?.()) ?? Infinity;
    const endMs = Math.max(startMs, history.changedAtMs) + longestStartMs(stage) + minReadyMs + quietMs;
    const leftMs = endMs - cluster.clock.epochMs();
    if (leftMs <= 0) return;
    await cluster.clock.advance(Math.min(leftMs, nextMs));
  }
  throw new Error('the pods of the copy did not stabilize');
}

function longestStartMs({ history, original }: Stage): number {
  return history.records
    .filter(({ pod, spans }) => spans.length === 0 && isPodActive(pod))
    .reduce((longest, { pod }) => Math.max(longest, original.behaviour(pod)?.readyAfterMs ?? 0), 0);
}
