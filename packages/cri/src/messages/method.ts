import { type Field, message } from '@wherry/grpc';

type Fields = Readonly<Record<string, Field>>;

/** Describes a call whose messages have its name with the endings Request and Response, as nearly all of CRI's do. */
export function method<Q extends Fields, R extends Fields>(
  name: string,
  request: Q,
  response: R,
): { request: ReturnType<typeof message<Q>>; response: ReturnType<typeof message<R>> } {
  return { request: message(`${name}Request`, request), response: message(`${name}Response`, response) };
}
