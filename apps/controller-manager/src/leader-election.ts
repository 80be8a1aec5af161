import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { LeaderElector, type RestClient } from '@wherry/client';
import type { DaemonContext } from '@wherry/daemon';
import { leaderMetric } from '@wherry/daemon/metrics';
import type { flags as table } from './options.ts';

/**
 * Runs `work` while this process holds the Lease. If it loses the Lease, the signal of `work` aborts, and the process
 * tries to become the leader again. Upstream's daemon exits instead. This one continues, so it also survives a long
 * failure of the apiserver.
 */
export async function runAsLeader(
  { flags, log, signal, health, metrics }: DaemonContext<typeof table>,
  client: RestClient,
  work: (leading: AbortSignal) => Promise<void>,
): Promise<void> {
  const { leaderElectResourceNamespace: namespace, leaderElectResourceName: name } = flags;
  const leads = leaderMetric(metrics, name);
  const elector = new LeaderElector({
    client,
    lease: { namespace, name },
    identity: `${hostname()}_${randomUUID()}`,
    leaseDurationMs: flags.leaderElectLeaseDuration,
    renewDeadlineMs: flags.leaderElectRenewDeadline,
    retryPeriodMs: flags.leaderElectRetryPeriod,
    onStartedLeading(leading) {
      leads(true);
      return work(leading);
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
