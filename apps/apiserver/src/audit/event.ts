import type { Status } from '@wherry/apimachinery';
import type { User } from '../request/context.ts';
import { maxName, maxText, omitted, truncate } from '../request/recorded-text.ts';
import type { RequestInfo } from '../request/request-info.ts';

/** Fields of `objectRef` that come from the object in the request body. */
export interface RequestBodyReference {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
}

/** Returns the field `objectRef` of an event. Empty fields are undefined, so that JSON omits them. */
export function objectRefOf(info: RequestInfo, body: RequestBodyReference | undefined): object {
  return {
    resource: truncate(info.resource, maxName),
    namespace: truncate(info.namespace, maxName) || body?.namespace || undefined,
    name: truncate(info.name, maxName) || body?.name || undefined,
    uid: body?.uid || undefined,
    apiGroup: truncate(info.group, maxName) || undefined,
    apiVersion: truncate(info.version, maxName),
    resourceVersion: body?.resourceVersion || undefined,
    subresource: truncate(info.subresource, maxName) || undefined,
  };
}

/** Returns the field `user` or `impersonatedUser` of an event. */
export function userInfoOf(user: User | undefined): object {
  if (user === undefined) return {};
  const { name, uid, groups, extra = {} } = user;
  return {
    username: truncate(name, maxName),
    uid: uid || undefined,
    groups: groups.length > 0 ? groups : undefined,
    extra: Object.keys(extra).length > 0 ? extra : undefined,
  };
}

/** Returns the field `responseStatus` of an event. Long texts are truncated, and large details are omitted. */
export function responseStatusOf({ status, message, reason, details }: Partial<Status>, code: number): object {
  return {
    metadata: {},
    status,
    message: message && truncate(message, maxText),
    reason: reason && truncate(reason, maxName),
    details: JSON.stringify(details ?? {}).length > maxText ? undefined : details,
    code,
  };
}

/** Reasons of the apiserver. A webhook can send any text as its reason. */
const knownReason =
  /^(AlreadyExists|BadRequest|Conflict|Expired|Forbidden|InternalError|Invalid|NotFound|RequestEntityTooLarge|ServiceUnavailable|Timeout|TooManyRequests|Unauthorized)$/;

/** Returns a failure without the parts that can quote the objects of its request. */
export function withoutQuotes({ reason = '' }: Partial<Status>): Partial<Status> {
  return { status: 'Failure', message: omitted, ...(knownReason.test(reason) ? { reason } : {}) };
}
