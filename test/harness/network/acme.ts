import { randomBytes } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { createCa, issue } from '@wherry/pki';
import { Daemon } from '../daemon.ts';
import { programPath } from '../programs.ts';
import { ok } from '../run.ts';
import { eventually } from '../wait.ts';

/** BIND with the zone example.com, on port 53. It accepts updates with one key, and asks no other server. */
export class DnsServer implements AsyncDisposable {
  readonly address: string;
  /** The variables of the provider rfc2136. */
  readonly credentials;
  readonly #folder: string;
  readonly #daemon: Daemon;

  constructor(folder: string, address: string) {
    this.address = address;
    this.#folder = join(folder, 'bind');
    this.credentials = {
      RFC2136_NAMESERVER: `${address}:53`,
      RFC2136_TSIG_KEY: 'key-of-the-cluster',
      RFC2136_TSIG_ALGORITHM: 'hmac-sha256.',
      RFC2136_TSIG_SECRET: randomBytes(32).toString('base64'),
    };
    const command = [programPath('bind/usr/sbin/named'), '-g', '-n', '1', '-c', join(this.#folder, 'named.conf')];
    const env = { LD_LIBRARY_PATH: globSync(programPath('bind/usr/lib/*-linux-gnu')).join(':') };
    this.#daemon = new Daemon(join(folder, 'bind.log'), command, env);
  }

  /** Starts the server, or starts it again. @param addresses IPv4 addresses by names in the zone, such as `www` or `*` */
  async serve(addresses: Readonly<Record<string, string>>): Promise<void> {
    await this.#daemon.kill();
    mkdirSync(this.#folder, { recursive: true });
    const { RFC2136_TSIG_KEY: key, RFC2136_TSIG_SECRET: secret } = this.credentials;
    // The journal of updates belongs to one file.
    const file = `${randomBytes(4).toString('hex')}.zone`;
    const records = Object.entries({ ns: this.address, ...addresses }).map(([name, address]) => `${name} A ${address}`);
    const zone = ['$TTL 1', '@ SOA ns owner 1 3600 3600 86400 1', '@ NS ns', ...records, ''];
    writeFileSync(join(this.#folder, file), zone.join('\n'));
    const configuration = `
      options {
        directory "${this.#folder}"; pid-file none; session-keyfile none;
        listen-on { ${this.address}; }; listen-on-v6 { none; };
        recursion no; dnssec-validation no; notify no;
      };
      controls { };
      key "${key}" { algorithm hmac-sha256; secret "${secret}"; };
      zone "example.com" { type primary; file "${file}"; allow-update { key "${key}"; }; };`;
    writeFileSync(join(this.#folder, 'named.conf'), configuration);
    this.#daemon.start();
    const resolver = new Resolver();
    resolver.setServers([this.address]);
    await eventually('BIND answers', () => resolver.resolve4('ns.example.com'));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#daemon.kill();
  }
}

export interface Authority extends AsyncDisposable {
  /** The flags of `wherry addon enable ingress` for this authority. */
  readonly flags: readonly string[];
  /** The root of the certificates that it issues. */
  readonly rootFile: string;
  /** Returns the number of orders so far. */
  countOrders(): number;
}

/** Starts pebble, the test authority of Let's Encrypt, beside a DNS server. It refuses the name refused.example.com. */
export async function startAuthority(
  folder: string,
  { address }: DnsServer,
  { port = 14_000, lifetimeSeconds = 90 * 86_400 } = {},
): Promise<Authority> {
  const path = (name: string): string => join(folder, `pebble-${port}.${name}`);
  const ca = await createCa('pebble-ca');
  const { cert, key } = await issue(ca, { commonName: 'pebble', ipAddresses: [address], usages: ['server'] });
  const pebble = {
    listenAddress: `${address}:${port}`,
    managementListenAddress: `${address}:${port + 1}`,
    certificate: path('crt'),
    privateKey: path('key'),
    httpPort: 80,
    certificateValidityPeriod: lifetimeSeconds,
    domainBlocklist: ['refused.example.com'],
  };
  const files = { ca: ca.cert, crt: cert, key, json: JSON.stringify({ pebble }) };
  for (const [name, text] of Object.entries(files)) writeFileSync(path(name), text);
  // Each order must pass its challenge.
  const env = { PEBBLE_VA_NOSLEEP: '1', PEBBLE_AUTHZREUSE: '0', PEBBLE_WFE_NONCEREJECT: '0' };
  const daemon = new Daemon(
    path('log'),
    ['pebble', '-config', path('json'), '-dnsserver', `${address}:53`],
    env,
  ).start();
  const rootUrl = `https://${pebble.managementListenAddress}/roots/0`;
  await eventually(() => ok('curl', ['-fsS', '--noproxy', '*', '--cacert', path('ca'), '-o', path('root'), rootUrl]));
  return {
    flags: [`--acme-server=https://${pebble.listenAddress}/dir`, `--acme-ca-file=${path('ca')}`],
    rootFile: path('root'),
    countOrders: () => daemon.log().match(/Added order /g)?.length ?? 0,
    [Symbol.asyncDispose]: () => daemon.kill(),
  };
}

export interface Site {
  /** A name in the zone example.com, such as `www`. */
  readonly name: string;
  readonly address: string;
  /** The only root that the client trusts. */
  readonly rootFile: string;
}

/** Requests a site as a browser does, and returns the serial number of its certificate. */
export async function visitSite({ name, address, rootFile }: Site): Promise<string> {
  const headers = { host: `${name}.example.com` };
  const signal = AbortSignal.timeout(20_000);
  const request = get({ host: address, headers, ca: readFileSync(rootFile), agent: false, signal });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const { serialNumber } = (response.socket as TLSSocket).getPeerCertificate();
  const { statusCode } = response.resume();
  if (statusCode !== 200) throw new Error(`${headers.host} at ${address}: status ${statusCode}`);
  return serialNumber;
}
