import { addressIn, clusterIPOf, familyName, type ProxyConfig, type ServiceView } from '@wherry/service-rules';

/** The health check of one Service on this node. Load balancers use it to decide whether to send traffic here. */
export interface HealthCheck {
  readonly namespace: string;
  readonly name: string;
  readonly port: number;
  /** Ready endpoints of the Service on this node. */
  readonly localEndpoints: number;
}

/** Returns the health checks, sorted by port. Only load balancers with externalTrafficPolicy Local need them. */
export function healthChecks(
  views: readonly ServiceView[],
  { nodeName, family }: Pick<ProxyConfig, 'nodeName' | 'family'>,
): HealthCheck[] {
  return views
    .flatMap(({ service, slices }) => {
      const { type, externalTrafficPolicy, healthCheckNodePort } = service.spec ?? {};
      if (type !== 'LoadBalancer' || externalTrafficPolicy !== 'Local' || !healthCheckNodePort) return [];
      if (clusterIPOf(service, family) === undefined) return [];
      const local = slices
        .filter(({ addressType }) => addressType === familyName(family))
        .flatMap(({ endpoints }) => endpoints ?? [])
        .filter((endpoint) => endpoint.nodeName === nodeName && (endpoint.conditions?.ready ?? true))
        .flatMap(({ addresses }) => addressIn(family, addresses[0]) ?? []);
      const { namespace = '', name } = service.metadata;
      return [{ namespace, name, port: healthCheckNodePort, localEndpoints: new Set(local).size }];
    })
    .toSorted((a, b) => a.port - b.port);
}
