import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { requirePemFiles } from '@wherry/basics';
import { flagName, type FlagTable } from './flags.ts';
import { checkFlag } from './start-checks.ts';

const certificateFlag = /(certfile|cafile|certificate|certificateauthority)$/i;
const keyFlag = /(keyfile|clientkey)$/i;

/**
 * Parses the certificates and keys in the files of all flags, which are recognized by their names. A daemon would
 * report some of these files without their paths, and others only at its first connection.
 * @throws {Error} with the flag and the path
 */
export async function checkPemFiles(table: FlagTable, values: Readonly<Record<string, unknown>>): Promise<void> {
  const files = Object.entries(table).flatMap(([key, spec]) => {
    const flag = `--${flagName(key, spec)}`;
    return pathsIn(values[key]).map((path) => ({ key, flag, path }));
  });
  const certificates = files.filter(({ key }) => certificateFlag.test(key));
  for (const { flag, path } of certificates) await checkFlag(flag, path, readCertificates);
  for (const { key, flag, path } of files.filter((file) => keyFlag.test(file.key))) {
    // For example, tlsPrivateKeyFile belongs to tlsCertFile.
    const certificatePrefix = key.replace(/(Private)?Key.*/, 'Cert');
    const certificate = certificates.find((file) => file.key.startsWith(certificatePrefix));
    await checkFlag(flag, path, () => checkKey(path, certificate?.path));
  }
}

/**
 * The short form of `checkPemFiles` for every start, which leaves pipes unread. TLS would accept an empty file and then
 * reject all peers.
 * @throws {Error} with the files and the remedy
 */
export function requirePemFlags(flags: Readonly<Record<string, unknown>>): void {
  // A daemon without an HTTPS port does not read the files for it.
  if (flags['securePort'] === 0) return;
  const keys = Object.keys(flags).filter((key) => certificateFlag.test(key) || keyFlag.test(key));
  requirePemFiles(keys.flatMap((key) => pathsIn(flags[key])));
}

/** A flag has one path, a list of paths, or none. */
function pathsIn(value: unknown): string[] {
  return [value].flat().filter((path): path is string => typeof path === 'string' && path !== '');
}

function checkKey(path: string, certificatePath: string | undefined): void {
  if (certificatePath === undefined) {
    parseFile(path, 'key', createPublicKey);
    return;
  }
  const [certificate] = readCertificates(certificatePath);
  if (!certificate?.checkPrivateKey(parseFile(path, 'private key', createPrivateKey)))
    throw new Error(`the key does not belong to ${certificatePath}`);
}

function readCertificates(path: string): X509Certificate[] {
  return parseFile(path, 'certificate', (text) =>
    (text.match(/^-----BEGIN CERTIFICATE-----[^-]*.*/gm) ?? [text]).map((block) => new X509Certificate(block)),
  );
}

function parseFile<T>(path: string, content: string, parse: (text: string) => T): T {
  const text = readFileSync(path, 'utf8');
  try {
    return parse(text);
  } catch (cause) {
    throw new Error(`the file is damaged, or is not a ${content} in PEM format`, { cause });
  }
}
