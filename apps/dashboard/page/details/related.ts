import type { PodSpec } from '@wherry/api';
import { podSpecOf } from '@wherry/api/pod-logic';
import { formatLabels, formatLabelSelector, type LabelSelector, type Labels } from '@wherry/apimachinery';
import { gatewayGroup, gatewaysOf, servicesOf, type Route } from '@wherry/diagnosis';
import type { Selection } from '../state/live-list.ts';
import type { KubeObject, ObjectRef, ResourceRef } from '../client/resource.ts';

/**
 * A link from an object to related objects: either to one object (`ref`), or to all objects of a kind that match a
 * selection.
 */
export type Relation =
  | { readonly title: string; readonly ref: ObjectRef }
  | {
      readonly title: string;
      readonly resource: ResourceRef;
      readonly selection: Selection;
      /** If set, only objects with this owner are included. */
      readonly ownerUid?: string;
    };

const core = (plural: string): ResourceRef => ({ group: '', version: 'v1', plural });
const apps = (plural: string): ResourceRef => ({ group: 'apps', version: 'v1', plural });
const pods = core('pods');

/**
 * Resources that a built-in kind owns, by kind. For kinds that are not in this list, such as custom resources,
 * `commonKinds` is used.
 */
const ownedKinds: Readonly<Record<string, readonly ResourceRef[]>> = {
  Deployment: [apps('replicasets')],
  ReplicaSet: [pods],
  StatefulSet: [pods, apps('controllerrevisions')],
  DaemonSet: [pods],
  Job: [pods],
  CronJob: [{ group: 'batch', version: 'v1', plural: 'jobs' }],
  Service: [{ group: 'discovery.k8s.io', version: 'v1', plural: 'endpointslices' }],
};
const commonKinds = [
  apps('deployments'),
  apps('statefulsets'),
  pods,
  core('services'),
  core('configmaps'),
  core('secrets'),
];
/** Well-known kinds that own nothing. */
const ownsNothing =
  /^(Pod|ConfigMap|Secret|Node|Namespace|Event|ServiceAccount|Role|ClusterRole|RoleBinding|ClusterRoleBinding|PersistentVolume|PersistentVolumeClaim|StorageClass|Ingress|HTTPRoute|GRPCRoute|Lease|EndpointSlice|Endpoints|NetworkPolicy|ClusterTrustBundle|PodCertificateRequest|StorageVersionMigration|DeviceTaintRule)$/;

/** Returns the links from an object to related objects, except to its owners. */
export function relationsOf(object: KubeObject): readonly Relation[] {
  const { kind = '', metadata } = object;
  const { namespace, uid = '' } = metadata;
  const owned = ownedKinds[kind] ?? (ownsNothing.test(kind) ? [] : commonKinds);
  return [
    ...selectedPods(object),
    ...owned.map((resource) => ({ title: 'Owns', resource, selection: { namespace }, ownerUid: uid })),
    ...usedObjects(podSpecOf(object), namespace),
    ...referencedObjects(object),
    ...grantedRole(object),
    ...gatewayRelations(object),
  ];
}

/** Returns a link to the pods that a Service, Deployment, PodDisruptionBudget or NetworkPolicy selects by labels. */
function selectedPods({ kind = '', metadata: { namespace }, spec }: KubeObject): Relation[] {
  if (!['Service', 'Deployment', 'PodDisruptionBudget', 'NetworkPolicy'].includes(kind)) return [];
  const { selector, podSelector } = (spec ?? {}) as { selector?: object; podSelector?: object };
  const found = selector ?? podSelector;
  const text = kind === 'Service' ? formatLabels(found as Labels) : formatLabelSelector(found as LabelSelector);
  // An empty selector selects all pods, except in a Service.
  if (found === undefined || (kind === 'Service' && text === '<none>')) return [];
  const selection = { namespace, labelSelector: text === '<none>' ? undefined : text };
  return [{ title: kind === 'Deployment' ? 'Runs' : 'Selects', resource: pods, selection }];
}

function grantedRole({ metadata, roleRef }: KubeObject): Relation[] {
  if (roleRef === undefined) return [];
  const { kind, name } = roleRef as { kind: string; name: string };
  const [plural, namespace] = kind === 'Role' ? ['roles', metadata.namespace] : ['clusterroles', undefined];
  return [{ title: 'Grants', ref: { group: 'rbac.authorization.k8s.io', version: 'v1', plural, namespace, name } }];
}

/** Returns the links from a route to its Gateways and Services, and from a Gateway to its class. */
function gatewayRelations(object: KubeObject): Relation[] {
  const { apiVersion = '', kind = '', spec } = object;
  if (!apiVersion.startsWith(`${gatewayGroup}/`)) return [];
  const inGroup = (plural: string): ResourceRef => ({ group: gatewayGroup, version: 'v1', plural });
  if (kind === 'Gateway') {
    const { gatewayClassName: name } = spec as { gatewayClassName: string };
    return [{ title: 'Served by', ref: { ...inGroup('gatewayclasses'), name } }];
  }
  if (!kind.endsWith('Route')) return [];
  const links = (title: string, resource: ResourceRef, references: readonly { namespace: string; name: string }[]) => {
    const byKey = new Map(references.map(({ namespace, name }) => [`${namespace}/${name}`, { namespace, name }]));
    return [...byKey.values()].map((reference) => ({ title, ref: { ...resource, ...reference } }));
  };
  const route = object as unknown as Route;
  return [
    ...links('Attached to', inGroup('gateways'), gatewaysOf(route)),
    ...links('Routes to', core('services'), servicesOf(route)),
  ];
}

/** Returns the objects that a pod mounts, or reads as environment variables. */
function usedObjects(spec: PodSpec | undefined, namespace: string | undefined): Relation[] {
  if (spec === undefined) return [];
  const names = {
    configmaps: new Set<string>(),
    secrets: new Set<string>(),
    persistentvolumeclaims: new Set<string>(),
  };
  const add = (plural: keyof typeof names, name: string | undefined): void => {
    if (name) names[plural].add(name);
  };
  for (const { configMap, secret, persistentVolumeClaim, projected } of spec.volumes ?? []) {
    add('configmaps', configMap?.name);
    add('secrets', secret?.secretName);
    add('persistentvolumeclaims', persistentVolumeClaim?.claimName);
    for (const source of projected?.sources ?? []) {
      add('configmaps', source.configMap?.name);
      add('secrets', source.secret?.name);
    }
  }
  for (const { env = [], envFrom = [] } of [...(spec.initContainers ?? []), ...(spec.containers ?? [])]) {
    for (const { configMapRef, secretRef } of envFrom) {
      add('configmaps', configMapRef?.name);
      add('secrets', secretRef?.name);
    }
    for (const { valueFrom } of env) {
      add('configmaps', valueFrom?.configMapKeyRef?.name);
      add('secrets', valueFrom?.secretKeyRef?.name);
    }
  }
  const used = Object.entries(names).flatMap(([plural, found]) =>
    [...found].map((name) => ({ title: 'Uses', ref: { ...core(plural), namespace, name } })),
  );
  const { nodeName, serviceAccountName } = spec;
  return [
    ...(nodeName ? [{ title: 'Runs on', ref: { ...core('nodes'), name: nodeName } }] : []),
    ...used,
    ...usedTrustBundles(spec),
    ...(serviceAccountName
      ? [{ title: 'Acts as', ref: { ...core('serviceaccounts'), namespace, name: serviceAccountName } }]
      : []),
  ];
}

/** Returns the ClusterTrustBundles that a pod mounts by name. */
function usedTrustBundles({ volumes = [] }: PodSpec): Relation[] {
  const sources = volumes.flatMap(({ projected }) => projected?.sources ?? []);
  const names = new Set(sources.flatMap(({ clusterTrustBundle }) => clusterTrustBundle?.name ?? []));
  const resource = { group: 'certificates.k8s.io', version: 'v1', plural: 'clustertrustbundles' };
  return [...names].map((name) => ({ title: 'Uses', ref: { ...resource, name } }));
}

/** Returns links that only some kinds have, such as the link from a PersistentVolumeClaim to its volume. */
function referencedObjects({ kind, metadata, spec }: KubeObject): Relation[] {
  const { namespace, name } = metadata;
  const fields = (spec ?? {}) as Record<string, unknown>;
  switch (kind) {
    case 'Node':
      return [{ title: 'Runs', resource: pods, selection: { fieldSelector: `spec.nodeName=${name}` } }];
    case 'PersistentVolumeClaim': {
      const volume = fields['volumeName'];
      return typeof volume === 'string'
        ? [{ title: 'Bound to', ref: { ...core('persistentvolumes'), name: volume } }]
        : [];
    }
    case 'PersistentVolume': {
      const claim = fields['claimRef'] as { namespace?: string; name?: string } | undefined;
      if (!claim?.name) return [];
      return [
        { title: 'Bound to', ref: { ...core('persistentvolumeclaims'), namespace: claim.namespace, name: claim.name } },
      ];
    }
    case 'Ingress':
      return backendsOf(fields).map((service) => ({
        title: 'Routes to',
        ref: { ...core('services'), namespace, name: service },
      }));
    default:
      return [];
  }
}

function backendsOf(spec: Record<string, unknown>): string[] {
  type Backend = { service?: { name?: string } } | undefined;
  const { defaultBackend, rules = [] } = spec as {
    defaultBackend?: Backend;
    rules?: { http?: { paths?: { backend?: Backend }[] } }[];
  };
  const backends = [defaultBackend, ...rules.flatMap(({ http }) => (http?.paths ?? []).map(({ backend }) => backend))];
  return [...new Set(backends.flatMap((backend) => backend?.service?.name ?? []))];
}
