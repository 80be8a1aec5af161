import { X509Certificate } from 'node:crypto';
import type { Finding } from '../host/finding.ts';
import {
  type FoundAuthority,
  type FoundCertificate,
  type HostCertificates,
  isOwnCertificate,
  isValidAt,
} from './find-certificates.ts';

const dayMs = 86_400_000;
/** Wherry and the kubelet renew their certificates long before this. */
const certificateWarningMs = 30 * dayMs;
/** Only the owner replaces an authority, and only while it is valid. */
const authorityWarningMs = 365 * dayMs;

export const rotateRemedy = 'run "wherry certs rotate" on a control plane';
export const rejoinRemedy =
  'run "wherry token create --print-join-command" on a control plane, and the printed command on this host';

interface Expiring {
  name: string;
  cert: string;
  warningMs: number;
  remedy: string;
}

/** Returns a finding for each certificate and authority that is not valid or expires soon, or else one for the next. */
export function checkCertificates({ certificates, authorities }: HostCertificates, now: Date): Finding[] {
  const authorityOf = ({ known }: FoundCertificate) => authorities.find(({ name }) => name === known.authority);
  const damaged = certificates.flatMap((found): Finding[] => {
    if (found.problem === undefined) return [];
    const problem = `${found.known.name} cannot be read: ${found.problem}`;
    const remedy = authorityOf(found)?.signs === true ? 'run "wherry maintain"' : rejoinRemedy;
    return [{ check: 'certificates', ok: false, fatal: true, problem, remedy }];
  });
  const leaves = certificates.flatMap((found): Expiring[] => {
    const { known, cert } = found;
    if (cert === undefined) return [];
    return [{ name: known.name, cert, warningMs: certificateWarningMs, remedy: remedyFor(cert, authorityOf(found)) }];
  });
  const tooLate = 'only a valid authority can be replaced: create a new cluster, and move the workloads to it';
  const signers = authorities.flatMap(({ name, cert }): Expiring[] =>
    cert === undefined
      ? []
      : [{ name, cert, warningMs: authorityWarningMs, remedy: isValidAt(cert, now) ? rotateRemedy : tooLate }],
  );
  return [...damaged, ...checkGroup('certificates', leaves, now), ...checkGroup('authorities', signers, now)];
}

function remedyFor(cert: string, authority: FoundAuthority | undefined): string {
  if (!isOwnCertificate(cert, authority)) return 'Wherry did not issue it: replace it, and run "wherry restart"';
  return authority?.signs === true ? 'run "wherry maintain", which renews it or shows why not' : rejoinRemedy;
}

function checkGroup(check: string, all: readonly Expiring[], now: Date): Finding[] {
  const dated = all
    .map((one) => ({ ...one, certificate: new X509Certificate(one.cert) }))
    .toSorted((a, b) => a.certificate.validToDate.getTime() - b.certificate.validToDate.getTime());
  const problems = dated.flatMap(({ name, certificate, warningMs, remedy }): Finding[] => {
    const { validFromDate: from, validToDate: to } = certificate;
    const failed = { check, ok: false, fatal: true };
    if (now < from) {
      const problem = `${name} is not valid before ${from.toISOString()}`;
      return [{ ...failed, problem, remedy: `correct the clock of this host; if it is right, ${remedy}` }];
    }
    if (now >= to) return [{ ...failed, problem: `${name} expired on ${to.toISOString()}`, remedy }];
    // Short-lived certificates always expire soon.
    const isSoon = to.getTime() - now.getTime() < Math.min(warningMs, (to.getTime() - from.getTime()) / 10);
    return isSoon ? [{ ...failed, fatal: false, problem: `${name} expires on ${to.toISOString()}`, remedy }] : [];
  });
  const [next] = dated;
  if (problems.length > 0 || next === undefined) return problems;
  const date = next.certificate.validToDate.toISOString().slice(0, 10);
  return [{ check, ok: true, fatal: false, found: `the next to expire is ${next.name}, on ${date}` }];
}
