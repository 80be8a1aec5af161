import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomically } from '@wherry/basics';
import { parseCertificate, type CertificateWithKey } from '../bootstrap/certificate-with-key.ts';
import type { Logger } from '../logger.ts';

export interface ServingCertificate {
  /** Serving certificate in PEM format. */
  readonly cert: string;
  /** Private key in PEM format. */
  readonly key: string;
}

/** Reads the certificate in --tls-cert-file. Returns undefined if the flag is not set. */
export async function readServingFiles({
  tlsCertFile,
  tlsPrivateKeyFile,
}: {
  readonly tlsCertFile: string;
  readonly tlsPrivateKeyFile: string;
}): Promise<CertificateWithKey | undefined> {
  if (tlsCertFile === '' || tlsPrivateKeyFile === '') return undefined;
  return parseCertificate({
    cert: await readFile(tlsCertFile, 'utf8'),
    key: await readFile(tlsPrivateKeyFile, 'utf8'),
  });
}

/**
 * Reads the self-signed certificate that was created at an earlier start. If it is missing or damaged, stores a new one.
 */
export async function selfSignedCertificate(
  dir: string,
  node: { readonly name: string; readonly addresses: readonly string[] },
  log: Logger,
): Promise<ServingCertificate> {
  const files = { cert: join(dir, 'kubelet.crt'), key: join(dir, 'kubelet.key') };
  try {
    return parseCertificate({ cert: await readFile(files.cert, 'utf8'), key: await readFile(files.key, 'utf8') });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT')
      log.warn({ path: files.cert, reason: (error as Error).message }, 'damaged file will be replaced');
  }
  // Only the first start needs the X.509 library, which is large.
  const { createCa, issue } = await import('@wherry/pki');
  const created = await issue(await createCa(`${node.name}-ca`), {
    commonName: node.name,
    dnsNames: [node.name],
    ipAddresses: [...node.addresses],
    usages: ['server'],
  });
  await mkdir(dir, { recursive: true, mode: 0o700 });
  await writeFileAtomically(files.key, created.key);
  await writeFileAtomically(files.cert, created.cert, { mode: 0o644 });
  return created;
}
