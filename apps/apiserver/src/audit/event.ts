import type { Status } from '@wherry/apimachinery';
import { maxName, maxText, omitted, truncate } from '../request/recorded-text.ts';
import type { RequestInfo } from '../request/request-info.ts';
import { quotePlainText, quoteJson } from './quote-json.ts';

/** Fields of `objectRef` that come from the object in the request body. */
export interface RequestBodyReference {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
}

/**
 * Matches a URI without percent-encoding and without characters that JSON must escape. The fields of its RequestInfo
 * need no escapes either.
 */
const plainUri = /^[!#$&-[\]-~]*$/;

export function isPlainUri(uri: string): boolean {
  return plainUri.test(uri);
}

/**
 * Returns the field `objectRef` of an event as JSON, with a comma in front.
 * @param isPlain the result of isPlainUri for the request URI
 */
export function formatObjectRef(info: RequestInfo, isPlain: boolean, body: RequestBodyReference | undefined): string {
  const { resource, namespace, name, group, version, subresource } = info;
  const quote = isPlain ? quotePlainText : quoteJson;
  const show = (value: string): string => quote(truncate(value, maxName));
  let text = `,"objectRef":{"resource":${show(resource)}`;
  if (namespace !== '') text += `,"namespace":${show(namespace)}`;
  else if (body !== undefined && body.namespace !== '') text += `,"namespace":${quoteJson(body.namespace)}`;
  if (name !== '') text += `,"name":${show(name)}`;
  else if (body !== undefined && body.name !== '') text += `,"name":${quoteJson(body.name)}`;
  if (body !== undefined && body.uid !== '') text += `,"uid":${quoteJson(body.uid)}`;
  if (group !== '') text += `,"apiGroup":${show(group)}`;
  text += `,"apiVersion":${show(version)}`;
  if (body !== undefined && body.resourceVersion !== '')
    text += `,"resourceVersion":${quoteJson(body.resourceVersion)}`;
  if (subresource !== '') text += `,"subresource":${show(subresource)}`;
  return `${text}}`;
}

/** Returns the field `responseStatus` of an event as JSON. Long texts are truncated, and large details are omitted. */
export function formatResponseStatus({ status, message, reason, details }: Partial<Status>, code: number): string {
  return JSON.stringify({
    metadata: {},
    status,
    message: message && truncate(message, maxText),
    reason: reason && truncate(reason, maxName),
    details: JSON.stringify(details ?? {}).length > maxText ? undefined : details,
    code,
  });
}

/** Reasons of the apiserver. A webhook can send any text as its reason. */
const knownReason =
  /^(AlreadyExists|BadRequest|Conflict|Expired|Forbidden|InternalError|Invalid|NotFound|RequestEntityTooLarge|ServiceUnavailable|Timeout|TooManyRequests|Unauthorized)$/;

/** Returns a failure without the parts that can quote the objects of its request. */
export function withoutQuotes({ reason = '' }: Partial<Status>): Partial<Status> {
  return { status: 'Failure', message: omitted, ...(knownReason.test(reason) ? { reason } : {}) };
}
