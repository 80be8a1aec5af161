import { join } from 'node:path';
import { quantityValue } from '@wherry/apimachinery';
import type { Service } from '@wherry/api';
import type { EventRecorder, Informer, RestClient } from '@wherry/client';
import type Docker from 'dockerode';
import type { NodeContainerSettings } from './runtime/docker/settings/container-config.ts';
import { ContainerCache } from './runtime/container-cache.ts';
import { PulledImages } from './garbage-collection/pulled-images.ts';
import { ImageManager } from './images/image-manager.ts';
import { PullRecords } from './images/pull-records.ts';
import { PodLogLinks } from './runtime/pod-logs.ts';
import { measureEngineRequests } from './runtime/docker/engine/engine-operations.ts';
import { KubeletMetrics } from './metrics/kubelet-metrics.ts';
import { lowestOomScore, type HostInfo } from './node/host-info.ts';
import type { LocalNode } from './node/local-node.ts';
import type { NodeObserver } from './node/node-observer.ts';
import { computeNodeStatus } from './node/node-object.ts';
import type { KubeletContext, KubeletOptions } from './options.ts';
import { PodManager } from './worker/pod-manager.ts';
import { parseAllowedSysctls } from './pod/admission/sysctls.ts';
import { ProbeMetrics } from './probes/probe-metrics.ts';
import type { ProbeKind } from './probes/probe-state.ts';
import { Prober, type ProbedContainer } from './probes/prober.ts';
import { DiskUsage } from './stats/disk-usage.ts';
import { ClaimResolver } from './volumes/objects/claim-resolver.ts';
import { ConfigObjectManager } from './volumes/objects/config-objects.ts';
import { ServiceAccountTokens } from './volumes/objects/tokens.ts';
import { VolumeManager } from './volumes/volume-manager.ts';
import type { KubeletComponents } from './worker/kubelet-components.ts';
import { recordContainerEvent } from './events.ts';
import { StatusWriter } from './worker/status-writer.ts';

export interface PodManagerOptions {
  readonly client: RestClient;
  readonly recorder: EventRecorder;
  readonly local: LocalNode;
  readonly observer: NodeObserver;
  readonly services: Informer<Service>;
  readonly now: () => number;
}

/** Creates the pod manager and the components that all pods of this node share. It does not start any pod. */
export async function createPodManager(
  { flags: options, log, metrics }: KubeletContext,
  { client, recorder, local, observer, services, now }: PodManagerOptions,
): Promise<{ readonly manager: PodManager; readonly parts: KubeletComponents; readonly pulled: PulledImages }> {
  const { name: nodeName, address, host, docker, patient } = local;
  const owner = { home: options.home || options.rootDir, node: nodeName };
  const addresses = { address: (uid: string, attempt: number) => observer.network?.address(uid, attempt) };
  const podLogs = new PodLogLinks(options.podLogsDir, log);
  podLogs.removeBroken();
  const containerCache: ContainerCache = new ContainerCache(
    docker,
    owner,
    addresses,
    (uid) => manager.wake(uid),
    podLogs,
  );
  const pulled = await PulledImages.open(patient, join(options.rootDir, 'pulled-images.json'), log, now());
  const pulledIds = pulled.all.map(({ id }) => id);
  const pullRecords = await PullRecords.open(docker, join(options.rootDir, 'image-pull-records.json'), log, pulledIds);
  const kubeletMetrics = new KubeletMetrics(metrics);
  for (const engine of [docker, patient])
    measureEngineRequests(engine, (...result) => kubeletMetrics.runtimeOperation(...result));
  const probeMetrics = new ProbeMetrics();
  const parts: KubeletComponents = {
    client,
    docker,
    patient,
    containerCache,
    images: new ImageManager(patient, now, (image, pull) => pulled.record(image, now(), pull), pullRecords),
    volumes: new VolumeManager(options.rootDir, (...result) => kubeletMetrics.volumeMounted(...result)),
    metrics: kubeletMetrics,
    objects: new ConfigObjectManager(client, log, (uid) => manager.refreshVolumes(uid)),
    tokens: new ServiceAccountTokens(client, log, (uid) => manager.refreshVolumes(uid), now),
    claims: new ClaimResolver(client),
    probeMetrics,
    prober: createProber(patient, recorder, probeMetrics, (uid) => manager.wake(uid)),
    disk: new DiskUsage(patient, owner, now),
    statuses: new StatusWriter(client, log),
    recorder,
    log,
    owner,
    rootDir: options.rootDir,
    pauseImage: options.podInfraContainerImage,
    limits: await nodeLimits(options, host),
    dns: {
      clusterDns: options.clusterDns,
      clusterDomain: options.clusterDomain,
      resolvConf: options.resolvConf,
    },
    nodeName,
    hostIPs: [address],
    allocatable: computeNodeStatus(await observer.observe(), undefined, '').allocatable ?? {},
    now,
    node: () => observer.node,
    engine: () => observer.engine,
    pressure: () => observer.pressure,
    services: () => services.store.list(),
    network: () => observer.network,
  };
  const manager: PodManager = new PodManager(parts, parseAllowedSysctls(options.allowedUnsafeSysctls));
  return { manager, parts, pulled };
}

async function nodeLimits(options: KubeletOptions, { memoryBytes }: HostInfo): Promise<NodeContainerSettings> {
  return {
    memoryBytes,
    lowestOomScore: await lowestOomScore(),
    logFileBytes: quantityValue(options.containerLogMaxSize),
    logFiles: options.containerLogMaxFiles,
    pids: options.podPidsLimit,
    seccompDefault: options.seccompDefault,
  };
}

/**
 * Creates the prober, which reports failures and warnings of probes as events.
 * @param changed called with the uid of a pod when the result of a probe has changed
 */
function createProber(
  docker: Docker,
  recorder: EventRecorder,
  metrics: ProbeMetrics,
  changed: (podUid: string) => void,
): Prober {
  const record = ({ pod, container }: ProbedContainer, kind: ProbeKind, reason: string, text: string): void => {
    const message = `${kind[0]?.toUpperCase()}${kind.slice(1)} probe ${text}`;
    recordContainerEvent({ recorder }, pod, container.name, 'Warning', reason, message);
  };
  return new Prober(docker, {
    changed,
    finished: (...result) => metrics.observe(...result),
    failed: (target, kind, message) => record(target, kind, 'Unhealthy', `failed: ${message}`),
    warned: (target, kind, message) => record(target, kind, 'ProbeWarning', `warning: ${message}`),
  });
}
