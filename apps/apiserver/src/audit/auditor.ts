import type { AuditMetrics } from './audit-metrics.ts';
import type { AuditBackend } from './event-queue.ts';
import { compileAuditPolicy, type AuditPolicy } from './policy.ts';
import { RequestAudit, type AuditedRequest, type AuditEventSink } from './request-audit.ts';

/**
 * Creates audit events (audit.k8s.io/v1) for the requests that the audit policy selects, and passes them to the
 * backends.
 */
export class Auditor implements AuditEventSink, AsyncDisposable {
  readonly isBlocking: boolean;
  readonly #configOf: ReturnType<typeof compileAuditPolicy>;
  readonly #queues: readonly AuditBackend[];
  readonly #metrics: AuditMetrics;

  constructor(policy: AuditPolicy, queues: readonly AuditBackend[], metrics: AuditMetrics) {
    this.#configOf = compileAuditPolicy(policy);
    this.#queues = queues;
    this.#metrics = metrics;
    this.isBlocking = queues.some(({ mode }) => mode !== 'batch');
  }

  /** Starts the audit of a request. Returns undefined if the policy selects no events for it. */
  audit(request: AuditedRequest): RequestAudit | undefined {
    const config = this.#configOf(request.seen.info, request.seen.sender);
    this.#metrics.countRequest(config.level);
    return config.level === 'None' ? undefined : new RequestAudit(this, config, request);
  }

  write(event: string, outsider: string | undefined): Promise<boolean> | undefined {
    this.#metrics.countEvent();
    let waiting: Promise<boolean>[] | undefined;
    for (const queue of this.#queues) {
      const stored = queue.add(event, outsider);
      if (stored !== undefined) (waiting ??= []).push(stored);
    }
    return waiting && Promise.all(waiting).then((results) => !results.includes(false));
  }

  countRejected(): void {
    this.#metrics.countRejected();
  }

  reportIncomplete(error: unknown): void {
    this.#metrics.reportIncomplete(error);
  }

  /** Stores all events that are still waiting. */
  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#queues.map((queue) => queue.close()));
  }
}
