import type { IncomingMessage, ServerResponse } from 'node:http';
import type { User } from '@wherry/client/authenticators';
import type { Entry } from '../cache/entry.ts';
import type { BodyPiece } from '../cache/body-piece.ts';
import type { DeliveryObserver } from '../cache/watcher.ts';
import type { FaultInjector, FaultRequest } from './faults.ts';
import type { RequestInfo } from './request-info.ts';

export type { User };

/** Receives the details that handlers add to the audit event of a request. */
export interface AuditNotes {
  /** Adds an annotation. If a key is added twice, its first value is kept. */
  annotate(key: string, value: string): void;
  /** Returns a text of a webhook or a policy as an annotation may contain it: without secret values, and truncated. */
  recordable(text: string): string;
  /**
   * Records the body of the request: the parsed value, or the bytes that the client has sent if they were not parsed.
   */
  sent(body: unknown): void;
}

/** Receives the details that handlers add to the trace of a request (GET /debug/wherry/trace). */
export interface TraceNotes {
  /** Records the object that the request has written, or the last state of a deleted object. */
  wrote(entry: Entry): void;
}

/** An authorized request, with everything that its handler needs. */
export interface RequestContext {
  readonly method: string;
  readonly info: RequestInfo;
  readonly query: URLSearchParams;
  readonly headers: IncomingMessage['headers'];
  /** The original request, which proxies forward. The body of a proxied request has not been read. */
  readonly incoming: IncomingMessage;
  readonly user: User;
  readonly auditId: string;
  readonly body: Buffer | undefined;
  /** The time at which the request has arrived. */
  readonly now: Date;
  /** Returns the current time, for responses that take long, such as watches. */
  readonly clock: () => Date;
  /** Aborted when the client disconnects or the server stops. */
  readonly signal: AbortSignal;
  /** Warnings for the client, sent as Warning headers. */
  readonly warnings: string[];
  /** Undefined if the request is not audited. */
  readonly audit: AuditNotes | undefined;
  /** Undefined while no client reads the trace. */
  readonly trace: TraceNotes | undefined;
  /** Reports the events that a watch has delivered to the trace. */
  readonly deliveryObserver: DeliveryObserver;
  /** Faults to inject into this request, for tests of clients; otherwise undefined. */
  readonly faults: { readonly injector: FaultInjector; readonly request: FaultRequest } | undefined;
}

/** The response to a request. pipeline/http2.ts makes responses over HTTP/2 behave like those over HTTP/1.1. */
export type Response = ServerResponse;

/** The answer to a request: a complete response, or a function that writes the response itself, such as a watch. */
export type Answer =
  | {
      status: number;
      contentType: string;
      body: Buffer | string | Iterable<BodyPiece>;
      /** Length of the whole body in bytes, if the body is iterable and its length is known. */
      length?: number | undefined;
      /** The body in gzip format, if it is already compressed. */
      gzip?: readonly Buffer[] | undefined;
      headers?: Record<string, string> | undefined;
    }
  | {
      /** @param headers the Warning headers of the response, if there are any */
      stream(response: Response, headers?: { readonly warning: string[] }): Promise<void>;
    };

/** Passes a changed object to the trace and to the fault injector. */
export function reportWrite(context: Pick<RequestContext, 'trace' | 'faults'> | undefined, entry: Entry): void {
  context?.trace?.wrote(entry);
  context?.faults?.injector.wrote?.(context.faults.request, entry);
}

const json = 'application/json';

export function jsonAnswer(status: number, value: unknown, headers?: Record<string, string>): Answer {
  return { status, contentType: json, body: `${JSON.stringify(value)}\n`, headers };
}

export function encodedJsonAnswer(status: number, body: Buffer): Answer {
  return { status, contentType: json, body };
}

export function textAnswer(status: number, body: string): Answer {
  return { status, contentType: 'text/plain; charset=utf-8', body };
}
