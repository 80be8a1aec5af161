import { isOwnLoadBalancerClass, type Service } from '@wherry/api';

/** Whether a Service has changed in its spec, its annotations, or because it is being deleted. */
export function hasServiceChanged(old: Service, service: Service): boolean {
  const relevant = ({ metadata, spec }: Service): string =>
    JSON.stringify([spec, metadata.annotations, metadata.deletionTimestamp]);
  return relevant(old) !== relevant(service);
}

/** Whether this controller manager must provide a load balancer for the Service. */
export function needsLoadBalancer(service: Service): boolean {
  return (
    service.spec.type === 'LoadBalancer' &&
    service.metadata.deletionTimestamp === undefined &&
    isOwnLoadBalancerClass(service)
  );
}
