import { writeFile } from 'node:fs/promises';
import { type ClientConfig, clusterEntryOf } from '@wherry/client';

/** Writes a kubeconfig with the credentials of a client, and returns its path. */
export async function writeKubeconfig(path: string, config: ClientConfig): Promise<string> {
  const { servers, tlsServerName, ca, cert, key, token } = config;
  const encode = (text: string | undefined) => text && btoa(text);
  const trust = { 'tls-server-name': tlsServerName, 'certificate-authority-data': encode(ca) };
  const user = { 'client-certificate-data': encode(cert), 'client-key-data': encode(key), token };
  const contents = {
    clusters: [{ name: 'test', cluster: { ...clusterEntryOf(servers), ...trust } }],
    users: [{ name: 'test', user }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    'current-context': 'test',
  };
  await writeFile(path, JSON.stringify({ apiVersion: 'v1', kind: 'Config', ...contents }), { mode: 0o600 });
  return path;
}
