import { readFile } from 'node:fs/promises';
import type { FlagValues } from '@wherry/daemon';
import type { apiserverFlags } from './flags.ts';
import type { ApiserverOptions } from './options.ts';

/** Reads the certificates and keys of the server, and those for its requests to other servers. */
export async function readCertificates(
  flags: FlagValues<typeof apiserverFlags>,
): Promise<Record<'tlsCert' | 'tlsKey' | 'clientCa', string> & Pick<ApiserverOptions, 'proxyClient' | 'kubelet'>> {
  return {
    tlsCert: await readRequiredFile('--tls-cert-file', flags.tlsCertFile),
    tlsKey: await readRequiredFile('--tls-private-key-file', flags.tlsPrivateKeyFile),
    clientCa: await readRequiredFile('--client-ca-file', flags.clientCaFile),
    proxyClient: await proxyIdentity(flags),
    kubelet: await kubeletIdentity(flags),
  };
}

interface ProxyFlags {
  proxyClientCertFile: string | undefined;
  proxyClientKeyFile: string | undefined;
}

async function proxyIdentity({ proxyClientCertFile: cert, proxyClientKeyFile: key }: ProxyFlags) {
  if (cert === undefined || key === undefined) return undefined;
  return { cert: await readFile(cert, 'utf8'), key: await readFile(key, 'utf8') };
}

interface KubeletFlags {
  kubeletClientCertificate: string | undefined;
  kubeletClientKey: string | undefined;
  kubeletCertificateAuthority: string | undefined;
}

async function kubeletIdentity(given: KubeletFlags) {
  const { kubeletClientCertificate: cert, kubeletClientKey: key, kubeletCertificateAuthority: ca } = given;
  if (cert === undefined || key === undefined) return undefined;
  return {
    cert: await readFile(cert, 'utf8'),
    key: await readFile(key, 'utf8'),
    ca: ca === undefined ? undefined : await readFile(ca, 'utf8'),
  };
}

function readRequiredFile(flag: string, path: string): Promise<string> {
  if (path === '') throw new Error(`${flag} is required`);
  return readFile(path, 'utf8');
}
