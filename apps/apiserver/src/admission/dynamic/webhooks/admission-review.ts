import { isMap, parseExactJson, StatusError, type JsonMap, type StatusDetails } from '@wherry/apimachinery';
import { checkReviewResponse } from './webhook-client.ts';
import type { VersionedAttributes } from '../versioned-attributes.ts';

/** The validated response of a webhook. */
export interface WebhookResponse {
  readonly allowed: boolean;
  readonly status: JsonMap;
  /** The operations of the JSON patch. Empty if the webhook returned no patch. */
  readonly patch: readonly unknown[];
  readonly warnings: readonly string[];
  readonly auditAnnotations: Readonly<Record<string, string>>;
}

const group = 'admission.k8s.io';
const known = ['v1', 'v1beta1'];

/** Returns the first version of AdmissionReview in the list of the webhook that the apiserver supports. */
export function selectReviewVersion(versions: readonly string[]): string {
  return versions.find((version) => known.includes(version)) ?? 'v1';
}

/**
 * Returns the body of the request to a webhook.
 * @param request the result of admissionReviewRequest
 */
export function encodeAdmissionReview(
  version: string,
  uid: string,
  request: JsonMap,
  { object, old }: VersionedAttributes,
): string {
  return JSON.stringify({
    kind: 'AdmissionReview',
    apiVersion: `${group}/${version}`,
    request: { uid, ...request, object: object ?? null, oldObject: old ?? null },
  });
}

/** Parses and validates the response of a webhook. Throws an Error with upstream's message. */
export function parseAdmissionReview(
  version: string,
  uid: string,
  mutating: boolean,
  review: unknown,
): WebhookResponse {
  const response = isMap(review) ? review['response'] : undefined;
  if (!isMap(review) || !isMap(response)) throw new Error('webhook response was absent');
  const isOld = version === 'v1beta1';
  if (!isOld) checkReviewResponse(review, response, uid, group, 'AdmissionReview');
  const { patch: encoded, patchType, warnings } = response;
  const patch = textOf(encoded);
  if (!mutating && patch !== '') throw new Error('validating webhook may not return response.patch');
  if (!mutating && hasValue(patchType)) throw new Error('validating webhook may not return response.patchType');
  if (!isOld && patch !== '' && !hasValue(patchType))
    throw new Error('webhook returned response.patch but not response.patchType');
  if (!isOld && patch === '' && hasValue(patchType))
    throw new Error('webhook returned response.patchType but not response.patch');
  if (patch !== '' && hasValue(patchType) && patchType !== 'JSONPatch')
    throw new Error(`webhook returned invalid response.patchType of ${JSON.stringify(patchType)}`);
  return {
    allowed: response['allowed'] === true,
    status: isMap(response['status']) ? response['status'] : {},
    patch: patch === '' ? [] : readPatch(patch),
    warnings: Array.isArray(warnings) ? warnings.filter((text) => typeof text === 'string') : [],
    auditAnnotations: textsOf(response['auditAnnotations']),
  };
}

function readPatch(encoded: string): readonly unknown[] {
  const patch = parseExactJson(Buffer.from(encoded, 'base64').toString());
  if (patch === null) return [];
  if (!Array.isArray(patch)) throw new Error('response.patch is not a list of operations');
  return patch;
}

function textsOf(given: unknown): Record<string, string> {
  const entries = isMap(given) ? Object.entries(given) : [];
  return Object.fromEntries(entries.filter((entry): entry is [string, string] => typeof entry[1] === 'string'));
}

function hasValue(value: unknown): boolean {
  return value !== undefined && value !== null;
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

/** Returns the error for a request that a webhook has denied, with upstream's message. */
export function webhookDenialError(webhook: string, status: JsonMap): StatusError {
  const { code, details } = status;
  const reason = textOf(status['reason']);
  const why = textOf(status['message']) || reason;
  const denied = `admission webhook ${JSON.stringify(webhook)} denied the request`;
  return new StatusError({
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message: why === '' ? `${denied} without explanation` : `${denied}: ${why}`,
    ...(reason === '' ? {} : { reason }),
    ...(isMap(details) ? { details: details as StatusDetails } : {}),
    code: typeof code === 'number' && Number.isInteger(code) && code >= 400 && code < 600 ? code : 400,
  });
}
