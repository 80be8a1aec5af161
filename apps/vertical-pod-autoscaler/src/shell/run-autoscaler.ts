import { inClusterConfig, loadKubeconfig, RestClient, systemClock } from '@wherry/client';
import { listenHost, type DaemonContext } from '@wherry/daemon';
import { queueMetrics, requestMetrics } from '@wherry/daemon/metrics';
import { createCa, issue } from '@wherry/pki';
import type { autoscalerFlags } from '../flags.ts';
import { ClusterCache } from './cluster-cache.ts';
import { runController } from './controller.ts';
import { publishWebhook } from './publish-webhook.ts';
import { serveWebhook } from './webhook.ts';

const serviceName = 'vpa-webhook.kube-system.svc';
/** The keys exist only in this process, so the certificates may last longer than any process. */
const days = 20 * 365;

/** Runs the controller and the webhook until the signal aborts. */
export async function runAutoscaler(context: DaemonContext<typeof autoscalerFlags>): Promise<void> {
  const { flags, log, signal, health, metrics } = context;
  const inCluster = flags.kubeconfig === undefined ? inClusterConfig() : undefined;
  const config = inCluster ?? loadKubeconfig({ path: flags.kubeconfig }).config;
  const userAgent = `vertical-pod-autoscaler/${context.version.gitVersion}`;
  await using client = new RestClient({ ...config, userAgent }, { observe: requestMetrics(metrics) });
  const cache = new ClusterCache(client, log);
  health.addCheck('informer-sync', () => cache.hasSynced || 'caches have not synced', { live: false });
  const ca = await createCa('vpa-webhook-ca', { days });
  const identity = await issue(ca, { commonName: serviceName, dnsNames: [serviceName], usages: ['server'], days });
  const address = { host: listenHost(flags.bindAddress), port: flags.port };
  await using server = await serveWebhook({ ...address, identity, cache, health, metrics, log });
  log.info({ port: server.port }, 'serving');
  const control = async (): Promise<void> => {
    await cache.waitForSync(signal);
    const observer = queueMetrics(metrics)('namespaces');
    await runController({ client, cache, settings: flags, clock: systemClock, log, observer }, signal);
  };
  await Promise.all([
    cache.run(signal),
    publishWebhook(client, { ca: ca.cert, path: server.path }, log, signal),
    control(),
  ]);
}
