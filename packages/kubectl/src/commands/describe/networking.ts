import type { Endpoints, EndpointSlice, Ingress, IPAddress, Service, ServiceCIDR } from '@wherry/api';
import { joinHostPort } from '@wherry/basics';
import type { Unstructured } from '../../resources/unstructured.ts';
import {
  writeAnnotations,
  formatSelector,
  writeLabels,
  writeMetadata,
  writeTimedConditions,
  type DescriptionWriter,
} from './description-writer.ts';

export function describeService(
  writer: DescriptionWriter,
  object: Unstructured,
  slices: readonly EndpointSlice[],
): void {
  const service = object as unknown as Service;
  const { spec } = service;
  writeMetadata(writer, object);
  writer.line(0, `Selector:\t${formatSelector(spec.selector)}`);
  writer.line(0, `Type:\t${spec.type ?? ''}`);
  if (spec.ipFamilyPolicy) writer.line(0, `IP Family Policy:\t${spec.ipFamilyPolicy}`);
  writer.line(0, `IP Families:\t${spec.ipFamilies?.join(',') || '<none>'}`);
  writer.line(0, `IP:\t${spec.clusterIP ?? ''}`);
  writer.line(0, `IPs:\t${spec.clusterIPs?.join(',') || '<none>'}`);
  if (spec.externalIPs?.length) writer.line(0, `External IPs:\t${spec.externalIPs.join(',')}`);
  if (spec.loadBalancerIP) writer.line(0, `Desired LoadBalancer IP:\t${spec.loadBalancerIP}`);
  if (spec.externalName) writer.line(0, `External Name:\t${spec.externalName}`);
  const ingress = (service.status?.loadBalancer?.ingress ?? []).map(({ ip, ipMode, hostname }) =>
    ipMode ? `${ip} (${ipMode})` : ip || hostname,
  );
  if (ingress.length > 0) writer.line(0, `LoadBalancer Ingress:\t${ingress.join(', ')}`);
  for (const port of spec.ports ?? []) {
    const name = port.name || '<unset>';
    const protocol = port.protocol ?? 'TCP';
    writer.line(0, `Port:\t${name}\t${port.port}/${protocol}`);
    writer.line(0, `TargetPort:\t${port.targetPort ?? ''}/${protocol}`);
    if (port.appProtocol) writer.line(0, `AppProtocol:\t${port.appProtocol}`);
    if (port.nodePort) writer.line(0, `NodePort:\t${name}\t${port.nodePort}/${protocol}`);
    writer.line(0, `Endpoints:\t${formatEndpoints(slices, port.name ?? '')}`);
  }
  writer.line(0, `Session Affinity:\t${spec.sessionAffinity ?? ''}`);
  if (spec.externalTrafficPolicy) writer.line(0, `External Traffic Policy:\t${spec.externalTrafficPolicy}`);
  if (spec.internalTrafficPolicy) writer.line(0, `Internal Traffic Policy:\t${spec.internalTrafficPolicy}`);
  if (spec.healthCheckNodePort) writer.line(0, `HealthCheck NodePort:\t${spec.healthCheckNodePort}`);
  if (spec.loadBalancerSourceRanges?.length) {
    writer.line(0, `LoadBalancer Source Ranges:\t${spec.loadBalancerSourceRanges.join(',')}`);
  }
  if (spec.trafficDistribution) writer.line(0, `Traffic Distribution:\t${spec.trafficDistribution}`);
}

export function describeServiceCidr(writer: DescriptionWriter, object: Unstructured): void {
  const { spec, status } = object as unknown as ServiceCIDR;
  writeMetadata(writer, object);
  writer.line(0, `CIDRs:\t${spec?.cidrs?.join(', ') ?? ''}`);
  if (status?.conditions?.length) writer.line(0, 'Status:');
  writeTimedConditions(writer, status?.conditions);
}

export function describeIpAddress(writer: DescriptionWriter, object: Unstructured): void {
  const parent = (object as unknown as IPAddress).spec?.parentRef;
  writeMetadata(writer, object);
  if (!parent) return;
  writer.line(0, 'Parent Reference:');
  writer.line(1, `Group:\t${parent.group ?? ''}`);
  writer.line(1, `Resource:\t${parent.resource}`);
  writer.line(1, `Namespace:\t${parent.namespace ?? ''}`);
  writer.line(1, `Name:\t${parent.name}`);
}

const maxEndpointsShown = 3;

/** Returns the ready addresses for a port of a Service. Only the first three are listed. */
export function formatEndpoints(slices: readonly EndpointSlice[], portName: string): string {
  if (slices.length === 0) return '<none>';
  const all: string[] = [];
  for (const slice of slices) {
    const port = slice.ports?.find(({ name = '' }) => name === portName);
    if (slice.ports?.length && !port) continue;
    for (const { conditions, addresses } of slice.endpoints ?? []) {
      const [address = ''] = addresses;
      if (conditions?.ready !== false) all.push(port ? joinHostPort(address, port.port ?? 0) : address);
    }
  }
  const shown = all.slice(0, maxEndpointsShown).join(',');
  return all.length > maxEndpointsShown ? `${shown} + ${all.length - maxEndpointsShown} more...` : shown;
}

export function describeEndpoints(writer: DescriptionWriter, object: Unstructured): void {
  const endpoints = object as unknown as Endpoints;
  writeMetadata(writer, object);
  writer.line(0, 'Subsets:');
  for (const { addresses, notReadyAddresses, ports } of endpoints.subsets ?? []) {
    writer.line(1, `Addresses:\t${addresses?.map((a) => a.ip).join(',') || '<none>'}`);
    writer.line(1, `NotReadyAddresses:\t${notReadyAddresses?.map((a) => a.ip).join(',') || '<none>'}`);
    if (ports?.length) {
      writer.line(1, 'Ports:');
      writer.line(2, 'Name\tPort\tProtocol');
      writer.line(2, '----\t----\t--------');
      for (const port of ports) writer.line(2, `${port.name || '<unset>'}\t${port.port}\t${port.protocol ?? 'TCP'}`);
    }
    writer.add('\n');
  }
}

export function describeEndpointSlice(writer: DescriptionWriter, object: Unstructured): void {
  const slice = object as unknown as EndpointSlice;
  writeMetadata(writer, object);
  writer.line(0, `AddressType:\t${slice.addressType}`);
  if (slice.ports?.length) {
    writer.line(0, 'Ports:');
    writer.line(1, 'Name\tPort\tProtocol');
    writer.line(1, '----\t----\t--------');
    for (const port of slice.ports) {
      writer.line(1, `${port.name || '<unset>'}\t${port.port ?? '<unset>'}\t${port.protocol ?? 'TCP'}`);
    }
  } else {
    writer.line(0, 'Ports: <unset>');
  }
  if (!slice.endpoints?.length) {
    writer.line(0, 'Endpoints: <none>');
    return;
  }
  writer.line(0, 'Endpoints:');
  for (const endpoint of slice.endpoints) {
    writer.line(1, `- Addresses:\t${endpoint.addresses.join(', ') || '<none>'}`);
    writer.line(2, 'Conditions:');
    writer.line(3, `Ready:\t${endpoint.conditions?.ready ?? '<unset>'}`);
    writer.line(2, `Hostname:\t${endpoint.hostname ?? '<unset>'}`);
    if (endpoint.targetRef)
      writer.line(2, `TargetRef:\t${endpoint.targetRef.kind ?? ''}/${endpoint.targetRef.name ?? ''}`);
    writer.line(2, `NodeName:\t${endpoint.nodeName ?? '<unset>'}`);
    writer.line(2, `Zone:\t${endpoint.zone ?? '<unset>'}`);
  }
}

type Spec = NonNullable<Ingress['spec']>;
type Backend = NonNullable<Spec['defaultBackend']>;

export function describeIngress(
  writer: DescriptionWriter,
  object: Unstructured,
  services: readonly Service[],
  slices: readonly EndpointSlice[],
): void {
  const { metadata, spec, status } = object as unknown as Ingress;
  writer.line(0, `Name:\t${metadata.name}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writer.line(0, `Namespace:\t${metadata.namespace ?? ''}`);
  const addresses = (status?.loadBalancer?.ingress ?? []).map(({ ip, hostname }) => ip || (hostname ?? ''));
  writer.line(0, `Address:\t${[...new Set(addresses)].sort().join(',')}`);
  writer.line(0, `Ingress Class:\t${spec?.ingressClassName ?? '<none>'}`);
  const described = (backend: Backend): string => describeBackend(backend, services, slices);
  writer.line(0, `Default backend:\t${spec?.defaultBackend ? described(spec.defaultBackend) : '<default>'}`);
  if (spec?.tls?.length) {
    writer.line(0, 'TLS:');
    for (const { hosts = [], secretName } of spec.tls) {
      const action = secretName ? `${secretName} terminates` : 'SNI routes';
      writer.line(1, `${action} ${hosts.join(',')}`);
    }
  }
  writer.line(0, 'Rules:');
  writer.line(1, 'Host\tPath\tBackends');
  writer.line(1, '----\t----\t--------');
  const rules = (spec?.rules ?? []).filter(({ http }) => http);
  for (const { host, http } of rules) {
    writer.line(1, `${host || '*'}\t`);
    for (const { path = '', backend } of http?.paths ?? []) writer.line(1, `  \t${path} \t${described(backend)}`);
  }
  if (rules.length === 0)
    writer.line(1, `*\t*\t${spec?.defaultBackend ? described(spec.defaultBackend) : '<default>'}`);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
}

function describeBackend(
  { service, resource }: Backend,
  services: readonly Service[],
  slices: readonly EndpointSlice[],
): string {
  if (!service) {
    return `APIGroup: ${resource?.apiGroup ?? '<none>'}, Kind: ${resource?.kind ?? ''}, Name: ${resource?.name ?? ''}`;
  }
  const { name, port } = service;
  const portName = port?.name || String(port?.number ?? '');
  const found = services.find((s) => s.metadata.name === name);
  if (!found) return `${name}:${portName} (<error: services ${JSON.stringify(name)} not found>)`;
  const known = found.spec?.ports?.find((p) => p.name === portName || String(p.port) === portName);
  const own = slices.filter((slice) => slice.metadata.labels?.['kubernetes.io/service-name'] === name);
  return `${name}:${portName} (${formatEndpoints(own, known?.name ?? '')})`;
}
