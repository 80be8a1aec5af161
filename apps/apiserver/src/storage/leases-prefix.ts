/** The prefix of the keys of Leases. An idle cluster writes no other objects. */
export const leasesPrefix = '/registry/leases.coordination.k8s.io/';
