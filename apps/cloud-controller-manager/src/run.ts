import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { nodes as nodeResource, services as serviceResource, type Node, type Service } from '@wherry/api';
import {
  EventRecorder,
  inClusterConfig,
  Informer,
  LeaderElector,
  loadKubeconfig,
  RestClient,
  type QueueObserver,
} from '@wherry/client';
import { listenHost, serveHealth, type DaemonContext } from '@wherry/daemon';
import { leaderMetric, queueMetrics, requestMetrics } from '@wherry/daemon/metrics';
import { NodeController } from './controllers/node.ts';
import { ServiceController } from './controllers/service.ts';
import type { CloudFlags, cloudFlags } from './flags.ts';
import { HostsProvider } from './hosts/provider.ts';
import { hasNodeChanged } from './node-state.ts';
import type { ProviderFactory } from './provider.ts';
import { hasServiceChanged } from './service-state.ts';

const component = 'cloud-controller-manager';
const lease = { namespace: 'kube-system', name: component };

export async function runCloudControllers(context: DaemonContext<typeof cloudFlags>): Promise<void> {
  const { flags, log, signal, health, metrics } = context;
  const createProvider = await loadProvider(flags);
  const config =
    (flags.kubeconfig === undefined ? inClusterConfig() : undefined) ??
    loadKubeconfig({ path: flags.kubeconfig }).config;
  const userAgent = `${component}/${context.version.gitVersion}`;
  await using client = new RestClient({ ...config, userAgent }, { observe: requestMetrics(metrics) });
  await using server = await serveHealth({ host: listenHost(flags.bindAddress), port: flags.port, health, metrics });
  log.info({ port: server.port, provider: flags.cloudProvider }, 'serving health checks');
  const options = { log, observeQueue: queueMetrics(metrics) };
  const leads = leaderMetric(metrics, component);
  const work = (stop: AbortSignal): Promise<void> => {
    leads(true);
    return runNodeAndServiceControllers(client, createProvider, options, stop);
  };
  // Awaited here, because the client is closed at the end of this function.
  if (!flags.leaderElect) return await work(signal);
  const elector = new LeaderElector({
    client,
    lease,
    identity: `${hostname()}_${process.pid}`,
    onStartedLeading: work,
    onStoppedLeading: (lost) => {
      if (lost) throw new Error('leadership was lost');
    },
    onError: (error) => log.warn({ err: error }, 'the lease could not be renewed'),
  });
  health.addCheck('leaderElection', () => elector.checkHealth());
  await elector.run(signal);
}

/** Runs the node controller, the service controller and the provider until the signal aborts. */
export async function runNodeAndServiceControllers(
  client: RestClient,
  createProvider: ProviderFactory,
  { log, observeQueue }: Pick<DaemonContext<object>, 'log'> & { observeQueue?: (name: string) => QueueObserver },
  signal: AbortSignal,
): Promise<void> {
  const listeners: (() => void)[] = [];
  const onChange = (): void => listeners.forEach((listener) => listener());
  const onError = (resource: string) => (error: unknown, delayMs: number) =>
    log.warn({ err: error, resource, delayMs }, 'list or watch failed');
  const services = new Informer<Service>(client, serviceResource, {
    startsWithNewest: true,
    transform: slim,
    onError: onError('services'),
  });
  const nodes = new Informer<Node>(client, nodeResource, {
    startsWithNewest: true,
    transform: slim,
    onError: onError('nodes'),
  });
  services.addHandler({
    onAdd: onChange,
    onUpdate: (old, service) => hasServiceChanged(old, service) && onChange(),
    onDelete: onChange,
  });
  nodes.addHandler({
    onAdd: onChange,
    onUpdate: (old, node) => hasNodeChanged(old, node) && onChange(),
    onDelete: onChange,
  });
  const events = new EventRecorder(client, 'service-controller', {
    onError: (error) => log.warn({ err: error }, 'an event could not be written'),
  });
  const provider = createProvider({
    client,
    log,
    services: () => services.store.list(),
    nodes: () => nodes.store.list(),
    onChange: (listener) => listeners.push(listener),
    ensureAll: () => serviceController.ensureAll(),
  });
  const parts = { client, provider, events, log };
  const serviceController: ServiceController = new ServiceController({
    ...parts,
    services,
    nodes,
    queueObserver: observeQueue?.('service'),
  });
  const nodeController = new NodeController({ ...parts, nodes, queueObserver: observeQueue?.('node') });
  await Promise.all([services.run(signal), nodes.run(signal), provider.run?.(signal), startWorkers()]);
  await events.flush();

  async function startWorkers(): Promise<void> {
    await Promise.all([services.waitForSync(signal), nodes.waitForSync(signal)]);
    log.info({ services: services.store.list().length, nodes: nodes.store.list().length }, 'caches are synced');
    await Promise.all([serviceController.run(signal), nodeController.run(signal)]);
  }
}

async function loadProvider(flags: CloudFlags): Promise<ProviderFactory> {
  if (flags.cloudProvider === 'hosts')
    return (context) => new HostsProvider(context, { kubeProxyPort: flags.kubeProxyPort });
  const module = (await import(pathToFileURL(resolve(flags.cloudProvider)).href)) as { default?: unknown };
  if (typeof module.default !== 'function')
    throw new Error(`--cloud-provider: ${flags.cloudProvider} has no function as its default export`);
  return module.default as ProviderFactory;
}

/** Removes the fields that take most of the memory in the cache. */
function slim<T extends Service | Node>(object: T): T {
  object.metadata.managedFields = undefined;
  if (object.status !== undefined && 'images' in object.status) object.status.images = undefined;
  return object;
}
