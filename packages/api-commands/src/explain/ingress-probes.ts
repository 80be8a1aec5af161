import { X509Certificate } from 'node:crypto';
import { formatTime } from '@wherry/client';
import type { Io } from '@wherry/command-line';
import type { CertificateFacts } from '@wherry/diagnosis';

/** The limit for all names together. */
const lookupTimeoutMs = 5_000;

/** Parses the first certificate of a chain. Returns undefined in the playground, which has no OpenSSL. */
export function parseCertificate(base64: string): CertificateFacts | undefined {
  if (process.versions.openssl === undefined) return undefined;
  try {
    const { subjectAltName = '', validFromDate, validToDate } = new X509Certificate(Buffer.from(base64, 'base64'));
    const names = subjectAltName.split(', ').flatMap((entry) => /^DNS:(.+)/.exec(entry)?.[1]?.toLowerCase() ?? []);
    return { names, notBefore: formatTime(validFromDate.getTime()), notAfter: formatTime(validToDate.getTime()) };
  } catch {
    return 'invalid';
  }
}

/**
 * Returns the addresses of the names that got an answer in time. It asks for one name at a time, because a lookup
 * cannot be cancelled, and the process waits for all of them before it exits.
 */
export async function lookUpHosts(
  { lookUpHost }: Io,
  names: readonly string[],
): Promise<Map<string, readonly string[]>> {
  const answers = new Map<string, readonly string[]>();
  if (lookUpHost === undefined) return answers;
  const deadline = Promise.withResolvers<'late'>();
  const timer = setTimeout(() => deadline.resolve('late'), lookupTimeoutMs);
  for (const name of names) {
    const lookup = lookUpHost(name).catch(({ code }: NodeJS.ErrnoException) => (code === 'ENOTFOUND' ? [] : undefined));
    const answer = await Promise.race([lookup, deadline.promise]);
    if (answer === 'late') break;
    if (answer !== undefined)
      answers.set(
        name,
        answer.map(({ address }) => address),
      );
  }
  clearTimeout(timer);
  return answers;
}
