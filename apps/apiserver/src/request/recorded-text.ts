import type { RequestInfo } from './request-info.ts';

/** The resource of a request. */
export type RequestTarget = Pick<RequestInfo, 'group' | 'resource' | 'subresource'>;

/** Maximum length of a URL or a message in the audit log and in the apiserver's own log. */
export const maxText = 4_096;
/** Maximum length of a name in these logs and in the trace. Valid names are shorter. */
export const maxName = 512;
/** Replaces a text that can contain the value of a Secret. */
export const omitted = '(omitted, because it can contain secret values)';

/** Shortens a text whose length a client decides. */
export function truncate(text: string, maxLength: number): string {
  return text.length > maxLength ? `${text.slice(0, maxLength).toWellFormed()}...TRUNCATED` : text;
}

/**
 * Whether the objects of a request contain secret values. Errors, webhooks and policies can quote any part of an
 * object in any encoding, so their texts about such a request are not searched for values, but omitted.
 */
export function hasSecretValues({ group, resource, subresource }: RequestTarget): boolean {
  if (group === '') return resource === 'secrets' || (resource === 'serviceaccounts' && subresource === 'token');
  return group === 'authentication.k8s.io' && resource === 'tokenreviews';
}

/** Returns the message of an error, a webhook or a policy about a request, as the apiserver may log it. */
export function textForLog(target: RequestTarget | undefined, text: string): string {
  return target !== undefined && hasSecretValues(target) ? omitted : truncate(text, maxText);
}

/** Returns an error for the field `err` of a log line: its type, its message as in textForLog, and its stack. */
export function errorForLog(target: RequestTarget | undefined, error: unknown): Record<string, string> {
  if (!(error instanceof Error)) return { message: textForLog(target, String(error)) };
  const { name, message, stack = '' } = error;
  // The stack begins with the message, which can have several lines.
  const start = stack.indexOf(message);
  const frames = start < 0 ? '' : stack.slice(start + message.length);
  const text = textForLog(target, message);
  return { type: name, message: text, stack: `${name}: ${text}${frames}` };
}
