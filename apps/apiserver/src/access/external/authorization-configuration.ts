import { statSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import {
  boolean,
  fieldDuplicate,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  fieldTooMany,
  formatFieldErrors,
  isDns1123Subdomain,
  list,
  object,
  optional,
  pointer,
  required,
  string,
  type FieldError,
  type Static,
} from '@wherry/apimachinery';
import { formatDuration, parseDuration } from '@wherry/basics';
import { authorizationModes } from '../authorization/authorization.ts';
import type { BuiltInMode } from '../authorization/authorizer-chain.ts';
import { decodeConfiguration } from './configuration-file.ts';
import { compileConfigured, type ConfiguredExpression } from './expressions.ts';
import { defaultAuthorizedTtlMs, defaultUnauthorizedTtlMs } from './flags.ts';
import type { WebhookSettings } from './webhook-authorizer.ts';

const Webhook = object('WebhookConfiguration', {
  timeout: optional(string),
  authorizedTTL: optional(string),
  unauthorizedTTL: optional(string),
  cacheAuthorizedRequests: pointer(boolean),
  cacheUnauthorizedRequests: pointer(boolean),
  subjectAccessReviewVersion: required(string),
  matchConditionSubjectAccessReviewVersion: required(string),
  failurePolicy: required(string),
  connectionInfo: required(
    object('WebhookConnectionInfo', { type: required(string), kubeConfigFile: pointer(string) }),
  ),
  matchConditions: optional(list(object('WebhookMatchCondition', { expression: required(string) }))),
});
type Webhook = Static<typeof Webhook>;

const Configuration = object('AuthorizationConfiguration', {
  authorizers: optional(
    list(
      object('AuthorizerConfiguration', { type: required(string), name: required(string), webhook: pointer(Webhook) }),
    ),
  ),
});

export type ConfiguredAuthorizer = BuiltInMode | WebhookSettings;

const maxTimeoutMs = 30_000;
const maxConditions = 64;

/** Returns the authorizers of an AuthorizationConfiguration in their order. @throws {Error} with upstream's message */
export function parseAuthorizationConfiguration(text: string): ConfiguredAuthorizer[] {
  const { authorizers = [] } = decodeFile(text);
  const errors: FieldError[] = [];
  if (authorizers.length === 0)
    errors.push(fieldRequired('authorizers', 'at least one authorization mode must be defined'));
  const configured: ConfiguredAuthorizer[] = [];
  const names = new Set<string>();
  for (const [index, { type, name, webhook }] of authorizers.entries()) {
    const path = `authorizers[${index}]`;
    const typeErrors = [...validateChoice(`${path}.type`, type, authorizationModes)];
    if (configured.some((earlier) => earlier === type)) typeErrors.push(fieldDuplicate(`${path}.type`, type));
    errors.push(...typeErrors);
    if (typeErrors.length > 0) continue;
    errors.push(...validateName(`${path}.name`, name, names));
    names.add(name);
    if (type !== 'Webhook') {
      if (webhook) errors.push(fieldInvalid(`${path}.webhook`, 'non-null', 'may only be specified when type=Webhook'));
      configured.push(type as BuiltInMode);
    } else if (webhook) configured.push(readWebhook(name, webhook, path, errors));
    else errors.push(fieldRequired(`${path}.webhook`, 'required when type=Webhook'));
  }
  if (errors.length > 0) throw new Error(formatFieldErrors(errors));
  const misnamed = authorizers.find(({ type, name }) => type !== 'Webhook' && name !== type.toLowerCase());
  if (misnamed === undefined) return configured;
  throw new Error(
    `expected name ${misnamed.type.toLowerCase()} for authorizer ${misnamed.type} instead of ${misnamed.name}`,
  );
}

function decodeFile(text: string): Static<typeof Configuration> {
  try {
    return decodeConfiguration(text, Configuration);
  } catch (cause) {
    throw new Error(`failed to load AuthorizationConfiguration from file: ${(cause as Error).message}`, { cause });
  }
}

function* validateChoice(field: string, value: string, choices: readonly string[]): Iterable<FieldError> {
  if (value === '') yield fieldRequired(field);
  else if (!choices.includes(value)) yield fieldNotSupported(field, value, choices);
}

function* validateName(field: string, name: string, earlier: ReadonlySet<string>): Iterable<FieldError> {
  const problems = isDns1123Subdomain(name);
  if (name === '') yield fieldRequired(field);
  else if (earlier.has(name)) yield fieldDuplicate(field, name);
  else if (problems.length > 0) yield fieldInvalid(field, name, `authorizer name is invalid: ${problems.join(', ')}`);
}

/** As in upstream, the paths in the errors lack the step `webhook`. */
function readWebhook(name: string, webhook: Webhook, path: string, errors: FieldError[]): WebhookSettings {
  const duration = (
    key: 'timeout' | 'authorizedTTL' | 'unauthorizedTTL',
    defaultMs: number,
    maxMs = Infinity,
  ): number => {
    const field = `${path}.${key}`;
    const text = webhook[key] ?? '0';
    const parsed = parseDuration(text);
    const ms = parsed || defaultMs;
    const range = maxMs === Infinity ? 'must be > 0s' : `must be > 0s and <= ${formatDuration(maxMs)}`;
    if (parsed === undefined) errors.push(fieldInvalid(field, text, `time: invalid duration ${JSON.stringify(text)}`));
    else if (ms === 0) errors.push(fieldRequired(field));
    else if (ms < 0 || ms > maxMs) errors.push(fieldInvalid(field, formatDuration(ms), range));
    return ms;
  };
  const timeoutMs = duration('timeout', 0, maxTimeoutMs);
  const authorizedTtlMs = duration('authorizedTTL', defaultAuthorizedTtlMs);
  const unauthorizedTtlMs = duration('unauthorizedTTL', defaultUnauthorizedTtlMs);
  errors.push(...validateWebhook(webhook, path));
  return {
    name,
    kubeconfig: webhook.connectionInfo.kubeConfigFile ?? '',
    version: webhook.subjectAccessReviewVersion,
    timeoutMs,
    authorizedTtlMs: webhook.cacheAuthorizedRequests === false ? 0 : authorizedTtlMs,
    unauthorizedTtlMs: webhook.cacheUnauthorizedRequests === false ? 0 : unauthorizedTtlMs,
    deniesOnFailure: webhook.failurePolicy === 'Deny',
    matchConditions: readConditions(webhook.matchConditions ?? [], `${path}.matchConditions`, errors),
  };
}

function* validateWebhook(webhook: Webhook, path: string): Iterable<FieldError> {
  yield* validateChoice(`${path}.subjectAccessReviewVersion`, webhook.subjectAccessReviewVersion, ['v1', 'v1beta1']);
  const field = `${path}.matchConditionSubjectAccessReviewVersion`;
  const { matchConditionSubjectAccessReviewVersion: version, connectionInfo } = webhook;
  if (version !== '') yield* validateChoice(field, version, ['v1']);
  else if (webhook.matchConditions?.length) yield fieldRequired(field, 'required if match conditions are specified');
  yield* validateChoice(`${path}.failurePolicy`, webhook.failurePolicy, ['NoOpinion', 'Deny']);
  // Upstream's other type, InClusterConfig, is for aggregated API servers.
  yield* validateChoice(`${path}.connectionInfo.type`, connectionInfo.type, ['KubeConfigFile']);
  if (connectionInfo.type === 'KubeConfigFile')
    yield* validateKubeconfigPath(`${path}.connectionInfo.kubeConfigFile`, connectionInfo.kubeConfigFile ?? '');
}

function* validateKubeconfigPath(field: string, file: string): Iterable<FieldError> {
  if (file === '') return yield fieldRequired(field);
  if (!isAbsolute(file)) return yield fieldInvalid(field, file, 'must be an absolute path');
  try {
    if (!statSync(file).isFile()) yield fieldInvalid(field, file, 'must be a regular file');
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const why = code === 'ENOENT' ? `stat ${file}: no such file or directory` : message;
    yield fieldInvalid(field, file, `error loading file: ${why}`);
  }
}

function readConditions(
  conditions: readonly { expression: string }[],
  path: string,
  errors: FieldError[],
): ConfiguredExpression[] {
  if (conditions.length > maxConditions) {
    errors.push(fieldTooMany(path, conditions.length, maxConditions));
    return [];
  }
  const texts = conditions.map(({ expression }) => expression);
  return texts.flatMap((text, index) => {
    const field = `${path}[${index}].expression`;
    if (text.trim() === '') errors.push(fieldRequired(field));
    else if (texts.indexOf(text) < index) errors.push(fieldDuplicate(field, text));
    else return compileConfigured(text, { field, variable: 'request', isCondition: true }, errors) ?? [];
    return [];
  });
}
