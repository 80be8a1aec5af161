import { loadBalancer } from '@wherry/api';
import { familyOf } from '@wherry/basics';
import { followServers, RestClient } from '@wherry/client';
import { loadHostKubeconfig } from '@wherry/client/host-kubeconfig';
import type { DaemonContext, Logger } from '@wherry/daemon';
import { requestMetrics } from '@wherry/daemon/metrics';
import { poolAddresses } from '../announcer/pool-addresses.ts';
import { Announcer } from '../announcer/announcer.ts';
import { isNodeEligible } from '../core/node.ts';
import {
  apiEndpointOf,
  checkProxyFlags,
  configuredFamilies,
  hasLocalhostNodePorts,
  listenAddresses,
  type proxyFlags,
} from '../flags.ts';
import { ClusterView } from './cluster-view.ts';
import { nodeNameOf } from './proxy-config.ts';
import { sizeConntrackTable } from './conntrack-size.ts';
import { warnAboutIpvs } from './deprecation.ts';
import { FamilyProxies } from './family-proxies.ts';
import { ProxyMetrics } from './metrics.ts';
import { findMode } from './modes.ts';
import { requireSameCluster } from './same-cluster.ts';
import { serveMetrics, serveProxyHealth } from './servers.ts';
import {
  checkIpv6IsOn,
  closedLoopback,
  conntrackSysctls,
  ensureSysctl,
  requiredSysctls,
  type Sysctl,
} from './sysctls.ts';

type ProxyContext = DaemonContext<typeof proxyFlags>;

/**
 * Runs kube-proxy until the signal is aborted. The rules stay when it ends, so that connections continue during a
 * restart.
 */
export async function runProxy(context: ProxyContext): Promise<void> {
  const { flags, log, signal } = context;
  checkProxyFlags(flags);
  const mode = findMode(flags.proxyMode);
  const families = configuredFamilies(flags);
  if (families.includes(6)) await checkIpv6IsOn();
  const { healthListen, metricsListen } = listenAddresses(flags);
  await using client = connect(context);

  const metrics = new ProxyMetrics(context.metrics);
  const cluster = createClusterView(context, client, metrics, (slice) => proxies.notify(slice));
  await using servers = new AsyncDisposableStack();
  const announcer = createPoolAnnouncer(context, client, cluster);
  const sysctls = new Set<Sysctl>();
  let conntrackPrepared: Promise<unknown> | undefined;
  const proxies: FamilyProxies = new FamilyProxies(families, {
    flags,
    mode,
    cluster,
    metrics,
    log,
    openBackend: async (family) => {
      const backend = await mode.open(family, context.metrics, log, flags);
      for (const sysctl of requiredSysctls(family, hasLocalhostNodePorts(flags))) sysctls.add(sysctl);
      await setSysctls(sysctls, log);
      return backend;
    },
    afterSync: async () => {
      announcer.notify();
      // `sysctl --system` may have reset the sysctls.
      await setSysctls(sysctls, log);
      conntrackPrepared ??= Promise.all([
        sizeConntrackTable(flags, log),
        setSysctls(new Set(conntrackSysctls(flags)), log),
      ]);
      await conntrackPrepared;
    },
  });
  if (mode.name === 'none') await setSysctls(new Set([closedLoopback]), log);
  await servers.use(proxies).open();

  const health = () => ({ ...proxies.health(), nodeEligible: isNodeEligible(cluster.node) });
  context.health.addCheck('rules', () => health().healthy || 'the rules are not written in time');
  if (healthListen !== undefined)
    servers.use(await serveProxyHealth(healthListen, context, health, proxies.primary.hostPorts));
  if (metricsListen !== undefined) servers.use(await serveMetrics(metricsListen, context, mode.name));

  const syncRules = async (): Promise<void> => {
    await cluster.waitForSync(signal);
    if (flags.nodeportAddresses.includes('primary')) await cluster.waitForNode(signal);
    log.info({ mode: mode.name, services: cluster.serviceViews().length }, 'caches are synced');
    if (mode.name === 'ipvs') warnAboutIpvs(client, nodeNameOf(flags), log);
    await proxies.run(signal);
  };
  await Promise.all([
    cluster.run(signal),
    syncRules(),
    announcer.run(signal),
    runApiAnnouncer(context, client, proxies),
  ]);
}

/** Returns a client that follows the apiservers of the cluster until the signal is aborted. */
function connect(context: ProxyContext): RestClient {
  const { flags, log, signal } = context;
  const clientConfig = loadHostKubeconfig({ path: flags.kubeconfig });
  const userAgent = `kube-proxy/${context.version.gitVersion}`;
  const hooks = { observe: requestMetrics(context.metrics), verifyServer: requireSameCluster(nodeNameOf(flags)) };
  const client = new RestClient({ ...clientConfig, userAgent }, hooks);
  // A control plane has an apiserver of its own, and may have to announce the address first.
  const fallback = flags.apiEndpoint && !flags.localApiserver ? `https://${flags.apiEndpoint}` : undefined;
  void followServers(client, {
    kubeconfig: flags.kubeconfig,
    serversFile: flags.apiserversFile,
    fallback,
    signal,
    log,
  });
  return client;
}

function createClusterView(
  { flags, log }: ProxyContext,
  client: RestClient,
  metrics: ProxyMetrics,
  notify: FamilyProxies['notify'],
): ClusterView {
  return new ClusterView(client, {
    nodeName: nodeNameOf(flags),
    apiAddress: apiEndpointOf(flags)?.address,
    networkPolicies: flags.networkPolicies && findMode(flags.proxyMode).name !== 'none',
    onOtherChange: () => notify(),
    onServiceChange: () => {
      metrics.serviceChanges.inc();
      notify();
    },
    onSliceChange: (slice) => {
      metrics.endpointChanges.inc();
      notify(slice);
    },
    onError: (what, error, delayMs) => log.warn({ err: error, resource: what, delayMs }, 'list or watch failed'),
  });
}

function createPoolAnnouncer({ flags, log }: ProxyContext, client: RestClient, cluster: ClusterView): Announcer {
  const node = nodeNameOf(flags);
  const addresses = () => poolAddresses(cluster.serviceViews(), node, cluster.node);
  return new Announcer({ client, namespace: loadBalancer.leaseNamespace, node, addresses, log });
}

async function runApiAnnouncer(
  { flags, log, signal }: ProxyContext,
  client: RestClient,
  proxies: FamilyProxies,
): Promise<void> {
  const address = apiEndpointOf(flags)?.address;
  if (address === undefined || flags.localApiserver === undefined) return;
  const { announceApi } = await import('../announcer/announce-api.ts');
  const config = { ...client.config, servers: [flags.localApiserver] };
  const hasRules = (): boolean => proxies.hasRules(familyOf(address));
  await announceApi({ config, address, hasRules, node: nodeNameOf(flags), log }, signal);
}

/** A sysctl that cannot be set leaves the set, so that it is reported only once. */
async function setSysctls(sysctls: Set<Sysctl>, log: Logger): Promise<void> {
  for (const sysctl of sysctls) {
    const outcome = await ensureSysctl(sysctl);
    const facts = { sysctl: sysctl.path, value: sysctl.value };
    if (outcome.kind === 'set') log.info({ ...facts, before: outcome.before }, 'sysctl set');
    if (outcome.kind === 'failed' && sysctls.delete(sysctl))
      log.warn({ ...facts, reason: outcome.reason, needed: sysctl.needed }, 'could not set sysctl');
  }
}
