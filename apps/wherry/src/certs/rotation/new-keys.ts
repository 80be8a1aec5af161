import {
  createHash,
  createPrivateKey,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  type KeyObject,
  X509Certificate,
} from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pemContentProblem } from '@wherry/basics';
import { createCa, createServiceAccountKey } from '@wherry/pki';
import { allAuthorities, sharedFiles } from '@wherry/pki/cluster-keys';
import { writeRecordText } from '../../host/files/record-file.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { decryptCertificateFile, encryptCertificateFile } from '../bootstrap/certificates-secret.ts';
import { type KeyFiles, newAuthorityOf, type Plan } from './plan.ts';

export async function createKeys(now: Date): Promise<{ publicFiles: KeyFiles; privateFiles: KeyFiles }> {
  const { privateKey, publicKey } = createServiceAccountKey();
  const publicFiles: Record<string, string> = { 'sa.pub': publicKey };
  const privateFiles: Record<string, string> = { 'sa.key': privateKey };
  for (const path of allAuthorities) {
    // Some clients try only the first trusted authority with the name of the issuer.
    const name = `${path === 'ca' ? 'kubernetes' : path.replace('/', '-')}-${now.getTime()}`;
    const { cert, key } = await createCa(name, { now });
    publicFiles[`${path}.crt`] = cert;
    privateFiles[`${path}.key`] = key;
  }
  return { publicFiles, privateFiles };
}

/**
 * Returns the public key for which the new keys of this control plane are encrypted. The pair is made for one rotation,
 * and is in no backup, so stolen old keys do not reveal the new ones.
 */
export function ensureExchangeKey(paths: ClusterPaths): string {
  const path = exchangeKeyPath(paths);
  if (pemContentProblem(path, createPrivateKey) !== undefined)
    writeRecordText(
      path,
      generateKeyPairSync('x25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
      0o600,
    );
  return publicPem(createPublicKey(readFileSync(path)));
}

export function exchangeKeyPath({ state }: ClusterPaths): string {
  return join(state, 'rotation', 'exchange.key');
}

/** Encrypts keys for the owner of an exchange key. The result is `RECIPIENT.SENDER.DATA`: two public keys, and base64. */
export function sealKeys(files: KeyFiles, recipient: string): string {
  const { privateKey, publicKey } = generateKeyPairSync('x25519');
  const data = encryptCertificateFile(sharedKey(privateKey, recipient), Buffer.from(JSON.stringify(files)));
  return [recipient, publicPem(publicKey), data.toString('base64')].join('.');
}

/** Returns the new private keys, if this control plane uses them already or the plan has them for it. */
export function findNewKeys(paths: ClusterPaths, nodeName: string, plan: Plan): KeyFiles | undefined {
  const read = (name: string): string => readFileSync(join(paths.pki, name), 'utf8');
  if (new X509Certificate(newAuthorityOf(plan)).checkPrivateKey(createPrivateKey(read('ca.key'))))
    return Object.fromEntries(sharedFiles.filter((name) => name.endsWith('.key')).map((name) => [name, read(name)]));
  const [recipient, sender = '', data = ''] = plan.sealed[nodeName]?.split('.') ?? [];
  if (recipient !== ensureExchangeKey(paths)) return undefined;
  const key = sharedKey(createPrivateKey(readFileSync(exchangeKeyPath(paths))), sender);
  return JSON.parse(decryptCertificateFile(key, Buffer.from(data, 'base64')).toString()) as KeyFiles;
}

function sharedKey(privateKey: KeyObject, other: string): Buffer {
  return createHash('sha256')
    .update(diffieHellman({ privateKey, publicKey: createPublicKey(other) }))
    .digest();
}

function publicPem(key: KeyObject): string {
  return key.export({ type: 'spki', format: 'pem' }).toString();
}
