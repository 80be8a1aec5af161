import type { Node } from '../../types/core/node.ts';
import type { Service } from '../../types/core/service.ts';

/**
 * Names that the cloud-controller-manager and kube-proxy share. The cloud-controller-manager assigns addresses to
 * Services of type LoadBalancer, and kube-proxy makes these addresses work on the nodes.
 */
export const loadBalancer = {
  /** The spec.loadBalancerClass of Services that get addresses. Services without a class get addresses too. */
  className: 'wherry.io/load-balancer',
  /** Upstream's finalizer, which keeps a deleted Service until its load balancer is removed. */
  finalizer: 'service.kubernetes.io/load-balancer-cleanup',
  /**
   * Annotation of a Service with the source of its addresses: `nodes` (addresses of nodes) or `pool` (the address
   * pool).
   */
  sourceAnnotation: 'wherry.io/load-balancer-addresses',
  /**
   * Namespace of the Leases for the address pool. Each address has a Lease, whose holder is the node that announces the
   * address.
   */
  leaseNamespace: 'load-balancer-leases',
  /** Namespace of the Lease for the announced address of the API. It does not belong to an add-on. */
  apiLeaseNamespace: 'api-endpoint-lease',
  /** The readiness check that fails while an apiserver waits for kube-proxy to hand that address over. */
  apiHandOverCheck: 'address-hand-over',
  /** Annotation of the Nodes of control planes with that address, which the pool does not give out. */
  apiAddressAnnotation: 'wherry.io/api-address',
  /**
   * Path on kube-proxy's health port. The request lists ports, and the response contains those that processes on the
   * host use.
   */
  hostPortsPath: '/host-ports',
} as const;

/**
 * Taint that a kubelet with --cloud-provider=external sets on its new node. No pods are scheduled to the node until the
 * data of its machine is known.
 */
export const uninitializedTaint = 'node.cloudprovider.kubernetes.io/uninitialized';

export type LoadBalancerSource = 'nodes' | 'pool';

/** Returns the source of the Service's addresses, or undefined if another load balancer serves the Service. */
export function loadBalancerSource(service: Service): LoadBalancerSource | undefined {
  // The annotation may be left from a time when the Service had no class.
  if (service.spec.type !== 'LoadBalancer' || !isOwnLoadBalancerClass(service)) return undefined;
  const source = service.metadata.annotations?.[loadBalancer.sourceAnnotation];
  return source === 'nodes' || source === 'pool' ? source : undefined;
}

/** Whether the loadBalancerClass of the Service belongs to Wherry's cloud-controller-manager. */
export function isOwnLoadBalancerClass({ spec }: Service): boolean {
  return spec.loadBalancerClass === undefined || spec.loadBalancerClass === loadBalancer.className;
}

/** Whether the node is new and still waits for the data of its machine. */
export function isUninitialized({ spec }: Node): boolean {
  return (spec?.taints ?? []).some(({ key }) => key === uninitializedTaint);
}
