import { randomUUID } from 'node:crypto';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { timeout } from '@wherry/apimachinery';
import type { FlowControl } from '../access/flow-control/flow-control.ts';
import type { InFlightLimiter } from '../access/flow-control/in-flight-limiter.ts';
import { isOverloadError } from '../access/flow-control/overload-error.ts';
import { type IdentifiedRequest, isAllowed } from '../access/identify.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import type { Aggregator } from '../aggregation/aggregator.ts';
import type { Auditor } from '../audit/auditor.ts';
import type { RequestAudit } from '../audit/request-audit.ts';
import type { DeliveryObserver } from '../cache/watcher.ts';
import { findServed } from '../registry/registry.ts';
import { bodyBytes } from '../request/body-size.ts';
import { abortResponse } from '../request/connection.ts';
import type { Answer, RequestContext, Response, User } from '../request/context.ts';
import type { DisconnectSignals } from '../request/disconnect-signals.ts';
import { errorAnswer, isUnexpectedError } from '../request/error-status.ts';
import type { AnswerFault, FaultInjector } from '../request/faults.ts';
import type { RequestInfo } from '../request/request-info.ts';
import type { RequestTrace, Tracer } from '../trace/tracer.ts';
import type { RequestSpan } from '../tracing/request-spans.ts';
import type { RequestLog } from './request-log.ts';
import { sendAnswer, type ResponseHeaders } from './respond.ts';

export interface PipelineOptions {
  readonly registry: ServerRegistry;
  readonly aggregator: Aggregator;
  readonly inFlight: InFlightLimiter;
  /** API priority and fairness; undefined if only the limits of `inFlight` apply. */
  readonly flowControl: FlowControl | undefined;
  readonly auditor: Auditor | undefined;
  readonly tracer: Tracer;
  readonly log: RequestLog;
  readonly signals: DisconnectSignals;
  /**
   * A promise for each request that has not been answered completely. The server waits for them when it stops. A Set
   * keeps removed members alive until a full garbage collection, so it must not contain the requests themselves.
   */
  readonly unanswered: Set<Promise<void>>;
  /** Timeout of all requests except watches and streams. */
  readonly requestTimeoutMs: number;
  /** Injects faults into requests; only in tests of clients. */
  readonly faults: FaultInjector | undefined;
  /** Returns a warning for an authorized request; only in simulated clusters. */
  readonly warningFor?: ((info: RequestContext['info'], accept: string) => string | undefined) | undefined;
}

/** The longest delay that setTimeout() accepts. */
const maxTimerMs = 2 ** 31 - 1;

/** A request, and the results of its stages. Handlers see it as their RequestContext. */
export class RequestState implements RequestContext {
  readonly incoming: IncomingMessage;
  readonly method: string;
  readonly headers: IncomingHttpHeaders;
  readonly clock: () => Date;
  readonly auditId: string;
  /** A value of performance.now(), like `deadlineMs`. */
  readonly arrivedAt = performance.now();
  readonly responseHeaders: ResponseHeaders;
  readonly warnings: string[] = [];
  /** The seats are released when the answer is known, so that a slow reader does not keep them. */
  readonly seats: { release(): void }[] = [];
  seen: IdentifiedRequest | undefined;
  audit: RequestAudit | undefined;
  trace: RequestTrace | undefined;
  span: RequestSpan | undefined;
  fault: AnswerFault | undefined;
  deadlineMs: number | undefined;
  body: Buffer | undefined;
  now!: Date;
  readonly #response: Response;
  readonly #options: PipelineOptions;
  readonly #answered = Promise.withResolvers<void>();
  #faults: RequestContext['faults'];
  #error: unknown;
  #signal: AbortSignal | undefined;
  #deliveryObserver: DeliveryObserver | undefined;

  constructor(request: IncomingMessage, response: Response, options: PipelineOptions) {
    this.incoming = request;
    this.method = request.method ?? 'GET';
    this.headers = request.headers;
    this.clock = options.registry.now;
    this.auditId = auditIdOf(request);
    this.responseHeaders = { 'audit-id': this.auditId };
    this.#response = response;
    this.#options = options;
    options.unanswered.add(this.#answered.promise);
  }

  /** The result of authentication, for the stages after it. */
  get identified(): IdentifiedRequest {
    return this.seen!;
  }

  get info(): RequestInfo {
    return this.identified.info;
  }

  get query(): URLSearchParams {
    return this.identified.query;
  }

  /** Authorization has rejected all requests without a user. */
  get user(): User {
    return this.identified.user!;
  }

  /** Whether the handler receives the body. Proxies and the aggregator forward it unread. */
  get needsBody(): boolean {
    const { method, info } = this;
    if (method === 'GET' || method === 'HEAD' || (info.subresource === 'proxy' && info.group === '')) return false;
    return this.#options.aggregator.find(info.path) === undefined;
  }

  get signal(): AbortSignal {
    return (this.#signal ??= this.#options.signals.of(this.#response));
  }

  get deliveryObserver(): DeliveryObserver {
    return (this.#deliveryObserver ??= this.#options.tracer.watch(this));
  }

  get faults(): RequestContext['faults'] {
    const { faults: injector, registry } = this.#options;
    if (injector === undefined || this.#faults !== undefined) return this.#faults;
    const { info, user, headers } = this;
    const kind = findServed(registry, info.group, info.version, info.resource)?.resource.kind ?? '';
    this.#faults = { injector, request: { user: user.name, userAgent: headers['user-agent'] ?? '', info, kind } };
    return this.#faults;
  }

  /** Sends 504 at the deadline. The handler keeps its seat until it ends, and its answer is then ignored. */
  startTimeout(): NodeJS.Timeout | undefined {
    if (this.deadlineMs === undefined) return undefined;
    const expire = (): void => {
      const answer = timeoutAnswer();
      sendAnswer(this.#response, answer, this.responseHeaders, []).catch((error: unknown) => this.#abort(error));
    };
    // Node keeps a list of timers for each delay, so the delay is a whole number.
    const delayMs = Math.max(0, Math.ceil(this.deadlineMs - performance.now()));
    return setTimeout(expire, Math.min(delayMs, maxTimerMs)).unref();
  }

  /** Converts the error of a stage or a handler to a response, and records it. */
  answerFor(error: unknown): Answer {
    const { log } = this.#options;
    this.#error = error;
    const answer = errorAnswer(error);
    if (this.seen !== undefined && isOverloadError(error)) log.refused(this.seen);
    if ('status' in answer && answer.status >= 500) log.failed(this.method, this.incoming.url ?? '', error);
    if (isUnexpectedError(error)) this.audit?.panicked(error);
    return answer;
  }

  /** Ends the request: releases its seats, sends the answer, and records it in the audit log, trace and metrics. */
  async respond(result: Answer): Promise<void> {
    const answer = this.#injectedAnswer() ?? result;
    const response = this.#response;
    const { seen } = this;
    const { log, aggregator } = this.#options;
    const isAggregated = seen !== undefined && isAllowed(seen) && aggregator.find(seen.info.path) !== undefined;
    for (const seat of this.seats) seat.release();
    try {
      using _open = 'stream' in answer && seen !== undefined && !isAggregated ? log.streaming(seen) : undefined;
      const recorded = this.audit === undefined ? answer : await this.audit.answer(answer);
      await sendAnswer(response, recorded, this.responseHeaders, this.warnings);
    } catch (error) {
      this.#abort(error);
    }
    this.#options.unanswered.delete(this.#answered.promise);
    this.#answered.resolve();
    this.audit?.complete(response);
    this.trace?.complete(response.statusCode);
    this.span?.end(this, response.statusCode);
    log.answered(seen, {
      headers: this.headers,
      code: response.statusCode,
      durationMs: performance.now() - this.arrivedAt,
      sizeBytes: bodyBytes(response),
      auditId: this.auditId,
      isAggregated,
    });
  }

  #injectedAnswer(): Answer | undefined {
    const { faults } = this.#options;
    if (faults === undefined || this.seen?.user === undefined) return undefined;
    const fault = faults.beforeAnswer?.(this.faults!.request, this.#error) ?? this.fault;
    if (fault === undefined || this.#error !== undefined) return undefined;
    return fault === 'timeout-after' ? timeoutAnswer() : resetConnection;
  }

  #abort(error: unknown): void {
    this.#options.log.failed(this.method, this.incoming.url ?? '', error);
    this.audit?.panicked(error);
    abortResponse(this.#response);
  }
}

/** An answer that breaks the connection, so that the client cannot know whether the request was processed. */
export const resetConnection: Answer = { stream: async (response) => abortResponse(response) };

function timeoutAnswer(): Answer {
  return errorAnswer(timeout('request did not complete within the allotted timeout'));
}

/** Returns the audit ID that the client has sent, or a new one. */
export function auditIdOf(request: IncomingMessage): string {
  const sent = request.headers['audit-id'];
  return typeof sent === 'string' && sent.length <= 64 && /^[\w-]+$/.test(sent) ? sent : randomUUID();
}
