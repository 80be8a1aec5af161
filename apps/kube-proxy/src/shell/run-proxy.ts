import { followServers, loadKubeconfig, RestClient } from '@wherry/client';
import type { DaemonContext, Logger } from '@wherry/daemon';
import { requestMetrics } from '@wherry/daemon/metrics';
import { poolAddresses } from '../announcer/pool-addresses.ts';
import { Announcer } from '../announcer/announcer.ts';
import { isNodeEligible } from '../core/node.ts';
import { ProgrammingLatency } from '../core/programming-latency.ts';
import { checkProxyFlags, parseListenAddress, type proxyFlags } from '../flags.ts';
import { openIptablesBackend } from '../iptables/backend.ts';
import { ClusterView } from './cluster-view.ts';
import { createProxyConfig, nodeNameOf } from './proxy-config.ts';
import { UdpFlowCleaner } from './conntrack.ts';
import { sizeConntrackTable } from './conntrack-size.ts';
import { HealthCheckServers } from './health-check-servers.ts';
import { HostPorts } from './host-ports.ts';
import { ProxyMetrics } from './metrics.ts';
import { serveMetrics, serveProxyHealth } from './servers.ts';
import { createSync } from './sync.ts';
import { SyncLoop } from './sync-loop.ts';
import { ensureSysctl, requiredSysctls } from './sysctls.ts';

/**
 * Runs kube-proxy until the signal is aborted. The rules stay when it ends, so that connections continue during a
 * restart.
 */
export async function runProxy(context: DaemonContext<typeof proxyFlags>): Promise<void> {
  const { flags, log, signal } = context;
  checkProxyFlags(flags);
  const healthListen = parseListenAddress('--healthz-bind-address', flags.healthzBindAddress, 10_256);
  const metricsListen = parseListenAddress('--metrics-bind-address', flags.metricsBindAddress, 10_249);
  const { config: clientConfig } = loadKubeconfig({ path: flags.kubeconfig });
  const userAgent = `kube-proxy/${context.version.gitVersion}`;
  await using client = new RestClient({ ...clientConfig, userAgent }, { observe: requestMetrics(context.metrics) });
  void followServers(client, { kubeconfig: flags.kubeconfig, signal, log });
  const backend = await openIptablesBackend(context.metrics, log);
  await prepareKernel(flags.iptablesLocalhostNodeports, log);

  const metrics = new ProxyMetrics(context.metrics);
  const latency = new ProgrammingLatency(Date.now());
  const notify = (): void => {
    metrics.queued();
    loop.notify();
  };
  const cluster = new ClusterView(client, {
    nodeName: nodeNameOf(flags),
    networkPolicies: flags.networkPolicies,
    onOtherChange: notify,
    onServiceChange: () => {
      metrics.serviceChanges.inc();
      notify();
    },
    onSliceChange: (slice) => {
      metrics.endpointChanges.inc();
      latency.record(slice);
      notify();
    },
    onError: (what, error, delayMs) => log.warn({ err: error, resource: what, delayMs }, 'list or watch failed'),
  });
  await using servers = new AsyncDisposableStack();
  const checks = servers.use(new HealthCheckServers(() => loop.healthy, log));
  const hostPorts = servers.use(new HostPorts(backend, log));
  const announcer = new Announcer({
    client,
    node: nodeNameOf(flags),
    addresses: () => poolAddresses(cluster.serviceViews(), nodeNameOf(flags), cluster.node),
    log,
  });
  const sync = createSync({
    backend,
    metrics,
    latency,
    log,
    cleaner: new UdpFlowCleaner(),
    healthChecks: checks,
    hostPorts,
    views: () => cluster.serviceViews(),
    modelContext: () => cluster.modelContext(),
    config: () => createProxyConfig(flags, cluster.node),
  });
  let tableSized: Promise<void> | undefined;
  const loop = new SyncLoop({
    limits: { minPeriodMs: flags.iptablesMinSyncPeriod, fullPeriodMs: flags.iptablesSyncPeriod },
    now: () => performance.now(),
    sync: async (full) => {
      await sync(full);
      announcer.notify();
      await (tableSized ??= sizeConntrackTable(flags, log));
    },
    onError: (error, failures) => log.error({ err: error, failures }, 'could not sync iptables rules, will retry'),
  });

  const health = () => ({
    healthy: loop.healthy,
    nodeEligible: isNodeEligible(cluster.node),
    sinceSuccessMs: loop.sinceSuccessMs,
  });
  if (healthListen !== undefined) servers.use(await serveProxyHealth(healthListen, context, health, hostPorts));
  if (metricsListen !== undefined) servers.use(await serveMetrics(metricsListen, context));

  const syncRules = async (): Promise<void> => {
    await cluster.waitForSync(signal);
    if (flags.nodeportAddresses.includes('primary')) await cluster.waitForNode(signal);
    log.info({ services: cluster.serviceViews().length }, 'caches are synced');
    await loop.run(signal);
  };
  await Promise.all([cluster.run(signal), syncRules(), announcer.run(signal)]);
}

async function prepareKernel(localhostNodePorts: boolean, log: Logger): Promise<void> {
  for (const sysctl of requiredSysctls(localhostNodePorts)) {
    const outcome = await ensureSysctl(sysctl);
    const facts = { sysctl: sysctl.path, value: sysctl.value };
    if (outcome.kind === 'set') log.info({ ...facts, before: outcome.before }, 'sysctl set');
    if (outcome.kind === 'failed')
      log.warn({ ...facts, reason: outcome.reason, needed: sysctl.needed }, 'could not set sysctl');
  }
}
