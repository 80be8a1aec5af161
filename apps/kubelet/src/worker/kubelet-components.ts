import type { Node, Service } from '@wherry/api';
import type { EventRecorder, RestClient } from '@wherry/client';
import type { CgroupTree } from '../cgroups/cgroup-tree.ts';
import type { CredentialProvider } from '../images/credential-provider.ts';
import type { DamagedImages } from '../images/damaged-images.ts';
import type { ImageManager } from '../images/image-manager.ts';
import type { NodejsMounts } from '../images/nodejs-mounts.ts';
import type { Logger } from '../logger.ts';
import type { KubeletMetrics } from '../metrics/kubelet-metrics.ts';
import type { PodNetwork } from '../network/network.ts';
import type { DnsOptions } from '../network/resolv-conf.ts';
import type { DeviceManager } from '../plugins/devices/device-manager.ts';
import type { ProbeMetrics } from '../probes/probe-metrics.ts';
import type { Prober } from '../probes/prober.ts';
import type { ImageService } from '../runtime/image-service.ts';
import type { StatsSources } from '../stats/stats-sources.ts';
import type { CertificateSources } from '../volumes/certificates/certificate-sources.ts';
import type { VolumeMover } from '../volumes/move/volume-mover.ts';
import type { ClaimResolver } from '../volumes/objects/claim-resolver.ts';
import type { ConfigObjectManager } from '../volumes/objects/config-objects.ts';
import type { ServiceAccountTokens } from '../volumes/objects/tokens.ts';
import type { StatusWriter } from './status-writer.ts';

/** The components and settings of the kubelet that all pod workers share. */
export interface KubeletComponents extends StatsSources {
  readonly client: RestClient;
  readonly cgroups: CgroupTree;
  readonly imageService: ImageService;
  readonly images: ImageManager;
  readonly damagedImages: DamagedImages;
  readonly credentialProviders: readonly CredentialProvider[];
  readonly nodejsMounts: NodejsMounts | undefined;
  readonly maxRestartDelayMs: number;
  readonly objects: ConfigObjectManager;
  readonly tokens: ServiceAccountTokens;
  readonly certificates: CertificateSources;
  readonly claims: ClaimResolver;
  readonly mover: VolumeMover;
  readonly devices: DeviceManager;
  readonly prober: Prober;
  readonly probeMetrics: ProbeMetrics;
  readonly metrics: KubeletMetrics;
  readonly statuses: StatusWriter;
  readonly recorder: EventRecorder;
  readonly log: Logger;
  readonly dns: DnsOptions;
  readonly hostIPs: readonly string[];
  readonly allocatable: Readonly<Record<string, string>>;
  /** Returns the Node object of this node; undefined until it is registered. */
  node(): Node | undefined;
  /** Returns the pressure conditions of the node that are True. */
  pressure(): readonly string[];
  isShuttingDown(): boolean;
  /** Called when the status of a static pod has changed, or when its worker has ended. */
  staticPodChanged(): void;
  /** Returns all Services, for the environment variables of containers. */
  services(): readonly Service[];
  /** Returns the pod network; undefined until the node has a podCIDR. */
  network(): PodNetwork | undefined;
}
