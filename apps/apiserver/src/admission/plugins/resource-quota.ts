import {
  quotaScopesMatch,
  quotaUsage,
  resourceQuotas,
  missingQuotaResources,
  type Pod,
  type QuotaUsage,
  type ResourceQuota,
} from '@wherry/api';
import {
  addQuantities,
  clone,
  compareQuantities,
  forbidden,
  formatQuantity,
  subtractQuantities,
  type KubeObject,
  type Quantity,
} from '@wherry/apimachinery';
import { replacementSideEffects } from '../../registry/commit.ts';
import { groupResource } from '../../registry/object-meta.ts';
import { findServed } from '../../registry/registry.ts';
import { addSideEffects } from '../../registry/strategy.ts';
import type { AdmissionPlugin, AdmissionRequest } from '../plugin.ts';

/**
 * Rejects requests that exceed a ResourceQuota of the namespace. The used amounts in the status of the quota are
 * updated in the transaction that stores the object, so that concurrent requests cannot exceed the quota together.
 * After deletions, the quota controller reduces the used amounts.
 */
export const resourceQuota: AdmissionPlugin = {
  name: 'ResourceQuota',
  validate(request, registry) {
    const { namespace, effects, object, old } = request;
    if (namespace === '' || object === undefined || !concernsQuota(request)) return;
    const served = findServed(registry, resourceQuotas.group, resourceQuotas.version, resourceQuotas.plural);
    const entries = served?.cache.list(namespace) ?? [];
    if (served === undefined || entries.length === 0) return;
    const { resource } = request.served;
    const usage = usageAfter(request, object);
    const increase = old && difference(usage, quotaUsage(resource, old, request.now.getTime()));
    for (const entry of entries) {
      const quota = entry.object as ResourceQuota;
      if (!quotaScopesMatch(quota.spec, resource, object)) continue;
      // An update can move an object into the scopes of a quota, which has not counted the object so far.
      const isCounted = increase !== undefined && quotaScopesMatch(quota.spec, resource, old!);
      // A pod that is older than the quota may lack the requests that the quota demands. It can still be updated.
      if (isCounted && resource.plural === 'pods' && request.subresource === '') continue;
      const next = charge(request, quota, isCounted ? increase : usage);
      if (next !== undefined) addSideEffects(effects, replacementSideEffects(served, entry, next));
    }
  },
};

/**
 * Returns true if the request can increase the used amounts. Creations always can. Updates can only for some resources.
 */
function concernsQuota({ operation, subresource, served }: AdmissionRequest): boolean {
  const { group, plural } = served.resource;
  if (operation === 'CREATE') return subresource === '';
  if (operation !== 'UPDATE' || group !== '') return false;
  if (plural === 'pods') return subresource === '' || subresource === 'resize';
  return subresource === '' && (plural === 'services' || plural === 'persistentvolumeclaims');
}

/**
 * Returns the usage of the new object. The conditions of a resized pod are ignored: if they report an infeasible
 * resize, which would not count, they refer to an earlier one.
 */
function usageAfter({ served, subresource, now }: AdmissionRequest, object: KubeObject): QuotaUsage {
  const counted =
    subresource === 'resize' ? { ...object, status: { ...(object as Pod).status, conditions: [] } } : object;
  return quotaUsage(served.resource, counted, now.getTime());
}

function difference(after: QuotaUsage, before: QuotaUsage): QuotaUsage {
  const added: Record<string, Quantity> = { ...after };
  for (const [name, amount] of Object.entries(before)) {
    const total = added[name];
    if (total !== undefined) added[name] = subtractQuantities(total, amount);
  }
  return added;
}

/**
 * Adds the amounts of a request to the status of a quota. Returns undefined if the quota does not limit any of them.
 * Throws a 403 error if the quota is exceeded.
 */
function charge(request: AdmissionRequest, quota: ResourceQuota, taken: QuotaUsage): ResourceQuota | undefined {
  const { hard = {}, used = {} } = quota.status ?? {};
  const refuse = (why: string) =>
    forbidden(groupResource(request.served), request.object?.metadata.name ?? request.name, why);
  const limited = Object.keys(quota.spec.hard ?? {}).filter((name) => taken[name] !== undefined || isAsked(name));
  if (request.served.resource.plural === 'pods' && request.served.resource.group === '') {
    const unsaid = missingQuotaResources(request.object as Pod, limited);
    if (unsaid !== undefined) throw refuse(`failed quota: ${quota.metadata.name}: must specify ${unsaid}`);
  }
  const wanted: Record<string, Quantity> = {};
  for (const name of limited) {
    const amount = taken[name];
    if (amount !== undefined && amount.nano > 0n) wanted[name] = amount;
  }
  const names = Object.keys(wanted).sort();
  if (names.length === 0) return undefined;
  const unknown = names.filter((name) => used[name] === undefined || hard[name] === undefined);
  if (unknown.length > 0)
    throw refuse(`status unknown for quota: ${quota.metadata.name}, resources: ${unknown.join(',')}`);
  const after: Record<string, Quantity> = {};
  const exceeded: string[] = [];
  for (const name of names) {
    const sum = addQuantities(used[name] ?? '0', wanted[name] ?? '0');
    after[name] = sum;
    if (compareQuantities(sum, hard[name] ?? '0') > 0) exceeded.push(name);
  }
  if (exceeded.length > 0) {
    const print = (amount: (name: string) => string): string =>
      exceeded.map((name) => `${name}=${amount(name)}`).join(',');
    throw refuse(
      `exceeded quota: ${quota.metadata.name}, requested: ${print((name) => formatQuantity(wanted[name]!))}, ` +
        `used: ${print((name) => used[name] ?? '0')}, limited: ${print((name) => hard[name] ?? '0')}`,
    );
  }
  const next = clone(quota);
  const total: Record<string, string> = { ...used };
  for (const name of names) total[name] = formatQuantity(after[name]!);
  next.status = { ...next.status, used: total };
  return next;
}

function isAsked(name: string): boolean {
  return /^(requests\.|limits\.)?(cpu|memory)$/.test(name);
}
