import { formatErrorPath, formatFieldErrorBody, maxFieldErrors, type FieldError } from './field-error.ts';
import { shortenText } from './shorten.ts';

export interface StatusCause {
  reason?: string | undefined;
  message?: string | undefined;
  field?: string | undefined;
}
export interface StatusDetails {
  name?: string | undefined;
  group?: string | undefined;
  kind?: string | undefined;
  uid?: string | undefined;
  causes?: StatusCause[] | undefined;
  retryAfterSeconds?: number | undefined;
}
/** metav1.Status, the response to failed requests. */
export interface Status {
  kind: 'Status';
  apiVersion: 'v1';
  metadata: Record<string, unknown>;
  status: 'Success' | 'Failure';
  message?: string | undefined;
  reason?: string | undefined;
  details?: StatusDetails | undefined;
  code?: number | undefined;
}
export interface GroupResource {
  group: string;
  resource: string;
}
export interface GroupKind {
  group: string;
  kind: string;
}

/** An error of the Kubernetes API. It contains the Status that the client receives. */
export class StatusError extends Error {
  readonly status: Status;
  constructor(status: Status) {
    super(status.message ?? status.reason ?? 'unknown');
    this.name = 'StatusError';
    this.status = status;
  }
  get code(): number {
    return this.status.code ?? 500;
  }
  get reason(): string {
    return this.status.reason ?? '';
  }
}

/** Messages repeat the input of clients, so their length and that of the name in them have limits. */
const maxMessageLength = 64 * 1024;
const maxNameLength = 1024;

export function statusError(code: number, reason: string, message: string, details?: StatusDetails): StatusError {
  return new StatusError({
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message: shortenText(message, maxMessageLength),
    reason,
    details,
    code,
  });
}

export function success(details?: StatusDetails): Status {
  return { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', details };
}

/** Formats a resource as in error messages, such as `deployments.apps` or `pods`. */
export function formatGroupResource(resource: GroupResource): string {
  return resource.group === '' ? resource.resource : `${resource.resource}.${resource.group}`;
}

export function notFound(resource: GroupResource, name: string): StatusError {
  return statusError(
    404,
    'NotFound',
    `${formatGroupResource(resource)} "${name}" not found`,
    resourceDetails(resource, name),
  );
}

/** Creates the 404 response for a path that belongs to no resource. */
export function noSuchPath(): StatusError {
  return statusError(404, 'NotFound', 'the server could not find the requested resource', {});
}

export function alreadyExists(resource: GroupResource, name: string): StatusError {
  const message = `${formatGroupResource(resource)} "${name}" already exists`;
  return statusError(409, 'AlreadyExists', message, resourceDetails(resource, name));
}

export function conflict(resource: GroupResource, name: string, why: string): StatusError {
  const message = `Operation cannot be fulfilled on ${formatGroupResource(resource)} "${name}": ${why}`;
  return statusError(409, 'Conflict', message, resourceDetails(resource, name));
}

/** The message of the 409 response for an update with an outdated resourceVersion. */
export const optimisticLockMessage =
  'the object has been modified; please apply your changes to the latest version and try again';

/** Creates the 422 response for an invalid object. It contains only the first errors if there are many. */
export function invalid(kind: GroupKind, fullName: string, errors: readonly FieldError[]): StatusError {
  const name = shortenText(fullName, maxNameLength);
  const subject = `${formatGroupResource({ group: kind.group, resource: kind.kind })} ${JSON.stringify(name)} is invalid`;
  const causes = firstCauses(errors);
  const texts = [...new Set(causes.map(({ field, message }) => `${field}: ${message}`))];
  if (causes.length < errors.length) texts.push('and more errors');
  const listed = texts.length === 1 ? texts[0] : `[${texts.join(', ')}]`;
  const message = texts.length === 0 ? subject : `${subject}: ${listed}`;
  const details = {
    ...(name === '' ? {} : { name }),
    ...groupDetails(kind.group),
    ...(kind.kind === '' ? {} : { kind: kind.kind }),
    causes,
  };
  return statusError(422, 'Invalid', message, details);
}

function firstCauses(errors: readonly FieldError[]): StatusCause[] {
  const causes: StatusCause[] = [];
  let length = 0;
  for (const error of errors) {
    const cause = { reason: error.type, message: formatFieldErrorBody(error), field: formatErrorPath(error) };
    causes.push(cause);
    length += cause.field.length + cause.message.length;
    if (causes.length === maxFieldErrors || length > maxMessageLength / 2) break;
  }
  return causes;
}

export function badRequest(message: string): StatusError {
  return statusError(400, 'BadRequest', message);
}

/** Creates the 410 response for a resourceVersion or continue token that is too old. */
export function expired(message: string): StatusError {
  return statusError(410, 'Expired', message);
}

export function forbidden(resource: GroupResource, name: string, why: string): StatusError {
  const resourceName = formatGroupResource(resource);
  const named = name === '' ? resourceName : `${resourceName} ${JSON.stringify(name)}`;
  const subject = resourceName === '' ? '' : `${named} is `;
  return statusError(403, 'Forbidden', `${subject}forbidden: ${why}`, resourceDetails(resource, name));
}

export function unauthorized(message: string): StatusError {
  return statusError(401, 'Unauthorized', message === '' ? 'not authorized' : message);
}

/** Creates the 405 response for a resource that does not support the HTTP method. */
export function methodNotAllowed(): StatusError {
  return statusError(405, 'MethodNotAllowed', 'the server does not allow this method on the requested resource', {});
}

export function tooManyRequests(message: string, retryAfterSeconds: number): StatusError {
  return statusError(429, 'TooManyRequests', message, { retryAfterSeconds });
}

export function internalError(message: string): StatusError {
  const text = `Internal error occurred: ${message}`;
  return statusError(500, 'InternalError', text, { causes: [{ message }] });
}

export function requestTooLarge(message: string): StatusError {
  return statusError(413, 'RequestEntityTooLarge', `Request entity is too large: ${message}`);
}

export function unsupportedMediaType(accepted: readonly string[]): StatusError {
  const message = `the body of the request was in an unknown format - accepted media types include: ${accepted.join(', ')}`;
  return statusError(415, 'UnsupportedMediaType', message);
}

export function notAcceptable(accepted: readonly string[]): StatusError {
  return statusError(406, 'NotAcceptable', `only the following media types are accepted: ${accepted.join(', ')}`);
}

export function timeout(message: string, retryAfterSeconds?: number): StatusError {
  const details = retryAfterSeconds === undefined ? undefined : { retryAfterSeconds };
  return statusError(504, 'Timeout', `Timeout: ${message}`, details);
}

/**
 * Creates the response for a request that was not completed in time, or whose outcome is unknown. Clients may retry.
 */
export function serverTimeout(resource: GroupResource, verb: string, retryAfterSeconds: number): StatusError {
  const resourceName = formatGroupResource(resource);
  const message = `The ${verb} operation against ${resourceName} could not be completed at this time, please try again.`;
  return statusError(500, 'ServerTimeout', message, { ...resourceDetails(resource), retryAfterSeconds });
}

export function serviceUnavailable(message: string): StatusError {
  return statusError(503, 'ServiceUnavailable', message);
}

/**
 * Creates the 422 response for a valid request that cannot be processed, such as a patch that does not fit the object.
 */
export function unprocessable(message: string): StatusError {
  // Upstream's message ends before the colon, without the reason. kubectl prints the reason if the Status has details.
  const text = `the server rejected our request due to an error in our request: ${message}`;
  return statusError(422, 'Invalid', text, {});
}

export const isNotFound = (error: unknown): boolean => hasReason(error, 'NotFound');
export const isAlreadyExists = (error: unknown): boolean => hasReason(error, 'AlreadyExists');
export const isConflict = (error: unknown): boolean => hasReason(error, 'Conflict');
export const isInvalid = (error: unknown): boolean => hasReason(error, 'Invalid');
export const isBadRequest = (error: unknown): boolean => hasReason(error, 'BadRequest');
export const isForbidden = (error: unknown): boolean => hasReason(error, 'Forbidden');
export const isUnauthorized = (error: unknown): boolean => hasReason(error, 'Unauthorized');
export const isTooManyRequests = (error: unknown): boolean =>
  error instanceof StatusError && (error.reason === 'TooManyRequests' || error.code === 429);
export const isServerTimeout = (error: unknown): boolean => hasReason(error, 'ServerTimeout');
export const isTimeout = (error: unknown): boolean => hasReason(error, 'Timeout');
export const isServiceUnavailable = (error: unknown): boolean => hasReason(error, 'ServiceUnavailable');
/**
 * Whether a resourceVersion or continue token was too old. Older apiservers use the reason Gone, newer ones Expired.
 */
export const isExpired = (error: unknown): boolean => hasReason(error, 'Expired') || hasReason(error, 'Gone');

/** Whether a resourceVersion is newer than all data of the server, as it can be after a restore. */
export function isTooLargeResourceVersion(error: unknown): boolean {
  const causes = error instanceof StatusError ? error.status.details?.causes : undefined;
  return causes?.some(({ reason }) => reason === 'ResourceVersionTooLarge') ?? false;
}

function hasReason(error: unknown, reason: string): boolean {
  return error instanceof StatusError && error.reason === reason;
}

function resourceDetails(resource: GroupResource, name?: string): StatusDetails {
  return {
    ...(name === undefined || name === '' ? {} : { name: shortenText(name, maxNameLength) }),
    ...groupDetails(resource.group),
    kind: resource.resource,
  };
}

function groupDetails(name: string): StatusDetails {
  return name === '' ? {} : { group: name };
}
