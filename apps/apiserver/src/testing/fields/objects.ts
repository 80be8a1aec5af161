import { requestSpec, signerCa } from '../pod-certificates.ts';
import { unsupportedSources } from './storage.ts';
import type { WarningExample } from './table.ts';

const labels = { app: 'a' };
const podSpec = { containers: [{ name: 'c', image: 'i' }] };
const template = { metadata: { labels }, spec: podSpec };
const workload = { spec: { selector: { matchLabels: labels }, template } };
const job = { spec: { template: { spec: { ...podSpec, restartPolicy: 'Never' } } } };
const autoscaler = {
  spec: { maxReplicas: 2, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' } },
};
const claim = { spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } } };
const driver = 'a.example.com';
const nfs = { server: 'files', path: '/a' };
const peers = [{ ipBlock: { cidr: '10.0.0.0/8' } }];
const subset = { addresses: [{ ip: '192.0.2.7' }], notReadyAddresses: [{ ip: '192.0.2.8' }], ports: [{ port: 1 }] };

/** Minimal valid objects of kinds that Wherry implements, by apiVersion and kind. */
export const plainObjects: Readonly<Record<string, object>> = {
  'apps/v1 DaemonSet': workload,
  'apps/v1 Deployment': workload,
  'apps/v1 ReplicaSet': workload,
  'apps/v1 StatefulSet': { spec: { ...workload.spec, volumeClaimTemplates: [{ metadata: { name: 'a' }, ...claim }] } },
  'autoscaling/v1 HorizontalPodAutoscaler': autoscaler,
  'autoscaling/v2 HorizontalPodAutoscaler': autoscaler,
  'batch/v1 CronJob': { spec: { schedule: '@daily', jobTemplate: job } },
  'batch/v1 Job': job,
  'certificates.k8s.io/v1 ClusterTrustBundle': { spec: { trustBundle: signerCa.cert } },
  'certificates.k8s.io/v1 PodCertificateRequest': { spec: requestSpec },
  'discovery.k8s.io/v1 EndpointSlice': { addressType: 'IPv4', endpoints: [{ addresses: ['192.0.2.7'] }] },
  'networking.k8s.io/v1 NetworkPolicy': { spec: { ingress: [{ from: peers }], egress: [{ to: peers }] } },
  'networking.k8s.io/v1 ServiceCIDR': { spec: { cidrs: ['10.200.0.0/24'] } },
  'storagemigration.k8s.io/v1 StorageVersionMigration': { spec: { resource: { resource: 'secrets' } } },
  'policy/v1 PodDisruptionBudget': { spec: { minAvailable: 1 } },
  'storage.k8s.io/v1 StorageClass': { provisioner: 'wherry.io/local-path' },
  'storage.k8s.io/v1 CSIDriver': { spec: {} },
  'storage.k8s.io/v1 CSINode': { spec: { drivers: [{ name: driver, nodeID: 'a' }] } },
  'storage.k8s.io/v1 CSIStorageCapacity': { storageClassName: 'a' },
  'storage.k8s.io/v1 VolumeAttachment': {
    spec: { attacher: driver, nodeName: 'a', source: { persistentVolumeName: 'a' } },
  },
  'storage.k8s.io/v1 VolumeAttributesClass': { driverName: driver, parameters: { a: 'b' } },
  'v1 Endpoints': { subsets: [subset] },
  'v1 LimitRange': { spec: { limits: [{ type: 'Container' }] } },
  'v1 Node': { spec: {} },
  'v1 PersistentVolume': { spec: { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' }, nfs } },
  'v1 PersistentVolumeClaim': claim,
  'v1 Pod': { spec: podSpec },
  'v1 PodTemplate': { template },
  'v1 ReplicationController': { spec: { template } },
  'v1 ResourceQuota': { spec: {} },
  'v1 Service': { spec: { selector: labels, ports: [{ port: 80 }] } },
};

const devices = { devices: { requests: [{ name: 'a', exactly: { deviceClassName: 'a' } }] } };
const pool = { name: 'a', generation: 1, resourceSliceCount: 1 };

/** Minimal valid objects of kinds for which Wherry has no controller. */
export const onlyStoredObjects: Readonly<Record<string, object>> = {
  'resource.k8s.io/v1 DeviceClass': { spec: {} },
  'resource.k8s.io/v1 DeviceTaintRule': { spec: { taint: { key: 'a', effect: 'None' } } },
  'resource.k8s.io/v1 ResourceClaim': { spec: devices },
  'resource.k8s.io/v1 ResourceClaimTemplate': { spec: { spec: devices } },
  'resource.k8s.io/v1 ResourceSlice': { spec: { driver, nodeName: 'a', pool } },
};

const use = (path: string, value: unknown, changes?: object): WarningExample => ({ path, value, changes });
const annotation = (key: string, value: string, prefix = '') => use(`${prefix}metadata.annotations[${key}]`, value);
const bandwidth = (prefix: string) => annotation('kubernetes.io/egress-bandwidth', '1M', prefix);
const withVolume = (source: object) => ({ spec: { volumes: [{ name: 'v', ...source }] } });
const projections = {
  clusterTrustBundle: { name: 'a', path: 'a' },
  podCertificate: { signerName: 'example.com/a', keyType: 'ED25519', credentialBundlePath: 'a' },
};

/** Warnings that the tables of fields do not contain: about annotations, pods and templates. */
export const moreExamples: Readonly<Record<string, readonly WarningExample[]>> = {
  'apps/v1 DaemonSet': [bandwidth('spec.template.')],
  'apps/v1 Deployment': [bandwidth('spec.template.'), annotation('deprecated.deployment.rollback.to', '1')],
  'apps/v1 ReplicaSet': [bandwidth('spec.template.')],
  'apps/v1 StatefulSet': [
    bandwidth('spec.template.'),
    use('spec.volumeClaimTemplates[*].spec.resources.limits', { storage: '2Gi' }),
  ],
  'batch/v1 CronJob': [bandwidth('spec.jobTemplate.spec.template.')],
  'batch/v1 Job': [bandwidth('spec.template.')],
  'v1 PersistentVolume': [
    annotation('pv.beta.kubernetes.io/gid', '1000'),
    annotation('volume.beta.kubernetes.io/mount-options', 'ro'),
  ],
  'v1 Pod': [
    bandwidth(''),
    annotation('kubernetes.io/ingress-bandwidth', '1M'),
    use('spec.securityContext.seLinuxChangePolicy', 'MountOption'),
    use('spec.resourceClaims', [{ name: 'a', resourceClaimName: 'a' }]),
    use(
      'spec.volumes[*].ephemeral.volumeClaimTemplate.spec.resources.limits',
      { storage: '2Gi' },
      withVolume({ ephemeral: { volumeClaimTemplate: claim } }),
    ),
    ...Object.entries(unsupportedSources).map(([type, source]) =>
      use(`spec.volumes[*].${type}`, source, withVolume({})),
    ),
    ...Object.entries(projections).map(([type, source]) =>
      use(`spec.volumes[*].projected.sources[*].${type}`, source, withVolume({})),
    ),
  ],
  'v1 PodTemplate': [bandwidth('template.')],
  'v1 ReplicationController': [bandwidth('spec.template.')],
};
