import { pause } from '@wherry/basics';
import type { Logger } from '../logger.ts';
import { certificateRenewalTime, checkValidAt, isValidAt, type CertificateWithKey } from './certificate-with-key.ts';

export interface CertificateRenewal {
  /** `client` or `server`, for log messages. */
  readonly purpose: string;
  /** The current certificate. If it is undefined, one is requested at once. */
  readonly current: CertificateWithKey | undefined;
  /** Requests the next certificate, stores it and starts to use it. */
  obtain(current: CertificateWithKey | undefined, signal: AbortSignal): Promise<CertificateWithKey>;
  readonly log: Logger;
  readonly now: () => number;
  readonly random: () => number;
  /** Called after each failed attempt. */
  readonly failed?: (() => void) | undefined;
  /**
   * Maximum time between two checks of the clock, one minute by default. It limits the delay of a renewal after the
   * clock was changed or the host was suspended.
   */
  readonly maxSleepMs?: number | undefined;
}

const firstPauseMs = 2_000;
const longestPauseMs = 300_000;

/**
 * Renews a certificate before it expires, until the signal is aborted. Failed attempts are repeated with increasing
 * delays.
 */
export async function keepCertificateRenewed(renewal: CertificateRenewal, signal: AbortSignal): Promise<void> {
  const { purpose, log, now, random, maxSleepMs = 60_000 } = renewal;
  let { current } = renewal;
  let dueMs = current === undefined ? now() : certificateRenewalTime(current, random());
  let failures = 0;
  const waitUntil = async (timeMs: number): Promise<void> => {
    // A certificate that was signed with a wrong clock becomes invalid when the clock is corrected.
    const isUsable = (): boolean => failures > 0 || current === undefined || isValidAt(current, now());
    while (now() < timeMs && isUsable() && !signal.aborted) await pause(Math.min(maxSleepMs, timeMs - now()), signal);
  };
  while (!signal.aborted) {
    await waitUntil(dueMs);
    if (signal.aborted) return;
    try {
      current = await renewal.obtain(current, signal);
      checkValidAt(current, now());
      failures = 0;
      dueMs = certificateRenewalTime(current, random(), now());
      log.info({ certificate: purpose, expires: new Date(current.notAfterMs).toISOString() }, 'certificate renewed');
    } catch (error) {
      if (signal.aborted) return;
      renewal.failed?.();
      const pauseMs = Math.min(longestPauseMs, firstPauseMs * 2 ** failures++) * (1 + 0.1 * random());
      dueMs = now() + pauseMs;
      log.warn({ certificate: purpose, retryMs: Math.round(pauseMs), err: error }, 'certificate not renewed');
    }
  }
}
