import type { Health } from '@wherry/daemon';
import type { Logger } from '../logger.ts';
import { runPeriodically } from '../timers.ts';

export interface RelistOptions {
  readonly periodMs: number;
  readonly health: Health;
  readonly log: Pick<Logger, 'warn'>;
}

/** Upstream's limit for one round of its sync loop. */
const minStaleMs = 5 * 60_000;

/**
 * Lists the containers periodically. Pods cannot be synced without this list, so the health check `syncloop` fails while
 * the loop hangs or keeps failing. As in upstream, one slow pod or a missing apiserver does not affect the check.
 */
export function runRelistLoop(
  relist: () => Promise<void>,
  { periodMs, health, log }: RelistOptions,
  signal: AbortSignal,
): Promise<void> {
  let listedAtMs = performance.now();
  health.addCheck('syncloop', () => {
    const ageMs = performance.now() - listedAtMs;
    if (ageMs <= Math.max(minStaleMs, 2 * periodMs)) return true;
    return `the containers were not listed for ${Math.round(ageMs / 1000)} s: check the container runtime`;
  });
  const round = async (): Promise<void> => {
    await relist();
    listedAtMs = performance.now();
  };
  return runPeriodically(periodMs, round, (err) => log.warn({ err }, 'containers not listed'), signal);
}
