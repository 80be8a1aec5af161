import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { LeaderElector, type RestClient } from '@wherry/client';
import type { DaemonContext } from '@wherry/daemon';
import { leaderMetric } from '@wherry/daemon/metrics';
import type { flags as table } from './options.ts';
import type { RunControllers } from './start.ts';

/**
 * Runs the controllers while this process holds the Lease. If it cannot renew the Lease, they stop, and the process tries
 * to become the leader again. Upstream's daemon exits instead. The caches are kept until another process has taken the
 * Lease, so after a long restart of the apiserver the controllers continue without new lists.
 */
export async function runAsLeader(
  { flags, log, signal, health, metrics }: DaemonContext<typeof table>,
  client: RestClient,
  open: (signal: AbortSignal) => RunControllers,
): Promise<void> {
  const { leaderElectResourceNamespace: namespace, leaderElectResourceName: name } = flags;
  const leads = leaderMetric(metrics, name);
  let run: RunControllers | undefined;
  const elector = new LeaderElector({
    client,
    lease: { namespace, name },
    identity: `${hostname()}_${randomUUID()}`,
    leaseDurationMs: flags.leaderElectLeaseDuration,
    renewDeadlineMs: flags.leaderElectRenewDeadline,
    retryPeriodMs: flags.leaderElectRetryPeriod,
    onStartedLeading(leading, tenure) {
      leads(true);
      if (run === undefined) tenure.addEventListener('abort', () => (run = undefined));
      run ??= open(AbortSignal.any([signal, tenure]));
      return run(leading);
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
