import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import type { KeyPair } from './certificate.ts';

/**
 * Returns the certificate for a daemon's HTTPS server, from --tls-cert-file and --tls-private-key-file. Without these
 * flags it creates a self-signed certificate for the life of the process, as upstream's daemons do, and calls
 * `onSelfSigned`.
 * @throws {Error} if only one file is given, or if one is unreadable
 */
export async function loadServingCertificate(
  certFile: string | undefined,
  keyFile: string | undefined,
  onSelfSigned: () => void,
): Promise<KeyPair> {
  if (certFile !== undefined && keyFile !== undefined) {
    const [cert, key] = await Promise.all([readFile(certFile, 'utf8'), readFile(keyFile, 'utf8')]);
    return { cert, key };
  }
  if (certFile !== undefined || keyFile !== undefined) {
    throw new Error('--tls-cert-file and --tls-private-key-file must be given together');
  }
  onSelfSigned();
  // The X.509 library takes 30 MB, so it is loaded only here.
  const { createCa, issue } = await import('./certificate.ts');
  const names = { commonName: hostname(), dnsNames: ['localhost'], ipAddresses: ['127.0.0.1', '::1'] };
  return issue(await createCa(`${hostname()}-ca`), { ...names, usages: ['server'] });
}

/** Returns the serving certificate of a daemon, and the CA in its --client-ca-file. */
export async function readServingFiles(
  flags: Readonly<Record<'clientCaFile' | 'tlsCertFile' | 'tlsPrivateKeyFile', string | undefined>>,
  log: { info(message: string): void },
): Promise<{ identity: KeyPair; clientCa: string | undefined }> {
  const clientCa = flags.clientCaFile === undefined ? undefined : await readFile(flags.clientCaFile, 'utf8');
  const identity = await loadServingCertificate(flags.tlsCertFile, flags.tlsPrivateKeyFile, () =>
    log.info('no certificate configured, creating a self-signed one'),
  );
  return { identity, clientCa };
}
