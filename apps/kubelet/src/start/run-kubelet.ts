import { nodes, pods, services, type Node, type Pod, type Service } from '@wherry/api';
import { deepEqual } from '@wherry/apimachinery';
import { familyOf, retry } from '@wherry/basics';
import { EventRecorder, followServers, Informer, RestClient, type ServerReader } from '@wherry/client';
import { requestMetrics } from '@wherry/daemon/metrics';
import { followBackupHooks, resumeBackupHooks } from '../backup-hooks/follow-hooks.ts';
import { CertificateFiles } from '../bootstrap/certificate-files.ts';
import { registerCertificateMetrics } from '../bootstrap/certificate-metrics.ts';
import { openClientCredentials, type ClientCredentials } from '../bootstrap/client-credentials.ts';
import { keepServingCertificateRenewed, mayRenewServingCertificate } from '../bootstrap/serving-renewal.ts';
import { writeIptablesHint } from '../network/bridge/rules/rule-writer.ts';
import { configurationWarnings, type ConfigurationFile } from './configuration-file.ts';
import { createPodManager, type NodePods } from './create-pod-manager.ts';
import { nodeReference } from '../events.ts';
import { registerBackupMetrics } from '../metrics/backup-metrics.ts';
import { KubeletMetrics } from '../metrics/kubelet-metrics.ts';
import { registerRunningPodMetrics } from '../metrics/node-metrics.ts';
import { registerPodCertificateMetrics } from '../metrics/pod-certificate-metrics.ts';
import { registerVolumeMetrics } from '../metrics/volume-metrics.ts';
import { checkNodeAddresses, parseNetworkSettings } from '../network/bridge/network-settings.ts';
import type { NetworkOpener, PodNetworkOptions } from './network-opener.ts';
import { ClusterIdentity } from '../node/cluster-identity.ts';
import { findNodeAddresses } from '../node/node-addresses.ts';
import { NodeAgent } from '../node/node-agent.ts';
import { keepNodeLeaseRenewed } from '../node/node-lease.ts';
import { parseTaint } from '../node/node-object.ts';
import { NodeObserver, type LocalNode } from '../node/node-observer.ts';
import { BridgeOpener } from './open-bridge-network.ts';
import { acceptDevicePlugins, acceptMonitoringAgents, devicePluginHandlers } from './open-devices.ts';
import { openLocalNode } from './open-local-node.ts';
import { openPodsApi } from './open-pods-api.ts';
import type { KubeletContext } from '../options.ts';
import type { PluginHandler } from '../plugins/plugin-handler.ts';
import { watchPlugins } from '../plugins/watch-plugins.ts';
import { reclaimNodeResources, type NodeReclaimOptions } from './reclaim-node-resources.ts';
import { startStaticPods } from './run-static-pods.ts';
import { followRuntime } from '../runtime/follow-runtime.ts';
import { runRelistLoop } from '../runtime/relist-loop.ts';
import { RuntimeAvailability } from '../runtime/runtime-availability.ts';
import { isConnectionError } from '../runtime/runtime-error.ts';
import { readServingFiles } from '../server/serving-certificate.ts';
import { startServers } from '../server/start-servers.ts';
import { followSharedExport } from '../shared-export/follow-export.ts';
import { followShutdown } from '../shutdown/follow-shutdown.ts';
import { Logind } from '../shutdown/logind.ts';
import { podShutdown } from '../shutdown/pod-shutdown.ts';
import { isMirrorPod } from '../static-pods/mirror-pods.ts';
import { LocalPathCleaner } from '../volumes/disk/local-path.ts';
import { VolumeRecords } from '../volumes/disk/volume-records.ts';
import { keepVolumesExpanded } from '../volumes/expand-volumes.ts';
import { SharedFolderCleaner } from '../volumes/nfs/shared-cleaner.ts';
import type { KubeletComponents } from '../worker/kubelet-components.ts';
import type { PodManager } from '../worker/pod-manager.ts';

/** Starts the kubelet and runs it until the signal is aborted. */
export async function runKubelet(context: KubeletContext): Promise<void> {
  const { flags: options, log, signal } = context;
  const now = Date.now;
  for (const reason of warningsOf(context)) log.warn({ path: options.config, reason }, 'configuration field ignored');
  const settings = parseNetworkSettings(options);
  const addresses = await findNodeAddresses(options.nodeIp, settings.clusterCidrs, log);
  checkNodeAddresses(settings, addresses);
  const metrics = new KubeletMetrics(context.metrics);
  const local = await openLocalNode(context, addresses, metrics);
  const { name: nodeName, runtime } = local;

  const certDir = options.certDir || `${options.rootDir}/pki`;
  const credentials = await openCredentials(context, nodeName, certDir);
  await using client = await openClient(context, credentials, local);
  void followServers(client, { kubeconfig: options.kubeconfig, fallback: options.fallbackApiserver, signal, log });
  const recorder = new EventRecorder(client, 'kubelet', {
    host: nodeName,
    onError: (error) => log.warn({ err: error }, 'event not written'),
  });

  const availability = new RuntimeAvailability(now);
  const observer = new NodeObserver(options, local, availability);
  const agent = createNodeAgent(context, client, observer);
  const changed = (): void => agent.changed();
  const serviceInformer = new Informer(client, services);
  const shared = { client, recorder, local, observer, services: serviceInformer, metrics, now, changed };
  const nodePods = await createPodManager(context, shared);
  const { manager, parts } = nodePods;
  const { containerCache } = parts;
  registerRunningPodMetrics(context.metrics, containerCache, nodeName);
  registerBackupMetrics(context.metrics, options.rootDir);
  registerVolumeMetrics(context.metrics, parts, () => manager.pods);
  registerPodCertificateMetrics(context.metrics, parts.certificates);
  const renewCertificates = await serveKubeletApi(context, parts, manager, credentials, certDir);
  await using _shutdown = stopPodsAtShutdown(context, { ...nodePods, observer, changed });

  // Pod workers need the existing containers and the sandbox image. Static pods need nothing of the apiserver.
  const network = await openNetwork({ ...shared, options, settings, log, pods: () => manager.pods });
  const prepareRuntime = () => Promise.all([containerCache.relist(), runtime.prepareSandboxImage()]);
  const patience = { timeoutMs: 120_000, intervalMs: 1_000, isTemporary: isConnectionError, signal };
  const started = retry(prepareRuntime, patience).then(() => {
    for (const uid of containerCache.podUids()) parts.devices.recover(uid, containerCache.pod(uid).containers);
    return startStaticPods(context, { parts, manager, openNetwork: () => network.openRecorded() });
  });
  const bootId = local.host.info.bootID;
  const relist = () => metrics.relist(() => containerCache.relist(), now);
  await Promise.all([
    network.run(signal),
    parts.certificates.run(signal),
    acceptDevicePlugins(context, parts.devices),
    started.then(() => resumeBackupHooks(parts)),
    started.then((followManifests) => followManifests()),
    started.then(() => followRuntime({ runtime, containerCache, availability, nodeName, log, changed }, signal)),
    runRelistLoop(relist, { periodMs: options.relistPeriod, health: context.health, log }, signal),
    runInCluster(context, {
      ...nodePods,
      observer,
      agent,
      serviceInformer,
      network,
      started,
      renewCertificates,
      bootId,
    }),
  ]);
}

async function openNetwork(input: PodNetworkOptions): Promise<NetworkOpener> {
  const { rules, clusterCidrs } = input.settings;
  for (const family of rules === 'iptables' ? clusterCidrs.map(familyOf) : [])
    await writeIptablesHint(family).catch((err: unknown) => input.log.warn({ err }, 'iptables hint not written'));
  if (input.options.podNetworkBackend !== 'cni') return BridgeOpener.create(input);
  const { openAddOnNetwork } = await import('./open-add-on-network.ts');
  return openAddOnNetwork(input);
}

interface ClusterParts extends NodePods {
  readonly observer: NodeObserver;
  readonly agent: NodeAgent;
  readonly bootId: string;
  readonly serviceInformer: Informer<Service>;
  readonly network: NetworkOpener;
  /** Resolved when pod workers can start. */
  readonly started: Promise<unknown>;
  readonly renewCertificates: () => Promise<unknown>;
}

/** Runs everything that needs an apiserver: registers the node, and runs the pods that are bound to it. */
async function runInCluster(context: KubeletContext, cluster: ClusterParts): Promise<void> {
  const { flags, log, signal } = context;
  const { parts, manager, mirrors, observer, agent, serviceInformer, csi } = cluster;
  const { client, nodeName, now } = parts;
  const changed = (): void => agent.changed();
  const node = await agent.register(signal);
  observer.node = node;
  log.info({ node: nodeName, address: parts.hostIPs.join() }, 'node registered');
  for (const warning of warningsOf(context)) {
    parts.recorder.event(nodeReference(nodeName), 'Warning', 'IgnoredConfiguration', `${flags.config}: ${warning}`);
  }
  const ownNode = createNodeInformer(context, client, observer, nodeName, changed);
  ownNode.addHandler({ onAdd: (own) => csi.followNode(own), onUpdate: (_, own) => csi.followNode(own) });
  ownNode.addHandler({
    onAdd: () => void parts.mover.setStaleFoldersAside(signal),
    onUpdate: (before, own) => {
      // A node that was cut off loses its taints when it returns.
      if (!deepEqual(before.spec.taints, own.spec.taints)) void parts.mover.setStaleFoldersAside(signal);
    },
  });
  const lease = { name: nodeName, uid: () => node.metadata.uid ?? '' };
  const pluginHandlers = new Map<string, PluginHandler>([
    ['CSIPlugin', (...plugin) => csi.register(...plugin)],
    ...devicePluginHandlers(parts.devices),
  ]);
  const running: Promise<unknown>[] = [
    ownNode.run(signal),
    serviceInformer.run(signal),
    keepNodeLeaseRenewed({ client, log, node: lease, durationSeconds: flags.nodeLeaseDurationSeconds, now }, signal),
    agent.run(signal, ownNode),
    cluster.renewCertificates(),
    watchPlugins(`${flags.rootDir}/plugins_registry`, pluginHandlers, log, signal),
  ];

  const maintainNetwork = await cluster.network.open(ownNode, signal);
  await Promise.all([cluster.started, serviceInformer.waitForSync(signal)]);
  const settings = parseNetworkSettings(flags);
  const host = { nodeName, rootDir: flags.rootDir, bootId: cluster.bootId };
  await followSharedExport(serviceInformer, { ...host, client, settings, log, signal });
  const podInformer = createPodInformer(client, nodeName, cluster);
  running.push(podInformer.run(signal));
  await podInformer.waitForSync(signal);
  await manager.synced();
  followBackupHooks(parts, podInformer, ownNode, signal);
  running.push(maintainNetwork(), mirrors.run(signal), reclaimNodeResources(context, { ...cluster, changed }));
  running.push(keepVolumesExpanded(parts, () => manager.activePods, signal));
  running.push(acceptMonitoringAgents(context, parts.devices, manager), openPodsApi(context, manager));
  await Promise.all(running);
}

function warningsOf({ configuration, flags }: KubeletContext): string[] {
  return configuration === undefined ? [] : configurationWarnings(configuration as ConfigurationFile, flags);
}

/** Stops the pods when the host shuts down. Disposing the result releases the lock and restores logind's settings. */
function stopPodsAtShutdown(
  { flags, log, signal }: KubeletContext,
  { parts, manager, csi, observer, changed }: NodePods & NodeReclaimOptions,
): AsyncDisposable | undefined {
  if (flags.shutdownGracePeriod === 0) return undefined;
  const handler = podShutdown({
    parts,
    manager,
    csi,
    gracePeriodMs: flags.shutdownGracePeriod,
    criticalPeriodMs: flags.shutdownGracePeriodCriticalPods,
    setShuttingDown(isShuttingDown) {
      observer.isShuttingDown = isShuttingDown;
      changed();
    },
  });
  const disposed = new AbortController();
  const following = followShutdown(new Logind(), handler, log, AbortSignal.any([signal, disposed.signal]));
  return {
    [Symbol.asyncDispose]() {
      disposed.abort();
      return following;
    },
  };
}

/** Starts the kubelet's servers. Returns a function that keeps the client and serving certificates renewed. */
async function serveKubeletApi(
  context: KubeletContext,
  parts: KubeletComponents,
  manager: PodManager,
  credentials: ClientCredentials,
  certDir: string,
): Promise<() => Promise<unknown>> {
  const { flags, log, signal } = context;
  const { client, nodeName, hostIPs: addresses, now } = parts;
  const given = await readServingFiles(flags);
  const serving = { files: new CertificateFiles(certDir, 'kubelet-server'), nodeName, addresses, given, log, now };
  const server = await startServers(context, parts, manager, serving, certDir);
  const failed = registerCertificateMetrics(context.metrics, {
    now,
    clientExpiresAtMs: () => credentials.expiresAtMs(),
    serving: () => server.certificate,
  });
  const renewal = { ...serving, failed: failed.server, use: server.useCertificate.bind(server) };
  const renewsServing = flags.rotateServerCertificates && mayRenewServingCertificate(serving);
  return () =>
    Promise.all([
      credentials.keepRenewed(client, signal, failed.client),
      renewsServing ? keepServingCertificateRenewed(renewal, client, signal) : undefined,
    ]);
}

/**
 * Returns the credentials for the apiserver. If there is no valid client certificate, requests one with
 * --bootstrap-kubeconfig.
 */
function openCredentials(
  { flags, log, signal }: KubeletContext,
  nodeName: string,
  dir: string,
): Promise<ClientCredentials> {
  const { kubeconfig, bootstrapKubeconfig, rotateCertificates: rotate } = flags;
  const files = new CertificateFiles(dir, 'kubelet-client');
  return openClientCredentials(
    { kubeconfig, bootstrapKubeconfig, rotate, files, nodeName, log, now: Date.now },
    signal,
  );
}

/** Creates the client for the apiserver. It treats the servers of other clusters as unreachable. */
async function openClient(
  { flags: { rootDir }, log, health, metrics }: KubeletContext,
  { config }: ClientCredentials,
  { name: nodeName, runtime }: LocalNode,
): Promise<RestClient> {
  const hasSeveralServers = config.servers.length > 1;
  const identity = await ClusterIdentity.open({ rootDir, nodeName, runtime, hasSeveralServers, log });
  // A restart would not bring the cluster back.
  health.addCheck('cluster', () => identity.problem ?? true, { live: false });
  const count = requestMetrics(metrics);
  const get: ServerReader = (path, query) => client.request({ method: 'GET', path, query });
  const client = new RestClient(config, {
    observe(method, code, seconds, host) {
      count(method, code, seconds, host);
      // The renewal of the Lease is such a request.
      if (method === 'PUT' && code === 200) void identity.noteWrite(get);
    },
    verifyServer: (...server) => identity.verify(...server),
  });
  return client;
}

/** Creates the agent that registers the node and keeps its status up to date. */
function createNodeAgent({ flags, log }: KubeletContext, client: RestClient, observer: NodeObserver): NodeAgent {
  return new NodeAgent({
    client,
    log,
    labels: flags.nodeLabels,
    taints: flags.registerWithTaints.map(parseTaint),
    checkEveryMs: flags.nodeStatusUpdateFrequency,
    reportEveryMs: flags.nodeStatusReportFrequency,
    now: Date.now,
    observe: () => observer.observe(),
  });
}

/**
 * Creates the informer for this node's own Node object. The kubelet reads two things from the object: annotations that
 * request the deletion of directories of local volumes, and extended resources that an administrator has added to the
 * capacity.
 */
function createNodeInformer(
  { flags, log }: KubeletContext,
  client: RestClient,
  observer: NodeObserver,
  nodeName: string,
  changed: () => void,
): Informer<Node> {
  const informer = new Informer(client, nodes, { fieldSelector: `metadata.name=${nodeName}` });
  const localPaths = new LocalPathCleaner(client, log, new VolumeRecords(flags.rootDir));
  const sharedFolders = new SharedFolderCleaner(client, log, flags.rootDir);
  const follow = (own: Node): void => {
    observer.node = own;
    localPaths.follow(own);
    sharedFolders.follow(own);
  };
  informer.addHandler({
    onAdd: follow,
    onUpdate: (before, own) => {
      follow(own);
      if (!deepEqual(before.status?.capacity, own.status?.capacity)) changed();
    },
  });
  return informer;
}

/** Creates the informer that passes the pods of this node to the pod manager. Mirror pods are never run. */
function createPodInformer(client: RestClient, nodeName: string, { manager, mirrors }: NodePods): Informer<Pod> {
  const informer = new Informer(client, pods, { fieldSelector: `spec.nodeName=${nodeName}`, startsWithNewest: true });
  const receiver = (pod: Pod) => (isMirrorPod(pod) ? mirrors : manager);
  informer.addHandler({
    onAdd: (pod) => receiver(pod).set(pod),
    onUpdate: (_, pod) => receiver(pod).set(pod),
    onDelete: (pod) => receiver(pod).remove(pod),
  });
  return informer;
}
