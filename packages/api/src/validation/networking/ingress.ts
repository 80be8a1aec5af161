import {
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  fieldTooLong,
  isDns1123Label,
  isDns1123Subdomain,
  isPortName,
  isPortNumber,
  isWildcardDns1123Subdomain,
} from '@wherry/apimachinery';
import type { TypedLocalObjectReference } from '../../types/core/references.ts';
import type {
  HTTPIngressPath,
  Ingress,
  IngressBackend,
  IngressClass,
  IngressClassParametersReference,
  IngressRule,
  IngressTLS,
} from '../../types/networking.ts';
import { isIp, validateIp } from '../ip.ts';
import { validateImmutable } from '../metadata.ts';
import {
  invalidWithMessages,
  validateDns1123Label,
  validateDns1123Subdomain,
  validateDomainPrefixedPath,
  validateRequiredPathSegmentName,
  type FieldErrors,
} from '../rules.ts';

const ingressClassAnnotation = 'kubernetes.io/ingress.class';
const hostIsIpMessage = 'must be a DNS name, not an IP address';

export function* validateIngress(object: Ingress): FieldErrors {
  yield* validateIngressSpec(object);
  const annotation = object.metadata.annotations?.[ingressClassAnnotation];
  const { ingressClassName } = object.spec;
  if (annotation !== undefined && ingressClassName !== undefined && annotation !== ingressClassName) {
    const detail = 'must match `ingressClassName` when both are specified';
    yield fieldInvalid(`annotations.${ingressClassAnnotation}`, annotation, detail);
  }
}

export const validateIngressUpdate = (object: Ingress): FieldErrors => validateIngressSpec(object);

export function* validateIngressStatus({ status }: Ingress): FieldErrors {
  for (const [index, item] of (status?.loadBalancer?.ingress ?? []).entries()) {
    const path = `status.loadBalancer.ingress[${index}]`;
    if (item.ip) yield* validateIp(item.ip, `${path}.ip`);
    if (!item.hostname) continue;
    yield* validateDns1123Subdomain(item.hostname, `${path}.hostname`);
    if (isIp(item.hostname)) yield fieldInvalid(`${path}.hostname`, item.hostname, hostIsIpMessage);
  }
}

function* validateIngressSpec({ spec }: Ingress): FieldErrors {
  const { defaultBackend, rules = [], tls = [], ingressClassName } = spec;
  if (rules.length === 0 && defaultBackend === undefined) {
    yield fieldInvalid('spec', spec.rules, 'either `defaultBackend` or `rules` must be specified');
  }
  if (defaultBackend !== undefined) yield* validateIngressBackend(defaultBackend, 'spec.defaultBackend');
  for (const [index, item] of rules.entries()) yield* validateIngressRule(item, `spec.rules[${index}]`);
  for (const [index, item] of tls.entries()) yield* validateIngressTls(item, `spec.tls[${index}]`);
  if (ingressClassName !== undefined) yield* validateDns1123Subdomain(ingressClassName, 'spec.ingressClassName');
}

function* validateIngressRule({ host = '', http }: IngressRule, field: string): FieldErrors {
  if (host !== '') {
    if (isIp(host)) yield fieldInvalid(`${field}.host`, host, hostIsIpMessage);
    yield* validateIngressHost(host, `${field}.host`);
  }
  if (http === undefined) return;
  const paths = `${field}.http.paths`;
  if (http.paths.length === 0) yield fieldRequired(paths);
  for (const [index, item] of http.paths.entries()) yield* validateIngressPath(item, `${paths}[${index}]`);
}

function validateIngressHost(host: string, field: string): FieldErrors {
  return invalidWithMessages(
    host.includes('*') ? isWildcardDns1123Subdomain(host) : isDns1123Subdomain(host),
    host,
    field,
  );
}

function* validateIngressTls({ hosts = [], secretName = '' }: IngressTLS, field: string): FieldErrors {
  for (const [index, host] of hosts.entries()) yield* validateIngressHost(host, `${field}.hosts[${index}]`);
  if (secretName !== '') yield* validateDns1123Subdomain(secretName, `${field}.secretName`);
}

function* validateIngressPath(item: HTTPIngressPath, field: string): FieldErrors {
  const { path: text = '', pathType } = item;
  if (pathType === '') {
    yield fieldRequired(`${field}.pathType`, 'pathType must be specified');
    return;
  }
  const path = `${field}.path`;
  if (pathType === 'Exact' || pathType === 'Prefix') {
    if (!text.startsWith('/')) yield fieldInvalid(path, text, 'must be an absolute path');
    for (const sequence of ['//', '/./', '/../', '%2f', '%2F']) {
      if (text.includes(sequence)) yield fieldInvalid(path, text, `must not contain '${sequence}'`);
    }
    for (const suffix of ['/..', '/.']) {
      if (text.endsWith(suffix)) yield fieldInvalid(path, text, `cannot end with '${suffix}'`);
    }
  } else if (pathType === 'ImplementationSpecific') {
    if (text !== '' && !text.startsWith('/')) yield fieldInvalid(path, text, 'must be an absolute path');
  } else {
    yield fieldNotSupported(`${field}.pathType`, pathType, ['Exact', 'ImplementationSpecific', 'Prefix']);
  }
  yield* validateIngressBackend(item.backend, `${field}.backend`);
}

function* validateIngressBackend({ resource, service }: IngressBackend, field: string): FieldErrors {
  if (resource !== undefined && service !== undefined) {
    yield fieldInvalid(field, '', 'cannot set both resource and service backends');
  } else if (resource !== undefined) {
    yield* validateTypedLocalObjectReference(resource, `${field}.resource`);
  } else if (service !== undefined) {
    const { name: portName = '', number = 0 } = service.port ?? {};
    if (service.name === '') yield fieldRequired(`${field}.service.name`);
    else yield* invalidWithMessages(isDns1123Label(service.name), service.name, `${field}.service.name`);
    const port = `${field}.service.port`;
    if (portName !== '' && number !== 0) yield fieldInvalid(field, '', 'cannot set both port name & port number');
    else if (portName !== '') yield* invalidWithMessages(isPortName(portName), portName, `${port}.name`);
    else if (number !== 0) yield* invalidWithMessages(isPortNumber(number), number, `${port}.number`);
    else yield fieldRequired(field, 'port name or number is required');
  } else yield fieldInvalid(field, '', 'resource or service backend is required');
}

function* validateTypedLocalObjectReference(reference: TypedLocalObjectReference, field: string): FieldErrors {
  if (reference.apiGroup !== undefined) yield* validateDns1123Subdomain(reference.apiGroup, `${field}.apiGroup`);
  yield* validateRequiredPathSegmentName(reference.kind, `${field}.kind`);
  yield* validateRequiredPathSegmentName(reference.name, `${field}.name`);
}

const maxControllerLength = 250;

export function* validateIngressClass({ spec }: IngressClass): FieldErrors {
  const controller = spec?.controller ?? '';
  if (controller === '') yield fieldRequired('spec.controller');
  else {
    if (controller.length > maxControllerLength) yield fieldTooLong('spec.controller', maxControllerLength);
    yield* validateDomainPrefixedPath(controller, 'spec.controller');
  }
  if (spec?.parameters !== undefined) yield* validateIngressClassParameters(spec.parameters, 'spec.parameters');
}

export function* validateIngressClassUpdate(object: IngressClass, old: IngressClass): FieldErrors {
  yield* validateImmutable(object.spec?.controller ?? '', old.spec?.controller ?? '', 'spec.controller');
  yield* validateIngressClass(object);
}

function* validateIngressClassParameters(reference: IngressClassParametersReference, field: string): FieldErrors {
  const { apiGroup, kind, name, scope, namespace } = reference;
  if (apiGroup !== undefined) yield* validateDns1123Subdomain(apiGroup, `${field}.apiGroup`);
  yield* validateRequiredPathSegmentName(kind, `${field}.kind`);
  yield* validateRequiredPathSegmentName(name, `${field}.name`);
  if (scope === undefined) yield fieldRequired(`${field}.scope`);
  else if (scope === 'Namespace') {
    if (namespace === undefined) yield fieldRequired(`${field}.namespace`, "`parameters.scope` is set to 'Namespace'");
    else yield* validateDns1123Label(namespace, `${field}.namespace`);
  } else if (scope === 'Cluster') {
    if (namespace !== undefined) {
      yield fieldForbidden(`${field}.namespace`, "`parameters.scope` is set to 'Cluster'");
    }
  } else yield fieldNotSupported(`${field}.scope`, scope, ['Cluster', 'Namespace']);
}
