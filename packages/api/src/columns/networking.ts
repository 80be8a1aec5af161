import { formatLabels, formatLabelSelector } from '@wherry/apimachinery';
import { joinHostPort } from '@wherry/basics/ip';
import type { Column } from '../resource.ts';
import type { Endpoints, EndpointSubset, Service } from '../types/core/service.ts';
import type { EndpointSlice } from '../types/discovery.ts';
import type { Ingress, IngressClass, IPAddress, NetworkPolicy, ServiceCIDR } from '../types/networking.ts';
import { ageColumn, column, nameColumn, wideColumn } from './column.ts';

export const serviceColumns: readonly Column<Service>[] = [
  nameColumn,
  column(
    'Type',
    'Type of the Service: ClusterIP, NodePort, LoadBalancer or ExternalName.',
    (service) => service.spec.type ?? '',
  ),
  column(
    'Cluster-IP',
    'IP address in the cluster.',
    (service) => service.spec.clusterIPs?.[0] || service.spec.clusterIP || '<none>',
  ),
  column('External-IP', 'External IP addresses.', formatExternalIps),
  column('Port(s)', 'Ports, with their node ports.', formatServicePorts),
  ageColumn,
  wideColumn('Selector', 'Labels of the selected pods.', (service) => formatLabels(service.spec.selector)),
];

function formatExternalIps(service: Service): string {
  const external = service.spec.externalIPs ?? [];
  switch (service.spec.type) {
    case 'LoadBalancer': {
      const all = [...loadBalancerAddresses(service), ...external];
      return all.length > 0 ? all.join(',') : '<pending>';
    }
    case 'ExternalName':
      return service.spec.externalName ?? '';
    case 'ClusterIP':
    case 'NodePort':
      return external.length > 0 ? external.join(',') : '<none>';
    default:
      return '<unknown>';
  }
}

function loadBalancerAddresses(service: Service): string[] {
  const ingress = service.status?.loadBalancer?.ingress ?? [];
  const texts = ingress.map((item) => item.ip || item.hostname || '').filter((text) => text !== '');
  return [...new Set(texts)].toSorted();
}

function formatServicePorts(service: Service): string {
  const texts = (service.spec.ports ?? []).map(({ port, nodePort, protocol }) =>
    nodePort === undefined || nodePort === 0 ? `${port}/${protocol}` : `${port}:${nodePort}/${protocol}`,
  );
  return texts.length === 0 ? '<none>' : texts.join(',');
}

/** Maximum number of endpoints in a table cell. The others are counted, as in `+ 2 more...`. */
const maxShownEndpoints = 3;

export const endpointsColumns: readonly Column<Endpoints>[] = [
  nameColumn,
  column('Endpoints', 'Ready addresses with their ports.', (object) => formatEndpoints(object.subsets ?? [])),
  ageColumn,
];

export const endpointSliceColumns: readonly Column<EndpointSlice>[] = [
  nameColumn,
  column('AddressType', 'Type of the addresses: IPv4, IPv6 or FQDN.', (slice) => slice.addressType),
  column('Ports', 'Ports of the endpoints.', formatSlicePorts),
  column('Endpoints', 'Addresses of all endpoints.', formatSliceEndpoints),
  ageColumn,
];

/** Formats endpoints for a table cell, such as `10.0.0.1:80,10.0.0.2:80 + 2 more...`. */
function formatEndpoints(subsets: readonly EndpointSubset[]): string {
  if (subsets.length === 0) return '<none>';
  const all: string[] = [];
  let count = 0;
  const addEndpoint = (text: string): void => {
    if (all.length < maxShownEndpoints) all.push(text);
    count++;
  };
  for (const { addresses = [], ports = [] } of subsets) {
    if (ports.length === 0) for (const address of addresses) addEndpoint(address.ip);
    for (const port of ports) for (const address of addresses) addEndpoint(joinHostPort(address.ip, port.port));
  }
  return joinWithRemainder(all, count);
}

function formatSlicePorts(slice: EndpointSlice): string {
  const texts = (slice.ports ?? []).map((port) => (port.port === undefined ? (port.name ?? '*') : `${port.port}`));
  return joinWithRemainder(texts.slice(0, maxShownEndpoints), texts.length) || '<unset>';
}

function formatSliceEndpoints(slice: EndpointSlice): string {
  const addresses = (slice.endpoints ?? []).flatMap((endpoint) => endpoint.addresses);
  return joinWithRemainder(addresses.slice(0, maxShownEndpoints), addresses.length) || '<unset>';
}

function joinWithRemainder(texts: readonly string[], count: number): string {
  const text = texts.join(',');
  return count > maxShownEndpoints ? `${text} + ${count - maxShownEndpoints} more...` : text;
}

const maxShownHosts = 3;

export const ingressColumns: readonly Column<Ingress>[] = [
  nameColumn,
  column('Class', 'Name of the IngressClass.', ({ spec }) => spec?.ingressClassName ?? '<none>'),
  column('Hosts', 'Hosts of the rules.', formatIngressHosts),
  column('Address', 'Addresses of the load balancer.', formatIngressAddress),
  column('Ports', 'Ports of the Ingress.', ({ spec }) => ((spec?.tls ?? []).length > 0 ? '80, 443' : '80')),
  ageColumn,
];

function formatIngressHosts({ spec }: Ingress): string {
  const rules = spec?.rules ?? [];
  const named = rules.map((rule) => rule.host ?? '').filter((host) => host !== '');
  const hosts = named.slice(0, maxShownHosts);
  if (hosts.length === 0) return '*';
  const last = rules.findIndex((rule) => rule.host === hosts.at(-1));
  const more = hosts.length === maxShownHosts && rules.length > last + 1;
  return more ? `${hosts.join(',')} + ${rules.length - maxShownHosts} more...` : hosts.join(',');
}

function formatIngressAddress({ status }: Ingress): string {
  const texts = (status?.loadBalancer?.ingress ?? []).map((item) => item.ip || item.hostname || '');
  return [...new Set(texts.filter((text) => text !== ''))].toSorted().join(',');
}

export const ingressClassColumns: readonly Column<IngressClass>[] = [
  nameColumn,
  column('Controller', 'Name of the ingress controller.', ({ spec }) => spec?.controller ?? ''),
  column('Parameters', 'Object with parameters for the controller.', ({ spec }) => {
    const parameters = spec?.parameters;
    if (parameters === undefined) return '<none>';
    const group = parameters.apiGroup === undefined ? '' : `.${parameters.apiGroup}`;
    return `${parameters.kind}${group}/${parameters.name}`;
  }),
  ageColumn,
];

export const networkPolicyColumns: readonly Column<NetworkPolicy>[] = [
  nameColumn,
  column('Pod-Selector', 'Labels of the selected pods.', ({ spec }) => formatLabelSelector(spec?.podSelector)),
  ageColumn,
];

export const ipAddressColumns: readonly Column<IPAddress>[] = [
  nameColumn,
  column('ParentRef', 'Object that uses the address.', ({ spec }) => {
    const { group = '', resource, namespace = '', name } = spec.parentRef;
    const kind = (group === '' ? resource : `${resource}.${group}`).toLowerCase();
    return [kind, ...(namespace === '' ? [] : [namespace]), name].join('/');
  }),
  ageColumn,
];

export const serviceCidrColumns: readonly Column<ServiceCIDR>[] = [
  nameColumn,
  column('CIDRs', 'Ranges for the cluster IPs of Services.', ({ spec }) => (spec?.cidrs ?? []).join(',')),
  ageColumn,
];
