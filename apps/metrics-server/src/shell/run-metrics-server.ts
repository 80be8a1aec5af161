import type { ConfigMap } from '@wherry/api';
import { inClusterConfig, loadKubeconfig, RestClient, type ClientConfig } from '@wherry/client';
import { listenHost, type DaemonContext } from '@wherry/daemon';
import { requestMetrics } from '@wherry/daemon/metrics';
import { loadServingCertificate } from '@wherry/pki/serving';
import { MetricsApi } from '../core/metrics-api.ts';
import { UsageStore } from '../core/usage-store.ts';
import { validateFlags, type metricsFlags, type MetricsFlags } from '../flags.ts';
import { KubeletClient } from './kubelet-client.ts';
import { createScrapeMetrics } from './metrics.ts';
import { RequestAuthenticator } from './request-authenticator.ts';
import { Scraper } from './scraper.ts';
import { serveApi, type ApiServer } from './serve-api.ts';
import { namespaceIndex, watchCluster, type ClusterWatch } from './watch-cluster.ts';

type Context = DaemonContext<typeof metricsFlags>;

/**
 * Runs the metrics server until the signal aborts.
 * @param given configuration for the apiserver. By default, it comes from the flags or the service account.
 */
export async function runMetricsServer(context: Context, given?: ClientConfig): Promise<void> {
  const { flags, log, signal } = context;
  validateFlags(flags);
  const usage = new UsageStore(flags.metricResolution);
  const config = { ...(given ?? clientConfig(flags)), userAgent: `metrics-server/${context.version.gitVersion}` };
  const kubelets = new KubeletClient(config, flags);
  await using client = new RestClient(config, { observe: requestMetrics(context.metrics) });
  const watch = watchCluster(client, flags.nodeSelector, (resource, error, delayMs) =>
    log.warn({ err: error, resource, delayMs }, 'list or watch failed'),
  );
  const scraper = new Scraper({
    usage,
    resolutionMs: flags.metricResolution,
    log,
    metrics: createScrapeMetrics(context.metrics, () => usage.counts()),
    node: (name) => watch.nodes.store.get(name),
    read: (node, stop) => kubelets.read(node, stop),
  });
  const authenticator = new RequestAuthenticator(client);
  addReadinessChecks(context, watch, usage);
  await using server = await startServer(context, watch, usage, authenticator);
  watch.nodes.addHandler({
    onAdd: ({ metadata }) => scraper.follow(metadata.name),
    onDelete: ({ metadata }) => scraper.unfollow(metadata.name),
  });
  const configure = ({ data = {} }: ConfigMap): void => {
    try {
      server.useClientCa(authenticator.configure(data));
    } catch (error) {
      // An exception would end the informer.
      log.error({ err: error }, 'invalid ConfigMap extension-apiserver-authentication');
    }
  };
  watch.authentication.addHandler({ onAdd: configure, onUpdate: (_old, configMap) => configure(configMap) });
  log.info({ port: server.port }, 'serving');
  try {
    await Promise.all([watch.nodes, watch.pods, watch.authentication].map((informer) => informer.run(signal)));
  } finally {
    scraper.stop();
  }
}

async function startServer(
  context: Context,
  { nodes, pods }: ClusterWatch,
  usage: UsageStore,
  authenticator: RequestAuthenticator,
): Promise<ApiServer> {
  const { flags, health, metrics, version, log } = context;
  const api = new MetricsApi({
    nodes: nodes.store,
    pods: {
      get: (key) => pods.store.get(key),
      values: () => pods.store.values(),
      inNamespace: (namespace) => pods.store.byIndex(namespaceIndex, namespace),
    },
    usage,
    now: () => Date.now(),
    monotonicNow: () => performance.now(),
  });
  const identity = await loadServingCertificate(flags.tlsCertFile, flags.tlsPrivateKeyFile, () =>
    log.info('no certificate given, generating a self-signed one'),
  );
  const host = listenHost(flags.bindAddress);
  const port = flags.securePort;
  return serveApi({ host, port, identity, api, authenticator, health, metrics, version, log });
}

/** Adds the readiness checks of upstream's metrics-server, with the same names. */
function addReadinessChecks({ health }: Context, watch: ClusterWatch, usage: UsageStore): void {
  const addCheck = (name: string, isReady: () => boolean, reason: string): void =>
    health.addCheck(name, () => isReady() || reason, { live: false });
  const informers = [watch.nodes, watch.pods, watch.authentication];
  addCheck('metric-informer-sync', () => informers.every(({ hasSynced }) => hasSynced), 'caches have not synced');
  addCheck('metadata-informer-sync', () => watch.pods.hasSynced, 'the cache of pods has not synced');
  addCheck('metric-storage-ready', () => usage.hasUsage(performance.now()), 'no metrics to serve');
}

function clientConfig({ kubeconfig }: MetricsFlags): ClientConfig {
  const inCluster = kubeconfig === undefined ? inClusterConfig() : undefined;
  return inCluster ?? loadKubeconfig({ path: kubeconfig }).config;
}
