import { int32, microTime, object, objectFields, pointer, stored, string, type Static } from '@wherry/apimachinery';

export const LeaseSpec = object('io.k8s.api.coordination.v1.LeaseSpec', {
  acquireTime: pointer(3, microTime, 'Time at which the current holder acquired the Lease.'),
  holderIdentity: pointer(1, string, 'Identity of the current holder.'),
  leaseDurationSeconds: pointer(2, int32, 'Time in seconds after the last renewal for which the Lease is valid.'),
  leaseTransitions: pointer(5, int32, 'Number of times that the holder has changed.'),
  preferredHolder: pointer(7, string, 'Identity of the candidate that should acquire the Lease next.'),
  renewTime: pointer(4, microTime, 'Time at which the current holder last renewed the Lease.'),
  strategy: pointer(6, string, 'Strategy for selecting the holder.'),
});
export type LeaseSpec = Static<typeof LeaseSpec>;

export const Lease = object(
  'io.k8s.api.coordination.v1.Lease',
  {
    ...objectFields,
    spec: stored(2, LeaseSpec, 'Current holder and validity of the Lease.'),
  },
  { doc: 'A lock that its holder must renew. Used for leader election and for heartbeats of nodes.' },
);
export type Lease = Static<typeof Lease>;
