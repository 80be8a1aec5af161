import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { waitForAbort } from '@wherry/basics';
import { inClusterConfig, loadKubeconfig, RestClient, type ClientConfig } from '@wherry/client';
import { listenHost, type DaemonContext } from '@wherry/daemon';
import { requestMetrics } from '@wherry/daemon/metrics';
import { normalizeIp } from '../core/addresses.ts';
import { ClusterIndex } from '../core/cluster-index.ts';
import type { ZoneConfig } from '../core/zone.ts';
import { dnsFlags, parseClusterDomain, upstreamsOf, type DnsFlags } from '../flags.ts';
import { ActiveSettings } from './active-settings.ts';
import { watchCluster } from './watch-cluster.ts';
import { watchSettings } from './watch-settings.ts';
import { Forwarder } from './forwarder.ts';
import { createDnsMetrics } from './metrics.ts';
import { Resolver } from './resolver.ts';
import { serveHealthEndpoints } from './health-endpoints.ts';
import { loadStaticSnapshot } from './static-snapshot.ts';
import { listenUdpAndTcp } from './listen-udp-and-tcp.ts';

type Context = DaemonContext<typeof dnsFlags>;

/**
 * Runs the DNS server until the signal aborts. It then continues for the time of --lameduck, because clients may still
 * send questions.
 */
export async function runDns(context: Context): Promise<void> {
  const { flags, log, signal } = context;
  const index = new ClusterIndex(Math.floor(Date.now() / 1_000));
  const zone = zoneOf(flags);
  const upstreams = upstreamsOf(flags, () => readFileSync(flags.resolvConf, 'utf8'), process.env['NODE_IP']);
  if (upstreams.length === 0) log.warn('no upstream servers, names outside the cluster domain are not resolved');
  const { version } = context;
  const labels = { server: `dns://:${flags.port}`, domain: zone.domain, version: version.gitVersion };
  const metrics = createDnsMetrics(context.metrics, labels, {
    get cacheEntries() {
      return forwarder.cacheEntries;
    },
    get pendingQuestions() {
      return forwarder.pendingQuestions;
    },
  });
  const { maxConcurrent, cacheSize, cacheMaxTtl } = flags;
  const forwarder: Forwarder = new Forwarder({
    upstreams,
    maxConcurrent,
    cacheSize,
    cacheMaxTtl,
    observe: metrics.forward,
  });
  const settings = new ActiveSettings({ hostNames: index.hostNames, forwarder, domain: zone.domain, upstreams, log });
  const resolver = new Resolver({
    snapshot: index,
    zone,
    forwarder,
    random: Math.random,
    observe: metrics.answered,
    isLoopProbe: settings.isLoopProbe,
  });
  await using servers = new AsyncDisposableStack();
  let isListening = false;
  const isReady = (): boolean => index.synced && settings.isLoaded;
  servers.use(await serveHealthEndpoints({ flags, context, isListening: () => isListening, isReady }));
  const listen = {
    host: listenHost(flags.bindAddress),
    port: flags.port,
    onError: (error: Error) => log.warn({ err: error }, 'response not sent'),
  };
  const { port } = servers.use(await listenUdpAndTcp(resolver, listen));
  isListening = true;
  log.info({ port, domain: zone.domain, upstreams }, 'serving DNS');
  // The informers have their own signal, because they must continue during the lameduck time.
  const stop = new AbortController();
  const updating = updateIndex(context, index, settings, stop.signal);
  const stopAfterLameduck = waitForAbort(signal).then(() => sleep(flags.lameduck));
  try {
    await Promise.race([updating.then(() => stopAfterLameduck), stopAfterLameduck]);
  } finally {
    stop.abort();
    await Promise.allSettled([updating]);
  }
}

/** Fills the index from the static snapshot, or updates it from the cluster until the signal aborts. */
async function updateIndex(
  context: Context,
  index: ClusterIndex,
  settings: ActiveSettings,
  signal: AbortSignal,
): Promise<void> {
  const { flags, log, metrics, version } = context;
  if (flags.staticSnapshot !== undefined) {
    const objects = loadStaticSnapshot(flags.staticSnapshot, index);
    settings.update({});
    log.info({ objects, file: flags.staticSnapshot }, 'serving a static snapshot');
    return;
  }
  const config = { ...clientConfig(flags), userAgent: `cluster-dns/${version.gitVersion}` };
  await using client = new RestClient(config, { observe: requestMetrics(metrics) });
  const options = {
    withPods: flags.pods === 'verified',
    onError: (resource: string, error: unknown, delayMs: number) =>
      log.warn({ err: error, resource, delayMs }, 'list or watch failed'),
  };
  const { hostNames } = index;
  await Promise.all([
    watchCluster(client, index, options, signal),
    watchSettings(client, { settings, hostNames, log }, signal),
  ]);
}

function clientConfig(flags: DnsFlags): ClientConfig {
  const inCluster = flags.kubeconfig === undefined ? inClusterConfig() : undefined;
  return inCluster ?? loadKubeconfig({ path: flags.kubeconfig }).config;
}

function zoneOf(flags: DnsFlags): ZoneConfig {
  return {
    domain: parseClusterDomain(flags.clusterDomain),
    ttl: flags.ttl,
    pods: flags.pods as ZoneConfig['pods'],
    ownAddresses: Object.values(networkInterfaces())
      .flatMap((addresses) => addresses ?? [])
      .filter(({ internal, scopeid }) => !internal && !scopeid)
      .map(({ address }) => normalizeIp(address)),
  };
}
