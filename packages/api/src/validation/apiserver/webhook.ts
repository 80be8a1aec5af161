import {
  fieldDuplicate,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  isDns1035Label,
  isDns1123Subdomain,
  isPortNumber,
} from '@wherry/apimachinery';
import type {
  MutatingWebhook,
  MutatingWebhookConfiguration,
  ServiceReference,
  ValidatingWebhook,
  ValidatingWebhookConfiguration,
  WebhookClientConfig,
} from '../../types/admission-webhooks.ts';
import { validateLabelSelector } from '../metadata.ts';
import { invalidWithMessages, validateFullyQualifiedName, validateOptionalEnum, type FieldErrors } from '../rules.ts';
import {
  failurePolicies,
  matchPolicies,
  reinvocationPolicies,
  validateMatchConditions,
  validateRuleWithOperations,
} from './match-rules.ts';
import { repeatedIndexes } from '../lookups.ts';

const supportedAdmissionReviewVersions = ['v1', 'v1beta1'];
const supportedSideEffects = ['None', 'NoneOnDryRun'];

type AnyWebhook = ValidatingWebhook & Pick<MutatingWebhook, 'reinvocationPolicy'>;

export function* validateWebhookConfiguration(
  object: ValidatingWebhookConfiguration | MutatingWebhookConfiguration,
): FieldErrors {
  const names = new Set<string>();
  for (const [index, webhook] of (object.webhooks ?? []).entries()) {
    const path = `webhooks[${index}]`;
    yield* validateWebhook(webhook, path);
    yield* validateAdmissionReviewVersions(webhook.admissionReviewVersions, `${path}.admissionReviewVersions`);
    if (webhook.name !== '' && names.has(webhook.name)) yield fieldDuplicate(`${path}.name`, webhook.name);
    names.add(webhook.name);
  }
}

function* validateWebhook(webhook: AnyWebhook, field: string): FieldErrors {
  yield* validateFullyQualifiedName(webhook.name, `${field}.name`);
  for (const [index, rule] of (webhook.rules ?? []).entries()) {
    yield* validateRuleWithOperations(rule, `${field}.rules[${index}]`);
  }
  yield* validateOptionalEnum(webhook.failurePolicy, failurePolicies, `${field}.failurePolicy`);
  yield* validateOptionalEnum(webhook.matchPolicy, matchPolicies, `${field}.matchPolicy`);
  if (webhook.sideEffects === '') {
    yield fieldRequired(`${field}.sideEffects`, `must specify one of ${supportedSideEffects.join(', ')}`);
  } else if (!supportedSideEffects.includes(webhook.sideEffects)) {
    yield fieldNotSupported(`${field}.sideEffects`, webhook.sideEffects, supportedSideEffects);
  }
  const seconds = webhook.timeoutSeconds;
  if (seconds !== undefined && (seconds > 30 || seconds < 1)) {
    yield fieldInvalid(`${field}.timeoutSeconds`, seconds, 'the timeout value must be between 1 and 30 seconds');
  }
  yield* validateLabelSelector(webhook.namespaceSelector, `${field}.namespaceSelector`);
  yield* validateLabelSelector(webhook.objectSelector, `${field}.objectSelector`);
  yield* validateOptionalEnum(webhook.reinvocationPolicy, reinvocationPolicies, `${field}.reinvocationPolicy`);
  yield* validateWebhookClientConfig(webhook.clientConfig, `${field}.clientConfig`);
  yield* validateMatchConditions(webhook.matchConditions, `${field}.matchConditions`);
}

function* validateAdmissionReviewVersions(versions: readonly string[], field: string): FieldErrors {
  if (versions.length === 0) {
    yield fieldRequired(field, `must specify one of ${supportedAdmissionReviewVersions.join(', ')}`);
    return;
  }
  const repeated = repeatedIndexes(versions);
  for (const [index, version] of versions.entries()) {
    const path = `${field}[${index}]`;
    if (repeated.has(index)) yield fieldInvalid(path, version, 'duplicate version');
    else yield* invalidWithMessages(isDns1035Label(version), version, path);
  }
  if (!versions.some((version) => supportedAdmissionReviewVersions.includes(version))) {
    yield fieldInvalid(field, versions, `must include at least one of ${supportedAdmissionReviewVersions.join(', ')}`);
  }
}

function* validateWebhookClientConfig({ url, service }: WebhookClientConfig, field: string): FieldErrors {
  if ((url === undefined) === (service === undefined)) {
    yield fieldRequired(field, 'exactly one of url or service is required');
  } else if (url !== undefined) yield* validateWebhookUrl(url, `${field}.url`);
  else if (service !== undefined) yield* validateWebhookService(service, `${field}.service`);
}

function* validateWebhookUrl(text: string, field: string): FieldErrors {
  const form = '; desired format: https://host[/path]';
  if (!URL.canParse(text, 'relative:/')) {
    yield fieldRequired(field, `url must be a valid URL: parse ${JSON.stringify(text)}: invalid${form}`);
    return;
  }
  const url = new URL(text, 'relative:/');
  const scheme = url.protocol === 'relative:' ? '' : url.protocol.slice(0, -1);
  if (scheme !== 'https') yield fieldInvalid(field, scheme, `'https' is the only allowed URL scheme${form}`);
  if (url.host === '') yield fieldInvalid(field, '', `host must be specified${form}`);
  if (url.username !== '' || url.password !== '') {
    const user = url.password === '' ? url.username : `${url.username}:${url.password}`;
    yield fieldInvalid(field, user, 'user information is not permitted in the URL');
  }
  if (url.hash.length > 1) {
    yield fieldInvalid(field, url.hash.slice(1), 'fragments are not permitted in the URL');
  }
  if (url.search.length > 1) {
    yield fieldInvalid(field, url.search.slice(1), 'query parameters are not permitted in the URL');
  }
}

function* validateWebhookService(service: ServiceReference, field: string): FieldErrors {
  const { name, namespace, path = '', port = 443 } = service;
  if (name === '') yield fieldRequired(`${field}.name`);
  if (namespace === '') yield fieldRequired(`${field}.namespace`);
  const messages = isPortNumber(port);
  if (messages.length > 0) yield fieldInvalid(`${field}.port`, port, `port is not valid: ${messages.join(', ')}`);
  if (path === '' || path === '/') return;
  const itemPath = `${field}.path`;
  if (path === '//') {
    yield fieldInvalid(itemPath, path, 'segment[0] may not be empty');
    return;
  }
  if (!path.startsWith('/')) yield fieldInvalid(itemPath, path, "must start with a '/'");
  for (const [index, segment] of path.slice(1).replace(/\/$/, '').split('/').entries()) {
    if (segment === '') yield fieldInvalid(itemPath, path, `segment[${index}] may not be empty`);
    else
      yield* invalidWithMessages(
        isDns1123Subdomain(segment).map((text) => `segment[${index}]: ${text}`),
        path,
        itemPath,
      );
  }
}
