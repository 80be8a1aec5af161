import type { EventEmitter } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { RequestState } from './request-state.ts';

/** The part of fastify that the apiserver uses outside listen.ts. */
export interface App {
  /** Has the events `request` and `upgrade`. */
  readonly server: EventEmitter;
  /** A hook returns a promise, or calls `next`. */
  addHook(
    name: 'onRequest',
    hook: (request: AppRequest, reply: AppReply, next: () => void) => Promise<void> | void,
  ): void;
  /** A URL that ends with `*` is a prefix. */
  all(url: string, handler: AppHandler): void;
  setNotFoundHandler(handler: AppHandler): void;
  setErrorHandler(handler: (error: unknown, request: AppRequest, reply: AppReply) => Promise<void>): void;
  routing(request: IncomingMessage, response: ServerResponse): void;
  ready(): PromiseLike<unknown>;
}

export type AppHandler = (request: AppRequest, reply: AppReply) => Promise<void>;

export interface AppRequest {
  readonly raw: IncomingMessage;
  state: RequestState;
}

interface AppReply {
  readonly raw: ServerResponse;
  /** Skips all further hooks and the handler. */
  hijack(): void;
}
