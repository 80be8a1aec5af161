import {
  fieldDuplicate,
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  isPortNumber,
} from '@wherry/apimachinery';
import type { Service, ServicePort, ServiceSpec } from '../../types/core/service.ts';
import { hasOneOfEachFamily, isIp, validateCidr, validateIp, validateNonSpecialIp } from '../ip.ts';
import { validateLabels } from '../metadata.ts';
import {
  forbiddenIf,
  invalidIf,
  invalidWithMessages,
  transportProtocols,
  validateDns1123Label,
  validateDns1123Subdomain,
  validateOptionalEnum,
  validatePortNumberOrName,
  validateQualifiedName,
  validateRequiredEnum,
  type FieldErrors,
} from '../rules.ts';

const serviceTypes = ['ClusterIP', 'ExternalName', 'LoadBalancer', 'NodePort'];
const trafficPolicyNames = ['Cluster', 'Local'];
const maxSessionAffinitySeconds = 86400;
const onlyForLoadBalancersMessage = "may only be used when `type` is 'LoadBalancer'";

export function* validateService({ metadata, spec }: Service): FieldErrors {
  yield* validateServiceAnnotations(metadata.annotations ?? {}, spec);
  const headless = spec.clusterIP === 'None';
  const external = spec.type === 'ExternalName';
  if ((spec.ports ?? []).length === 0 && !headless && !external) yield fieldRequired('spec.ports');
  if (headless && (spec.type === 'LoadBalancer' || spec.type === 'NodePort')) {
    yield fieldInvalid('spec.clusterIPs[0]', 'None', `may not be set to 'None' for ${spec.type} services`);
  }
  if (external) yield* validateExternalName(spec);
  yield* validateServicePorts(spec.ports ?? []);
  yield* validateLabels(spec.selector, 'spec.selector');
  yield* validateRequiredEnum(spec.sessionAffinity, ['ClientIP', 'None'], 'spec.sessionAffinity');
  yield* validateSessionAffinity(spec);
  yield* validateClusterIps(spec);
  for (const [index, ip] of (spec.externalIPs ?? []).entries())
    yield* validateNonSpecialIp(ip, `spec.externalIPs[${index}]`);
  yield* validateRequiredEnum(spec.type, serviceTypes, 'spec.type');
  yield* validateNodePorts(spec);
  yield* validateLoadBalancerFields(spec);
  yield* validateTrafficPolicies(spec);
}

export function* validateServiceUpdate(next: Service, old: Service): FieldErrors {
  yield* validateClusterIpsUpdate(next.spec, old.spec);
  if (needsHealthCheckNodePort(next.spec) && needsHealthCheckNodePort(old.spec)) {
    const changed = next.spec.healthCheckNodePort !== old.spec.healthCheckNodePort;
    yield* forbiddenIf(changed, 'spec.healthCheckNodePort', 'field is immutable');
  }
  if (next.spec.type === 'LoadBalancer' && old.spec.type === 'LoadBalancer') {
    const { loadBalancerClass: name } = next.spec;
    yield* invalidIf(name !== old.spec.loadBalancerClass, 'spec.loadBalancerClass', name, 'may not change once set');
  }
  yield* validateService(next);
}

const sourceRangesAnnotation = 'service.beta.kubernetes.io/load-balancer-source-ranges';
const topologyModeAnnotation = 'service.kubernetes.io/topology-mode';
const topologyHintsAnnotation = 'service.kubernetes.io/topology-aware-hints';

function* validateServiceAnnotations(annotations: Readonly<Record<string, string>>, spec: ServiceSpec): FieldErrors {
  const mode = annotations[topologyModeAnnotation];
  const hints = annotations[topologyHintsAnnotation];
  if (mode !== undefined && hints !== undefined && mode !== hints) {
    const detail = `must match annotations[${topologyHintsAnnotation}] when both are specified`;
    yield fieldInvalid(`metadata.annotations[${topologyModeAnnotation}]`, mode, detail);
  }
  const ranges = annotations[sourceRangesAnnotation]?.trim();
  if (ranges === undefined || spec.loadBalancerSourceRanges !== undefined) return;
  const field = `metadata.annotations[${sourceRangesAnnotation}]`;
  yield* forbiddenIf(spec.type !== 'LoadBalancer', field, onlyForLoadBalancersMessage);
  if (ranges !== '') for (const range of ranges.split(',')) yield* validateCidr(range.trim(), field);
}

export function* validateServiceStatus({ spec, status }: Service): FieldErrors {
  const ingress = status?.loadBalancer?.ingress ?? [];
  if (ingress.length > 0 && spec.type !== 'LoadBalancer') {
    yield fieldForbidden('status.loadBalancer.ingress', "may only be used when `spec.type` is 'LoadBalancer'");
  }
  for (const [index, item] of ingress.entries()) {
    const path = `status.loadBalancer.ingress[${index}]`;
    if (item.ip) yield* validateIp(item.ip, `${path}.ip`);
    const mode = item.ipMode;
    yield* forbiddenIf(mode !== undefined && !item.ip, `${path}.ipMode`, 'may not be specified when `ip` is not set');
    if (item.ip) yield* validateOptionalEnum(mode, ['Proxy', 'VIP'], `${path}.ipMode`);
    if (!item.hostname) continue;
    yield* validateDns1123Subdomain(item.hostname, `${path}.hostname`);
    const isAddress = isIp(item.hostname);
    yield* invalidIf(isAddress, `${path}.hostname`, item.hostname, 'must be a DNS name, not an IP address');
  }
}

function* validateExternalName(spec: ServiceSpec): FieldErrors {
  const detail = 'may not be set for ExternalName services';
  yield* forbiddenIf(Boolean(spec.clusterIP ?? spec.clusterIPs), 'spec.clusterIPs', detail);
  yield* forbiddenIf((spec.ipFamilies ?? []).length > 0, 'spec.ipFamilies', detail);
  yield* forbiddenIf(spec.ipFamilyPolicy !== undefined, 'spec.ipFamilyPolicy', detail);
  const name = (spec.externalName ?? '').replace(/\.$/, '');
  if (name === '') yield fieldRequired('spec.externalName');
  else yield* validateDns1123Subdomain(name, 'spec.externalName');
}

function* validateServicePorts(list: readonly ServicePort[]): FieldErrors {
  const names = new Set<string>();
  const pairs = new Set<string>();
  for (const [index, port] of list.entries()) {
    const path = `spec.ports[${index}]`;
    if (port.name) {
      yield* validateDns1123Label(port.name, `${path}.name`);
      if (names.has(port.name)) yield fieldDuplicate(`${path}.name`, port.name);
      names.add(port.name);
    } else if (list.length > 1) yield fieldRequired(`${path}.name`);
    yield* invalidWithMessages(isPortNumber(port.port), port.port, `${path}.port`);
    yield* validateRequiredEnum(port.protocol, transportProtocols, `${path}.protocol`);
    yield* validatePortNumberOrName(port.targetPort, `${path}.targetPort`);
    if (port.appProtocol !== undefined) yield* validateQualifiedName(port.appProtocol, `${path}.appProtocol`);
    const pair = `${port.protocol}/${port.port}`;
    if (pairs.has(pair)) yield fieldDuplicate(path, { protocol: port.protocol, port: port.port });
    pairs.add(pair);
  }
}

function* validateNodePorts(spec: ServiceSpec): FieldErrors {
  const pairs = new Set<string>();
  for (const [index, { nodePort, protocol }] of (spec.ports ?? []).entries()) {
    if (!nodePort) continue;
    const path = `spec.ports[${index}].nodePort`;
    yield* forbiddenIf(spec.type === 'ClusterIP', path, "may not be used when `type` is 'ClusterIP'");
    const pair = `${protocol}/${nodePort}`;
    if (pairs.has(pair)) yield fieldDuplicate(path, nodePort);
    pairs.add(pair);
  }
}

function* validateSessionAffinity(spec: ServiceSpec): FieldErrors {
  const field = 'spec.sessionAffinityConfig';
  const config = spec.sessionAffinityConfig;
  if (spec.sessionAffinity === 'None') {
    yield* forbiddenIf(config !== undefined, field, 'must not be set when session affinity is None');
  }
  if (spec.sessionAffinity !== 'ClientIP') return;
  const detail = 'when session affinity type is ClientIP';
  const seconds = config?.clientIP?.timeoutSeconds;
  if (config === undefined) yield fieldRequired(field, detail);
  else if (config.clientIP === undefined) yield fieldRequired(`${field}.clientIP`, detail);
  else if (seconds === undefined) yield fieldRequired(`${field}.clientIP.timeoutSeconds`, detail);
  else if (seconds <= 0 || seconds > maxSessionAffinitySeconds) {
    const range = `must be greater than 0 and less than ${maxSessionAffinitySeconds}`;
    yield fieldInvalid(`${field}.clientIP.timeoutSeconds`, seconds, range);
  }
}

function* validateClusterIps(spec: ServiceSpec): FieldErrors {
  const ips = spec.clusterIPs ?? [];
  for (const [index, ip] of ips.entries())
    if (ip !== 'None' || index > 0) yield* validateIp(ip, `spec.clusterIPs[${index}]`);
  if (ips.length === 0 && spec.clusterIP && spec.clusterIP !== 'None')
    yield* validateIp(spec.clusterIP, 'spec.clusterIPs[0]');
  const invalidList = (condition: boolean, detail: string) => invalidIf(condition, 'spec.clusterIPs', ips, detail);
  if (ips[0] === 'None') yield* invalidList(ips.length > 1, "'None' must be the first and only value");
  else yield* invalidList(!hasOneOfEachFamily(ips), 'may specify no more than one IP for each IP family');
  if (!spec.clusterIP) yield* invalidList(ips.length > 0, 'must be empty when `clusterIP` is not specified');
  else yield* invalidList(ips.length > 0 && ips[0] !== spec.clusterIP, 'first value must match `clusterIP`');
  for (const [index, family] of (spec.ipFamilies ?? []).entries()) {
    if (family !== 'IPv4' && family !== 'IPv6') {
      yield fieldNotSupported(`spec.ipFamilies[${index}]`, family, ['IPv4', 'IPv6']);
    } else if (spec.ipFamilies?.indexOf(family) !== index) yield fieldDuplicate(`spec.ipFamilies[${index}]`, family);
  }
  const familyPolicies = ['PreferDualStack', 'RequireDualStack', 'SingleStack'];
  yield* validateOptionalEnum(spec.ipFamilyPolicy, familyPolicies, 'spec.ipFamilyPolicy');
  if (ips[0] === 'None') return;
  for (const [index, ip] of ips.entries()) {
    const family = spec.ipFamilies?.[index];
    const isOtherFamily = isIp(ip) && family === (ip.includes(':') ? 'IPv4' : 'IPv6');
    const detail = `expected an ${family} value as indicated by \`ipFamilies[${index}]\``;
    yield* invalidIf(isOtherFamily, `spec.clusterIPs[${index}]`, ip, detail);
  }
}

/**
 * Validates that cluster IPs do not change, except when the type changes from or to ExternalName. The secondary one may
 * be added or removed.
 */
function* validateClusterIpsUpdate(next: ServiceSpec, old: ServiceSpec): FieldErrors {
  if (next.type === 'ExternalName' || old.type === 'ExternalName') return;
  const secondary = next.clusterIPs?.[1];
  const oldSecondary = old.clusterIPs?.[1];
  const isReplaced = secondary !== undefined && oldSecondary !== undefined && secondary !== oldSecondary;
  // As in upstream, a malformed list gets only its own errors.
  if (isReplaced && [...validateClusterIps(next)].length === 0)
    yield fieldInvalid('spec.clusterIPs[1]', next.clusterIPs, 'may not change once set');
  const oldClusterIp = old.clusterIPs?.[0] ?? old.clusterIP ?? '';
  const clusterIp = next.clusterIPs?.[0] ?? next.clusterIP ?? '';
  if (oldClusterIp === '' || oldClusterIp === clusterIp) return;
  if (clusterIp === '') yield fieldInvalid('spec.clusterIPs[0]', '', 'primary clusterIP can not be unset');
  else yield fieldInvalid('spec.clusterIPs[0]', next.clusterIPs ?? [clusterIp], 'may not change once set');
}

function* validateLoadBalancerFields(spec: ServiceSpec): FieldErrors {
  const isBalancer = spec.type === 'LoadBalancer';
  const ranges = spec.loadBalancerSourceRanges ?? [];
  yield* forbiddenIf(ranges.length > 0 && !isBalancer, 'spec.LoadBalancerSourceRanges', onlyForLoadBalancersMessage);
  for (const [index, range] of ranges.entries())
    yield* validateCidr(range.trim(), `spec.LoadBalancerSourceRanges[${index}]`);
  const allocates = spec.allocateLoadBalancerNodePorts;
  yield* forbiddenIf(
    allocates !== undefined && !isBalancer,
    'spec.allocateLoadBalancerNodePorts',
    onlyForLoadBalancersMessage,
  );
  yield* forbiddenIf(
    spec.loadBalancerClass !== undefined && !isBalancer,
    'spec.loadBalancerClass',
    onlyForLoadBalancersMessage,
  );
  if (spec.loadBalancerClass !== undefined)
    yield* validateQualifiedName(spec.loadBalancerClass, 'spec.loadBalancerClass');
}

function* validateTrafficPolicies(spec: ServiceSpec): FieldErrors {
  const policy = spec.externalTrafficPolicy;
  const reachable =
    spec.type === 'NodePort' ||
    spec.type === 'LoadBalancer' ||
    (spec.type === 'ClusterIP' && (spec.externalIPs ?? []).length > 0);
  if (reachable) yield* validateRequiredEnum(policy, trafficPolicyNames, 'spec.externalTrafficPolicy');
  else {
    yield* invalidIf(
      Boolean(policy),
      'spec.externalTrafficPolicy',
      policy,
      'may only be set for externally-accessible services',
    );
  }
  if (!needsHealthCheckNodePort(spec) && spec.healthCheckNodePort) {
    const detail = "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
    yield fieldInvalid('spec.healthCheckNodePort', spec.healthCheckNodePort, detail);
  } else if (spec.healthCheckNodePort)
    yield* validatePortNumberOrName(spec.healthCheckNodePort, 'spec.healthCheckNodePort');
  yield* validateOptionalEnum(spec.internalTrafficPolicy, trafficPolicyNames, 'spec.internalTrafficPolicy');
  const distributions = ['PreferClose', 'PreferSameNode', 'PreferSameZone'];
  yield* validateOptionalEnum(spec.trafficDistribution, distributions, 'spec.trafficDistribution');
}

function needsHealthCheckNodePort(spec: ServiceSpec): boolean {
  return spec.type === 'LoadBalancer' && spec.externalTrafficPolicy === 'Local';
}
