import { randomUUID } from 'node:crypto';
import type { MutatingWebhook, MutatingWebhookConfiguration, ValidatingWebhookConfiguration } from '@wherry/api';
import { forbidden, internalError, timeout } from '@wherry/apimachinery';
import { inSpan } from '@wherry/basics';
import { callWebhook } from './webhook-client.ts';
import { pauseIfBlocking } from '../../../event-loop/time-slices.ts';
import { groupResource } from '../../../registry/object-meta.ts';
import type { AdmissionRequest, ServerRegistry } from '../../plugin.ts';
import type { StoredExpression } from '../expressions.ts';
import { matchRequest } from '../match-rules.ts';
import { loggable, recordAnnotations } from '../record.ts';
import { admissionReviewRequest, versionedAttributes, type VersionedAttributes } from '../versioned-attributes.ts';
import {
  webhookDenialError,
  parseAdmissionReview,
  encodeAdmissionReview,
  selectReviewVersion,
  type WebhookResponse,
} from './admission-review.ts';

/** A webhook with its compiled match conditions. */
export interface CompiledWebhook {
  /** Name of the webhook configuration that contains the webhook. */
  readonly configuration: string;
  readonly webhook: MutatingWebhook;
  readonly conditions: readonly StoredExpression[];
}

type Configuration = MutatingWebhookConfiguration | ValidatingWebhookConfiguration;

/** Compiles the match conditions of all webhooks. The webhooks keep the order of their configurations. */
export async function compileWebhooks(configurations: readonly Configuration[]): Promise<readonly CompiledWebhook[]> {
  const hooks = configurations.flatMap(({ metadata, webhooks = [] }) =>
    (webhooks as MutatingWebhook[]).map((webhook) => ({ configuration: metadata.name, webhook, conditions: [] })),
  );
  if (hooks.every(({ webhook: { matchConditions = [] } }) => matchConditions.length === 0)) return hooks;
  // The CEL engine uses much memory, so it is loaded only if there are match conditions.
  const { compileMatchConditions } = await import('../expressions.ts');
  return hooks.map((hook) => ({ ...hook, conditions: compileMatchConditions(hook.webhook.matchConditions) }));
}

/**
 * Checks if a webhook matches a request. Returns the objects of the request in the version that the webhook matches, or
 * undefined if it does not match. Throws 403 if a match condition cannot be evaluated, and 404 if the namespace does
 * not exist.
 */
export async function matchWebhook(
  { webhook, conditions }: CompiledWebhook,
  request: AdmissionRequest,
  registry: ServerRegistry,
): Promise<VersionedAttributes | undefined> {
  const target = matchRequest(request, registry, webhook.rules, webhook);
  if (target === undefined) return undefined;
  const attributes = await versionedAttributes(request, target);
  if (conditions.length === 0) return attributes;
  const { matchConditionsHold, ExpressionInput } = await import('../expressions.ts');
  await pauseIfBlocking();
  try {
    using input = new ExpressionInput(request, registry, attributes);
    return (await matchConditionsHold(conditions, input)) ? attributes : undefined;
  } catch (error) {
    if (webhook.failurePolicy === 'Ignore') return undefined;
    throw forbidden(groupResource(request.served), request.name, (error as Error).message);
  }
}

/**
 * Calls a webhook and records its warnings and audit annotations. Throws the error of the webhook if it denies the
 * request, and 500 if the call fails.
 * @returns undefined if the call fails and failurePolicy is Ignore
 */
export function callAdmissionWebhook(
  hook: CompiledWebhook,
  request: AdmissionRequest,
  registry: ServerRegistry,
  attributes: VersionedAttributes,
  mutating: boolean,
): Promise<WebhookResponse | undefined> {
  return registry.admissionDurations.webhook.measure(
    { name: hook.webhook.name, operation: request.operation, type: mutating ? 'admit' : 'validating' },
    () => requestVerdict(hook, request, registry, attributes, mutating),
  );
}

async function requestVerdict(
  { webhook, configuration }: CompiledWebhook,
  request: AdmissionRequest,
  registry: ServerRegistry,
  attributes: VersionedAttributes,
  mutating: boolean,
): Promise<WebhookResponse | undefined> {
  const { name } = webhook;
  const spanName = mutating ? 'Call mutating webhook' : 'Call validating webhook';
  let verdict: WebhookResponse;
  try {
    verdict = await inSpan(spanName, () => exchange(webhook, request, registry, attributes, mutating), {
      configuration,
      webhook: name,
    });
  } catch (error) {
    const { message } = error as Error;
    if (request.context?.signal.aborted) throw timeout('request did not complete within requested timeout');
    if (webhook.failurePolicy !== 'Ignore')
      throw internalError(`failed calling webhook ${JSON.stringify(name)}: ${message}`);
    registry.log.warn(
      { webhook: name, reason: loggable(request, message) },
      'admission webhook failed and was ignored',
    );
    return undefined;
  }
  for (const text of verdict.warnings) request.warn?.(text);
  recordAnnotations(request, registry, { kind: 'webhook', name }, verdict.auditAnnotations);
  if (!verdict.allowed) throw webhookDenialError(name, verdict.status);
  return verdict;
}

async function exchange(
  { admissionReviewVersions, clientConfig, timeoutSeconds = 10 }: MutatingWebhook,
  request: AdmissionRequest,
  registry: ServerRegistry,
  attributes: VersionedAttributes,
  mutating: boolean,
): Promise<WebhookResponse> {
  const version = selectReviewVersion(admissionReviewVersions);
  const uid = randomUUID();
  const body = encodeAdmissionReview(version, uid, admissionReviewRequest(request, attributes), attributes);
  let answer: unknown;
  try {
    answer = await callWebhook(registry, clientConfig, { body, timeoutSeconds, signal: request.context?.signal });
  } catch (error) {
    throw new Error(`failed to call webhook: ${(error as Error).message}`, { cause: error });
  }
  try {
    return parseAdmissionReview(version, uid, mutating, answer);
  } catch (error) {
    throw new Error(`received invalid webhook response: ${(error as Error).message}`, { cause: error });
  }
}
