import { badRequest } from '@wherry/apimachinery';
import { parseDuration } from '@wherry/basics';

/**
 * Returns a boolean parameter as upstream parses it: "false" in any case and "0" are false, every other value is true.
 * Returns undefined if the parameter is missing.
 */
export function booleanParameter(query: URLSearchParams | undefined, name: string): boolean | undefined {
  const value = query?.get(name);
  if (value === undefined || value === null) return undefined;
  return value.toLowerCase() !== 'false' && value !== '0';
}

/**
 * Returns an integer parameter, or undefined if it is missing or empty.
 * @throws {StatusError} 400 if the value is not an integer
 */
export function integerParameter(query: URLSearchParams, name: string): number | undefined {
  const value = query.get(name) ?? '';
  if (value === '') return undefined;
  if (/^[+-]?\d{1,15}$/.test(value)) return Number(value);
  throw badRequest(`strconv.ParseInt: parsing ${JSON.stringify(value)}: invalid syntax`);
}

/**
 * Returns the parameter `timeout` in milliseconds, or Infinity if it is missing or not positive.
 * @throws {StatusError} 400 if the value is not a duration
 */
export function requestedTimeoutMs(query: URLSearchParams): number {
  const value = query.get('timeout') ?? '';
  if (value === '') return Infinity;
  const timeoutMs = parseDuration(value);
  if (timeoutMs === undefined)
    throw badRequest(`invalid timeout specified in the request URL - time: invalid duration ${JSON.stringify(value)}`);
  return timeoutMs > 0 ? timeoutMs : Infinity;
}
