import { isPodTerminal, type Pod, type Service, type EndpointPort } from '@wherry/api';

/** Whether a pod can be an endpoint: it has an address and has not ended. */
export function canBeEndpoint(pod: Pod, terminatingToo: boolean): boolean {
  if (isPodTerminal(pod) || (pod.status?.podIP ?? '') === '') return false;
  return terminatingToo || pod.metadata.deletionTimestamp === undefined;
}

/** Pods that serve the ports of a Service at the same numbers. */
export interface PodsWithPorts {
  readonly pods: readonly Pod[];
  /** The ports of the Service with their numbers on the pods. A targetPort that the pods do not have is left out. */
  readonly ports: readonly EndpointPort[];
}

/** Groups pods by their named ports, so that the ports of a Service are resolved once for each group, not for each pod. */
export function groupByTargetPorts({ spec: { ports = [] } }: Service, pods: readonly Pod[]): PodsWithPorts[] {
  const wanted = new Set(ports.map(({ targetPort }) => targetPort));
  const named = (pod: Pod): Map<string, number> => namedPortsOf(pod, wanted);
  return [...Map.groupBy(pods, (pod) => JSON.stringify([...named(pod)])).values()].map((group) => {
    const numbers = named(group[0] as Pod);
    const found = ports.flatMap(({ name, port, targetPort = 0, protocol = 'TCP', appProtocol }) => {
      const number = typeof targetPort === 'number' ? targetPort || port : numbers.get(`${protocol}/${targetPort}`);
      return number === undefined ? [] : [{ name, port: number, protocol, appProtocol }];
    });
    return { pods: group, ports: found };
  });
}

/** Returns the numbers of the wanted ports of a pod, by keys such as `TCP/http`. */
function namedPortsOf({ spec }: Pod, wanted: ReadonlySet<unknown>): Map<string, number> {
  const sidecars = spec.initContainers?.filter((container) => container.restartPolicy === 'Always') ?? [];
  const numbers = new Map<string, number>();
  for (const container of [...spec.containers, ...sidecars]) {
    for (const { name, protocol = 'TCP', containerPort } of container.ports ?? []) {
      const key = `${protocol}/${name}`;
      if (name !== undefined && wanted.has(name) && !numbers.has(key)) numbers.set(key, containerPort);
    }
  }
  return numbers;
}

/**
 * Returns the hostname with which a pod gets a DNS name. Returns undefined if the subdomain of the pod is not the
 * Service.
 */
export function endpointHostname(pod: Pod, service: Service): string | undefined {
  const { hostname, subdomain } = pod.spec;
  const named = hostname !== undefined && hostname !== '' && subdomain === service.metadata.name;
  return named && pod.metadata.namespace === service.metadata.namespace ? hostname : undefined;
}

/** Whether a Service has endpoints at all. Without ports, only a headless one has. */
export function needsEndpoints(service: Service): boolean {
  return (service.spec.ports ?? []).length > 0 || isHeadless(service);
}

export function isHeadless(service: Service): boolean {
  return service.spec.clusterIP === 'None';
}

/** Whether a Service has a selector. Without one, users manage its endpoints themselves. */
export function hasSelector(service: Service): boolean {
  return service.spec.selector !== undefined && service.spec.type !== 'ExternalName';
}
