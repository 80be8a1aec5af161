import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { type Secret, secrets } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import { readFileIfPresent, writePublicFile, writeSecretFile } from '@wherry/pki';
import { sharedFiles } from '@wherry/pki/cluster-keys';
import {
  createBootstrapToken,
  parseBootstrapToken,
  bootstrapTokenNamespace,
  bootstrapTokenSecretName,
} from './token.ts';

export const certificatesSecretName = 'kubeadm-certs';

const secretLifetimeMs = 2 * 3_600_000;

/** Generates the key for encrypting the uploaded certificates: 32 random bytes in hexadecimal. */
export function generateCertificateKey(): string {
  return randomBytes(certificateKeyBytes).toString('hex');
}

/**
 * Uploads the certificate authorities and keys of a control plane to the Secret kubeadm-certs, for control planes that
 * join. They are encrypted with a key that is not stored in the cluster. The Secret is owned by a bootstrap token and
 * deleted with it. Without `tokenId`, the owner is a new token that expires after two hours and permits nothing.
 */
export async function uploadCertificates(
  client: RestClient,
  pkiDir: string,
  certificateKey: string,
  tokenId?: string,
): Promise<void> {
  const key = parseCertificateKey(certificateKey);
  const data: Record<string, string> = {};
  for (const file of sharedFiles) {
    const content = await readFileIfPresent(join(pkiDir, file));
    if (content === undefined) throw new Error(`failed to upload certificates: ${join(pkiDir, file)} does not exist`);
    data[dataKeyOf(file)] = encryptCertificateFile(key, Buffer.from(content)).toString('base64');
  }
  const id = tokenId ?? (await createOwnerToken(client));
  const owner = await client
    .resource(secrets)
    .get(bootstrapTokenSecretName(id), { namespace: bootstrapTokenNamespace });
  const ownerReferences = [
    {
      apiVersion: 'v1',
      kind: 'Secret',
      name: owner.metadata.name,
      uid: owner.metadata.uid ?? '',
      controller: true,
      blockOwnerDeletion: true,
    },
  ];
  const object: Secret = {
    metadata: { name: certificatesSecretName, namespace: bootstrapTokenNamespace, ownerReferences },
    data,
  };
  const resource = client.resource(secrets);
  try {
    await resource.create(object);
  } catch (error) {
    if (!isStatusReason(error, 'AlreadyExists')) throw error;
    const { metadata } = await resource.get(certificatesSecretName, { namespace: bootstrapTokenNamespace });
    await resource.update({ ...object, metadata: { ...metadata, ownerReferences } });
  }
}

async function createOwnerToken(client: RestClient): Promise<string> {
  const description = 'Proxy for managing TTL for the kubeadm-certs secret';
  return parseBootstrapToken(
    await createBootstrapToken(client, { ttlMs: secretLifetimeMs, usages: [], groups: [], description }),
  ).id;
}

/**
 * Downloads and decrypts the files that `uploadCertificates` uploaded. Nothing is written if one of them cannot be
 * decrypted or differs from an existing file.
 * @throws {Error} with kubeadm's messages
 */
export async function downloadCertificates(client: RestClient, pkiDir: string, certificateKey: string): Promise<void> {
  const key = parseCertificateKey(certificateKey);
  const { data = {} } = await fetchSecret(client);
  const files = sharedFiles.map((file) => {
    const sealed = Object.hasOwn(data, dataKeyOf(file)) ? data[dataKeyOf(file)] : undefined;
    if (sealed === undefined)
      throw new Error(
        `secret ${certificatesSecretName} does not include the required certificate with name ${JSON.stringify(dataKeyOf(file))}`,
      );
    return {
      path: join(pkiDir, file),
      content: decryptCertificateFile(key, Buffer.from(sealed, 'base64')).toString('utf8'),
    };
  });
  const missing = [];
  for (const file of files) {
    const existing = await readFileIfPresent(file.path);
    if (existing === undefined) missing.push(file);
    else if (existing !== file.content)
      throw new Error(`${file.path} belongs to another cluster. Run "wherry reset" on this host first`);
  }
  for (const { path, content } of missing)
    await (path.endsWith('.key') ? writeSecretFile(path, content) : writePublicFile(path, content));
}

async function fetchSecret(client: RestClient): Promise<Secret> {
  try {
    return await client.resource(secrets).get(certificatesSecretName, { namespace: bootstrapTokenNamespace });
  } catch (error) {
    if (!isStatusReason(error, 'NotFound')) throw error;
    throw new Error(
      `error downloading certs: Secret "${certificatesSecretName}" was not found in the "${bootstrapTokenNamespace}" Namespace. This Secret might have expired. Run "wherry certs upload" on a control-plane host to upload the certificates again`,
      { cause: error },
    );
  }
}

/** @throws {Error} if the text is not a valid certificate key */
export function validateCertificateKey(text: string): void {
  parseCertificateKey(text);
}

/** Returns the key in the Secret's data for a file: `etcd-ca.crt` for etcd/ca.crt. */
function dataKeyOf(file: string): string {
  return file.replaceAll('/', '-');
}

function parseCertificateKey(text: string): Buffer {
  if (!/^(?:[0-9a-fA-F]{2})+$/.test(text)) throw new Error('the certificate key is not hexadecimal');
  const key = Buffer.from(text, 'hex');
  if (key.length !== certificateKeyBytes)
    throw new Error(
      `the certificate key has ${key.length} bytes, but must have ${certificateKeyBytes} (${2 * certificateKeyBytes} hexadecimal digits)`,
    );
  return key;
}

export const certificateKeyBytes = 32;
const nonceBytes = 12;
const tagBytes = 16;

/** Encrypts with AES-256-GCM. The result has kubeadm's format: nonce, ciphertext, authentication tag. */
export function encryptCertificateFile(key: Buffer, text: Buffer): Buffer {
  const nonce = randomBytes(nonceBytes);
  const cipher = createCipheriv('aes-256-gcm', key, nonce);
  return Buffer.concat([nonce, cipher.update(text), cipher.final(), cipher.getAuthTag()]);
}

/** @throws {Error} if the data is damaged or was encrypted with another key */
export function decryptCertificateFile(key: Buffer, sealed: Buffer): Buffer {
  try {
    const decipher = createDecipheriv('aes-256-gcm', key, sealed.subarray(0, nonceBytes), { authTagLength: tagBytes });
    decipher.setAuthTag(sealed.subarray(Math.max(nonceBytes, sealed.length - tagBytes)));
    return Buffer.concat([decipher.update(sealed.subarray(nonceBytes, -tagBytes)), decipher.final()]);
  } catch (error) {
    throw new Error('error decrypting secret data with provided key: message authentication failed', { cause: error });
  }
}
