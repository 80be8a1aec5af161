import { any, fieldDuplicate, fieldForbidden, list, map } from '@wherry/apimachinery';
import type { Node } from '../../types/core/node.ts';
import { Taint } from '../../types/core/scheduling.ts';
import { hasOneOfEachFamily, validateCidr } from '../ip.ts';
import { validateJsonAnnotation } from '../json-annotation.ts';
import { validateResourceQuantityValue } from '../resource-requirements.ts';
import { validateTaints } from '../pod/scheduling.ts';
import { invalidIf, type FieldErrors } from '../rules.ts';

export function* validateNode({ metadata, spec, status }: Node): FieldErrors {
  const annotation = (key: string) => [key, metadata.annotations?.[key]] as const;
  yield* validateJsonAnnotation(
    annotation('scheduler.alpha.kubernetes.io/taints'),
    list(Taint),
    'metadata.annotations',
    validateTaints,
  );
  yield* validateJsonAnnotation(
    annotation('scheduler.alpha.kubernetes.io/preferAvoidPods'),
    map(any),
    'metadata.annotations',
    () => [],
  );
  yield* validateTaints(spec.taints ?? [], 'spec.taints');
  yield* validateNodeResources(status);
  const swap = status?.nodeInfo?.swap?.capacity;
  yield* invalidIf(swap !== undefined && swap <= 0, 'status.nodeInfo.swap.capacity', swap, 'must be greater than zero');
  const cidrs = spec.podCIDRs ?? [];
  for (const [index, cidr] of cidrs.entries()) yield* validateCidr(cidr, `spec.podCIDRs[${index}]`);
  yield* invalidIf(
    !hasOneOfEachFamily(cidrs),
    'spec.podCIDRs',
    cidrs,
    'may specify no more than one CIDR for each IP family',
  );
}

export function* validateNodeUpdate(next: Node, old: Node): FieldErrors {
  yield* validateNode(next);
  const oldPodCidrs = old.spec.podCIDRs ?? [];
  const podCidrs = next.spec.podCIDRs ?? [];
  if (oldPodCidrs.length > 0 && JSON.stringify(oldPodCidrs) !== JSON.stringify(podCidrs)) {
    yield fieldForbidden('spec.podCIDRs', 'node updates may not change podCIDR except from "" to valid');
  }
  if (old.spec.providerID && old.spec.providerID !== next.spec.providerID) {
    yield fieldForbidden('spec.providerID', 'node updates may not change providerID except from "" to valid');
  }
  if ((next.spec.externalID ?? '') !== (old.spec.externalID ?? '')) {
    yield fieldForbidden('spec.externalID', 'may not be updated');
  }
}

function* validateNodeResources(status: Node['status']): FieldErrors {
  for (const kind of ['capacity', 'allocatable'] as const) {
    for (const [name, amount] of Object.entries(status?.[kind] ?? {}))
      yield* validateResourceQuantityValue(name, amount, `status.${kind}.${name}`);
  }
}

export function* validateNodeStatus({ status }: Node): FieldErrors {
  yield* validateNodeResources(status);
  const seen = new Set<string>();
  for (const [index, address] of (status?.addresses ?? []).entries()) {
    const key = `${address.type}/${address.address}`;
    if (seen.has(key)) yield fieldDuplicate(`status.addresses[${index}]`, address);
    seen.add(key);
  }
}
