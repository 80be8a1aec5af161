import { compareQuantities, semanticEqual, type KubeObject } from '@wherry/apimachinery';
import type { Resource } from '../../resource.ts';
import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from '../../types/apps.ts';
import type { CronJob, Job, JobSpec } from '../../types/batch.ts';
import type { Node } from '../../types/core/node.ts';
import type { PersistentVolumeClaim } from '../../types/core/persistent-volume-claim.ts';
import type { PersistentVolume } from '../../types/core/persistent-volume.ts';
import type { PodTemplate } from '../../types/core/pod.ts';
import type { ResourceQuota } from '../../types/core/quota.ts';
import type { ReplicationController } from '../../types/core/replication-controller.ts';
import type { Endpoints, Service } from '../../types/core/service.ts';
import type { EndpointSlice } from '../../types/discovery.ts';
import type { Ingress, NetworkPolicy, NetworkPolicyPeer } from '../../types/networking.ts';
import type { RuntimeClass } from '../../types/node.ts';
import type { ResourceSlice } from '../../types/resource-slice.ts';
import type { CSIDriver, CSIStorageCapacity, StorageClass } from '../../types/storage.ts';
import { isFinalizerWithoutPath } from '../metadata.ts';
import { addressWarnings, cidrWarnings } from './addresses.ts';
import { admissionWarnings } from './admission.ts';
import { labelDeprecation, removedVolumeWarnings } from './deprecated.ts';
import {
  volumeClaimWarnings,
  hostnameWarnings,
  nodeTermWarnings,
  podWarnings,
  podTemplateWarnings,
} from './pod-template.ts';
import { secretWarnings } from './tls-secret.ts';
import { unsupportedWarnings } from './unsupported.ts';

/** A response has room for fewer warnings. The search ends here, because an object can have very many. */
const maxWarnings = 100;
const maxLength = 1_024;

/**
 * Returns the warnings about a valid object: first about fields that Wherry does not implement, then upstream's, about
 * settings that are deprecated or probably mistakes.
 * @param old the object before an update; undefined when it is created
 */
export function warningsAbout(
  { group, kind, rules }: Pick<Resource, 'group' | 'kind'> & Partial<Pick<Resource, 'rules'>>,
  object: KubeObject,
  old?: KubeObject,
): string[] {
  const found =
    rules === undefined
      ? builtInWarnings(`${group}/${kind}`, object, old)
      : (rules.warningsAbout?.(object, old) ?? finalizerWarnings(object, old));
  const warnings: string[] = [];
  for (const text of found) if (warnings.push(text.slice(0, maxLength)) === maxWarnings) break;
  return warnings;
}

function* builtInWarnings(kind: string, object: KubeObject, old: KubeObject | undefined): Iterable<string> {
  yield* unsupportedWarnings(kind, object);
  if (kind.startsWith('admissionregistration.k8s.io/')) yield* admissionWarnings(object);
  yield* finders[kind]?.(object as never, old as never) ?? [];
}

function finalizerWarnings({ metadata }: KubeObject, old: KubeObject | undefined): string[] {
  const known = new Set(old?.metadata.finalizers);
  return (metadata.finalizers ?? [])
    .filter((name) => isFinalizerWithoutPath(name) && !known.has(name))
    .map((name) => {
      const path = name.includes('.') ? ' including a path (/)' : '';
      return `metadata.finalizers: ${JSON.stringify(name)}: prefer a domain-qualified finalizer name${path} to avoid accidental conflicts with other finalizer writers`;
    });
}

type Finder<T> = (object: T, old: T | undefined) => Iterable<string>;

const podNames = 'Pod names and hostnames';

function* annotationWarning({ metadata }: KubeObject, name: string, text: string): Iterable<string> {
  if (metadata.annotations?.[name] !== undefined) yield `metadata.annotations[${name}]: ${text}`;
}

function storageClassWarning(object: KubeObject): Iterable<string> {
  const text = 'deprecated since v1.8; use "storageClassName" attribute instead';
  return annotationWarning(object, 'volume.beta.kubernetes.io/storage-class', text);
}

/**
 * Limits warnings about workloads to new objects and to changes of the spec, which increase the generation. Controllers
 * update workloads very often, and repeated warnings would not help.
 */
function ofTemplate<T extends KubeObject>(find: (object: T, isNew: boolean) => Iterable<string>): Finder<T> {
  return function* (object, old) {
    if (hasNewSpec(object, old)) yield* find(object, old === undefined);
  };
}

function hasNewSpec(object: KubeObject, old: KubeObject | undefined): boolean {
  return old === undefined || old.metadata.generation !== object.metadata.generation;
}

const replicaWarnings = ofTemplate<Deployment | ReplicaSet | ReplicationController>(function* (workload, isNew) {
  if (isNew) yield* hostnameWarnings(workload.metadata.name, podNames);
  yield* podTemplateWarnings(workload.spec.template, 'spec.template');
});

/** These controllers only copy addresses from other objects. */
const sliceControllers = ['endpointslice-controller.k8s.io', 'endpointslicemirroring-controller.k8s.io'];

const finders: Readonly<Record<string, Finder<never>>> = {
  '/Pod': (pod, old) => (old === undefined ? podWarnings(pod) : []),
  '/PodTemplate': ofTemplate<PodTemplate>(({ template }) => podTemplateWarnings(template, 'template')),
  '/ReplicationController': replicaWarnings,
  'apps/ReplicaSet': replicaWarnings,
  'apps/Deployment': replicaWarnings,
  'apps/DaemonSet': function* ({ spec }: DaemonSet, old: DaemonSet | undefined) {
    if (!semanticEqual(spec.template, old?.spec.template)) yield* podTemplateWarnings(spec.template, 'spec.template');
  },
  'apps/StatefulSet': function* (set: StatefulSet, old) {
    const { spec } = set;
    if (hasNewSpec(set, old)) yield* podTemplateWarnings(spec.template, 'spec.template');
    for (const [i, claim] of (spec.volumeClaimTemplates ?? []).entries())
      yield* volumeClaimWarnings(claim.spec, `spec.volumeClaimTemplates[${i}]`);
    if ((spec.revisionHistoryLimit ?? 0) < 0)
      yield 'spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended';
  },
  'batch/Job': ofTemplate<Job>(function* ({ metadata, spec }, isNew) {
    if (isNew) yield* hostnameWarnings(metadata.name, podNames);
    yield* jobWarnings(spec, 'spec');
  }),
  'batch/CronJob': function* (cronJob: CronJob, old) {
    const { metadata, spec } = cronJob;
    if (old === undefined) yield* hostnameWarnings(metadata.name, podNames);
    if (hasNewSpec(cronJob, old)) yield* jobWarnings(spec.jobTemplate.spec, 'spec.jobTemplate.spec');
    if (spec.schedule.includes('TZ'))
      yield 'cannot use TZ or CRON_TZ in spec.schedule, use timeZone instead, see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details';
  },
  '/ResourceQuota': (quota, old) => (old === undefined ? quotaWarnings(quota) : []),
  '/Service': serviceWarnings,
  '/Secret': secretWarnings,
  '/Node': nodeWarnings,
  '/PersistentVolume': volumeWarnings,
  '/PersistentVolumeClaim': function* (claim: PersistentVolumeClaim) {
    yield* storageClassWarning(claim);
    yield* volumeClaimWarnings(claim.spec, 'spec');
  },
  '/ServiceAccount': function* (account: KubeObject, old: KubeObject | undefined) {
    const name = 'kubernetes.io/enforce-mountable-secrets';
    const text = 'deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets';
    if (old?.metadata.annotations?.[name] === undefined) yield* annotationWarning(account, name, text);
  },
  'node.k8s.io/RuntimeClass': function* ({ scheduling }: RuntimeClass) {
    for (const label of Object.keys(scheduling?.nodeSelector ?? {})) {
      const why = labelDeprecation(label);
      if (why !== undefined) yield `scheduling.nodeSelector: ${why}`;
    }
  },
  '/Endpoints': function* ({ metadata, subsets = [] }: Endpoints) {
    if (metadata.labels?.['endpoints.kubernetes.io/managed-by'] === 'endpoint-controller') return;
    for (const [i, { addresses = [], notReadyAddresses = [] }] of subsets.entries()) {
      for (const [j, { ip }] of addresses.entries()) yield* addressWarnings(ip, `subsets[${i}].addresses[${j}].ip`);
      for (const [j, { ip }] of notReadyAddresses.entries())
        yield* addressWarnings(ip, `subsets[${i}].notReadyAddresses[${j}].ip`);
    }
  },
  'discovery.k8s.io/EndpointSlice': function* ({ metadata, addressType, endpoints = [] }: EndpointSlice, old) {
    if (old === undefined && addressType === 'FQDN') yield 'spec.addressType: FQDN endpoints are deprecated';
    if (sliceControllers.includes(metadata.labels?.['endpointslice.kubernetes.io/managed-by'] ?? '')) return;
    for (const [i, { addresses }] of endpoints.entries())
      for (const [j, address] of addresses.entries())
        yield* addressWarnings(address, `endpoints[${i}].addresses[${j}]`);
  },
  'networking.k8s.io/Ingress': function* ({ metadata, spec }: Ingress, old) {
    if (old !== undefined || spec.ingressClassName !== undefined) return;
    if (metadata.annotations?.['kubernetes.io/ingress.class'] !== undefined)
      yield `annotation "kubernetes.io/ingress.class" is deprecated, please use 'spec.ingressClassName' instead`;
  },
  'networking.k8s.io/NetworkPolicy': function* ({ spec }: NetworkPolicy) {
    for (const [i, rule] of (spec.ingress ?? []).entries()) yield* peerWarnings(rule.from, `spec.ingress[${i}].from`);
    for (const [i, rule] of (spec.egress ?? []).entries()) yield* peerWarnings(rule.to, `spec.egress[${i}].to`);
  },
  'resource.k8s.io/ResourceSlice': function* ({ spec: { driver } }: ResourceSlice) {
    if (driver !== driver.toLowerCase())
      yield `spec.driver: driver names should be lowercase; ${JSON.stringify(driver)} contains uppercase characters`;
  },
  'storage.k8s.io/CSIDriver': function* ({ spec }: CSIDriver, old: CSIDriver | undefined) {
    if (!spec.tokenRequests?.length || semanticEqual(spec.tokenRequests, old?.spec.tokenRequests)) return;
    if (spec.serviceAccountTokenInSecrets === undefined)
      yield 'spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible logging of tokens in volume attributes';
  },
  'storage.k8s.io/CSIStorageCapacity': function* ({ nodeTopology = {} }: CSIStorageCapacity) {
    yield* nodeTermWarnings(nodeTopology, 'nodeTopology');
    for (const label of Object.keys(nodeTopology.matchLabels ?? {})) {
      const why = labelDeprecation(label);
      if (why !== undefined) yield `nodeTopology.matchLabels.${label}: ${why}`;
    }
  },
  'storage.k8s.io/StorageClass': function* ({ allowedTopologies = [] }: StorageClass) {
    for (const [i, { matchLabelExpressions = [] }] of allowedTopologies.entries()) {
      for (const [j, { key }] of matchLabelExpressions.entries()) {
        const why = labelDeprecation(key);
        if (why !== undefined) yield `allowedTopologies[${i}].matchLabelExpressions[${j}].key: ${why}`;
      }
    }
  },
};

function* jobWarnings(spec: JobSpec, path: string): Iterable<string> {
  const { completionMode, completions = 0, parallelism = 0 } = spec;
  if (completionMode === 'Indexed' && completions > 100_000 && parallelism > 10_000)
    yield `${path}: In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, Kubernetes might not be able to track completedIndexes when a big number of indexes fail`;
  yield* podTemplateWarnings(spec.template, `${path}.template`);
}

function* peerWarnings(peers: readonly NetworkPolicyPeer[] | undefined, path: string): Iterable<string> {
  for (const [i, { ipBlock }] of (peers ?? []).entries()) {
    yield* cidrWarnings(ipBlock?.cidr, `${path}[${i}].ipBlock.cidr`);
    for (const [j, except] of (ipBlock?.except ?? []).entries())
      yield* cidrWarnings(except, `${path}[${i}].ipBlock.except[${j}]`);
  }
}

const topologyHints = 'service.kubernetes.io/topology-aware-hints';

function* serviceWarnings({ metadata, spec }: Service): Iterable<string> {
  if (metadata.annotations?.[topologyHints] !== undefined)
    yield `annotation ${topologyHints} is deprecated, please use service.kubernetes.io/topology-mode instead`;
  const { externalIPs = [], loadBalancerIP = '', loadBalancerSourceRanges = [] } = spec;
  const isHeadless = spec.type === 'ClusterIP' && spec.clusterIP === 'None';
  // For the other Services, a warning below states that the field is ignored.
  if (externalIPs.length > 0 && !isHeadless && spec.type !== 'ExternalName')
    yield 'spec.externalIPs is deprecated and may no longer be implemented in some clusters';
  if (isHeadless) {
    if (loadBalancerIP !== '') yield 'spec.loadBalancerIP is ignored for headless services';
    if (externalIPs.length > 0) yield 'spec.externalIPs is ignored for headless services';
    if (spec.sessionAffinity === 'ClientIP') yield 'spec.SessionAffinity is ignored for headless services';
  } else {
    for (const [i, ip] of (spec.clusterIPs ?? []).entries()) yield* addressWarnings(ip, `spec.clusterIPs[${i}]`);
  }
  for (const [i, ip] of externalIPs.entries()) yield* addressWarnings(ip, `spec.externalIPs[${i}]`);
  yield* addressWarnings(loadBalancerIP, 'spec.loadBalancerIP');
  for (const [i, block] of loadBalancerSourceRanges.entries())
    yield* cidrWarnings(block, `spec.loadBalancerSourceRanges[${i}]`);
  if (spec.type === 'ExternalName' && externalIPs.length > 0)
    yield 'spec.externalIPs is ignored when spec.type is "ExternalName"';
  if (spec.type !== 'ExternalName' && (spec.externalName ?? '') !== '')
    yield 'spec.externalName is ignored when spec.type is not "ExternalName"';
  if (spec.trafficDistribution === 'PreferClose')
    yield 'spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"';
}

/** The names under which a quota can have the request for each limit. The first name that it has counts. */
const requestNames = {
  'limits.cpu': ['requests.cpu', 'cpu'],
  'limits.memory': ['requests.memory', 'memory'],
  'limits.ephemeral-storage': ['requests.ephemeral-storage'],
};

function* quotaWarnings({ spec }: ResourceQuota): Iterable<string> {
  const hard = spec?.hard ?? {};
  for (const [limit, names] of Object.entries(requestNames)) {
    const request = names.find((name) => hard[name] !== undefined);
    if (request === undefined || hard[limit] === undefined) continue;
    if (compareQuantities(hard[request]!, hard[limit]) > 0)
      yield `ResourceQuota ${request} (${hard[request]}) should be less than ${limit} (${hard[limit]})`;
  }
}

function* nodeWarnings({ spec }: Node): Iterable<string> {
  if ((spec.externalID ?? '') !== '') yield 'spec.externalID: this field is deprecated, and is unused by Kubernetes';
  if (spec.configSource !== undefined) yield 'spec.configSource: the feature is removed';
  for (const [i, block] of (spec.podCIDRs ?? []).entries()) yield* cidrWarnings(block, `spec.podCIDRs[${i}]`);
}

function* volumeWarnings(volume: PersistentVolume): Iterable<string> {
  const { spec } = volume;
  yield* storageClassWarning(volume);
  const useField = 'deprecated since v1.31; use "mountOptions" attribute instead';
  yield* annotationWarning(volume, 'volume.beta.kubernetes.io/mount-options', useField);
  if (spec.persistentVolumeReclaimPolicy === 'Recycle')
    yield 'spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic provisioning.';
  for (const [i, term] of (spec.nodeAffinity?.required?.nodeSelectorTerms ?? []).entries())
    yield* nodeTermWarnings(term, `spec.nodeAffinity.required.nodeSelectorTerms[${i}]`);
  yield* removedVolumeWarnings(spec, 'spec');
}
