import { podCertificateRequests, type PodCertificateRequest } from '@wherry/api';
import { keyOf } from '@wherry/client';
import { objectInput, type Controller } from '../runner/controller.ts';
import type { Plan } from '../runner/plan.ts';

const resource = 'podcertificaterequests.certificates.k8s.io';
const maxAgeMs = 15 * 60_000;

/** Deletes old PodCertificateRequests, answered or not. A kubelet that still waits creates a new one. */
export function podCertificateRequestCleaner(): Controller<PodCertificateRequest> {
  return {
    name: 'podcertificaterequest-cleaner-controller',
    component: 'podcertificaterequestcleaner',
    workers: 1,
    inputs: [objectInput(podCertificateRequests, (request) => [keyOf(request)])],
    outputs: { [resource]: ['delete'] },
    view: (key, { cache }) => cache.get(podCertificateRequests, key),
    reconcile,
  };
}

function reconcile({ metadata }: PodCertificateRequest, now: number): Plan {
  const { namespace, name, uid, creationTimestamp, deletionTimestamp } = metadata;
  if (deletionTimestamp !== undefined) return {};
  const leftMs = Date.parse(creationTimestamp ?? '') + maxAgeMs - now;
  return leftMs > 0 ? { requeueAfterMs: leftMs } : { delete: [{ resource, namespace, name, uid }] };
}
