import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { LeaderElector, type RestClient, slotOfDaemon } from '@wherry/client';
import type { DaemonContext } from '@wherry/daemon';
import { leaderMetric } from '@wherry/daemon/metrics';
import type { flags as table } from './options.ts';
import type { RunControllers } from './start.ts';

/**
 * The longest pause after which controllers continue. It is well below the five minutes after which their expectations
 * expire, because a controller would then repeat a write that its cache does not show yet.
 */
const maxPauseMs = 180_000;

/**
 * Runs the controllers while this process holds the Lease. If it cannot renew the Lease, they stop, and the process tries
 * to become the leader again. Upstream's daemon exits instead.
 */
export async function runAsLeader(
  { flags, log, signal, health, metrics }: DaemonContext<typeof table>,
  client: RestClient,
  open: (signal: AbortSignal) => RunControllers,
): Promise<void> {
  const { leaderElectResourceNamespace: namespace, leaderElectResourceName: name } = flags;
  const leads = leaderMetric(metrics, name);
  const work = keepBetweenTerms(open, signal);
  const elector = new LeaderElector({
    client,
    lease: { namespace, name },
    identity: `${hostname()}_${randomUUID()}`,
    leaseDurationMs: flags.leaderElectLeaseDuration,
    renewDeadlineMs: flags.leaderElectRenewDeadline,
    retryPeriodMs: flags.leaderElectRetryPeriod,
    isQuiet: true,
    slot: slotOfDaemon(client, flags),
    onStartedLeading(leading, tenure) {
      leads(true);
      return work(leading, tenure);
    },
    onStoppedLeading(lost) {
      leads(false);
      if (lost) log.error('leadership lost, trying to become the leader again');
    },
    onNewLeader: (leader) => log.info({ leader }, 'new leader'),
    onError: (error) => log.warn({ err: error }, 'lease not acquired or renewed'),
  });
  health.addCheck('leaderElection', () => elector.checkHealth());
  while (!signal.aborted) await elector.run(signal);
}

/**
 * Returns the work of a leader. The controllers of one term continue in the next if no other process has led, and the
 * pause was short. So they need no new lists after a restart of the apiserver.
 */
export function keepBetweenTerms(
  open: (signal: AbortSignal) => RunControllers,
  signal: AbortSignal,
): (leading: AbortSignal, tenure: AbortSignal) => Promise<void> {
  let kept: { run: RunControllers; close: () => void } | undefined;
  let stoppedAtMs = 0;
  const close = (): void => {
    kept?.close();
    kept = undefined;
  };
  return async (leading, tenure) => {
    tenure.addEventListener('abort', close);
    if (Date.now() - stoppedAtMs > maxPauseMs) close();
    const closed = new AbortController();
    kept ??= { run: open(AbortSignal.any([signal, closed.signal])), close: () => closed.abort() };
    await kept.run(leading);
    stoppedAtMs = Date.now();
  };
}
