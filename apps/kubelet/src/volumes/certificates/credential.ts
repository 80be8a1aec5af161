import type { PodCertificateProjection, PodCertificateRequest } from '@wherry/api';
import { keyOf } from '@wherry/client';
import { CertificateError } from './certificate-error.ts';
import { cleanCertificates } from './clean-certificates.ts';

/** The values of the label `state` in upstream's metric. */
export type CredentialState = 'not_yet_issued' | 'fresh' | 'overdue_for_refresh' | 'expired' | 'denied' | 'failed';

export interface KeyAndChain {
  readonly key: string;
  readonly chain: string;
}

export interface CredentialListener {
  /** Called when read() has a new result. */
  changed(): void;
  warn(reason: string, message: string): void;
}

interface IssuedCertificate extends KeyAndChain {
  readonly beginRefreshAtMs: number;
  readonly notAfterMs: number;
  renewAtMs: number;
  /** The reasons of the warnings that the pod has received about this certificate. */
  readonly reported: Set<string>;
}

/** Time that a signer has for its first answer before the pod gets a warning. */
const patienceMs = 5_000;
const overdueAfterMs = 600_000;
/** Age at which a request that the watch does not have counts as deleted. */
const assumeDeletedMs = 600_000;
/** Keeps the pods that started together from renewing together. */
const maxJitterMs = 300_000;
/** Limits the requests of a node whose clock is so far ahead that each new certificate is already due. */
const minRenewalMs = 60_000;

/** The state of one podCertificate source. It does no I/O. As in upstream, a denial or failure by the signer is final. */
export class Credential {
  readonly source: PodCertificateProjection;
  readonly #listener: CredentialListener;
  readonly #jitterMs = Math.random() * maxJitterMs;
  #earlyUntilMs: number | undefined;
  #request: { readonly storeKey: string; readonly key: string; abandonAtMs: number } | undefined;
  #issued: IssuedCertificate | undefined;
  #refusal: { readonly state: 'denied' | 'failed'; readonly message: string } | undefined;
  #lastError: Error | undefined;

  constructor(source: PodCertificateProjection, listener: CredentialListener, nowMs: number) {
    this.source = source;
    this.#listener = listener;
    this.#earlyUntilMs = nowMs + patienceMs;
  }

  /** The namespace and name of the request that waits for its signer. */
  get openRequest(): string | undefined {
    return this.#request?.storeKey;
  }

  /** @throws {CertificateError} without a certificate, and after a refusal */
  read(watchFailure: Error | undefined): KeyAndChain {
    if (this.#refusal !== undefined) throw new CertificateError(this.#refusal.message);
    if (this.#issued !== undefined) return this.#issued;
    const cause = this.#lastError ?? watchFailure;
    const message = `credential bundle is not issued yet${cause ? `: ${cause.message}` : ''}`;
    throw new CertificateError(message, { isEarly: this.#earlyUntilMs !== undefined });
  }

  state(nowMs: number): CredentialState {
    if (this.#refusal !== undefined) return this.#refusal.state;
    if (this.#issued === undefined) return 'not_yet_issued';
    if (nowMs >= this.#issued.notAfterMs) return 'expired';
    return nowMs >= this.#issued.renewAtMs + overdueAfterMs ? 'overdue_for_refresh' : 'fresh';
  }

  needsRequest(nowMs: number): boolean {
    return this.#request === undefined && this.#refusal === undefined && nowMs >= (this.#issued?.renewAtMs ?? 0);
  }

  requested(request: PodCertificateRequest, key: string, nowMs: number): void {
    this.#request = { storeKey: keyOf(request), key, abandonAtMs: nowMs + assumeDeletedMs };
    if (this.#lastError !== undefined) this.#listener.changed();
    this.#lastError = undefined;
  }

  requestFailed(error: Error): void {
    if (this.#lastError === undefined) this.#listener.changed();
    this.#lastError = error;
  }

  /** Receives the open request from the watch, or undefined if the watch does not have it. */
  observe(stored: PodCertificateRequest | undefined, nowMs: number): void {
    const request = this.#request;
    if (request === undefined) return;
    if (stored === undefined) {
      if (nowMs >= request.abandonAtMs) this.#request = undefined;
      return;
    }
    const answer = stored.status?.conditions?.find(({ type }) => ['Issued', 'Denied', 'Failed'].includes(type));
    if (answer === undefined) return;
    if (answer.type === 'Issued') this.#accept(stored, request.key, nowMs);
    else this.#refuse(request.storeKey, answer);
    this.#request = undefined;
    this.#earlyUntilMs = undefined;
    this.#listener.changed();
  }

  /** Reports the warnings that are due. @returns the time of the next change, or Infinity */
  advance(nowMs: number): number {
    this.#limitWaits(nowMs);
    if (nowMs >= (this.#earlyUntilMs ?? Infinity)) {
      this.#earlyUntilMs = undefined;
      this.#listener.changed();
    }
    const warnings = this.#issued ? remainingWarnings(this.#issued) : [];
    for (const { atMs, reason, message } of warnings) {
      if (atMs > nowMs) continue;
      this.#issued?.reported.add(reason);
      this.#listener.warn(reason, message);
    }
    const times = [
      this.#earlyUntilMs,
      this.#request?.abandonAtMs,
      this.#issued?.renewAtMs,
      ...warnings.map(({ atMs }) => atMs),
    ];
    return Math.min(...times.map((atMs) => atMs ?? Infinity).filter((atMs) => atMs > nowMs));
  }

  #accept({ status = {} }: PodCertificateRequest, key: string, nowMs: number): void {
    const { certificateChain = '', beginRefreshAt = '', notAfter = '' } = status;
    const beginRefreshAtMs = Date.parse(beginRefreshAt);
    this.#issued = {
      key,
      chain: cleanCertificates(certificateChain).join(''),
      beginRefreshAtMs,
      notAfterMs: Date.parse(notAfter),
      renewAtMs: this.#renewalTimeMs(beginRefreshAtMs, nowMs),
      reported: new Set(),
    };
  }

  #renewalTimeMs(beginRefreshAtMs: number, nowMs: number): number {
    return Math.max(beginRefreshAtMs, nowMs + minRenewalMs) + this.#jitterMs;
  }

  /** After the clock was set back, no wait lasts longer than if it began now. */
  #limitWaits(nowMs: number): void {
    const request = this.#request;
    const issued = this.#issued;
    if (this.#earlyUntilMs !== undefined) this.#earlyUntilMs = Math.min(this.#earlyUntilMs, nowMs + patienceMs);
    if (request) request.abandonAtMs = Math.min(request.abandonAtMs, nowMs + assumeDeletedMs);
    if (issued) issued.renewAtMs = Math.min(issued.renewAtMs, this.#renewalTimeMs(issued.beginRefreshAtMs, nowMs));
  }

  #refuse(storeKey: string, answer: { type: string; reason?: string; message?: string }): void {
    const state = answer.type === 'Denied' ? 'denied' : 'failed';
    const reason = `reason=${JSON.stringify(answer.reason ?? '')}`;
    const message = `message=${JSON.stringify(answer.message ?? '')}`;
    this.#refusal = { state, message: `PodCertificateRequest was permanently ${state}: ${reason} ${message}` };
    const outcome = state === 'denied' ? 'was denied' : 'failed';
    this.#listener.warn(answer.type, `PodCertificateRequest ${storeKey} ${outcome}, ${reason}, ${message}`);
  }
}

/** Returns the warnings that are still to come unless the certificate is renewed. */
function remainingWarnings(issued: IssuedCertificate): { atMs: number; reason: string; message: string }[] {
  const overdueAtMs = issued.renewAtMs + overdueAfterMs;
  return [
    { atMs: overdueAtMs, reason: 'CertificateOverdueForRefresh', message: 'PodCertificate refresh overdue' },
    { atMs: issued.notAfterMs, reason: 'CertificateExpired', message: 'PodCertificate expired' },
  ].filter(({ reason }) => !issued.reported.has(reason));
}
