import { createHmac } from 'node:crypto';
import type { ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { createCa, issue, type KeyPair } from '@wherry/pki';
import { afterEach, beforeAll, expect, test } from 'vitest';
import { discoverCluster } from '../../life-cycle/create/join-discovery.ts';
import { caCertHash } from './ca-cert-hash.ts';
import { clusterInfoKubeconfig } from './cluster-info.ts';
import { discoverClusterInfo } from './discover.ts';

const id = 'abcdef';
const secret = '0123456789abcdef';
const token = `${id}.${secret}`;
/** For servers that do not answer. Others get more time, because the machine may be busy. */
const impatientMs = 1_500;
let ca: KeyPair;
let own: KeyPair;
let otherCa: KeyPair;
let otherServer: KeyPair;
const servers: { close(): void; closeAllConnections?(): void }[] = [];

beforeAll(async () => {
  [ca, otherCa] = [await createCa('kubernetes'), await createCa('kubernetes')];
  const serving = { commonName: 'kube-apiserver', ipAddresses: ['127.0.0.1'], usages: ['server' as const] };
  [own, otherServer] = [await issue(ca, serving), await issue(otherCa, serving)];
});
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.close();
    server.closeAllConnections?.();
  }
});

function signature(content: string, key = secret): string {
  const header = Buffer.from(JSON.stringify({ alg: 'HS256', kid: id })).toString('base64url');
  const payload = Buffer.from(content).toString('base64url');
  return `${header}..${createHmac('sha256', key).update(`${header}.${payload}`).digest('base64url')}`;
}
const info = (caPem: string): string => clusterInfoKubeconfig({ caPem, servers: ['https://192.0.2.1:6443'] });
const answer = (response: ServerResponse, data: unknown): void => {
  response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ data }));
};

/** Starts a server that pretends to be an apiserver. */
async function start(identity: KeyPair, respond: (response: ServerResponse, nth: number) => void): Promise<string> {
  let count = 0;
  const server: Server = createServer({ cert: identity.cert, key: identity.key }, (_, response) =>
    respond(response, count++),
  );
  return listen(server);
}
async function listen(server: Server | ReturnType<typeof createTcpServer>): Promise<string> {
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
const discovered = (server: string, timeoutMs = 20_000) =>
  discoverClusterInfo({ server, token, caCertHashes: [caCertHash(ca.cert)], signatureTimeoutMs: 700, timeoutMs });

test('the correct server is trusted', async () => {
  const content = info(ca.cert);
  const server = await start(own, (response) =>
    answer(response, { kubeconfig: content, 'jws-kubeconfig-abcdef': signature(content) }),
  );
  expect(await discovered(server)).toEqual({ caPem: ca.cert, servers: ['https://192.0.2.1:6443'] });
});

test('a cluster-info that was changed after signing is rejected', async () => {
  const content = info(ca.cert);
  const server = await start(own, (response) =>
    answer(response, {
      kubeconfig: content.replace('192.0.2.1', '192.0.2.66'),
      'jws-kubeconfig-abcdef': signature(content),
    }),
  );
  await expect(discovered(server)).rejects.toThrow('failed to verify JWS signature of received cluster info object');
});

test('a man in the middle is detected by its certificate', async () => {
  const content = info(ca.cert);
  const data = { kubeconfig: content, 'jws-kubeconfig-abcdef': signature(content) };
  const server = await start(otherServer, (response) => answer(response, data));
  await expect(discovered(server)).rejects.toThrow(
    /couldn't validate the identity of the API Server: failed to request the cluster-info ConfigMap: .*certificate/,
  );
});

test('an error about an expired or future certificate mentions the clocks', async () => {
  const content = info(ca.cert);
  const data = { kubeconfig: content, 'jws-kubeconfig-abcdef': signature(content) };
  for (const year of [2020, 2060]) {
    const now = new Date(Date.UTC(year, 0));
    const odd = await issue(ca, { commonName: 'x', ipAddresses: ['127.0.0.1'], usages: ['server'], days: 2, now });
    const server = await start(odd, (response) => answer(response, data));
    await expect(discovered(server)).rejects.toThrow('Compare the clocks of this host and the server');
  }
});

test("a host whose clock differs from the cluster's clock cannot join", async () => {
  const content = info(ca.cert);
  const data = { kubeconfig: content, 'jws-kubeconfig-abcdef': signature(content) };
  const options = { token, caCertHashes: [caCertHash(ca.cert)], unsafeSkipCaVerification: false };
  for (const [minutes, expected] of [
    [10, 'ahead of'],
    [-10, 'behind'],
  ] as const) {
    const endpoint = await start(own, (response) => {
      response.setHeader('date', new Date(Date.now() + minutes * 60_000).toUTCString());
      answer(response, data);
    });
    const joining = discoverCluster({ endpoint, ...options, ignorePreflightErrors: [] });
    await expect(joining).rejects.toThrow(
      new RegExp(
        `^the clock of https://${endpoint} is (59\\d|600)\\.\\d s ${expected} the clock of this host; run "timedatectl set-ntp true"`,
      ),
    );
  }
});

test('a server that knows the token but has another CA is detected by the hash', async () => {
  const content = info(otherCa.cert);
  const data = { kubeconfig: content, 'jws-kubeconfig-abcdef': signature(content) };
  const server = await start(otherServer, (response) => answer(response, data));
  await expect(discovered(server)).rejects.toThrow('cluster CA found in cluster-info ConfigMap is invalid');
  // A bundle with a second, unknown CA certificate must be rejected.
  const both = info(`${ca.cert}${otherCa.cert}`);
  const mixed = await start(otherServer, (response) =>
    answer(response, { kubeconfig: both, 'jws-kubeconfig-abcdef': signature(both) }),
  );
  await expect(discovered(mixed)).rejects.toThrow('cluster CA found in cluster-info ConfigMap is invalid');
});

test('a server whose cluster-info changes after verification is rejected', async () => {
  const [first, second] = [info(ca.cert), info(ca.cert).replace('192.0.2.1', '192.0.2.2')];
  const server = await start(own, (response, nth) => {
    const content = nth === 0 ? first : second;
    answer(response, { kubeconfig: content, 'jws-kubeconfig-abcdef': signature(content) });
  });
  await expect(discovered(server)).rejects.toThrow('is different when requested over a verified connection');
});

test('the discovery waits for a late signature', async () => {
  const content = info(ca.cert);
  const server = await start(own, (response, nth) =>
    answer(response, { kubeconfig: content, ...(nth === 0 ? {} : { 'jws-kubeconfig-abcdef': signature(content) }) }),
  );
  expect((await discovered(server)).caPem).toBe(ca.cert);
});

test('the error is about the last answer, even if there was time for another request', async () => {
  const server = await start(own, (response, nth) => void (nth === 0 && answer(response, null)));
  await expect(discovered(server, 3_000)).rejects.toThrow('the cluster-info ConfigMap contains no kubeconfig');
});

test('invalid, missing and endless responses fail within the time limit', async () => {
  const cases: [title: string, respond: (response: ServerResponse) => void, error: RegExp][] = [
    ['text', (response) => response.end('<html>hello</html>'), /failed to request the cluster-info ConfigMap: .*JSON/],
    ['null', (response) => response.end('null'), /the cluster-info ConfigMap contains no kubeconfig/],
    ['numbers', (response) => answer(response, { kubeconfig: 5 }), /the cluster-info ConfigMap contains no kubeconfig/],
    ['a list', (response) => answer(response, ['kubeconfig']), /the cluster-info ConfigMap contains no kubeconfig/],
    [
      'no Secret',
      (response) => answer(response, { kubeconfig: '', 'jws-kubeconfig-abcdef': {} }),
      /could not find a JWS/,
    ],
    ['401', (response) => response.writeHead(401).end('who?'), /failed to request the cluster-info ConfigMap/],
    ['nothing', () => undefined, /no answer within \d+ ms. Check the address/],
    ['half', (response) => void response.write('{"data":'), /no answer within \d+ ms. Check the address/],
    [
      'a flood',
      (response) => {
        const more = (): void => {
          while (response.write('x'.repeat(1 << 16)));
          response.once('drain', more);
        };
        more();
      },
      /the answer is too large/,
    ],
  ];
  await Promise.all(
    cases.map(async ([title, respond, error]) => {
      const server = await start(own, (response) => respond(response));
      const timeoutMs = ['nothing', 'half'].includes(title) ? impatientMs : undefined;
      await expect(discovered(server, timeoutMs), title).rejects.toThrow(error);
    }),
  );
  const silentServer = await listen(createTcpServer(() => undefined));
  await expect(discovered(silentServer, impatientMs)).rejects.toThrow(/no answer within \d+ ms. Check the address/);
}, 30_000);
