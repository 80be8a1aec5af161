import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { type ClientConfig, followServers, LeaderElector, RestClient, slotOfDaemon } from '@wherry/client';
import { loadHostKubeconfig } from '@wherry/client/host-kubeconfig';
import type { DaemonContext, FlagValues } from '@wherry/daemon';
import { leaderMetric, requestMetrics } from '@wherry/daemon/metrics';
import type { SchedulerConfiguration } from './configuration/configuration.ts';
import { defaultConfiguration } from './configuration/read-configuration.ts';
import { createScheduler } from './create-scheduler.ts';
import type { flags as table } from './options.ts';
import { serveHealthAndMetrics } from './serving.ts';
import { ThrottledClient } from './throttled-client.ts';

/** Runs the scheduler daemon until the signal aborts. Only the leader schedules pods. */
export async function runScheduler(context: DaemonContext<typeof table>): Promise<void> {
  const { flags, log, signal, metrics } = context;
  const configuration = (context.configuration ?? defaultConfiguration) as SchedulerConfiguration;
  const { requestLimit } = configuration;
  const clientOptions = { observe: requestMetrics(metrics) };
  await using client =
    requestLimit === undefined
      ? new RestClient(clientConfig(flags), clientOptions)
      : new ThrottledClient(clientConfig(flags), clientOptions, requestLimit);
  void followServers(client, { kubeconfig: flags.kubeconfig, serversFile: flags.apiserversFile, signal, log });
  await runSchedulerWith(context, client, configuration);
}

/** Runs the scheduler with a client that the caller closes. */
export async function runSchedulerWith(
  context: DaemonContext<typeof table>,
  client: RestClient,
  configuration: SchedulerConfiguration,
): Promise<void> {
  const { flags, log, signal, health, metrics } = context;
  const { delayCacheUntilActive } = configuration;
  const { scheduler, informers, close } = await createScheduler({ client, configuration, metrics, log, signal });
  // A standby without caches is ready.
  let isWatching = !(delayCacheUntilActive && flags.leaderElect);
  const hasSynced = (): true | string => !isWatching || informers.hasSynced || 'informers have not synced';
  // An informer has called its handlers when it counts as synced, so upstream's two checks are the same here.
  for (const name of ['informer-sync', 'sched-handler-sync']) health.addCheck(name, hasSynced, { live: false });
  health.addCheck('shutdown', () => !signal.aborted || 'process is shutting down', { health: false, live: false });
  await using _server = await serveHealthAndMetrics(context, client, () => informers.pods());

  const stop = new AbortController();
  const all = AbortSignal.any([signal, stop.signal]);
  const elected = Promise.withResolvers<void>();
  if (isWatching) elected.resolve();
  const watching = elected.promise.then(() => informers.run(all));
  let syncedTenure: AbortSignal | undefined;
  const leading = lead(context, client, async (leader, tenure) => {
    isWatching = true;
    elected.resolve();
    // Within one tenure, the scheduler knows all bindings, because it has sent them.
    if (syncedTenure !== tenure) {
      await (informers.hasSynced ? informers.catchUp(leader) : informers.waitForSync(leader));
      if (leader.aborted) return;
      scheduler.forgetUnconfirmed();
      syncedTenure = tenure;
    }
    log.info('scheduling');
    await scheduler.run(leader);
  });
  try {
    // If one of them fails, the other one is stopped.
    await Promise.race([leading, watching]);
  } finally {
    stop.abort();
    elected.resolve();
    await Promise.allSettled([leading, watching]);
    await close();
  }
}

async function lead(
  { flags, log, signal, health, metrics }: DaemonContext<typeof table>,
  client: RestClient,
  work: (signal: AbortSignal, tenure: AbortSignal) => Promise<void>,
): Promise<void> {
  if (!flags.leaderElect) return work(signal, signal);
  const leads = leaderMetric(metrics, flags.leaderElectResourceName);
  const elector = new LeaderElector({
    client,
    lease: { namespace: flags.leaderElectResourceNamespace, name: flags.leaderElectResourceName },
    identity: `${hostname()}_${randomBytes(8).toString('hex')}`,
    leaseDurationMs: flags.leaderElectLeaseDuration,
    renewDeadlineMs: flags.leaderElectRenewDeadline,
    retryPeriodMs: flags.leaderElectRetryPeriod,
    isQuiet: true,
    slot: slotOfDaemon(client, flags),
    onStartedLeading(leader, tenure) {
      leads(true);
      return work(leader, tenure);
    },
    onStoppedLeading(lost) {
      leads(false);
      if (lost) log.error('leadership lost, trying to become the leader again');
    },
    onNewLeader: (identity) => log.info({ leader: identity }, 'new leader'),
    onError: (error) => log.warn({ err: error }, 'lease not acquired or renewed'),
  });
  health.addCheck('leaderElection', () => elector.checkHealth());
  // Upstream's scheduler exits when it loses the leadership. Here, all its work has ended by then, so it can continue
  // after a long failure of the apiserver.
  while (!signal.aborted) await elector.run(signal);
}

export function clientConfig(flags: FlagValues<typeof table>): ClientConfig {
  return { ...loadHostKubeconfig({ path: flags.kubeconfig, server: flags.master }), userAgent: 'kube-scheduler' };
}
