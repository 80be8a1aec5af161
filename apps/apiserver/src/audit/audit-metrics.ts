import type { Logger } from '@wherry/daemon';
import { Counter, type Registry } from '@wherry/daemon/metrics';
import { auditLevels, type AuditLevel } from './policy.ts';

/**
 * Minimum time between two log messages about lost events. Frequent messages could fill the same disk that is too full
 * for the audit log.
 */
const reportMs = 10_000;

/**
 * The audit metrics, with upstream's names. Counters are plain numbers until /metrics is read, because every request
 * changes them.
 */
export class AuditMetrics {
  readonly #log: Logger;
  readonly #levels = new Map<AuditLevel, number>(auditLevels.map((level) => [level, 0]));
  readonly #lost = new Map<string, number>();
  readonly #nextReport = new Map<string, number>();
  #events = 0;
  #rejected = 0;

  constructor(registry: Registry, log: Logger) {
    this.#log = log;
    const registers = [registry];
    const events = () => this.#events;
    const rejected = () => this.#rejected;
    const byLevel = this.#levels;
    const lost = this.#lost;
    new Counter({
      name: 'apiserver_audit_event_total',
      help: 'Counter of audit events generated and sent to the audit backend.',
      registers,
      collect() {
        this.reset();
        this.inc(events());
      },
    });
    new Counter({
      name: 'apiserver_audit_requests_rejected_total',
      help: 'Counter of apiserver requests rejected due to an error in audit logging backend.',
      registers,
      collect() {
        this.reset();
        this.inc(rejected());
      },
    });
    new Counter({
      name: 'apiserver_audit_level_total',
      help: 'Counter of policy levels for audit events (1 per request).',
      labelNames: ['level'],
      registers,
      collect() {
        this.reset();
        for (const [level, count] of byLevel) this.inc({ level }, count);
      },
    });
    new Counter({
      name: 'apiserver_audit_error_total',
      help: 'Counter of audit events that failed to be audited properly. Plugin identifies the plugin affected by the error.',
      labelNames: ['plugin'],
      registers,
      collect() {
        this.reset();
        for (const [plugin, count] of lost) this.inc({ plugin }, count);
      },
    });
  }

  /** Adds a backend, `log` or `webhook`, so that its error counter exists from the start. */
  addPlugin(plugin: string): void {
    this.#lost.set(plugin, 0);
  }

  countRequest(level: AuditLevel): void {
    this.#levels.set(level, this.#levels.get(level)! + 1);
  }

  countEvent(): void {
    this.#events++;
  }

  countRejected(): void {
    this.#rejected++;
  }

  reportIncomplete(error: unknown): void {
    this.#log.error({ err: error }, 'audit event was stored without its object');
  }

  countLost(plugin: string, count: number, error: Error): void {
    const lost = (this.#lost.get(plugin) ?? 0) + count;
    this.#lost.set(plugin, lost);
    const now = performance.now();
    if (now < (this.#nextReport.get(plugin) ?? 0)) return;
    this.#nextReport.set(plugin, now + reportMs);
    this.#log.error({ plugin, count, total: lost, err: error }, 'audit events were lost');
  }
}
