import {
  endpointSliceColumns,
  ingressClassColumns,
  ingressColumns,
  ipAddressColumns,
  networkPolicyColumns,
  serviceCidrColumns,
} from '../columns/networking.ts';
import { EndpointSlice } from '../types/discovery.ts';
import { Ingress, IngressClass, IPAddress, NetworkPolicy, ServiceCIDR } from '../types/networking.ts';
import { defineResource } from './defaults.ts';
import type { Resource } from '../resource.ts';

export const ingresses: Resource<Ingress> = defineResource<Ingress>({
  group: 'networking.k8s.io',
  kind: 'Ingress',
  plural: 'ingresses',
  shortNames: ['ing'],
  schema: Ingress,
  subresources: ['status'],
  columns: ingressColumns,
});

export const ingressClasses: Resource<IngressClass> = defineResource<IngressClass>({
  group: 'networking.k8s.io',
  kind: 'IngressClass',
  plural: 'ingressclasses',
  namespaced: false,
  schema: IngressClass,
  columns: ingressClassColumns,
});

export const networkPolicies: Resource<NetworkPolicy> = defineResource<NetworkPolicy>({
  group: 'networking.k8s.io',
  kind: 'NetworkPolicy',
  plural: 'networkpolicies',
  shortNames: ['netpol'],
  schema: NetworkPolicy,
  columns: networkPolicyColumns,
});

export const ipAddresses: Resource<IPAddress> = defineResource<IPAddress>({
  group: 'networking.k8s.io',
  kind: 'IPAddress',
  plural: 'ipaddresses',
  shortNames: ['ip'],
  namespaced: false,
  schema: IPAddress,
  columns: ipAddressColumns,
});

export const serviceCidrs: Resource<ServiceCIDR> = defineResource<ServiceCIDR>({
  group: 'networking.k8s.io',
  kind: 'ServiceCIDR',
  plural: 'servicecidrs',
  namespaced: false,
  schema: ServiceCIDR,
  subresources: ['status'],
  columns: serviceCidrColumns,
});

export const endpointSlices: Resource<EndpointSlice> = defineResource<EndpointSlice>({
  group: 'discovery.k8s.io',
  kind: 'EndpointSlice',
  plural: 'endpointslices',
  schema: EndpointSlice,
  columns: endpointSliceColumns,
});
