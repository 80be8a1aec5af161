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
import { isSoak } from '../harness/soak.ts';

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

interface Chain {
  readonly name: string;
  /** `accepted`, or a part of the error. */
  readonly result: string;
  /** The first certificate is the one in the bundle. `create` describes the notation. */
  readonly certificates: readonly string[];
}

const chains: Chain[] = [
  { name: 'a usual chain', result: accepted, certificates: [ca, ca, `${named} extendedKeyUsage=serverAuth`] },
  {
    name: "the authority's subject and no key ids, as Knative has",
    result: accepted,
    certificates: [`${ca} /CN=same`, `${named} /CN=same ${noKeyIds}`],
  },
  {
    name: 'a self-signed certificate in the bundle',
    result: accepted,
    certificates: [`${named} basicConstraints=CA:FALSE`],
  },
  {
    name: 'a key id of another authority',
    result: accepted,
    certificates: [ca, `${named} authorityKeyIdentifier=DER:3003800101`],
  },
  {
    name: 'a key usage without signatures',
    result: accepted,
    certificates: [ca, `${named} keyUsage=critical,cRLSign rsa:2048`],
  },
  { name: 'any extended usage', result: accepted, certificates: [ca, `${named} extendedKeyUsage=anyExtendedKeyUsage`] },
  { name: "Netscape's type for clients", result: accepted, certificates: [ca, `${named} nsCertType=client`] },
  { name: 'RSA keys with 1,024 bits', result: accepted, certificates: [`${ca} rsa:1024`, `${named} rsa:1024`] },
  { name: 'RSA-PSS', result: accepted, certificates: [`${ca} rsa:2048`, `${named} ${pss}:digest`] },
  { name: 'Ed25519', result: accepted, certificates: [`${ca} ed25519`, `${named} ed25519`] },
  { name: 'SHA-1 on the root', result: accepted, certificates: [`${ca} -sha1`, named] },
  { name: 'a wildcard in upper case', result: accepted, certificates: [ca, 'subjectAltName=DNS:*.SHOP.svc'] },
  {
    name: 'permitted names',
    result: accepted,
    certificates: [
      `${ca} nameConstraints=critical,permitted;DNS:.svc,permitted;IP:10.0.0.0/255.0.0.0`,
      `${named},IP:10.1.1.1`,
    ],
  },
  {
    name: 'a required policy',
    result: accepted,
    certificates: [ca, needsPolicy, `${named} certificatePolicies=1.2.3`],
  },
  {
    name: 'a mapped policy',
    result: accepted,
    certificates: [ca, `${needsPolicy} policyMappings=1.2.3:1.2.4`, `${named} certificatePolicies=1.2.4`],
  },

  {
    name: 'a missing policy',
    result: 'invalid policies',
    certificates: [ca, needsPolicy, `${named} certificatePolicies=1.2.4`],
  },
  {
    name: 'any policy where that is forbidden',
    result: 'invalid policies',
    certificates: [ca, `${needsPolicy} inhibitAnyPolicy=0`, `${named} certificatePolicies=2.5.29.32.0`],
  },
  {
    name: 'another name',
    result: `valid for other.shop.svc, not ${host}`,
    certificates: [ca, 'subjectAltName=DNS:other.shop.svc'],
  },
  {
    name: 'a wildcard for a part of a label',
    result: `not ${host}`,
    certificates: [ca, 'subjectAltName=DNS:h*.shop.svc'],
  },
  { name: 'a wildcard for two labels', result: `not ${host}`, certificates: [ca, 'subjectAltName=DNS:*.svc'] },
  { name: 'only a common name', result: 'legacy Common Name', certificates: [ca, `/CN=${host}`] },
  {
    name: 'a certificate for clients',
    result: 'incompatible key usage',
    certificates: [ca, `${named} extendedKeyUsage=clientAuth`],
  },
  {
    name: "Microsoft's old usage for servers",
    result: 'incompatible key usage',
    certificates: [ca, `${named} extendedKeyUsage=msSGC`],
  },
  {
    name: 'an authority for clients',
    result: 'incompatible key usage',
    certificates: [`${ca} extendedKeyUsage=clientAuth`, named],
  },
  { name: 'a root that is no authority', result: 'cannot sign', certificates: ['basicConstraints=CA:FALSE', named] },
  { name: 'a root without basic constraints', result: 'cannot sign', certificates: ['keyUsage=keyCertSign', named] },
  { name: 'a root that may not sign', result: 'cannot sign', certificates: [`${ca} keyUsage=digitalSignature`, named] },
  {
    name: 'an intermediate that is no authority',
    result: 'unknown authority',
    certificates: [ca, 'subjectAltName=DNS:other', named],
  },
  { name: 'a path that is too long', result: 'too many intermediates', certificates: [`${ca},pathlen:0`, ca, named] },
  {
    name: 'a self-issued intermediate beyond the length',
    result: 'too many intermediates',
    certificates: [`${ca},pathlen:0 /CN=same`, `${ca} /CN=same`, named],
  },
  { name: 'SHA-1', result: 'insecure algorithm', certificates: [ca, `${named} -sha1`] },
  { name: 'an authority with 512 bits', result: 'insecure', certificates: [`${ca} rsa:512`, named] },
  { name: 'a negative serial number', result: 'negative serial number', certificates: [ca, `${named} -set_serial=-5`] },
  {
    name: 'an unknown critical extension',
    result: 'unhandled critical extension',
    certificates: [ca, `${named} 1.2.3=critical,DER:0500`],
  },
  {
    name: 'a name that is not permitted',
    result: 'not permitted',
    certificates: [`${ca} nameConstraints=permitted;DNS:hop.svc`, ca, named],
  },
  {
    name: 'a further address that is not permitted',
    result: 'not permitted',
    certificates: [`${ca} nameConstraints=permitted;IP:10.0.0.0/255.0.0.0`, `${named},IP:11.1.1.1`],
  },
  {
    name: 'a wildcard over an excluded name',
    result: 'is excluded',
    certificates: [`${ca} nameConstraints=excluded;DNS:db.shop.svc`, 'subjectAltName=DNS:*.shop.svc'],
  },
  {
    name: 'an excluded URI',
    result: 'is excluded',
    certificates: [`${ca} nameConstraints=excluded;URI:.test`, `${named},URI:spiffe://a.test/b`],
  },
];

/** All clients share one verification, so even the soak gives these chains only to one, and to kubectl. */
const oddChains: Chain[] = [
  {
    name: 'many constraints and names',
    result: accepted,
    certificates: [
      `${ca} nameConstraints=permitted;DNS:svc${many(2000, 'permitted;DNS:')}`,
      named + many(2000, 'DNS:'),
    ],
  },
  {
    name: 'a malformed notice in a policy',
    result: accepted,
    certificates: [ca, `${named} certificatePolicies=DER:3019301706022a033011300f06082b0601050507020230031e0161`],
  },
  { name: 'a malformed name of an unknown type', result: accepted, certificates: [ca, namedWith('a0031e0161')] },
  { name: 'an empty name under constraints', result: accepted, certificates: [limited, namedWith('8200')] },
  { name: 'a last dot without constraints', result: accepted, certificates: [ca, `${named},DNS:no.svc.`] },
  {
    name: 'the parent of excluded subdomains',
    result: accepted,
    certificates: [`${ca} nameConstraints=excluded;DNS:.${host}`, named],
  },
  {
    name: 'a range of IPv6',
    result: accepted,
    certificates: [`${ca} nameConstraints=permitted;IP:fd00::1/ffff::`, `${named},IP:fd00::5`],
  },
  {
    name: 'an excluded name with a last dot',
    result: 'cannot parse dnsName',
    certificates: [limited, `${named},DNS:no.svc.`],
  },
  {
    name: 'an empty label under constraints',
    result: 'cannot parse dnsName',
    certificates: [limited, `${named},DNS:a..b`],
  },
  {
    name: 'a part of a wildcard over an excluded name',
    result: 'is excluded',
    certificates: [limited, `${named},DNS:*o.svc`],
  },
  {
    name: 'a name below nested constraints',
    result: 'is excluded',
    certificates: [`${limited},excluded;DNS:a.no.svc`, `${named},DNS:b.no.svc`],
  },
  {
    name: 'an invalid mailbox under constraints',
    result: 'cannot parse rfc822Name',
    certificates: [limited, `${named},email:nobody`],
  },
  {
    name: 'an excluded mailbox in upper case',
    result: 'is excluded',
    certificates: [`${ca} nameConstraints=excluded;email:a@b.test`, `${named},email:a@B.test`],
  },
  {
    name: 'a URI without a host under constraints',
    result: 'cannot be matched',
    certificates: [limited, `${named},URI:http:a.test`],
  },
  {
    name: 'a constraint with a last dot',
    result: 'failed to parse dnsName constraint',
    certificates: [ca, `${limited}.`, named],
  },
  {
    name: 'a mask with a gap',
    result: 'invalid mask',
    certificates: [ca, `${ca} nameConstraints=excluded;IP:10.0.0.0/255.0.255.0`, named],
  },
  {
    name: 'empty constraints',
    result: 'empty name constraints',
    certificates: [ca, `${ca} nameConstraints=DER:3000`, named],
  },
  { name: 'a URI with a last dot', result: 'cannot parse URI', certificates: [ca, `${named},URI:spiffe://a.test./b`] },
  { name: 'a name that is not ASCII', result: 'dNSName is malformed', certificates: [ca, namedWith('8201e4')] },
  {
    name: 'an address with five bytes',
    result: 'IP address of length 5',
    certificates: [ca, namedWith('87050102030405')],
  },
  {
    name: 'only critical names of unknown types',
    result: 'unhandled critical extension',
    certificates: [ca, `${ca} subjectAltName=critical,RID:1.2.3`, named],
  },
  {
    name: 'a policy twice',
    result: 'invalid certificate policies',
    certificates: [ca, `${named} certificatePolicies=DER:300c300406022a03300406022a03`],
  },
  {
    name: 'a malformed distribution point',
    result: 'invalid CRL distribution point',
    certificates: [ca, `${named} crlDistributionPoints=DER:30020500`],
  },
  {
    name: 'a negative path length',
    result: 'invalid basic constraints',
    certificates: [ca, `${named} basicConstraints=DER:30030201ff`],
  },
  {
    name: 'RSA-PSS with the longest salt',
    result: 'unknown authority',
    certificates: [`${ca} rsa:1024`, `${named} ${pss}:max`],
  },
  {
    name: 'RSA-PSS with two hash functions',
    result: 'unknown authority',
    certificates: [`${ca} rsa:1024`, `${named} ${pss}:digest -sigopt=rsa_mgf1_md:sha384`],
  },
  {
    name: 'explicit curve parameters',
    result: 'invalid ECDSA parameters',
    certificates: [ca, `${ca} -pkeyopt=ec_param_enc:explicit`, named],
  },
  {
    name: 'a large exponent',
    result: 'exponent too large',
    certificates: [`${ca} rsa:1024 -pkeyopt=rsa_keygen_pubexp:4294967297`, named],
  },
];

test.for([...chains, ...oddChains])('$name: $result', async (row) => {
  const { result, certificates } = row;
  const chain: KeyPair[] = [];
  for (const one of certificates) chain.unshift(create(one, chain[0]));
  await expectFromAll(result, chain.slice(0, chain.length - 1 || 1), chain.at(-1)!.cert, clientsFor(row));
});

/** In the soak, kubectl confirms that each row has upstream's result. The tests below always ask all clients. */
function clientsFor(row: Chain): RegExp {
  if (!isSoak) return /admission/;
  return oddChains.includes(row) ? /admission|kubectl/ : /./;
}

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
  const flags = words.flatMap((word) => {
    if (word.startsWith('-')) return [word];
    return /^[\w.]+=/.test(word) ? ['-addext', word] : [];
  });
  if (issuer) writeFileSync(join(folder, 'issuer'), `${issuer.cert}\n${issuer.key}`);
  const command = `req -x509 -config /dev/null -nodes -keyout key -subj ${subject} -newkey ${key}${issuer ? ' -CA issuer' : ''}`;
  const cert = execFileSync('openssl', [...command.split(' '), ...flags], { cwd: folder, stdio: 'pipe' }).toString();
  return { cert, key: readFileSync(join(folder, 'key'), 'utf8') };
}
