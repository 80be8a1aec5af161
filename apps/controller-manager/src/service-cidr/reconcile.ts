import { getCondition, type IPAddress, type ServiceCIDR } from '@wherry/api';
import { cidrContains, mustParseCidr, mustParseIp, type Cidr } from '@wherry/basics';
import { formatTime } from '@wherry/client';
import type { Plan } from '../runner/plan.ts';
import { reconcileProtectionFinalizer } from '../storage-protection/controllers.ts';

export interface ServiceCidrView {
  readonly serviceCidr: ServiceCIDR;
  readonly all: readonly ServiceCIDR[];
  /** All IPAddresses. Empty unless the ServiceCIDR is being deleted. */
  readonly addresses: readonly IPAddress[];
}

const resource = 'servicecidrs.networking.k8s.io';
const finalizer = 'networking.k8s.io/service-cidr-finalizer';
/** Time in which all apiservers learn of a deletion and stop allocating from the range, as in upstream. */
const deletionGraceMs = 10_000;

const ready = { status: 'True', reason: '', message: 'Kubernetes Service CIDR is ready' };
const blocked = {
  status: 'False',
  reason: 'Terminating',
  message: 'There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR',
};

export function reconcileServiceCidr(view: ServiceCidrView, now: number): Plan {
  const { serviceCidr } = view;
  const { deletionTimestamp } = serviceCidr.metadata;
  const finalize = reconcileProtectionFinalizer(resource, serviceCidr, finalizer, false);
  if (deletionTimestamp === undefined) return { ...finalize, ...setReady(serviceCidr, ready, now) };
  if (isNeeded(view)) return setReady(serviceCidr, blocked, now);
  const leftMs = Date.parse(deletionTimestamp) + deletionGraceMs - now;
  return leftMs > 0 ? { requeueAfterMs: leftMs } : finalize;
}

/** Whether a cluster IP is in this ServiceCIDR, and in no other one that stays. */
function isNeeded({ serviceCidr, all, addresses }: ServiceCidrView): boolean {
  const rangesOf = ({ spec }: ServiceCIDR): Cidr[] => (spec.cidrs ?? []).map(mustParseCidr);
  const own = rangesOf(serviceCidr);
  const others = all.filter(({ metadata }) => metadata.deletionTimestamp === undefined).flatMap(rangesOf);
  return addresses.some(({ metadata: { name, labels } }) => {
    if (labels?.['ipaddress.kubernetes.io/managed-by'] !== 'ipallocator.k8s.io') return false;
    const address = mustParseIp(name);
    const contains = (range: Cidr): boolean => cidrContains(range, address);
    return own.some(contains) && !others.some(contains);
  });
}

/** Only the status of the condition is compared, because the apiserver writes another message for its own range. */
function setReady(serviceCidr: ServiceCIDR, wanted: typeof ready, now: number): Plan {
  const conditions = serviceCidr.status?.conditions ?? [];
  if (getCondition(conditions, 'Ready')?.status === wanted.status) return {};
  const condition = { type: 'Ready', ...wanted, lastTransitionTime: formatTime(now) };
  const status = { conditions: [...conditions.filter(({ type }) => type !== 'Ready'), condition] };
  return { status: [{ resource, object: { ...serviceCidr, status } as ServiceCIDR }] };
}
