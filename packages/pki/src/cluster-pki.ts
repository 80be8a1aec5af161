import { generateKeyPairSync } from 'node:crypto';
import { join } from 'node:path';
import { type IssueOptions, type KeyPair, createCa, isUsableCertificate, issue } from './certificate.ts';
import { readFileIfPresent, readKeyPair, writeKeyPair, writeSecretFile } from './files.ts';

export interface ClusterPkiOptions {
  /** Folder for the certificates and keys. The files have the same names as in kubeadm. */
  dir: string;
  /** DNS names of the apiserver. */
  dnsNames: string[];
  /** IP addresses of the apiserver. */
  ipAddresses: string[];
  now: Date;
}

export interface ClusterPki {
  ca: KeyPair;
}

/**
 * Creates the certificates and keys of a control plane. Existing files are kept unless a certificate has expired or
 * lacks one of the names, so this can run at each start. A CA is never replaced.
 */
export async function ensureClusterPki(options: ClusterPkiOptions): Promise<ClusterPki> {
  const { dir, now } = options;
  const ca = await ensureCa(dir, 'ca', 'kubernetes', now);
  const frontProxyCa = await ensureCa(dir, 'front-proxy-ca', 'front-proxy-ca', now);
  await ensureLeafCertificate(dir, 'apiserver', ca, now, {
    commonName: 'kube-apiserver',
    dnsNames: options.dnsNames,
    ipAddresses: options.ipAddresses,
    usages: ['server'],
  });
  await ensureLeafCertificate(dir, 'apiserver-kubelet-client', ca, now, {
    commonName: 'kube-apiserver-kubelet-client',
    organizations: ['system:masters'],
    usages: ['client'],
  });
  await ensureLeafCertificate(dir, 'front-proxy-client', frontProxyCa, now, {
    commonName: 'front-proxy-client',
    usages: ['client'],
  });
  await ensureServiceAccountKey(dir);
  return { ca };
}

/**
 * Returns the certificate and key in `<dir>/<name>.crt` and `.key`. Creates them if the certificate is missing, has
 * expired or lacks a name.
 */
export async function ensureLeafCertificate(
  dir: string,
  name: string,
  ca: KeyPair,
  now: Date,
  options: IssueOptions,
): Promise<KeyPair> {
  const existing = await readKeyPair(dir, name);
  if (existing && isUsableCertificate(existing, ca, options, now)) return existing;
  const certificate = await issue(ca, { ...options, now, replaces: existing?.cert });
  await writeKeyPair(dir, name, certificate);
  return certificate;
}

/** Returns the CA in `<dir>/<name>.crt` and `.key`, or creates it. */
export async function ensureCa(dir: string, name: string, commonName: string, now: Date): Promise<KeyPair> {
  const existing = await readKeyPair(dir, name);
  if (existing) return existing;
  const certificate = await createCa(commonName, { now });
  await writeKeyPair(dir, name, certificate);
  return certificate;
}

/** Creates the key for service account tokens. It is RSA as in kubeadm, because upstream's components expect that. */
async function ensureServiceAccountKey(dir: string): Promise<void> {
  if (
    (await readFileIfPresent(join(dir, 'sa.key'))) !== undefined &&
    (await readFileIfPresent(join(dir, 'sa.pub'))) !== undefined
  )
    return;
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  await writeSecretFile(join(dir, 'sa.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }).toString());
  await writeSecretFile(join(dir, 'sa.pub'), publicKey.export({ type: 'spki', format: 'pem' }).toString());
}
