import { randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { timeout } from '@wherry/apimachinery';
import type { FlowControl, Seat } from '../access/flow-control/flow-control.ts';
import type { InFlightLimiter } from '../access/flow-control/in-flight-limiter.ts';
import { isOverloadError } from '../access/flow-control/overload-error.ts';
import { allow, identify, type IdentifiedRequest } from '../access/identify.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import type { Auditor } from '../audit/auditor.ts';
import type { RequestAudit } from '../audit/request-audit.ts';
import { afterRequestBurst, isRequestTimeUsedUp, joinRequestGroup } from '../event-loop/time-slices.ts';
import type { DeliveryObserver } from '../cache/watcher.ts';
import type { Aggregator } from '../aggregation/aggregator.ts';
import { findServed } from '../registry/registry.ts';
import { abortResponse, isResponseClosed } from '../request/connection.ts';
import type { Answer, AuditNotes, RequestContext, Response, TraceNotes, User } from '../request/context.ts';
import { DisconnectSignals } from '../request/disconnect-signals.ts';
import { errorAnswer, isUnexpectedError } from '../request/error-status.ts';
import type { FaultInjector, FaultRequest } from '../request/faults.ts';
import { requestedTimeoutMs } from '../request/query-values.ts';
import { isLongRunning, type RequestInfo } from '../request/request-info.ts';
import { measureWait } from '../request/waiting-time.ts';
import type { RequestTrace, Tracer } from '../trace/tracer.ts';
import type { SubresourceTable } from '../verbs/handler.ts';
import { route } from '../verbs/route.ts';
import { answerNonResourceUrl, type NonResourceUrlOptions } from './non-resource-urls.ts';
import { readBody } from './read-body.ts';
import type { RequestLog } from './request-log.ts';
import { sendAnswer, type ResponseHeaders } from './respond.ts';

export interface DispatchOptions {
  registry: ServerRegistry;
  subresources: SubresourceTable;
  aggregator: Aggregator;
  inFlight: InFlightLimiter;
  /** API priority and fairness; undefined if only the limits of `inFlight` apply. */
  flowControl: FlowControl | undefined;
  paths: NonResourceUrlOptions;
  auditor: Auditor | undefined;
  tracer: Tracer;
  log: RequestLog;
  /** Aborted when the server stops, to end watches and streams. */
  stopping: AbortSignal;
  /** Timeout of all requests except watches and streams. */
  requestTimeoutMs: number;
  /** Injects faults into requests; only in tests of clients. */
  faults: FaultInjector | undefined;
}

/** Requests with larger bodies are processed one by one, because a group of them would block the event loop. */
const smallBodyBytes = 8 * 1024;
/** Interval of the check for requests that have timed out. */
const sweepMs = 1_000;

const mutatingVerbs = new Set(['create', 'update', 'patch', 'delete', 'deletecollection']);

/** Processes every request, except upgrades: authentication, authorization, flow control, then the handler. */
export class Dispatcher {
  readonly #options: DispatchOptions;
  readonly #signals: DisconnectSignals;
  /** The time at which each request times out. Watches and streams have no entry. */
  readonly #due = new Map<Response, number>();
  #active = 0;
  #onIdle: (() => void) | undefined;

  constructor(options: DispatchOptions) {
    this.#options = options;
    this.#signals = new DisconnectSignals(options.stopping);
    const timer = setInterval(() => this.#sweep(), sweepMs);
    timer.unref();
    options.stopping.addEventListener('abort', () => clearInterval(timer), { once: true });
  }

  /** Resolves when no request is being processed any more, or after `waitMs`. */
  idle(waitMs: number): Promise<void> {
    if (this.#active === 0) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, waitMs);
      this.#onIdle = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  async handle(request: IncomingMessage, response: Response): Promise<void> {
    // If many requests arrive at once, they wait, so that urgent ones are answered first.
    if (isRequestTimeUsedUp() && !isUrgent(request)) {
      await afterRequestBurst();
      if (isResponseClosed(response)) return;
    }
    const started = performance.now();
    const auditId = auditIdOf(request);
    const headers: ResponseHeaders = { 'audit-id': auditId };
    const warnings: string[] = [];
    let seen: IdentifiedRequest | undefined;
    let audit: RequestAudit | undefined;
    let trace: RequestTrace | undefined;
    let answer: Answer;
    this.#active++;
    try {
      try {
        seen = await identify(request, this.#options.registry);
        if (this.#options.tracer.isRead) trace = this.#options.tracer.request(request, seen, started);
        const { authorizer } = this.#options.registry;
        audit = this.#options.auditor?.audit({ request, seen, authorizer, auditId, arrivedAt: started });
        const begun = audit?.begin();
        if (begun !== undefined) await begun;
        const fault =
          this.#options.faults?.isArmed === true ? await this.#injectFault(seen, request, response) : undefined;
        answer =
          fault === 'reset'
            ? resetConnection
            : await this.#answer(seen, request, response, headers, warnings, audit, trace);
        if (fault === 'reset-after') answer = resetConnection;
      } catch (error) {
        answer = errorAnswer(error);
        if (seen !== undefined && isOverloadError(error)) this.#options.log.refused(seen);
        if (!('stream' in answer) && answer.status >= 500)
          this.#options.log.failed(request.method ?? '', request.url ?? '', error);
        if (isUnexpectedError(error)) audit?.panicked(error);
      }
      const recorded = audit?.answer(answer) ?? answer;
      answer = recorded instanceof Promise ? await recorded : recorded;
      await sendAnswer(response, answer, headers, warnings);
    } catch (error) {
      this.#options.log.failed(request.method ?? '', request.url ?? '', error);
      audit?.panicked(error);
      response.destroy();
    } finally {
      this.#active--;
      if (this.#active === 0) this.#onIdle?.();
    }
    audit?.complete(response);
    trace?.complete(response.statusCode);
    this.#options.log.answered(seen, request, response.statusCode, performance.now() - started, auditId);
  }

  async #injectFault(seen: IdentifiedRequest, request: IncomingMessage, response: Response) {
    const { faults, registry } = this.#options;
    if (faults === undefined) return undefined;
    const user = allow(seen, registry);
    return faults.beforeRequest(faultRequest(seen.info, user, request, registry), this.#signals.of(response));
  }

  async #answer(
    seen: IdentifiedRequest,
    request: IncomingMessage,
    response: Response,
    headers: ResponseHeaders,
    warnings: string[],
    audit: AuditNotes | undefined,
    trace: TraceNotes | undefined,
  ): Promise<Answer> {
    const { info, query } = seen;
    const { aggregator, inFlight, flowControl, registry, subresources, paths } = this.#options;
    const user = allow(seen, registry);
    const mutating = mutatingVerbs.has(info.verb);
    const limited = !isLongRunning(info);
    if (limited) {
      const timeoutMs = Math.min(requestedTimeoutMs(query), this.#options.requestTimeoutMs);
      inFlight.enter(mutating);
      this.#due.set(response, performance.now() + timeoutMs);
    }
    let seat: Seat | undefined;
    try {
      if (limited && flowControl !== undefined) {
        const given = flowControl.acquire(user, info, () => this.#signals.of(response));
        seat = given instanceof Promise ? await measureWait(info, given) : given;
        // Headers are not set with response.setHeader(), which makes Node process all headers in a slower way.
        Object.assign(headers, seat.headers);
      }
      const method = request.method ?? 'GET';
      const remote = aggregator.find(info.path);
      const streamed = method === 'GET' || method === 'HEAD' || (info.subresource === 'proxy' && info.group === '');
      const readsBody = !remote && !streamed;
      if (readsBody && hasSmallBody(request) && !isUrgent(request)) await joinRequestGroup();
      const body = readsBody ? await readBody(request) : undefined;
      // If many large bodies arrive at once, they are decoded in several turns of the event loop, so that urgent
      // requests are answered in between.
      if (body !== undefined && isRequestTimeUsedUp()) await afterRequestBurst();
      const context = new Context(
        method,
        info,
        query,
        request,
        response,
        user,
        body,
        warnings,
        audit,
        trace,
        this.#options,
        this.#signals,
      );
      if (remote) {
        request.headers['audit-id'] = String(headers['audit-id']);
        return await aggregator.answer(context, remote);
      }
      return info.isResource
        ? await route(context, registry, subresources)
        : await answerNonResourceUrl(context, paths);
    } finally {
      if (limited) {
        inFlight.leave(mutating);
        seat?.release();
        this.#due.delete(response);
      }
    }
  }

  /**
   * Answers requests that have timed out with an error. A single timer checks all requests. If the handler returns an
   * answer later, it is ignored.
   */
  #sweep(): void {
    const now = performance.now();
    for (const [response, due] of this.#due) {
      if (due > now) continue;
      this.#due.delete(response);
      const late = timeout('request did not complete within the allotted timeout');
      if (!response.headersSent)
        sendAnswer(response, errorAnswer(late), { 'audit-id': '' }, []).catch(() => response.destroy());
    }
  }
}

/**
 * Whether a request must be answered even if thousands of others wait. Without health checks, the apiserver would be
 * restarted. Without renewals of Leases, nodes would become NotReady, and leaders would lose their election.
 */
function isUrgent({ url = '' }: IncomingMessage): boolean {
  return /^\/(readyz|livez|healthz|apis\/coordination\.k8s\.io\/v1\/namespaces\/[^/?]+\/leases\/)/.test(url);
}

function hasSmallBody({ headers }: IncomingMessage): boolean {
  const announced = headers['content-length'];
  return announced !== undefined && Number(announced) <= smallBodyBytes;
}

/** Returns the audit ID that the client has sent, or a new one. */
export function auditIdOf(request: IncomingMessage): string {
  const sent = request.headers['audit-id'];
  return typeof sent === 'string' && sent.length <= 64 && /^[\w-]+$/.test(sent) ? sent : newAuditId();
}

const auditRun = randomUUID().slice(0, -12);
let audited = 0;

/**
 * Returns a new audit ID. Such IDs only have to be unique, so they are counted from a random start. This takes a tenth
 * of the time of a random UUID.
 */
function newAuditId(): string {
  audited++;
  return auditRun + audited.toString(16).padStart(12, '0');
}

class Context implements RequestContext {
  readonly method: string;
  readonly info: RequestInfo;
  readonly query: URLSearchParams;
  readonly headers: IncomingMessage['headers'];
  readonly incoming: IncomingMessage;
  readonly user: User;
  readonly body: Buffer | undefined;
  readonly warnings: string[];
  readonly audit: AuditNotes | undefined;
  readonly trace: TraceNotes | undefined;
  readonly clock: () => Date;
  readonly now: Date;
  readonly #response: Response;
  readonly #options: DispatchOptions;
  readonly #signals: DisconnectSignals;
  #signal: AbortSignal | undefined;
  #deliveryObserver: DeliveryObserver | undefined;

  constructor(
    method: string,
    info: RequestInfo,
    query: URLSearchParams,
    request: IncomingMessage,
    response: Response,
    user: User,
    body: Buffer | undefined,
    warnings: string[],
    audit: AuditNotes | undefined,
    trace: TraceNotes | undefined,
    options: DispatchOptions,
    signals: DisconnectSignals,
  ) {
    this.method = method;
    this.info = info;
    this.query = query;
    this.headers = request.headers;
    this.incoming = request;
    this.user = user;
    this.body = body;
    this.warnings = warnings;
    this.audit = audit;
    this.trace = trace;
    this.clock = options.registry.now;
    this.now = this.clock();
    this.#response = response;
    this.#options = options;
    this.#signals = signals;
  }

  get faults(): RequestContext['faults'] {
    const { faults: injector, registry } = this.#options;
    return injector && { injector, request: faultRequest(this.info, this.user, this.incoming, registry) };
  }

  get deliveryObserver(): DeliveryObserver {
    return (this.#deliveryObserver ??= this.#options.tracer.watch(this));
  }

  /**
   * Aborted when the client disconnects or the server stops. The signal is created on first use, because most requests
   * do not need it.
   */
  get signal(): AbortSignal {
    this.#signal ??= this.#signals.of(this.#response);
    return this.#signal;
  }
}

function faultRequest(info: RequestInfo, user: User, request: IncomingMessage, registry: ServerRegistry): FaultRequest {
  const { group, version, resource } = info;
  const kind = findServed(registry, group, version, resource)?.resource.kind ?? '';
  return { user: user.name, userAgent: request.headers['user-agent'] ?? '', info, kind };
}

/** An answer that breaks the connection, so that the client cannot know whether the request was processed. */
const resetConnection: Answer = {
  async stream(response) {
    abortResponse(response);
  },
};
