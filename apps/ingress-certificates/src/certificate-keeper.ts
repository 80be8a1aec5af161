import {
  type AcmeSettings,
  type AcmeStatus,
  certificateNameFor,
  describeFailedOrder,
  ingressCertificates,
} from '@wherry/api/ingress-certificates';
import { type Clock, type EventRecorder, formatTime, type RestClient, systemClock } from '@wherry/client';
import type { DaemonContext } from '@wherry/daemon';
import { describeOrderError } from './core/order-error.ts';
import { findClockError, planCertificates, withAttempt } from './core/plan.ts';
import { type AcmeState, decodeSecret, encodeSecret } from './core/secret-format.ts';
import type { Site } from './core/sites.ts';
import type { OrderResult, PlaceOrder } from './order/traefik-client.ts';
import { readRecords, type Records, variablesOf, writeProblem, writeSecret, writeStatus } from './records.ts';
import { serveCertificates } from './serve-certificates.ts';

export interface KeeperOptions extends Pick<DaemonContext<object>, 'log'> {
  readonly client: RestClient;
  readonly events: EventRecorder;
  readonly placeOrder: PlaceOrder;
  readonly clock?: Clock | undefined;
}

interface FinishedOrder extends OrderResult {
  readonly accountKey: string;
}

const { namespace, credentialsName, issuedReason, failedReason } = ingressCertificates;
const credentialsSecret = `Secret ${namespace}/${credentialsName}`;
/** Events expire after an hour. This is also the longest sleep, in case the clock jumps. */
const repeatEventsMs = 25 * 60_000;

/** Orders one certificate at a time, and gives the results to Traefik. */
export class CertificateKeeper {
  readonly #options: KeeperOptions;
  readonly #clock: Clock;
  /** The result of the last order, until it is in the Secret. No other order begins before that. */
  #unsaved: FinishedOrder | undefined;
  /** The time of the last event, by object and message. */
  #reported = new Map<string, number>();

  constructor(options: KeeperOptions) {
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
  }

  async reconcile(sites: readonly Site[], signal: AbortSignal): Promise<{ requeueAfterMs: number }> {
    try {
      return { requeueAfterMs: await this.#step(sites, signal) };
    } catch (error) {
      if (!signal.aborted) await writeProblem(this.#options.client, (error as Error).message);
      throw error;
    }
  }

  /** Returns the time until the next step. */
  async #step(sites: readonly Site[], signal: AbortSignal): Promise<number> {
    const { client, events, log } = this.#options;
    const records = await readRecords(client, signal);
    const { settings, secret } = records;
    const { accounts, certificates } = withOrder(decodeSecret(secret?.data), this.#unsaved);
    const nowMs = this.#clock.epochMs();
    const plan = planCertificates({
      settings,
      status: records.status,
      credentialsVersion: records.credentials?.metadata.resourceVersion,
      hosts: sites.map(({ host }) => host),
      stored: certificates,
      nowMs,
    });
    const { kept, status, next, wakeAtMs } = plan;
    await writeSecret(client, secret, encodeSecret({ accounts, certificates: kept }));
    this.#unsaved = undefined;
    await serveCertificates(client, plan);
    // An attempt is recorded before it begins, so that a pod that keeps crashing meets no rate limit.
    await writeStatus(client, next === undefined ? status : withAttempt(status, next, nowMs));
    this.#reportFailures(sites, settings, status);
    if (next === undefined) return Math.min(wakeAtMs - nowMs, repeatEventsMs);

    this.#unsaved = await this.#order(next, records, accounts, signal);
    const { certificate } = this.#unsaved;
    const error = certificate === undefined ? this.#unsaved.error : findClockError(certificate, nowMs);
    if (certificate === undefined || error !== undefined) {
      log.warn({ host: next, reason: error }, 'the order of a certificate failed');
      await writeStatus(client, withAttempt(status, next, this.#clock.epochMs(), error));
      return 0;
    }
    const notAfter = formatTime(certificate.notAfterMs);
    log.info({ host: next, notAfter }, 'a certificate was issued');
    for (const { object } of sites.filter(({ host }) => certificateNameFor(host, settings) === next))
      events.event(object, 'Normal', issuedReason, `The certificate for ${next} is valid until ${notAfter}`);
    return 0;
  }

  /** Returns a result whose error is free of credentials. */
  async #order(
    name: string,
    records: Records,
    accounts: AcmeState['accounts'],
    signal: AbortSignal,
  ): Promise<FinishedOrder> {
    const { email, server, ca } = records.settings;
    const accountKey = `${email} ${server}`;
    const dns = records.settings.dns?.domains.includes(name) ? records.settings.dns : undefined;
    const credentials = dns === undefined ? {} : variablesOf(records.credentials);
    if (dns !== undefined && records.credentials === undefined)
      return { accountKey, error: `${credentialsSecret} does not exist` };
    // Node would refuse such a variable, with an error that quotes it.
    if (Object.values(credentials).some((value) => value.includes('\0')))
      return { accountKey, error: `${credentialsSecret} has a value that is not UTF-8 text` };
    const place = (account: unknown): Promise<OrderResult> =>
      this.#options.placeOrder({ name, email, server, ca, dns, credentials, account }, signal).catch((error: Error) => {
        signal.throwIfAborted();
        return { error: error.message };
      });
    let result = await place(accounts[accountKey]);
    // A private authority that was set up again does not know the account.
    if (result.error?.includes('acme:error:accountDoesNotExist')) result = await place(undefined);
    return { ...result, accountKey, error: result.error && describeOrderError(result.error, credentials) };
  }

  #reportFailures(sites: readonly Site[], settings: AcmeSettings, { certificates }: AcmeStatus): void {
    const failures = new Map(certificates.map((one) => [one.name, describeFailedOrder(one)]));
    const nowMs = this.#clock.monotonicMs();
    const reported = new Map<string, number>();
    for (const { host, object } of sites) {
      const message = failures.get(certificateNameFor(host, settings));
      const key = `${object.metadata.uid} ${message}`;
      if (message === undefined || reported.has(key)) continue;
      const lastMs = this.#reported.get(key) ?? -Infinity;
      const isDue = nowMs - lastMs >= repeatEventsMs;
      if (isDue) this.#options.events.event(object, 'Warning', failedReason, message);
      reported.set(key, isDue ? nowMs : lastMs);
    }
    this.#reported = reported;
  }
}

function withOrder(state: AcmeState, order: FinishedOrder | undefined): AcmeState {
  if (order === undefined) return state;
  const { accountKey, account, certificate } = order;
  const accounts = account === undefined ? state.accounts : { ...state.accounts, [accountKey]: account };
  if (certificate === undefined) return { ...state, accounts };
  const others = state.certificates.filter((one) => one.name !== certificate.name || one.server !== certificate.server);
  return { accounts, certificates: [certificate, ...others] };
}
