import {
  readyCondition,
  namespaces,
  priorityClasses,
  serviceCidrs,
  systemPriorityClasses,
  type Resource,
  type ServiceCIDR,
} from '@wherry/api';
import { clone, deepEqual, isConflict, isNotFound, type KubeObject } from '@wherry/apimachinery';
import { apiserverUser } from '../access/identify.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import { formatMetaTime } from '../registry/object-meta.ts';
import { findServed } from '../registry/registry.ts';
import type { ServiceRanges } from '../registry/services/ip-range.ts';
import { updateObject } from '../writes/update.ts';
import { reconcileApiServices } from './api-services.ts';
import { publishAuthenticationConfig } from './authentication-config.ts';
import { createMissingIpAddresses } from './cluster-ips.ts';
import { createIfMissing } from './create-if-missing.ts';
import { ensureFlowControlObjects } from './flow-control.ts';

/**
 * Creates the missing objects that every cluster needs, except namespaces, roles and the Service default/kubernetes.
 */
export async function ensureClusterObjects(registry: ServerRegistry, ranges: ServiceRanges, now: Date): Promise<void> {
  await Promise.all([
    ensureSystemPriorityClasses(registry, now),
    ensureServiceCidr(
      registry,
      ranges.map(({ cidr }) => cidr),
      now,
    ),
    reconcileApiServices(registry, now),
    createMissingIpAddresses(registry, now),
    publishAuthenticationConfig(registry, now),
    ensureFlowControlObjects(registry, now),
  ]);
}

const names = ['default', 'kube-system', 'kube-public', 'kube-node-lease'];

/** Creates the system namespaces. */
export async function ensureSystemNamespaces(registry: ServerRegistry, now: Date): Promise<void> {
  for (const name of names) await createIfMissing(registry, namespaces, { metadata: { name }, spec: {} }, now);
}

/** Creates the PriorityClasses system-cluster-critical and system-node-critical. */
async function ensureSystemPriorityClasses(registry: ServerRegistry, now: Date): Promise<void> {
  const classes = systemPriorityClasses.map(({ name, value, description }) => {
    return createIfMissing(registry, priorityClasses, { metadata: { name }, value, description }, now);
  });
  await Promise.all(classes);
}

const serviceCidrName = 'kubernetes';

/**
 * Creates the ServiceCIDR for the ranges of cluster IPs, and sets its condition Ready. As in upstream, it gets the second
 * range when the cluster becomes dual-stack, and follows no other change of the flag.
 */
async function ensureServiceCidr(registry: ServerRegistry, cidrs: string[], now: Date): Promise<void> {
  await createIfMissing(registry, serviceCidrs, { metadata: { name: serviceCidrName }, spec: { cidrs } }, now);
  const { group, version, plural } = serviceCidrs as Resource;
  const served = findServed(registry, group, version, plural);
  const present = served?.cache.get(serviceCidrName)?.object as ServiceCIDR | undefined;
  // The controller-manager reports in the condition why a deleted ServiceCIDR is still there.
  if (served === undefined || present?.metadata.deletionTimestamp !== undefined) return;
  const options = { user: apiserverUser, now, dryRun: false, subresource: 'status' };
  try {
    if (cidrs.length === 2 && deepEqual(present?.spec.cidrs, cidrs.slice(0, 1))) {
      const withBoth = (old: KubeObject) => ({ ...clone(old), spec: { cidrs } });
      await updateObject(registry, served, serviceCidrName, serviceCidrName, { ...options, subresource: '' }, withBoth);
    }
    if (isReady(present)) return;
    await updateObject(registry, served, serviceCidrName, serviceCidrName, options, (old) => {
      const object = clone(old) as ServiceCIDR;
      const others = (object.status?.conditions ?? []).filter(({ type }) => type !== 'Ready');
      const message = 'Kubernetes default Service CIDR is ready';
      const ready = { type: 'Ready', status: 'True', reason: '', message, lastTransitionTime: formatMetaTime(now) };
      object.status = { conditions: [...others, ready] };
      return object;
    });
  } catch (error) {
    // Another client changed the object at the same time. The next run checks it again.
    if (!isConflict(error) && !isNotFound(error)) throw error;
  }
}

function isReady(object: ServiceCIDR | undefined): boolean {
  return readyCondition(object)?.status === 'True';
}
