import type { Node, Service } from '@wherry/api';
import type { EventRecorder, RestClient } from '@wherry/client';
import type Docker from 'dockerode';
import type { NodeContainerSettings } from '../runtime/docker/settings/container-config.ts';
import type { EngineFeatures } from '../runtime/docker/engine/engine-features.ts';
import type { ContainerOwner } from '../runtime/docker/settings/labels.ts';
import type { ContainerCache } from '../runtime/container-cache.ts';
import type { PressureCondition } from '../eviction/signals.ts';
import type { ImageManager } from '../images/image-manager.ts';
import type { Logger } from '../logger.ts';
import type { KubeletMetrics } from '../metrics/kubelet-metrics.ts';
import type { PodNetwork } from '../network/network.ts';
import type { DnsOptions } from '../network/resolv-conf.ts';
import type { ProbeMetrics } from '../probes/probe-metrics.ts';
import type { Prober } from '../probes/prober.ts';
import type { DiskUsage } from '../stats/disk-usage.ts';
import type { ClaimResolver } from '../volumes/objects/claim-resolver.ts';
import type { ConfigObjectManager } from '../volumes/objects/config-objects.ts';
import type { ServiceAccountTokens } from '../volumes/objects/tokens.ts';
import type { VolumeManager } from '../volumes/volume-manager.ts';
import type { StatusWriter } from './status-writer.ts';

/** The components and settings of the kubelet that all pod workers share. */
export interface KubeletComponents {
  readonly client: RestClient;
  /** Docker client with a timeout, for calls that Docker answers at once. */
  readonly docker: Docker;
  /** Docker client without a timeout, for streams, image pulls and stopping containers. */
  readonly patient: Docker;
  readonly containerCache: ContainerCache;
  readonly images: ImageManager;
  readonly volumes: VolumeManager;
  readonly objects: ConfigObjectManager;
  readonly tokens: ServiceAccountTokens;
  readonly claims: ClaimResolver;
  readonly prober: Prober;
  readonly probeMetrics: ProbeMetrics;
  readonly disk: DiskUsage;
  readonly metrics: KubeletMetrics;
  readonly statuses: StatusWriter;
  readonly recorder: EventRecorder;
  readonly log: Logger;
  readonly owner: ContainerOwner;
  readonly rootDir: string;
  readonly pauseImage: string;
  readonly limits: NodeContainerSettings;
  readonly dns: DnsOptions;
  readonly nodeName: string;
  readonly hostIPs: readonly string[];
  readonly allocatable: Readonly<Record<string, string>>;
  readonly now: () => number;
  /** Returns the Node object of this node; undefined until it is registered. */
  node(): Node | undefined;
  engine(): EngineFeatures;
  /** Returns the pressure conditions of the node that are True. */
  pressure(): readonly PressureCondition[];
  /** Returns all Services, for the environment variables of containers. */
  services(): readonly Service[];
  /** Returns the pod network; undefined until the node has a podCIDR. */
  network(): PodNetwork | undefined;
}
