import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { createCa, issue, type KeyPair } from '@wherry/pki';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { callWebhook } from '../../apps/apiserver/src/admission/dynamic/webhooks/webhook-client.ts';
import { AggregatedServer } from '../../apps/apiserver/src/aggregation/aggregated-server.ts';
import { openAuditWebhook } from '../../apps/apiserver/src/audit/webhook.ts';
import { BackendConnector } from '../../apps/apiserver/src/streaming/connector.ts';
import { connectExtender } from '../../apps/scheduler/src/extenders/post-json.ts';
import { writeKubeconfig } from '../harness/control-plane/write-kubeconfig.ts';
import { kubectl } from '../harness/programs.ts';
import { run } from '../harness/run.ts';

const folder = mkdtempSync(join(tmpdir(), 'server-certificates-'));
afterAll(() => rmSync(folder, { recursive: true }));

const host = 'hook.shop.svc';
const ca = 'basicConstraints=critical,CA:TRUE';
const named = `subjectAltName=DNS:${host}`;
const noKeyIds = 'subjectKeyIdentifier=none authorityKeyIdentifier=none';
const needsPolicy = `${ca} certificatePolicies=1.2.3 policyConstraints=critical,requireExplicitPolicy:0`;
const pss = '-sigopt=rsa_padding_mode:pss -sigopt=rsa_pss_saltlen';
const limited = `${ca} nameConstraints=excluded;DNS:no.svc`;
const many = (count: number, prefix: string) => Array.from({ length: count }, (_, i) => `,${prefix}a${i}.b`).join('');
/** Returns the names of the server with one more element, for which openssl has no syntax. */
const namedWith = (hex: string) =>
  `subjectAltName=DER:30${(15 + hex.length / 2).toString(16)}820d${Buffer.from(host).toString('hex')}${hex}`;
const accepted = 'accepted';

/** Each chain begins with the certificate in the bundle. See `create` for the words of a certificate. */
// biome-ignore format: one row for each chain
const chains: [name: string, result: string, ...certificates: string[]][] = [
  ['a usual chain', accepted, ca, ca, `${named} extendedKeyUsage=serverAuth`],
  ["the authority's subject and no key ids, as Knative has", accepted, `${ca} /CN=same`, `${named} /CN=same ${noKeyIds}`],
  ['a self-signed certificate in the bundle', accepted, `${named} basicConstraints=CA:FALSE`],
  ['a key id of another authority', accepted, ca, `${named} authorityKeyIdentifier=DER:3003800101`],
  ['a key usage without signatures', accepted, ca, `${named} keyUsage=critical,cRLSign rsa:2048`],
  ['any extended usage', accepted, ca, `${named} extendedKeyUsage=anyExtendedKeyUsage`],
  ["Netscape's type for clients", accepted, ca, `${named} nsCertType=client`],
  ['RSA keys with 1,024 bits', accepted, `${ca} rsa:1024`, `${named} rsa:1024`],
  ['RSA-PSS', accepted, `${ca} rsa:2048`, `${named} ${pss}:digest`],
  ['Ed25519', accepted, `${ca} ed25519`, `${named} ed25519`],
  ['SHA-1 on the root', accepted, `${ca} -sha1`, named],
  ['a wildcard in upper case', accepted, ca, 'subjectAltName=DNS:*.SHOP.svc'],
  ['permitted names', accepted, `${ca} nameConstraints=critical,permitted;DNS:.svc,permitted;IP:10.0.0.0/255.0.0.0`, `${named},IP:10.1.1.1`],
  ['a required policy', accepted, ca, needsPolicy, `${named} certificatePolicies=1.2.3`],
  ['a mapped policy', accepted, ca, `${needsPolicy} policyMappings=1.2.3:1.2.4`, `${named} certificatePolicies=1.2.4`],

  ['a missing policy', 'invalid policies', ca, needsPolicy, `${named} certificatePolicies=1.2.4`],
  ['any policy where that is forbidden', 'invalid policies', ca, `${needsPolicy} inhibitAnyPolicy=0`, `${named} certificatePolicies=2.5.29.32.0`],
  ['another name', `valid for other.shop.svc, not ${host}`, ca, 'subjectAltName=DNS:other.shop.svc'],
  ['a wildcard for a part of a label', `not ${host}`, ca, 'subjectAltName=DNS:h*.shop.svc'],
  ['a wildcard for two labels', `not ${host}`, ca, 'subjectAltName=DNS:*.svc'],
  ['only a common name', 'legacy Common Name', ca, `/CN=${host}`],
  ['a certificate for clients', 'incompatible key usage', ca, `${named} extendedKeyUsage=clientAuth`],
  ["Microsoft's old usage for servers", 'incompatible key usage', ca, `${named} extendedKeyUsage=msSGC`],
  ['an authority for clients', 'incompatible key usage', `${ca} extendedKeyUsage=clientAuth`, named],
  ['a root that is no authority', 'cannot sign', 'basicConstraints=CA:FALSE', named],
  ['a root without basic constraints', 'cannot sign', 'keyUsage=keyCertSign', named],
  ['a root that may not sign', 'cannot sign', `${ca} keyUsage=digitalSignature`, named],
  ['an intermediate that is no authority', 'unknown authority', ca, 'subjectAltName=DNS:other', named],
  ['a path that is too long', 'too many intermediates', `${ca},pathlen:0`, ca, named],
  ['a self-issued intermediate beyond the length', 'too many intermediates', `${ca},pathlen:0 /CN=same`, `${ca} /CN=same`, named],
  ['SHA-1', 'insecure algorithm', ca, `${named} -sha1`],
  ['an authority with 512 bits', 'insecure', `${ca} rsa:512`, named],
  ['a negative serial number', 'negative serial number', ca, `${named} -set_serial=-5`],
  ['an unknown critical extension', 'unhandled critical extension', ca, `${named} 1.2.3=critical,DER:0500`],
  ['a name that is not permitted', 'not permitted', `${ca} nameConstraints=permitted;DNS:hop.svc`, ca, named],
  ['a further address that is not permitted', 'not permitted', `${ca} nameConstraints=permitted;IP:10.0.0.0/255.0.0.0`, `${named},IP:11.1.1.1`],
  ['a wildcard over an excluded name', 'is excluded', `${ca} nameConstraints=excluded;DNS:db.shop.svc`, 'subjectAltName=DNS:*.shop.svc'],
  ['an excluded URI', 'is excluded', `${ca} nameConstraints=excluded;URI:.test`, `${named},URI:spiffe://a.test/b`],
];

/** The table above shows that all clients share one verification, so these chains are only given to one, and to kubectl. */
// biome-ignore format: one row for each chain
const oddChains: typeof chains = [
  ['many constraints and names', accepted, `${ca} nameConstraints=permitted;DNS:svc${many(2000, 'permitted;DNS:')}`, named + many(2000, 'DNS:')],
  ['a malformed notice in a policy', accepted, ca, `${named} certificatePolicies=DER:3019301706022a033011300f06082b0601050507020230031e0161`],
  ['a malformed name of an unknown type', accepted, ca, namedWith('a0031e0161')],
  ['an empty name under constraints', accepted, limited, namedWith('8200')],
  ['a last dot without constraints', accepted, ca, `${named},DNS:no.svc.`],
  ['the parent of excluded subdomains', accepted, `${ca} nameConstraints=excluded;DNS:.${host}`, named],
  ['a range of IPv6', accepted, `${ca} nameConstraints=permitted;IP:fd00::1/ffff::`, `${named},IP:fd00::5`],
  ['an excluded name with a last dot', 'cannot parse dnsName', limited, `${named},DNS:no.svc.`],
  ['an empty label under constraints', 'cannot parse dnsName', limited, `${named},DNS:a..b`],
  ['a part of a wildcard over an excluded name', 'is excluded', limited, `${named},DNS:*o.svc`],
  ['a name below nested constraints', 'is excluded', `${limited},excluded;DNS:a.no.svc`, `${named},DNS:b.no.svc`],
  ['an invalid mailbox under constraints', 'cannot parse rfc822Name', limited, `${named},email:nobody`],
  ['an excluded mailbox in upper case', 'is excluded', `${ca} nameConstraints=excluded;email:a@b.test`, `${named},email:a@B.test`],
  ['a URI without a host under constraints', 'cannot be matched', limited, `${named},URI:http:a.test`],
  ['a constraint with a last dot', 'failed to parse dnsName constraint', ca, `${limited}.`, named],
  ['a mask with a gap', 'invalid mask', ca, `${ca} nameConstraints=excluded;IP:10.0.0.0/255.0.255.0`, named],
  ['empty constraints', 'empty name constraints', ca, `${ca} nameConstraints=DER:3000`, named],
  ['a URI with a last dot', 'cannot parse URI', ca, `${named},URI:spiffe://a.test./b`],
  ['a name that is not ASCII', 'dNSName is malformed', ca, namedWith('8201e4')],
  ['an address with five bytes', 'IP address of length 5', ca, namedWith('87050102030405')],
  ['only critical names of unknown types', 'unhandled critical extension', ca, `${ca} subjectAltName=critical,RID:1.2.3`, named],
  ['a policy twice', 'invalid certificate policies', ca, `${named} certificatePolicies=DER:300c300406022a03300406022a03`],
  ['a malformed distribution point', 'invalid CRL distribution point', ca, `${named} crlDistributionPoints=DER:30020500`],
  ['a negative path length', 'invalid basic constraints', ca, `${named} basicConstraints=DER:30030201ff`],
  ['RSA-PSS with the longest salt', 'unknown authority', `${ca} rsa:1024`, `${named} ${pss}:max`],
  ['RSA-PSS with two hash functions', 'unknown authority', `${ca} rsa:1024`, `${named} ${pss}:digest -sigopt=rsa_mgf1_md:sha384`],
  ['explicit curve parameters', 'invalid ECDSA parameters', ca, `${ca} -pkeyopt=ec_param_enc:explicit`, named],
  ['a large exponent', 'exponent too large', `${ca} rsa:1024 -pkeyopt=rsa_keygen_pubexp:4294967297`, named],
];

test.for([...chains, ...oddChains])('%s: %s', async (row) => {
  const [, result, ...words] = row;
  const asked = oddChains.includes(row) ? /admission|kubectl/ : undefined;
  const chain: KeyPair[] = [];
  for (const one of words) chain.unshift(create(one, chain[0]));
  await expectFromAll(result, chain.slice(0, chain.length - 1 || 1), chain.at(-1)!.cert, asked);
});

test('an authority with the right subject and another key is unknown, also if the server sends it', async () => {
  const [trusted, other] = [create(`${ca} /CN=same`), create(`${ca} /CN=same`)];
  const server = create(`${named} /CN=same ${noKeyIds}`, other);
  await expectFromAll('unknown authority', [server, other], trusted.cert);
  await expectFromAll('unknown authority', [server, other], undefined);
  await expectFromAll(accepted, [server], trusted.cert + other.cert);
});

test('intermediates can come in any order, and an invalid certificate in the bundle is skipped', async () => {
  const root = create(ca);
  const upper = create(ca, root);
  const lower = create(ca, upper);
  const invalid = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
  await expectFromAll(accepted, [create(named, lower), create(ca), upper, lower], invalid + root.cert);
});

test('certificates of the past and of the future are rejected, also those of authorities', async () => {
  const lasting = await createCa('lasting', { now: new Date(0), days: 100_000 });
  const expired = await createCa('expired', { now: new Date(0), days: 1 });
  await expectFromAll('has expired', [create(named, expired)], expired.cert);
  for (const now of [new Date(0), new Date('2200-01-01')]) {
    const server = await issue(lasting, { commonName: 'hook', dnsNames: [host], usages: ['server'], now });
    await expectFromAll('has expired or is not yet valid', [server], lasting.cert);
  }
});

test('a webhook of a kubeconfig is verified in the same way over HTTP/2', async () => {
  const root = create(`${ca} /CN=same`);
  const server = createSecureServer(create(`${named} /CN=same ${noKeyIds}`, root), (_, response) => response.end());
  const port = await listen(server);
  await clients['audit']!(port, root.cert);
  await expect(clients['audit']!(port, create(`${ca} /CN=same`).cert)).rejects.toThrow('unknown authority');
});

const service = (port: number) => ({ namespace: 'shop', name: 'hook', port });
const cache = new Map([['shop/hook', { object: { spec: { type: 'ExternalName', externalName: '127.0.0.1' } } }]]);
const { signal } = new AbortController();

const clients: Record<string, (port: number, bundle: string | undefined) => Promise<unknown>> = {
  admission: (port, bundle = '') =>
    callWebhook(
      { served: { get: () => ({ cache }) } } as never,
      { service: service(port), caBundle: btoa(bundle) },
      { body: '{}', timeoutSeconds: 30, signal },
    ),
  async aggregation(port, bundle = '') {
    const connector = new BackendConnector(undefined);
    onTestFinished(() => connector.close());
    const options = { registry: {}, connect: async () => connector, allowLoopback: true, stopping: signal };
    const server = new AggregatedServer(options as never, service(port), { caBundle: btoa(bundle) } as never);
    await server.ask({ address: '127.0.0.1', port }, '/');
  },
  audit: async (port, bundle) => (await openAuditWebhook(await kubeconfig(port, bundle)))(Buffer.from('{}\n'), 30_000),
  async extender(port, bundle) {
    const tlsConfig = { serverName: host, caData: bundle && btoa(bundle) };
    const post = await connectExtender({
      urlPrefix: `https://127.0.0.1:${port}`,
      timeoutMs: 30_000,
      tlsConfig,
    } as never);
    await post('filter', {}, signal);
  },
};
if (existsSync(kubectl))
  clients['kubectl'] = async (port, bundle) => {
    // Debian's build has the defaults of Go 1.20.
    const env = { GODEBUG: 'rsa1024min=1,x509negativeserial=0', KUBECONFIG: await kubeconfig(port, bundle) };
    const { stdout, stderr } = await run(kubectl, ['get', '--raw=/'], { env });
    if (stdout !== '{}') throw new Error(stderr);
  };

async function expectFromAll(result: string, sent: KeyPair[], bundle: string | undefined, asked = /./): Promise<void> {
  let receivedBytes = 0;
  const identity = { key: sent[0]!.key, cert: sent.map(({ cert }) => cert).join(''), ciphers: 'DEFAULT@SECLEVEL=0' };
  const server = createServer(identity, (socket) => {
    socket.on('error', () => socket.destroy()).on('data', (data) => (receivedBytes += data.length));
    socket.once('data', () => socket.end('HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}'));
  });
  const port = await listen(server);
  for (const [name, send] of Object.entries(clients))
    if (asked.test(name)) expect.soft(await send(port, bundle).then(() => accepted, String), name).toContain(result);
  await once(server.close(), 'close');
  expect(receivedBytes > 0).toBe(result === accepted);
}

async function listen(server: ReturnType<typeof createServer>): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

async function kubeconfig(port: number, bundle: string | undefined): Promise<string> {
  const path = join(folder, 'kubeconfig');
  await writeKubeconfig(path, { servers: [`https://127.0.0.1:${port}`], tlsServerName: host, ca: bundle, token: 'x' });
  return path;
}

let created = 0;

/** Each word is the subject (/CN=name), a flag of `openssl req`, an extension (name=value), or the type of the key. */
function create(text: string, issuer?: KeyPair): KeyPair {
  const words = text.split(' ');
  const subject = words.find((word) => word.startsWith('/')) ?? `/CN=${++created}`;
  const key = words.find((word) => /^(rsa:|ed25519)/.test(word)) ?? 'ec -pkeyopt ec_paramgen_curve:P-256';
  const flags = words.flatMap((word) => (word.startsWith('-') ? word : /^[\w.]+=/.test(word) ? ['-addext', word] : []));
  if (issuer) writeFileSync(join(folder, 'issuer'), `${issuer.cert}\n${issuer.key}`);
  const command = `req -x509 -config /dev/null -nodes -keyout key -subj ${subject} -newkey ${key}${issuer ? ' -CA issuer' : ''}`;
  const cert = execFileSync('openssl', [...command.split(' '), ...flags], { cwd: folder, stdio: 'pipe' }).toString();
  return { cert, key: readFileSync(join(folder, 'key'), 'utf8') };
}
