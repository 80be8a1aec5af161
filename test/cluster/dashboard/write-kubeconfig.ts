import { writeFile } from 'node:fs/promises';
import type { ClientConfig } from '@wherry/client';

/** Writes a kubeconfig with the credentials of a client. */
export async function writeKubeconfig(path: string, config: ClientConfig): Promise<void> {
  const { servers, ca, cert, key, token } = config;
  const encode = (text: string | undefined) => text && Buffer.from(text).toString('base64');
  const user = { 'client-certificate-data': encode(cert), 'client-key-data': encode(key), token };
  const contents = {
    clusters: [{ name: 'test', cluster: { server: servers[0], 'certificate-authority-data': encode(ca) } }],
    users: [{ name: 'test', user }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    'current-context': 'test',
  };
  await writeFile(path, JSON.stringify(contents));
}
