import { joinHostPort } from '@wherry/basics';
import { cacheByObject, endpointText, type ServiceModel, type ServicePort } from '@wherry/service-rules';

/** A virtual server at the cluster IP of a Service. All traffic of a port with one traffic policy passes it. */
export interface VirtualServer {
  readonly servicePort: ServicePort;
  /** Whether the server has only the endpoints on this node. */
  readonly isLocal: boolean;
  readonly port: number;
  /** The cluster IP and the port. */
  readonly address: string;
  /** As address:port. */
  readonly endpoints: readonly string[];
}

/**
 * Returns one server for each port of the Service, for its internal traffic policy. Traffic from outside needs a second
 * server if either policy is Local. That one is at the number of the NodePort, or at another unused port. A server
 * exists even without endpoints, so that its open connections can end.
 */
export const virtualServersOf = cacheByObject(({ ports }: ServiceModel): VirtualServer[] => {
  const used = new Set(ports.map(({ port }) => port));
  const unusedPort = (wanted = 65_535): number => {
    let port = wanted;
    while (used.has(port)) port = port === 1 ? 65_535 : port - 1;
    used.add(port);
    return port;
  };
  return ports.flatMap((one) => {
    const first = server(one, one.internalLocal, one.port);
    const needsSecond = hasExternalEntrance(one) && (one.internalLocal || one.externalLocal) && used.size < 65_535;
    return needsSecond ? [first, server(one, !one.internalLocal, unusedPort(one.nodePort))] : [first];
  });
});

function server(servicePort: ServicePort, isLocal: boolean, port: number): VirtualServer {
  const endpoints = (isLocal ? servicePort.localEndpoints : servicePort.clusterEndpoints).map(endpointText);
  return { servicePort, isLocal, port, address: joinHostPort(servicePort.clusterIP, port), endpoints };
}

function hasExternalEntrance({ nodePort, externalIPs, balancerIPs, ownIPs }: ServicePort): boolean {
  return nodePort !== undefined || externalIPs.length + balancerIPs.length + ownIPs.length > 0;
}
