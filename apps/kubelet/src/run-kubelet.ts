import { nodes, pods, services, type Node, type Pod } from '@wherry/api';
import { deepEqual } from '@wherry/apimachinery';
import { EventRecorder, followServers, Informer, RestClient } from '@wherry/client';
import { requestMetrics } from '@wherry/daemon/metrics';
import { CertificateFiles } from './bootstrap/certificate-files.ts';
import { openClientCredentials, type ClientCredentials } from './bootstrap/client-credentials.ts';
import { registerCertificateMetrics } from './bootstrap/certificate-metrics.ts';
import { keepServingCertificateRenewed, mayRenewServingCertificate } from './bootstrap/serving-renewal.ts';
import { createPodManager } from './create-pod-manager.ts';
import { followEngine } from './runtime/follow-runtime.ts';
import { openPodNetwork } from './open-pod-network.ts';
import { parseNetworkSettings } from './network/bridge/network-settings.ts';
import { EngineAvailability } from './runtime/runtime-availability.ts';
import { keepNodeLeaseRenewed } from './node/node-lease.ts';
import { openLocalNode } from './node/local-node.ts';
import { registerRunningPodMetrics } from './metrics/node-metrics.ts';
import { registerVolumeMetrics } from './metrics/volume-metrics.ts';
import { NodeAgent } from './node/node-agent.ts';
import { parseTaint } from './node/node-object.ts';
import { NodeObserver } from './node/node-observer.ts';
import type { KubeletContext } from './options.ts';
import type { PodManager } from './worker/pod-manager.ts';
import { reclaimNodeResources } from './reclaim-node-resources.ts';
import { runPeriodically } from './run-periodically.ts';
import { readServingFiles } from './server/serving-certificate.ts';
import { startServers } from './server/start-servers.ts';
import { LocalPathCleaner } from './volumes/disk/local-path.ts';
import { VolumeRecords } from './volumes/disk/volume-records.ts';

/** Starts the kubelet and runs it until the signal is aborted. */
export async function runKubelet(context: KubeletContext): Promise<void> {
  const { flags: options, log, signal, health } = context;
  const now = Date.now;
  const settings = parseNetworkSettings(options);
  const local = await openLocalNode(options);
  const { name: nodeName, address, patient: dockerWithoutTimeout } = local;

  const certDir = options.certDir || `${options.rootDir}/pki`;
  const credentials = await openCredentials(context, nodeName, certDir);
  await using client = new RestClient(credentials.config, { observe: requestMetrics(context.metrics) });
  void followServers(client, { kubeconfig: options.kubeconfig, signal, log });
  const recorder = new EventRecorder(client, 'kubelet', {
    host: nodeName,
    onError: (error) => log.warn({ err: error }, 'event not written'),
  });

  const engine = new EngineAvailability(now);
  const observer = new NodeObserver(options, local, engine);
  const agent = createNodeAgent(context, client, observer);
  const changed = (): void => agent.changed();
  const onEngineBack = (): void => {
    const read = observer
      .readEngine()
      .catch((error: unknown) => log.warn({ err: error }, 'container runtime features not read'));
    void read.then(changed);
  };
  const serviceInformer = new Informer(client, services);
  const shared = { client, recorder, local, observer, services: serviceInformer, now };
  const { manager, parts, pulled } = await createPodManager(context, shared);
  const { containerCache, owner } = parts;
  registerRunningPodMetrics(context.metrics, containerCache, nodeName);
  registerVolumeMetrics(context.metrics, parts, () => manager.pods);

  const given = await readServingFiles(options);
  const serving = { files: new CertificateFiles(certDir, 'kubelet-server'), nodeName, address, given, log, now };
  const server = await startServers(context, parts, manager, serving, certDir);
  const failed = registerCertificateMetrics(context.metrics, {
    now,
    clientExpiresAtMs: () => credentials.expiresAtMs(),
    serving: () => server.certificate,
  });

  const node = await agent.register(signal);
  observer.node = node;
  log.info({ node: nodeName, address }, 'node registered');
  const ownNode = createNodeInformer(context, client, observer, nodeName, changed);
  const lease = { name: nodeName, uid: () => node.metadata.uid ?? '' };
  const running: Promise<unknown>[] = [
    ownNode.run(signal),
    serviceInformer.run(signal),
    keepNodeLeaseRenewed({ client, log, node: lease, durationSeconds: options.nodeLeaseDurationSeconds, now }, signal),
    agent.run(signal),
    credentials.keepRenewed(client, signal, failed.client),
  ];
  if (options.rotateServerCertificates && mayRenewServingCertificate(serving)) {
    const renewal = { ...serving, failed: failed.server, use: server.useCertificate.bind(server) };
    running.push(keepServingCertificateRenewed(renewal, client, signal));
  }

  const network = await openPodNetwork(
    { options, settings, client, recorder, local, ownNode, observer, log, changed },
    signal,
  );
  // Pod workers need the existing containers, the pause image and the Services, so these are loaded before the first
  // pod.
  await Promise.all([containerCache.relist(), local.pauseReady, serviceInformer.waitForSync(signal)]);
  const podInformer = createPodInformer(client, nodeName, manager);
  const relist = () => Promise.all([parts.metrics.relist(() => containerCache.relist(), now), network.bridge.ensure()]);
  running.push(
    podInformer.run(signal),
    followEngine(
      { docker: local.docker, patient: dockerWithoutTimeout, owner, containerCache, engine, log, onEngineBack },
      signal,
    ),
    runPeriodically(options.relistPeriod, relist, (error) => log.warn({ err: error }, 'containers not listed'), signal),
    network.followNodes(signal),
  );
  await podInformer.waitForSync(signal);
  await manager.synced();
  running.push(reclaimNodeResources(context, { parts, manager, pulled, observer, changed }, signal));
  health.addCheck('syncloop', () => true);
  await Promise.all(running);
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
  const follow = (own: Node): void => {
    observer.node = own;
    localPaths.follow(own);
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

/** Creates the informer that passes the pods of this node to the pod manager. */
function createPodInformer(client: RestClient, nodeName: string, manager: PodManager): Informer<Pod> {
  const informer = new Informer(client, pods, { fieldSelector: `spec.nodeName=${nodeName}` });
  informer.addHandler({
    onAdd: (pod) => manager.set(pod),
    onUpdate: (_, pod) => manager.set(pod),
    onDelete: (pod) => manager.remove(pod),
  });
  return informer;
}
