import { createPrivateKey, X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { readTextFileSync } from '@wherry/basics';
import type { Tls } from './registries.ts';

/** Docker recognizes the purpose of a file by its extension. */
export const copyNames = { ca: 'wherry-ca.crt', cert: 'wherry-client.cert', key: 'wherry-client.key' } as const;

/** Reads the files that the TLS settings of a host name. Returns the path and the content of each copy in `folder`. */
export function certificateCopies(host: string, tls: Tls | undefined, folder: string): [string, string][] {
  const path = `configs[${host}].tls`;
  const copies: [string, string][] = [];
  if (tls?.caFile) copies.push([join(folder, copyNames.ca), readCertificates(tls.caFile, `${path}.ca_file`)]);
  if (tls?.certFile) {
    const chain = readCertificates(tls.certFile, `${path}.cert_file`);
    copies.push([join(folder, copyNames.cert), chain]);
    copies.push([join(folder, copyNames.key), readKey(tls.keyFile, `${path}.key_file`, chain)]);
  }
  return copies;
}

/** Returns only the certificates, because the file can also contain a key. */
function readCertificates(file: string, path: string): string {
  try {
    const pem = readTextFileSync(file);
    const certificates = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [pem];
    return certificates.map((one) => new X509Certificate(one).toString()).join('');
  } catch (error) {
    throw new Error(`${path}: no certificate was read from ${file}: ${(error as Error).message}`, { cause: error });
  }
}

function readKey(file: string, path: string, chain: string): string {
  try {
    const key = createPrivateKey(readTextFileSync(file));
    if (!new X509Certificate(chain).checkPrivateKey(key)) throw new Error('it does not belong to cert_file');
    return key.export({ type: 'pkcs8', format: 'pem' }).toString();
  } catch (error) {
    throw new Error(`${path}: no key was read from ${file}: ${(error as Error).message}`, { cause: error });
  }
}
