import type { Service } from '@wherry/api';
import { familyOf } from '@wherry/basics';
import { addressIn } from '@wherry/service-rules';

/** Removes an address from a Service. Everybody who may write a Service could otherwise take the traffic of the API. */
export function withoutAddress(service: Service, address: string): Service {
  const isOther = (ip: string | undefined): boolean => addressIn(familyOf(address), ip) !== address;
  const { spec, status } = service;
  const ingress = status?.loadBalancer?.ingress?.filter(({ ip }) => isOther(ip));
  return {
    ...service,
    spec: { ...spec, externalIPs: spec.externalIPs?.filter(isOther) },
    status: { ...status, loadBalancer: { ingress } },
  };
}
