import {
  type AcmeSettings,
  type AcmeStatus,
  certificateNameFor,
  type CertificateStatus,
  coversHost,
} from '@wherry/api/ingress-certificates';
import { formatTime } from '@wherry/client';

export interface Certificate {
  readonly name: string;
  /** The authority that issued it. */
  readonly server: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** Both in PEM format. */
  readonly chain: string;
  readonly key: string;
}

export interface Situation {
  readonly settings: AcmeSettings;
  readonly credentialsVersion: string | undefined;
  readonly status: AcmeStatus | undefined;
  readonly hosts: readonly string[];
  /** The newest first. */
  readonly stored: readonly Certificate[];
  readonly nowMs: number;
}

export interface Plan {
  readonly served: readonly Certificate[];
  /** Also has unused certificates until they expire, so that an Ingress that comes back needs no order. */
  readonly kept: readonly Certificate[];
  readonly status: AcmeStatus;
  /** The name to order now. */
  readonly next: string | undefined;
  /** The time of the next renewal or attempt, or Infinity. */
  readonly wakeAtMs: number;
}

/** These limits keep the Secret and the ConfigMap below 1 MiB. */
const maxServed = 100;
const maxUnused = 100;
const maxReported = 500;
/** Let's Encrypt allows five failures for a name in an hour, and one a day in the long run. */
const pauseMinutes = [1, 5, 15, 60, 120, 240, 480];
const dayMs = 86_400_000;
const maxPauseWhileAwayMs = 15 * 60_000;
const clockError = 'the new certificate is already due for renewal; check the clocks of the nodes';

/** Decides which certificates Traefik serves, and which one is ordered next. */
export function planCertificates(situation: Situation): Plan {
  const { settings, credentialsVersion, stored, nowMs } = situation;
  const names = wantedNames(situation);
  const earlier = earlierAttempts(situation);
  const certificates: CertificateStatus[] = [];
  const orders: { name: string; atMs: number }[] = [];
  for (const name of names.slice(0, maxReported)) {
    const current = bestCertificate(situation, (one) => one.name === name);
    const known = {
      name,
      notBefore: current && formatTime(current.notBeforeMs),
      notAfter: current && formatTime(current.notAfterMs),
    };
    const error = findObstacle(name, settings, orders.length);
    const renewAtMs = current?.server === settings.server ? renewalTimeMs(current) : 0;
    if (error !== undefined) certificates.push({ ...known, error });
    else if (nowMs < renewAtMs) {
      certificates.push(known);
      orders.push({ name, atMs: renewAtMs });
    } else {
      const attempt = earlier.find((one) => one.name === name) ?? { name, attempts: 0 };
      certificates.push({ ...attempt, ...known });
      orders.push({ name, atMs: retryTimeMs(attempt, nowMs) });
    }
  }
  const served = servedCertificates(situation, names);
  const spare = stored.filter((one) => !served.includes(one) && nowMs < one.notAfterMs).slice(0, maxUnused);
  const unused = earlier
    .filter((one) => !names.includes(one.name) && nowMs < retryTimeMs(one, nowMs))
    .slice(0, maxUnused);
  return {
    served,
    kept: stored.filter((one) => served.includes(one) || spare.includes(one)),
    status: { requestedAt: settings.requestedAt, credentialsVersion, certificates, unused },
    next: orders.find(({ atMs }) => atMs <= nowMs)?.name,
    wakeAtMs: Math.min(...orders.map(({ atMs }) => atMs)),
  };
}

/** Returns the status with one more attempt for a name. Without `error`, the error of the last attempt stays. */
export function withAttempt(status: AcmeStatus, name: string, nowMs: number, error?: string): AcmeStatus {
  const certificates = status.certificates.map((one) => {
    if (one.name !== name) return one;
    const { attempts = 0 } = one;
    const retryAt = formatTime(nowMs + pauseMs(attempts, error));
    return { ...one, attempts: attempts + 1, retryAt, error: error ?? one.error };
  });
  return { ...status, certificates };
}

/** Returns an error if the clock is so far ahead that each new certificate would be replaced at once. */
export function findClockError(issued: Certificate, nowMs: number): string | undefined {
  return nowMs >= Math.max(renewalTimeMs(issued), issued.notBeforeMs + dayMs / 2) ? clockError : undefined;
}

function pauseMs(attempts: number, error = ''): number {
  const minutes = error === clockError ? undefined : pauseMinutes[attempts];
  const usualMs = minutes === undefined ? dayMs : minutes * 60_000;
  // An authority that is away counts no attempts.
  return error.startsWith('get directory') ? Math.min(usualMs, maxPauseWhileAwayMs) : usualMs;
}

/** Names with a certificate come before new hosts, so that new hosts neither displace nor delay a renewal. */
function wantedNames({ settings, hosts, stored }: Situation): string[] {
  const ofHosts = hosts.map((host) => certificateNameFor(host, settings));
  const storedNames = new Set(stored.map(({ name }) => name));
  const listed = settings.dns?.domains ?? [];
  return [...new Set([...listed, ...ofHosts.filter((name) => storedNames.has(name)), ...ofHosts])];
}

function earlierAttempts({ settings, credentialsVersion, status }: Situation): CertificateStatus[] {
  if (status?.requestedAt !== settings.requestedAt) return [];
  const all = [...status.certificates, ...(status.unused ?? [])].filter(({ attempts }) => attempts !== undefined);
  if (status.credentialsVersion === credentialsVersion) return all;
  return all.filter(({ name }) => !settings.dns?.domains.includes(name));
}

function findObstacle(name: string, { dns }: AcmeSettings, position: number): string | undefined {
  if (name.startsWith('*') && !dns?.domains.includes(name))
    return 'a wildcard needs DNS-01; add it to --acme-dns-domains of "wherry addon enable ingress"';
  if (position >= maxServed) return `the add-on keeps at most ${maxServed} certificates; use a wildcard for many hosts`;
  return undefined;
}

/** A host keeps its certificate until the one of a new authority, or of a new wildcard, has arrived. */
function servedCertificates(situation: Situation, names: readonly string[]): Certificate[] {
  const wanted = names.flatMap((name) => bestCertificate(situation, (one) => one.name === name) ?? []);
  const substitutes = situation.hosts
    .slice(0, maxReported)
    .filter((host) => !wanted.some(({ name }) => coversHost(name, host)))
    .flatMap((host) => bestCertificate(situation, ({ name }) => coversHost(name, host)) ?? []);
  return [...new Set([...wanted, ...substitutes])].slice(0, maxServed);
}

function bestCertificate(
  { stored, settings }: Situation,
  fits: (one: Certificate) => boolean,
): Certificate | undefined {
  const candidates = stored.filter(fits);
  return candidates.find(({ server }) => server === settings.server) ?? candidates[0];
}

/** Lifetimes differ between authorities, and become shorter over the years. */
function renewalTimeMs({ notBeforeMs, notAfterMs }: Certificate): number {
  return notAfterMs - (notAfterMs - notBeforeMs) / 3;
}

function retryTimeMs({ retryAt }: CertificateStatus, nowMs: number): number {
  const atMs = retryAt === undefined ? 0 : Date.parse(retryAt);
  // A time beyond the longest pause comes from a wrong clock.
  return atMs < nowMs + 2 * dayMs ? atMs : 0;
}
