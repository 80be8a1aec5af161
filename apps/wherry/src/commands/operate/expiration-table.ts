import { alignColumns, shortDuration } from '@wherry/command-line';
import type { FoundAuthority, FoundCertificate, HostCertificates } from '../../certs/find-certificates.ts';

/** Formats the certificates and certificate authorities as the table of `kubeadm certs check-expiration`. */
export function formatExpirationTable({ certificates, authorities }: HostCertificates, now: Date): string {
  const signing = new Set(authorities.filter(({ signs }) => signs).map(({ name }) => name));
  const rows = [
    ['CERTIFICATE', 'EXPIRES', 'RESIDUAL TIME', 'CERTIFICATE AUTHORITY', 'EXTERNALLY MANAGED'],
    ...certificates.map((found) => certificateRow(found, signing.has(found.known.authority), now)),
    [],
    ['CERTIFICATE AUTHORITY', 'EXPIRES', 'RESIDUAL TIME', 'EXTERNALLY MANAGED'],
    ...authorities.map((found) => authorityRow(found, now)),
  ];
  return alignColumns(rows.map((cells) => `${cells.join('\t')}\n`).join(''), { minWidth: 10, padding: 3 });
}

function certificateRow({ known, expires, problem }: FoundCertificate, signs: boolean, now: Date): string[] {
  if (problem !== undefined) return [`!INVALID! ${known.name}`, problem];
  if (expires === undefined) return [`!MISSING! ${known.name}`, '', '', '', ''];
  const managed = signs && known.storage.as !== 'kubelet';
  return [known.name, formatDate(expires), residualTime(expires, now), known.authority, managed ? 'no' : 'yes'];
}

function authorityRow({ name, expires, signs }: FoundAuthority, now: Date): string[] {
  if (expires === undefined) return [`!MISSING! ${name}`, '', '', ''];
  return [name, formatDate(expires), residualTime(expires, now), signs ? 'no' : 'yes'];
}

function residualTime(expires: Date, now: Date): string {
  return shortDuration(expires.getTime() - now.getTime());
}

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Formats a date like `Nov 21, 2027 18:32 UTC`. */
function formatDate(date: Date): string {
  const two = (value: number): string => String(value).padStart(2, '0');
  const day = `${months[date.getUTCMonth()]} ${two(date.getUTCDate())}, ${date.getUTCFullYear()}`;
  return `${day} ${two(date.getUTCHours())}:${two(date.getUTCMinutes())} UTC`;
}
