import {
  fieldDuplicate,
  fieldInvalid,
  fieldRequired,
  fieldTooMany,
  isDns1123Subdomain,
  isLabelValue,
  isPortNumber,
} from '@wherry/apimachinery';
import { parseIp } from '@wherry/basics/ip';
import type { EndpointAddress, EndpointPort, Endpoints, EndpointSubset } from '../../types/core/service.ts';
import type { Endpoint, EndpointSlice, ForZone } from '../../types/discovery.ts';
import { isIp, validateNonSpecialIp } from '../ip.ts';
import { validateImmutable, validateLabels } from '../metadata.ts';
import {
  invalidWithMessages,
  transportProtocols,
  validateDns1123Label,
  validateDns1123Subdomain,
  validateOptionalEnum,
  validateQualifiedName,
  validateRequiredEnum,
  type FieldErrors,
} from '../rules.ts';

const maxEndpoints = 1000;
const maxAddresses = 100;
const maxPorts = 20000;
const maxTopologyLabels = 16;
const maxHints = 8;

export function* validateEndpoints(object: Endpoints): FieldErrors {
  for (const [index, subset] of (object.subsets ?? []).entries())
    yield* validateEndpointSubset(subset, `subsets[${index}]`);
}

function* validateEndpointSubset(subset: EndpointSubset, field: string): FieldErrors {
  const { addresses = [], notReadyAddresses = [], ports = [] } = subset;
  if (addresses.length === 0 && notReadyAddresses.length === 0) {
    yield fieldRequired(field, 'must specify `addresses` or `notReadyAddresses`');
  }
  for (const [index, address] of addresses.entries())
    yield* validateEndpointAddress(address, `${field}.addresses[${index}]`);
  for (const [index, address] of notReadyAddresses.entries()) {
    yield* validateEndpointAddress(address, `${field}.notReadyAddresses[${index}]`);
  }
  for (const [index, port] of ports.entries())
    yield* validateEndpointPort(port, ports.length > 1, `${field}.ports[${index}]`);
}

function* validateEndpointAddress(address: EndpointAddress, field: string): FieldErrors {
  yield* validateNonSpecialIp(address.ip, `${field}.ip`);
  if (address.hostname) yield* validateDns1123Label(address.hostname, `${field}.hostname`);
  if (address.nodeName !== undefined) yield* validateDns1123Subdomain(address.nodeName, `${field}.nodeName`);
}

function* validateEndpointPort(port: EndpointPort, needsName: boolean, field: string): FieldErrors {
  if (needsName && !port.name) yield fieldRequired(`${field}.name`);
  else if (port.name) yield* validateDns1123Label(port.name, `${field}.name`);
  yield* invalidWithMessages(isPortNumber(port.port), port.port, `${field}.port`);
  yield* validateRequiredEnum(port.protocol, transportProtocols, `${field}.protocol`);
  if (port.appProtocol !== undefined) yield* validateQualifiedName(port.appProtocol, `${field}.appProtocol`);
}

export function* validateEndpointSlice(slice: EndpointSlice): FieldErrors {
  yield* validateRequiredEnum(slice.addressType, ['FQDN', 'IPv4', 'IPv6'], 'addressType');
  const list = slice.endpoints ?? [];
  if (list.length > maxEndpoints) yield fieldTooMany('endpoints', list.length, maxEndpoints);
  for (const [index, endpoint] of list.entries()) {
    yield* validateSliceEndpoint(endpoint, slice.addressType, `endpoints[${index}]`);
  }
  yield* validateSlicePorts(slice);
}

export function* validateEndpointSliceUpdate(slice: EndpointSlice, old: EndpointSlice): FieldErrors {
  yield* validateEndpointSlice(slice);
  yield* validateImmutable(slice.addressType, old.addressType, 'addressType');
}

function* validateSliceEndpoint(endpoint: Endpoint, addressType: string, field: string): FieldErrors {
  const { addresses } = endpoint;
  if (addresses.length === 0) yield fieldRequired(`${field}.addresses`, 'must contain at least 1 address');
  if (addresses.length > maxAddresses) yield fieldTooMany(`${field}.addresses`, addresses.length, maxAddresses);
  for (const [index, address] of addresses.entries()) {
    yield* validateSliceAddress(address, addressType, `${field}.addresses[${index}]`);
  }
  if (endpoint.hostname !== undefined) yield* validateDns1123Label(endpoint.hostname, `${field}.hostname`);
  if (endpoint.nodeName !== undefined) yield* validateDns1123Subdomain(endpoint.nodeName, `${field}.nodeName`);
  const labels = Object.keys(endpoint.deprecatedTopology ?? {}).length;
  if (labels > maxTopologyLabels) yield fieldTooMany(`${field}.deprecatedTopology`, labels, maxTopologyLabels);
  yield* validateLabels(endpoint.deprecatedTopology, `${field}.deprecatedTopology`);
  yield* validateHints(endpoint.hints?.forZones ?? [], isLabelValue, `${field}.hints.forZones`);
  yield* validateHints(endpoint.hints?.forNodes ?? [], isDns1123Subdomain, `${field}.hints.forNodes`);
}

function* validateHints(hints: readonly ForZone[], check: (name: string) => string[], field: string): FieldErrors {
  if (hints.length > maxHints) {
    yield fieldTooMany(field, hints.length, maxHints);
    return;
  }
  const names = new Set<string>();
  for (const [index, { name }] of hints.entries()) {
    if (names.has(name)) yield fieldDuplicate(`${field}[${index}].name`, name);
    names.add(name);
    yield* invalidWithMessages(check(name), name, `${field}[${index}].name`);
  }
}

function* validateSliceAddress(address: string, addressType: string, field: string): FieldErrors {
  if (addressType === 'FQDN') {
    yield* validateDns1123Subdomain(address, field);
    if (!address.includes('.'))
      yield fieldInvalid(field, address, 'should be a domain with at least two segments separated by dots');
    return;
  }
  const matches = !['IPv4', 'IPv6'].includes(addressType) || addressType === `IPv${parseIp(address)?.family}`;
  if (!matches) yield fieldInvalid(field, address, `must be a valid ${addressType} address`);
  else if (isIp(address)) yield* validateNonSpecialIp(address, field);
}

function* validateSlicePorts(slice: EndpointSlice): FieldErrors {
  const ports = slice.ports ?? [];
  if (ports.length > maxPorts) yield fieldTooMany('ports', ports.length, maxPorts);
  const names = new Set<string>();
  for (const [index, port] of ports.entries()) {
    const field = `ports[${index}]`;
    const name = port.name ?? '';
    if (name !== '') yield* validateDns1123Label(name, `${field}.name`);
    if (names.has(name)) yield fieldDuplicate(`${field}.name`, name);
    names.add(name);
    yield* validateOptionalEnum(port.protocol, transportProtocols, `${field}.protocol`);
    if (port.appProtocol !== undefined) yield* validateQualifiedName(port.appProtocol, `${field}.appProtocol`);
  }
}
