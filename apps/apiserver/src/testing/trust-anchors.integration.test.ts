import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { RestClient } from '@wherry/client';
import { createCa, issue, type IssueOptions, type KeyPair } from '@wherry/pki';
import { describe, expect, onTestFinished, test } from 'vitest';
import { fetchJson } from '../access/authentication/fetch-json.ts';
import { callWebhook } from '../admission/dynamic/webhooks/webhook-client.ts';
import type { Registry } from '../registry/registry.ts';
import { BackendConnector } from '../streaming/connector.ts';

const ca = await createCa('unknown-ca', { now: new Date(0), days: 100_000 });
const certificate = (more: Partial<IssueOptions> = {}): Promise<KeyPair> =>
  issue(ca, { commonName: 'server', ipAddresses: ['127.0.0.1'], usages: ['server'], ...more });

async function serve(identity: KeyPair): Promise<number> {
  const server = createServer(identity, (_, response) => response.end('{}')).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

const urlOf = (port: number, host = '127.0.0.1'): string => `https://${host}:${port}`;

/** Each client sends a request to a port, and trusts the certificates of a bundle. */
const clients: Record<string, (port: number, bundle: string, host?: string) => Promise<unknown>> = {
  'a webhook': (port, bundle, host) =>
    callWebhook(
      {} as Registry,
      { url: urlOf(port, host), caBundle: btoa(bundle) },
      { body: '{}', timeoutSeconds: 30, signal: undefined },
    ),
  'an OIDC provider': (port, bundle, host) => fetchJson(urlOf(port, host), bundle),
  async 'the server of a kubeconfig'(port, bundle, host) {
    await using client = new RestClient({ servers: [urlOf(port, host)], ca: bundle });
    return await client.raw({ method: 'POST', path: '/' });
  },
  async 'a kubelet'(port, bundle, host = '127.0.0.1') {
    const connector = new BackendConnector({ ...(await certificate({ usages: ['client'] })), ca: bundle });
    onTestFinished(() => connector.close());
    const to = { scheme: 'https', address: '127.0.0.1', host, port, kubelet: true } as const;
    const request = { method: 'GET', path: '/', headers: {}, signal: new AbortController().signal };
    for (const upgrade of [false, true]) await once(connector.open(to, { ...request, upgrade }).end(), 'response');
  },
};

describe.for(Object.entries(clients))('the bundle for %s', ([, send]) => {
  test('can hold the certificate of the server, without its issuer', async () => {
    const [own, other] = [await certificate(), await certificate({ commonName: 'other' })];
    await expect(send(await serve(own), `${other.cert}\n${own.cert}`).then(() => 'trusted')).resolves.toBe('trusted');
  });

  test('with the certificate of a server trusts no other certificate of its issuer, and none that it has signed', async () => {
    const own = await certificate();
    const signed = await issue(own, { commonName: 'signed', ipAddresses: ['127.0.0.1'], usages: ['server'] });
    for (const other of [await certificate(), signed])
      await expect(send(await serve(other), own.cert)).rejects.toThrow(/certificate/);
  });

  test('does not make the common name count as a name of the server', async () => {
    await send(await serve(await certificate({ dnsNames: ['localhost'] })), ca.cert, 'localhost');
    for (const ipAddresses of [[], ['127.0.0.1']]) {
      const port = await serve(await certificate({ commonName: 'localhost', ipAddresses }));
      await expect(send(port, ca.cert, 'localhost')).rejects.toThrow(/does not match|legacy Common Name|is valid for/);
    }
  });

  test('does not make a certificate with a wrong name or an expired one valid', async () => {
    const [misnamed, expired] = [
      await certificate({ ipAddresses: ['192.0.2.1'] }),
      await certificate({ now: new Date(0) }),
    ];
    await expect(send(await serve(misnamed), misnamed.cert)).rejects.toThrow(
      /does not match|legacy Common Name|is valid for/,
    );
    await expect(send(await serve(expired), expired.cert)).rejects.toThrow('expired');
  });
});
