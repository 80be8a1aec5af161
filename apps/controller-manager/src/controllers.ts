import { clusterRoleAggregationController } from './clusterrole-aggregation/controller.ts';
import type { KeyObject } from 'node:crypto';
import type { KeyPair } from '@wherry/pki';
import { addOnRedundancyController } from './add-on-redundancy/controller.ts';
import { addOnStartController } from './add-on-start/controller.ts';
import { attachDetachController } from './attach-detach/controller.ts';
import { bootstrapSigner } from './bootstrap-token/sign.ts';
import { tokenCleaner } from './bootstrap-token/clean.ts';
import { certificateApprovingController } from './certificates/approve.ts';
import { certificateCleaner } from './certificates/clean.ts';
import { podCertificateRequestCleaner } from './certificates/clean-pod-requests.ts';
import { certificateSigningController } from './certificates/sign.ts';
import { cronJobController } from './cron-job/controller.ts';
import { daemonSetController } from './daemon-set/controller.ts';
import { deploymentController } from './deployment/controller.ts';
import { disruptionController } from './disruption/controller.ts';
import { endpointSliceController } from './endpoint-slice/controller.ts';
import { endpointSliceMirroringController } from './endpoint-slice-mirroring/controller.ts';
import { endpointsController } from './endpoints/controller.ts';
import { ephemeralVolumeController } from './ephemeral-volume/controller.ts';
import { garbageCollector } from './garbage-collector/controller.ts';
import { horizontalPodAutoscalerController } from './horizontal-pod-autoscaler/controller.ts';
import { ingressCertificateMetricsController } from './ingress-certificates/controller.ts';
import { jobController } from './job/controller.ts';
import { localPathProvisioner } from './local-path/controller.ts';
import { namespaceController } from './namespace/controller.ts';
import { nodeIpamController } from './node-ipam/controller.ts';
import { podRanges } from './node-ipam/pod-ranges.ts';
import { nodeLifecycleController } from './node-lifecycle/controller.ts';
import type { Options } from './options.ts';
import { volumeBinder } from './persistent-volume/controller.ts';
import { volumeExpander } from './persistent-volume/expand.ts';
import { podGcController } from './pod-gc/controller.ts';
import { replicaSetController } from './replica-set/controller.ts';
import { replicationControllerController } from './replication-controller/controller.ts';
import { resourceQuotaController } from './resource-quota/controller.ts';
import { rootCaController } from './root-ca/controller.ts';
import { trustBundlePublisher } from './root-ca/trust-bundle.ts';
import type { Controller } from './runner/controller.ts';
import { serviceAccountController } from './service-account/controller.ts';
import { serviceAccountTokenController } from './service-account-token/controller.ts';
import {
  claimProtectionController,
  volumeAttributesClassProtectionController,
  volumeProtectionController,
} from './storage-protection/controllers.ts';
import { storageVersionMigrator } from './storage-migration/controller.ts';
import { sharedVolumeProvisioner } from './shared-volume/controller.ts';
import { statefulSetController } from './stateful-set/controller.ts';
import { taintEvictionController } from './taint-eviction/controller.ts';
import { ttlAfterFinishedController } from './ttl-after-finished/controller.ts';
import { volumeBackupController } from './volume-backup/controller.ts';
import { serviceCidrController } from './service-cidr/controller.ts';

/** The contents of the certificate and key files that the flags name. */
export interface ControllerFiles {
  readonly rootCa?: string | undefined;
  readonly signingCa?: KeyPair | undefined;
  /** The private key that signs service account tokens. */
  readonly tokenKey?: KeyObject | undefined;
}

/** Creates all controllers, except those that need a cluster CIDR, certificate or key that is not configured. */
export function createControllers(options: Options, files: ControllerFiles): Controller[] {
  const { rootCa, signingCa, tokenKey } = files;
  const withIpam = options.allocateNodeCidrs && options.clusterCidr.length > 0;
  return [
    serviceAccountController(options.concurrentServiceaccountTokenSyncs),
    ...(rootCa === undefined ? [] : [rootCaController(rootCa), trustBundlePublisher(rootCa)]),
    ...(tokenKey === undefined
      ? []
      : [serviceAccountTokenController(tokenKey, rootCa, options.concurrentServiceaccountTokenSyncs)]),
    certificateApprovingController(csrWorkers),
    ...(signingCa === undefined
      ? []
      : [
          certificateSigningController({
            ca: signingCa,
            durationMs: options.clusterSigningDuration,
            workers: csrWorkers,
          }),
        ]),
    certificateCleaner(),
    podCertificateRequestCleaner(),
    tokenCleaner(),
    bootstrapSigner(),
    ...(withIpam ? [nodeIpamController(podRanges(options))] : []),
    nodeLifecycle(options),
    taintEvictionController(8),
    podGcController(options.terminatedPodGcThreshold),
    endpointSliceController(options.concurrentServiceEndpointSyncs, options.maxEndpointsPerSlice),
    endpointSliceMirroringController(
      options.mirroringConcurrentServiceEndpointSyncs,
      options.mirroringMaxEndpointsPerSubset,
    ),
    endpointsController(options.concurrentEndpointSyncs),
    serviceCidrController(),
    ingressCertificateMetricsController(),
    replicaSetController(options.concurrentReplicasetSyncs),
    replicationControllerController(options.concurrentRcSyncs),
    deploymentController(options.concurrentDeploymentSyncs),
    addOnRedundancyController(),
    addOnStartController(),
    disruptionController(options.concurrentDisruptionSyncs),
    horizontalPodAutoscaler(options),
    jobController(options.concurrentJobSyncs),
    cronJobController(options.concurrentCronJobSyncs),
    ttlAfterFinishedController(options.concurrentTtlAfterFinishedSyncs),
    statefulSetController(options.concurrentStatefulsetSyncs),
    daemonSetController(options.concurrentDaemonsetSyncs),
    resourceQuotaController(options.concurrentResourceQuotaSyncs),
    volumeBinder(),
    attachDetachController({ forcesDetachOnTimeout: !options.disableForceDetachOnTimeout }),
    volumeBackupController(),
    volumeExpander(),
    ephemeralVolumeController(5),
    localPathProvisioner(),
    sharedVolumeProvisioner(),
    claimProtectionController(),
    volumeProtectionController(),
    volumeAttributesClassProtectionController(),
    clusterRoleAggregationController(5),
    storageVersionMigrator(),
    namespaceController(options.concurrentNamespaceSyncs),
    garbageCollector(options.concurrentGcSyncs),
  ];
}

const csrWorkers = 5;

/** All names that --controllers accepts, including those of controllers that other flags disable. */
const names = [
  'serviceaccount-controller',
  'root-ca-certificate-publisher-controller',
  'kube-apiserver-serving-clustertrustbundle-publisher-controller',
  'serviceaccount-token-controller',
  'certificatesigningrequest-approving-controller',
  'certificatesigningrequest-signing-controller',
  'certificatesigningrequest-cleaner-controller',
  'podcertificaterequest-cleaner-controller',
  'token-cleaner-controller',
  'bootstrap-signer-controller',
  'nodeipam-controller',
  'node-lifecycle-controller',
  'taint-eviction-controller',
  'pod-garbage-collector-controller',
  'endpointslice-controller',
  'endpointslice-mirroring-controller',
  'endpoints-controller',
  'service-cidr-controller',
  'ingress-certificate-metrics-controller',
  'replicaset-controller',
  'replicationcontroller-controller',
  'deployment-controller',
  'add-on-redundancy-controller',
  'add-on-start-controller',
  'disruption-controller',
  'horizontal-pod-autoscaler-controller',
  'job-controller',
  'cronjob-controller',
  'ttl-after-finished-controller',
  'statefulset-controller',
  'daemonset-controller',
  'resourcequota-controller',
  'persistentvolume-binder-controller',
  'persistentvolume-attach-detach-controller',
  'volume-backup-controller',
  'persistentvolume-expander-controller',
  'ephemeral-volume-controller',
  'local-path-provisioner-controller',
  'shared-volume-provisioner-controller',
  'persistentvolumeclaim-protection-controller',
  'persistentvolume-protection-controller',
  'volumeattributesclass-protection-controller',
  'clusterrole-aggregation-controller',
  'storage-version-migrator-controller',
  'namespace-controller',
  'garbage-collector-controller',
];

/**
 * Returns the controllers that `--controllers` selects: `*` selects all, `name` one, and `-name` excludes one. As in
 * upstream, names take precedence over `*`. @throws {Error} for an unknown name
 */
export function selectControllers(all: readonly Controller[], wanted: readonly string[]): Controller[] {
  for (const text of wanted) {
    const name = text.replace(/^-/, '');
    if (name !== '*' && !names.includes(name))
      throw new Error(`${JSON.stringify(name)} is not in the list of known controllers`);
  }
  return all.filter(({ name }) => {
    if (wanted.includes(name)) return true;
    if (wanted.includes(`-${name}`)) return false;
    return wanted.includes('*');
  });
}

function nodeLifecycle(options: Options): Controller {
  return nodeLifecycleController({
    periodMs: options.nodeMonitorPeriod,
    gracePeriodMs: options.nodeMonitorGracePeriod,
    startupGracePeriodMs: options.nodeStartupGracePeriod,
    rates: {
      rate: number('--node-eviction-rate', options.nodeEvictionRate),
      secondaryRate: number('--secondary-node-eviction-rate', options.secondaryNodeEvictionRate),
      unhealthyThreshold: number('--unhealthy-zone-threshold', options.unhealthyZoneThreshold),
      largeZone: options.largeClusterSizeThreshold,
    },
  });
}

function horizontalPodAutoscaler(options: Options): Controller {
  const autoscaling = {
    syncPeriodMs: options.horizontalPodAutoscalerSyncPeriod,
    downscaleStabilizationMs: options.horizontalPodAutoscalerDownscaleStabilization,
    tolerance: number('--horizontal-pod-autoscaler-tolerance', options.horizontalPodAutoscalerTolerance),
    periods: {
      cpuInitializationMs: options.horizontalPodAutoscalerCpuInitializationPeriod,
      initialReadinessMs: options.horizontalPodAutoscalerInitialReadinessDelay,
    },
  };
  return horizontalPodAutoscalerController(autoscaling, options.concurrentHorizontalPodAutoscalerSyncs);
}

function number(flag: string, text: string): number {
  const value = Number(text);
  if (text.trim() === '' || !Number.isFinite(value) || value < 0)
    throw new Error(`${flag} must be a number, not ${text}`);
  return value;
}
