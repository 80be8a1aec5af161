import { deepEqual, fieldInvalid, fieldRequired } from '@wherry/apimachinery';
import { parseCidr } from '@wherry/basics/ip';
import type { IPAddress, ServiceCIDR } from '../../types/networking.ts';
import { validateCanonicalCidr } from '../ip.ts';
import { validateImmutable } from '../metadata.ts';
import {
  validateDns1123Subdomain,
  validatePathSegmentName,
  validateRequiredPathSegmentName,
  type FieldErrors,
} from '../rules.ts';

export function* validateIpAddress({ spec }: IPAddress): FieldErrors {
  const field = 'spec.parentRef';
  const { group = '', resource, name, namespace = '' } = spec.parentRef;
  if (resource === '' && name === '' && group === '' && namespace === '') {
    yield fieldRequired(field);
    return;
  }
  if (group !== '') yield* validateDns1123Subdomain(group, `${field}.group`);
  yield* validateRequiredPathSegmentName(resource, `${field}.resource`);
  yield* validateRequiredPathSegmentName(name, `${field}.name`);
  if (namespace !== '') yield* validatePathSegmentName(namespace, `${field}.namespace`);
}

export function* validateIpAddressUpdate({ spec }: IPAddress, old: IPAddress): FieldErrors {
  yield* validateImmutable(spec.parentRef, old.spec.parentRef, 'spec.parentRef');
}

export function* validateServiceCidr({ spec }: ServiceCIDR): FieldErrors {
  const field = 'spec.cidrs';
  const cidrs = spec.cidrs ?? [];
  if (cidrs.length === 0) yield fieldRequired(field, 'at least one CIDR required');
  else if (cidrs.length > 2) yield fieldInvalid(field, spec, 'may only hold up to 2 values');
  else {
    for (const [index, cidr] of cidrs.entries()) yield* validateCanonicalCidr(cidr, `${field}[${index}]`);
    const [first, second] = cidrs.map(parseCidr);
    if (first !== undefined && second !== undefined && first.family === second.family) {
      const detail = 'may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64';
      yield fieldInvalid(field, cidrs, detail);
    }
  }
}

/**
 * Validates an update of a ServiceCIDR. It may add a CIDR of the second address family, but not change the first CIDR.
 */
export function* validateServiceCidrUpdate(object: ServiceCIDR, old: ServiceCIDR): FieldErrors {
  const field = 'spec.cidrs';
  const next = object.spec.cidrs ?? [];
  const before = old.spec.cidrs ?? [];
  const immutable = 'field is immutable';
  const changed = before.findIndex((cidr, index) => cidr !== next[index]);
  if (next.length === before.length || (before.length === 1 && next.length === 2)) {
    if (changed >= 0) yield fieldInvalid(`${field}[${changed}]`, next[changed], immutable);
    if (next.length > before.length) yield* validateServiceCidr(object);
  } else if (!deepEqual(next, before)) yield fieldInvalid(field, next, immutable);
}
