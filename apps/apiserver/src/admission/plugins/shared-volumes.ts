import {
  isPodTerminal,
  isSharedVolume,
  namespaces,
  persistentVolumes,
  pods,
  services,
  sharedVolumes,
  storageClasses,
  type Pod,
  type Service,
  type StorageClass,
} from '@wherry/api';
import { forbidden, type KubeObject } from '@wherry/apimachinery';
import { isTimeSliceOver, nextTimeSlice } from '../../event-loop/time-slices.ts';
import { groupResource } from '../../registry/object-meta.ts';
import { findCachedObject, findServed, type Registry } from '../../registry/registry.ts';
import type { AdmissionPlugin, AdmissionRequest } from '../plugin.ts';
import { parsePodSecurityLabels } from '../pod-security/policy.ts';
import { listCachedObjects } from './find-objects.ts';

/** A kind of object with which a tenant could reach the shared volumes of others. */
interface Rule {
  readonly resource: typeof pods | typeof services;
  readonly subject: string;
  readonly remedy: string;
  matches(object: KubeObject): boolean;
}

const rules: readonly Rule[] = [
  {
    resource: pods,
    subject: 'an inline NFS volume',
    remedy: 'use a PersistentVolumeClaim, for which an administrator can create a PersistentVolume of type nfs',
    matches: (object) => hasInlineNfs(object as Pod),
  },
  {
    resource: services,
    subject: 'an NFS port (111 or 2049) on an external IP or a load balancer',
    remedy: 'use another port',
    matches: (object) => takesNfsPort(object as Service),
  },
];
const maxNamed = 5;

/**
 * Keeps the tenants of namespaces that enforce Pod Security out of the shared volumes of others. An NFS server trusts
 * the nodes, and a kubelet mounts any path for a pod. Addresses are not compared, because DNS, Services and referrals
 * give a server any number of names. A cluster without shared volumes behaves as upstream does.
 */
export const sharedVolumeRestriction: AdmissionPlugin = {
  name: 'SharedVolumeRestriction',
  concerns: ['/pods', '/services', '/namespaces', 'storage.k8s.io/storageclasses'],
  validate(request, registry) {
    const { object, old, subresource, served } = request;
    if (object === undefined || subresource !== '') return;
    if (served.resource.plural === storageClasses.plural) return checkFirstClass(request, registry);
    if (served.resource.plural === namespaces.plural) return warnAboutNamespace(request, registry);
    const rule = rules.find(({ resource }) => resource.plural === served.resource.plural);
    if (rule?.matches(object) && !(old && rule.matches(old))) return refuseTenant(request, registry, rule);
  },
};

async function refuseTenant(request: AdmissionRequest, registry: Registry, rule: Rule): Promise<void> {
  await registry.hub.sync();
  const namespace = findCachedObject(registry, '/v1/namespaces', request.namespace);
  if (!enforcesPodSecurity(namespace) || !hasSharedVolumes(registry)) return;
  const why = `${rule.subject} is not allowed in a namespace that enforces Pod Security, because it could reach the shared volumes of others: ${rule.remedy}`;
  throw forbidden(groupResource(request.served), request.object?.metadata.name ?? '', why);
}

/** A pod that was admitted earlier would mount the export as soon as it exists. */
async function checkFirstClass(request: AdmissionRequest, registry: Registry): Promise<void> {
  const { provisioner, metadata } = request.object as StorageClass;
  if (provisioner !== sharedVolumes.provisioner) return;
  await registry.hub.sync();
  if (hasSharedVolumes(registry)) return;
  const enforcing = listCachedObjects(registry, namespaces).filter(enforcesPodSecurity);
  const problem = await describeExisting(registry, enforcing);
  if (problem !== undefined) throw forbidden(groupResource(request.served), metadata.name, problem);
}

/** As in Pod Security, a new label leaves the existing objects alone. */
async function warnAboutNamespace({ object, old, warn }: AdmissionRequest, registry: Registry): Promise<void> {
  if (old === undefined || enforcesPodSecurity(old) || !enforcesPodSecurity(object)) return;
  const problem = hasSharedVolumes(registry) ? await describeExisting(registry, [old]) : undefined;
  if (problem !== undefined) warn?.(problem);
}

async function describeExisting(registry: Registry, within: readonly KubeObject[]): Promise<string | undefined> {
  const problems: string[] = [];
  for (const rule of rules) {
    const names = await findMatching(registry, rule, within);
    if (names.length === 0) continue;
    const more = names.length > maxNamed ? ` and ${names.length - maxNamed} more` : '';
    const found = `${rule.resource.plural} with ${rule.subject} (${names.slice(0, maxNamed).join(', ')}${more})`;
    problems.push(`${found} could reach the shared volumes of others in spite of Pod Security: ${rule.remedy}`);
  }
  return problems.length === 0 ? undefined : problems.join('; ');
}

async function findMatching(registry: Registry, rule: Rule, within: readonly KubeObject[]): Promise<string[]> {
  const { group, version, plural } = rule.resource;
  const names: string[] = [];
  for (const { metadata } of within) {
    for (const { object } of findServed(registry, group, version, plural)?.cache.list(metadata.name) ?? []) {
      if (isTimeSliceOver()) await nextTimeSlice();
      if (rule.matches(object)) names.push(`${metadata.name}/${object.metadata.name}`);
    }
  }
  return names;
}

/** Volumes keep working after their class is deleted. */
function hasSharedVolumes(registry: Registry): boolean {
  return (
    listCachedObjects(registry, storageClasses).some(({ provisioner }) => provisioner === sharedVolumes.provisioner) ||
    listCachedObjects(registry, persistentVolumes).some(isSharedVolume)
  );
}

function enforcesPodSecurity(namespace: KubeObject | undefined): boolean {
  return parsePodSecurityLabels(namespace?.metadata.labels).enforce.level !== 'privileged';
}

/** An inline volume of csi-driver-nfs also names its own server. */
function hasInlineNfs(pod: Pod): boolean {
  const { volumes = [] } = pod.spec;
  return !isPodTerminal(pod) && volumes.some(({ nfs, csi }) => nfs !== undefined || csi?.driver === 'nfs.csi.k8s.io');
}

/** With the address of the server, such a Service would receive the connections of the nodes. */
function takesNfsPort({ spec }: Service): boolean {
  const { type, externalIPs = [], ports = [] } = spec;
  return (type === 'LoadBalancer' || externalIPs.length > 0) && ports.some(({ port }) => port === 111 || port === 2049);
}
