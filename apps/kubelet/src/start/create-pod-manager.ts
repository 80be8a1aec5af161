import { join } from 'node:path';
import type { Probe, Service } from '@wherry/api';
import { systemClock, type EventRecorder, type Informer, type RestClient } from '@wherry/client';
import { recordContainerEvent } from '../events.ts';
import { PulledImages } from '../garbage-collection/pulled-images.ts';
import { openCredentialProviders } from '../images/credential-provider.ts';
import { DamagedImages } from '../images/damaged-images.ts';
import { ImageManager } from '../images/image-manager.ts';
import { NodejsMounts } from '../images/nodejs-mounts.ts';
import { PullRecords } from '../images/pull-records.ts';
import type { KubeletMetrics } from '../metrics/kubelet-metrics.ts';
import { computeNodeStatus } from '../node/node-object.ts';
import type { NodeObserver, LocalNode } from '../node/node-observer.ts';
import { openCgroupTree } from './open-cgroup-tree.ts';
import { openDevices } from './open-devices.ts';
import { warnAboutSwap } from './warn-about-swap.ts';
import type { KubeletContext } from '../options.ts';
import { parseAllowedSysctls } from '../pod/admission/sysctls.ts';
import { ProbeMetrics } from '../probes/probe-metrics.ts';
import { Prober, type ProbedContainer } from '../probes/prober.ts';
import { runProbe } from '../probes/run-probe.ts';
import { ContainerCache } from '../runtime/container-cache.ts';
import type { ContainerRuntime } from '../runtime/container-runtime.ts';
import { PodLogLinks } from '../runtime/pod-logs.ts';
import { MirrorPods } from '../static-pods/mirror-pods.ts';
import { DiskUsage } from '../stats/disk-usage.ts';
import { FolderMeter } from '../stats/folder-meter.ts';
import { CertificateSources } from '../volumes/certificates/certificate-sources.ts';
import { CsiPlugin } from '../volumes/csi-plugin.ts';
import { diskThreshold } from '../eviction/thresholds.ts';
import type { MoverOptions } from '../volumes/move/move-context.ts';
import { VolumeMover } from '../volumes/move/volume-mover.ts';
import { ClaimResolver } from '../volumes/objects/claim-resolver.ts';
import { ConfigObjectManager } from '../volumes/objects/config-objects.ts';
import { ServiceAccountTokens } from '../volumes/objects/tokens.ts';
import { VolumeManager } from '../volumes/volume-manager.ts';
import type { KubeletComponents } from '../worker/kubelet-components.ts';
import { PodManager } from '../worker/pod-manager.ts';
import { StatusWriter } from '../worker/status-writer.ts';

export interface PodManagerOptions {
  readonly client: RestClient;
  readonly recorder: EventRecorder;
  readonly local: LocalNode;
  readonly observer: NodeObserver;
  readonly services: Informer<Service>;
  readonly metrics: KubeletMetrics;
  readonly now: () => number;
  /** Requests an update of the node's status. */
  readonly changed: () => void;
}

export interface NodePods {
  readonly manager: PodManager;
  readonly mirrors: MirrorPods;
  readonly parts: KubeletComponents;
  readonly pulled: PulledImages;
  readonly csi: CsiPlugin;
}

/** Creates the pod manager and the components that all pods of this node share. It does not start any pod. */
export async function createPodManager(
  { flags: options, log, signal }: KubeletContext,
  { client, recorder, local, observer, services, metrics, now, changed }: PodManagerOptions,
): Promise<NodePods> {
  const { name: nodeName, runtime, imageService } = local;
  const addresses = {
    hostIPs: local.addresses,
    of: (podUid: string, attempt: number) => observer.network?.addresses({ podUid, attempt }) ?? [],
  };
  const podLogs = new PodLogLinks(options.podLogsDir, log);
  podLogs.removeBroken();
  const containerCache: ContainerCache = new ContainerCache(runtime, addresses, (uid) => manager.wake(uid), podLogs);
  const { images, pulled } = await openImages({ flags: options, log }, local, now);
  const probeMetrics = new ProbeMetrics();
  const access = { client, recorder, log, nodeName };
  const refresh = (uid: string): void => manager.refreshVolumes(uid);
  const preparePod: MoverOptions['preparePod'] = (...call) => manager.prepareArrival(...call);
  const csi = await CsiPlugin.open({
    ...access,
    rootDir: options.rootDir,
    publicRootDir: options.publicRootDir || options.rootDir,
    ready: refresh,
    reject: (uid, rejection) => manager.reject(uid, rejection),
    observeCall: (...call) => metrics.csiCalled(...call),
  });
  const parts: KubeletComponents = {
    client,
    runtime,
    imageService,
    containerCache,
    cgroups: await openCgroupTree({ flags: options, log }, local, recorder, () => manager.activePods),
    images,
    damagedImages: new DamagedImages(imageService),
    credentialProviders: await openCredentialProviders(options),
    nodejsMounts: options.mountNodejs ? new NodejsMounts(options.rootDir) : undefined,
    maxRestartDelayMs: options.maxContainerRestartPeriod,
    volumes: new VolumeManager(options.rootDir, (...result) => metrics.volumeMounted(...result), [csi], log),
    metrics,
    objects: new ConfigObjectManager(client, log, refresh),
    tokens: new ServiceAccountTokens(client, log, refresh, now),
    certificates: new CertificateSources({ ...access, clock: systemClock, node: () => parts.node(), changed: refresh }),
    claims: new ClaimResolver(client),
    mover: new VolumeMover({ ...access, rootDir: options.rootDir, evictionBytes: diskThreshold(options), preparePod }),
    devices: await openDevices({ flags: options, log, signal }, local.host.info.bootID, () => manager, changed),
    probeMetrics,
    prober: createProber(runtime, recorder, probeMetrics, (uid) => manager.wake(uid)),
    disk: new DiskUsage(runtime, now),
    folders: new FolderMeter(log, signal),
    statuses: new StatusWriter(client, log),
    recorder,
    log,
    rootDir: options.rootDir,
    dns: options,
    nodeName,
    hostIPs: local.addresses,
    allocatable: computeNodeStatus(await observer.observe(), undefined, '').allocatable ?? {},
    now,
    node: () => observer.node,
    pressure: () => observer.pressure,
    isShuttingDown: () => observer.isShuttingDown,
    staticPodChanged: () => mirrors.changed(),
    services: () => services.store.list(),
    network: () => observer.network,
  };
  if (local.host.info.swap !== undefined) await warnAboutSwap(parts);
  const manager: PodManager = new PodManager(parts, parseAllowedSysctls(options.allowedUnsafeSysctls));
  observer.devices = parts.devices;
  const mirrors: MirrorPods = new MirrorPods(parts, manager);
  return { manager, mirrors, parts, pulled, csi };
}

/** Creates the image manager, with the records of earlier pulls. */
async function openImages(
  { flags: options, log }: Pick<KubeletContext, 'flags' | 'log'>,
  { imageService }: LocalNode,
  now: () => number,
): Promise<{ images: ImageManager; pulled: PulledImages }> {
  const pulled = await PulledImages.open(imageService, join(options.rootDir, 'pulled-images.json'), log, now());
  const pulledIds = pulled.all.map(({ id }) => id);
  const pullRecords = await PullRecords.open(
    imageService,
    join(options.rootDir, 'image-pull-records.json'),
    log,
    pulledIds,
  );
  const images = new ImageManager(imageService, now, (image, pull) => pulled.record(image, now(), pull), pullRecords);
  return { images, pulled };
}

/**
 * Creates the prober, which reports failures and warnings of probes as events.
 * @param changed called with the uid of a pod when the result of a probe has changed
 */
function createProber(
  runtime: ContainerRuntime,
  recorder: EventRecorder,
  metrics: ProbeMetrics,
  changed: (podUid: string) => void,
): Prober {
  const run = ({ instance, container, ip }: ProbedContainer, probe: Probe) =>
    runProbe({ runtime, containerId: instance.id, container, ip }, probe);
  return new Prober(run, {
    changed,
    finished: (...result) => metrics.observe(...result),
    warn: ({ pod, container }, reason, message) =>
      recordContainerEvent({ recorder }, pod, container.name, 'Warning', reason, message),
  });
}
