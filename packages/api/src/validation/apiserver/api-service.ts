import { fieldInvalid, fieldNotSupported, fieldRequired, isDns1035Label, isPortNumber } from '@wherry/apimachinery';
import type { APIService } from '../../types/apiregistration.ts';
import { invalidWithMessages, isPathSegmentName, validateDns1123Subdomain, type FieldErrors } from '../rules.ts';

export function* validateApiService({ metadata, spec }: APIService): FieldErrors {
  const { group = '', version = '' } = spec;
  const name = `${version}.${group}`;
  for (const field of ['generateName', 'name'] as const) {
    const value = metadata[field];
    if (!value || isPathSegmentName(value).length > 0 || value === name) continue;
    yield fieldInvalid(`metadata.${field}`, value, `must be \`spec.version+"."+spec.group\`: ${JSON.stringify(name)}`);
  }
  if (group !== '') yield* validateDns1123Subdomain(group, 'spec.group');
  else if (version !== 'v1') {
    yield fieldRequired('spec.group', 'only v1 may have an empty group and it better be legacy kube');
  }
  yield* invalidWithMessages(isDns1035Label(version), version, 'spec.version');
  yield* validatePriority(spec.groupPriorityMinimum, 20_000, 'spec.groupPriorityMinimum');
  yield* validatePriority(spec.versionPriority, 1_000, 'spec.versionPriority');
  if (spec.service === undefined) yield* validateLocalApiService(spec);
  else yield* validateRemoteApiService(spec);
}

function* validatePriority(value: number, max: number, field: string): FieldErrors {
  if (value <= 0 || value > max) yield fieldInvalid(field, value, `must be positive and less than ${max}`);
}

function* validateLocalApiService({ caBundle = '', insecureSkipTLSVerify }: APIService['spec']): FieldErrors {
  if (caBundle !== '') {
    const bytes = atob(caBundle).length;
    yield fieldInvalid('spec.caBundle', `${bytes} bytes`, 'local APIServices may not have a caBundle');
  }
  if (insecureSkipTLSVerify === true) {
    const detail = 'local APIServices may not have insecureSkipTLSVerify';
    yield fieldInvalid('spec.insecureSkipTLSVerify', true, detail);
  }
}

function* validateRemoteApiService({ service, caBundle = '', insecureSkipTLSVerify }: APIService['spec']): FieldErrors {
  if (!service?.namespace) yield fieldRequired('spec.service.namespace');
  if (!service?.name) yield fieldRequired('spec.service.name');
  const messages = isPortNumber(service?.port ?? 443);
  if (messages.length > 0)
    yield fieldInvalid('spec.service.port', service?.port, `port is not valid: ${messages.join(', ')}`);
  if (insecureSkipTLSVerify === true && caBundle !== '') {
    yield fieldInvalid('spec.insecureSkipTLSVerify', true, 'may not be true if caBundle is present');
  }
}

export function* validateApiServiceStatus({ status }: APIService): FieldErrors {
  for (const [index, condition] of (status?.conditions ?? []).entries()) {
    if (['True', 'False', 'Unknown'].includes(condition.status)) continue;
    const field = `status.conditions[${index}].status`;
    yield fieldNotSupported(field, condition.status, ['True', 'False', 'Unknown']);
  }
}
