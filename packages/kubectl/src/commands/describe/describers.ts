import type { EndpointSlice, Event, Lease, LimitRange, Pod, ReplicaSet, ResourceQuota, Service } from '@wherry/api';
import { isStatusReason, type Session } from '@wherry/command-line';
import { serverResources } from '../../resources/discovery.ts';
import { type ApiResource, findApiResource } from '../../resources/api-resource.ts';
import { getObject, listObjects } from '../../resources/read-objects.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { describePersistentVolumeClaim } from './claims.ts';
import { describeConfigMap, describeNamespace, describeSecret, describeServiceAccount } from './configuration.ts';
import { writeEvents } from './events.ts';
import { describeGeneric } from './generic.ts';
import {
  describeEndpoints,
  describeEndpointSlice,
  describeIpAddress,
  describeService,
  describeServiceCidr,
} from './networking.ts';
import { describeNode } from './node.ts';
import { DescriptionWriter } from './description-writer.ts';
import { describePod } from './pod.ts';
import { describeLimitRange, describeResourceQuota, writeNamespaceQuotas } from './quotas.ts';
import { describeDeployment, describeReplicaSet } from './workloads.ts';

interface Subject {
  readonly session: Session;
  readonly resource: ApiResource;
  readonly object: Unstructured;
  readonly now: Date;
}

interface Describer {
  readonly describe: (writer: DescriptionWriter, subject: Subject) => void | Promise<void>;
  /** Whether the description has no section "Events", as for Secrets and namespaces. */
  readonly withoutEvents?: boolean;
}

type DescribeFunction = (writer: DescriptionWriter, object: Unstructured, pods: readonly Pod[]) => void | Promise<void>;

/** Loads the module of a describer on first use. With `needs`, the pods of the namespace are read too. */
function lazyDescriber(load: () => Promise<DescribeFunction>, needs?: 'pods'): Describer['describe'] {
  return async (writer, subject) => {
    const [lines, pods] = await Promise.all([load(), needs ? listRelated<Pod>(subject, needs) : []]);
    await lines(writer, subject.object, pods);
  };
}

const role: Describer = {
  describe: lazyDescriber(async () => (await import('./rbac.ts')).describeRole),
  withoutEvents: true,
};
const binding: Describer = {
  describe: lazyDescriber(async () => (await import('./rbac.ts')).describeRoleBinding),
  withoutEvents: true,
};

/** Descriptions of built-in resources by `plural.group`. Other resources get a generic description with all fields. */
const describers: Readonly<Record<string, Describer>> = {
  pods: { describe: (writer, { object, now }) => describePod(writer, object, now) },
  nodes: { describe: nodeWithPods },
  services: {
    describe: async (writer, subject) => {
      const selector = `kubernetes.io/service-name=${subject.object.metadata.name}`;
      const slices = await listRelated<EndpointSlice>(subject, 'endpointslices.discovery.k8s.io', { selector }).catch(
        ignoreForbidden,
      );
      describeService(writer, subject.object, slices ?? []);
    },
  },
  'deployments.apps': {
    describe: async (writer, subject) => {
      const replicaSets = await listRelated<ReplicaSet>(subject, 'replicasets.apps').catch(ignoreForbidden);
      describeDeployment(writer, subject.object, replicaSets ?? []);
    },
  },
  'replicasets.apps': {
    describe: async (writer, subject) =>
      describeReplicaSet(writer, subject.object, await listRelated<Pod>(subject, 'pods')),
  },
  configmaps: { describe: (writer, { object }) => describeConfigMap(writer, object) },
  secrets: { describe: (writer, { object }) => describeSecret(writer, object), withoutEvents: true },
  namespaces: { describe: namespaceWithQuotas, withoutEvents: true },
  resourcequotas: { describe: (writer, { object }) => describeResourceQuota(writer, object), withoutEvents: true },
  limitranges: { describe: (writer, { object }) => describeLimitRange(writer, object), withoutEvents: true },
  replicationcontrollers: {
    describe: lazyDescriber(async () => (await import('./workloads.ts')).describeReplicationController, 'pods'),
  },
  persistentvolumeclaims: {
    describe: async (writer, subject) =>
      describePersistentVolumeClaim(writer, subject.object, await listRelated<Pod>(subject, 'pods'), subject.now),
  },
  persistentvolumes: {
    describe: async (writer, { object, now }) =>
      (await import('./storage.ts')).describePersistentVolume(writer, object, now),
  },
  'csinodes.storage.k8s.io': { describe: lazyDescriber(async () => (await import('./storage.ts')).describeCsiNode) },
  'volumeattributesclasses.storage.k8s.io': {
    describe: lazyDescriber(async () => (await import('./storage.ts')).describeVolumeAttributesClass),
  },
  'certificatesigningrequests.certificates.k8s.io': {
    describe: lazyDescriber(async () => (await import('./certificate-request.ts')).describeCertificateRequest),
  },
  'servicecidrs.networking.k8s.io': { describe: (writer, { object }) => describeServiceCidr(writer, object) },
  'ipaddresses.networking.k8s.io': { describe: (writer, { object }) => describeIpAddress(writer, object) },
  'storageclasses.storage.k8s.io': {
    describe: lazyDescriber(async () => (await import('./storage.ts')).describeStorageClass),
  },
  'daemonsets.apps': {
    describe: lazyDescriber(async () => (await import('./workloads.ts')).describeDaemonSet, 'pods'),
  },
  'statefulsets.apps': {
    describe: lazyDescriber(async () => (await import('./workloads.ts')).describeStatefulSet, 'pods'),
  },
  'jobs.batch': { describe: lazyDescriber(async () => (await import('./jobs.ts')).describeJob) },
  'cronjobs.batch': { describe: lazyDescriber(async () => (await import('./jobs.ts')).describeCronJob) },
  'poddisruptionbudgets.policy': {
    describe: lazyDescriber(async () => (await import('./policies.ts')).describePodDisruptionBudget),
  },
  'priorityclasses.scheduling.k8s.io': {
    describe: lazyDescriber(async () => (await import('./policies.ts')).describePriorityClass),
  },
  'networkpolicies.networking.k8s.io': {
    describe: lazyDescriber(async () => (await import('./policies.ts')).describeNetworkPolicy),
    withoutEvents: true,
  },
  'ingressclasses.networking.k8s.io': {
    describe: lazyDescriber(async () => (await import('./policies.ts')).describeIngressClass),
  },
  'horizontalpodautoscalers.autoscaling': { describe: autoscalerWithMetrics },
  'ingresses.networking.k8s.io': { describe: ingressWithBackends },
  'roles.rbac.authorization.k8s.io': role,
  'clusterroles.rbac.authorization.k8s.io': role,
  'rolebindings.rbac.authorization.k8s.io': binding,
  'clusterrolebindings.rbac.authorization.k8s.io': binding,
  serviceaccounts: { describe: (writer, { object }) => describeServiceAccount(writer, object) },
  endpoints: { describe: (writer, { object }) => describeEndpoints(writer, object) },
  'endpointslices.discovery.k8s.io': { describe: (writer, { object }) => describeEndpointSlice(writer, object) },
};

const genericDescriber: Describer = { describe: (writer, { object }) => describeGeneric(writer, object) };

/** Returns the description of an object. Related objects and events are read from the server. */
export async function describeObject(subject: Subject, showEvents: boolean): Promise<string> {
  const { resource } = subject;
  const describer =
    describers[resource.group ? `${resource.plural}.${resource.group}` : resource.plural] ?? genericDescriber;
  const writer = new DescriptionWriter();
  const [events] = await Promise.all([
    showEvents && !describer.withoutEvents ? eventsAbout(subject).catch(ignoreForbidden) : [],
    describer.describe(writer, subject),
  ]);
  if (showEvents && !describer.withoutEvents) writeEvents(writer, events ?? [], subject.now);
  return writer.render();
}

/** As in kubectl, a user who may read an object gets its description, even without access to some related objects. */
function ignoreForbidden(error: unknown): undefined {
  if (!isStatusReason(error, 'Forbidden')) throw error;
}

async function listRelated<T>(
  { session, object }: Subject,
  resourceName: string,
  options: { selector?: string; fieldSelector?: string; namespace?: string | undefined } = {},
): Promise<T[]> {
  const resource = findApiResource(await serverResources(session), resourceName);
  if (!resource) return [];
  return (await listObjects(session, resource, { namespace: object.metadata.namespace, ...options })) as unknown as T[];
}

async function eventsAbout(subject: Subject): Promise<Event[]> {
  const { name, uid, annotations } = subject.object.metadata;
  // The kubelet's events about a static pod contain the UID that the mirror pod has in this annotation.
  const staticUid = annotations?.['kubernetes.io/config.mirror'];
  const uids = [uid];
  // Events of a node contain its UID if a controller created them, but its name if the kubelet did.
  if (subject.object.kind === 'Node') uids.push(name);
  else if (staticUid) uids.push(staticUid);
  return (await Promise.all(uids.map((known) => eventsOf(subject, known)))).flat();
}

async function eventsOf(subject: Subject, uid: string | undefined): Promise<Event[]> {
  const { name, namespace } = subject.object.metadata;
  const parts = {
    'involvedObject.kind': subject.object.kind,
    'involvedObject.name': name,
    'involvedObject.namespace': namespace,
    'involvedObject.uid': uid,
  };
  const fieldSelector = Object.entries(parts)
    .filter(([, value]) => value)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
  return await listRelated<Event>(subject, 'events', { fieldSelector });
}

/** A file can name the version v1, which has no list of metrics. */
async function autoscalerWithMetrics(writer: DescriptionWriter, { session, resource, object }: Subject): Promise<void> {
  const { describeHorizontalPodAutoscaler } = await import('./autoscaler.ts');
  const { namespace, name = '' } = object.metadata;
  const info = { resource: { ...resource, version: 'v2' }, namespace, name, source: '' };
  describeHorizontalPodAutoscaler(writer, resource.version === 'v1' ? await getObject(session, info) : object);
}

async function ingressWithBackends(writer: DescriptionWriter, subject: Subject): Promise<void> {
  const [{ describeIngress }, services, slices] = await Promise.all([
    import('./networking.ts'),
    listRelated<Service>(subject, 'services'),
    listRelated<EndpointSlice>(subject, 'endpointslices.discovery.k8s.io'),
  ]);
  describeIngress(writer, subject.object, services, slices);
}

async function namespaceWithQuotas(writer: DescriptionWriter, subject: Subject): Promise<void> {
  const namespace = subject.object.metadata.name;
  const [quotas, limits] = await Promise.all([
    listRelated<ResourceQuota>(subject, 'resourcequotas', { namespace }),
    listRelated<LimitRange>(subject, 'limitranges', { namespace }),
  ]);
  describeNamespace(writer, subject.object);
  writeNamespaceQuotas(writer, quotas, limits);
}

async function nodeWithPods(writer: DescriptionWriter, subject: Subject): Promise<void> {
  const { session, object, now } = subject;
  const name = object.metadata.name ?? '';
  const leases = findApiResource(await serverResources(session), 'leases.coordination.k8s.io');
  const readLease = async (): Promise<Lease | Error> => {
    if (!leases) return new Error('the server has no leases');
    try {
      const info = { resource: leases, namespace: 'kube-node-lease', name, source: '' };
      return (await getObject(session, info)) as unknown as Lease;
    } catch (error) {
      if (isStatusReason(error, 'NotFound') || isStatusReason(error, 'Forbidden')) return error as Error;
      throw error;
    }
  };
  const [lease, pods] = await Promise.all([
    readLease(),
    listRelated<Pod>(subject, 'pods', { fieldSelector: `spec.nodeName=${name}` }).catch(ignoreForbidden),
  ]);
  describeNode(writer, object, lease, pods, now);
}
