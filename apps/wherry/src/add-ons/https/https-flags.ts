import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { AcmeSettings, DnsChallengeSettings } from '@wherry/api/ingress-certificates';
import { isDns1123Subdomain } from '@wherry/apimachinery';
import { joinHostPort, readTextFileSync } from '@wherry/basics';
import { bool, CliError, type Invocation, list, string, UsageError } from '@wherry/command-line';

export interface HttpsValues {
  readonly acme?: AcmeSettings | undefined;
  readonly redirectsHttp?: boolean | undefined;
}

const letsEncrypt = 'https://acme-v02.api.letsencrypt.org/directory';
const forIngress = 'For the add-on "ingress":';
const maxDomains = 100;
const maxAuthorities = 20;

export const httpsFlags = {
  'acme-ca-file': string(`${forIngress} a PEM file with the certificate authority that verifies --acme-server`),
  'acme-dns-domains': list(`${forIngress} the names and wildcards to order by DNS-01`),
  'acme-dns-provider': string(`${forIngress} Traefik's name of your DNS provider, such as cloudflare or rfc2136`),
  'acme-dns-resolvers': list(`${forIngress} the DNS servers to check DNS-01 records with (default: the cluster's DNS)`),
  'acme-email': string(
    `${forIngress} get certificates with an account for this address, and accept the authority's terms; an empty value turns this off`,
  ),
  'acme-server': string(`${forIngress} the URL of the authority's ACME directory (default: Let's Encrypt)`),
  'redirect-http': bool(`${forIngress} redirect plain HTTP to HTTPS`),
};

type Given = Pick<Invocation<typeof httpsFlags>, 'flags' | 'changed'>;
type FlagName = keyof typeof httpsFlags;

export function givenHttpsFlags(given: Given): FlagName[] {
  return (Object.keys(httpsFlags) as FlagName[]).filter((name) => given.changed(name));
}

/** Returns the values after a command. Flags that it does not have keep their earlier values. */
export function chooseHttps(given: Given, before: HttpsValues, warn: (message: string) => void): HttpsValues {
  const redirectsHttp = given.changed('redirect-http') ? given.flags['redirect-http'] : before.redirectsHttp;
  const acme = chooseAcme(given, before.acme);
  if (before.acme !== undefined && acme === undefined) {
    warn('the other --acme flags are reset too; give them again when you turn certificates on');
    if (redirectsHttp) warn('HTTP is still redirected to HTTPS; turn that off with --redirect-http=false');
  } else if (before.acme !== undefined && acme?.server !== before.acme.server)
    warn(`the new authority replaces all certificates; --acme-server=${before.acme.server} brings them back`);
  return { acme, redirectsHttp };
}

function chooseAcme(given: Given, before: AcmeSettings | undefined): AcmeSettings | undefined {
  const email = valueOf(given, 'acme-email') ?? before?.email ?? '';
  if (email === '') return rejectWithout(given, 'acme-email', 'acme-');
  if (email.length > 254 || !/^[^\s@,<>]+@[^\s@,<>.]+\.[^\s@,<>]+$/.test(email))
    throw new UsageError(`--acme-email: ${JSON.stringify(email)} is not an e-mail address`);
  const server = (valueOf(given, 'acme-server') ?? before?.server) || letsEncrypt;
  const url = URL.parse(server);
  if (url?.protocol !== 'https:' || url.username !== '' || url.password !== '')
    throw new UsageError(`--acme-server must be an https URL without a user name, such as ${letsEncrypt}`);
  const caFile = valueOf(given, 'acme-ca-file');
  // The certificate of one authority would not verify another one.
  let ca = url.hostname === URL.parse(before?.server ?? '')?.hostname ? before?.ca : undefined;
  if (caFile !== undefined) ca = caFile === '' ? undefined : readAuthorities(caFile);
  return { email, server, ca, dns: chooseDns(given, before?.dns), requestedAt: new Date().toISOString() };
}

function chooseDns(given: Given, before: DnsChallengeSettings | undefined): DnsChallengeSettings | undefined {
  const provider = valueOf(given, 'acme-dns-provider') ?? before?.provider ?? '';
  if (provider === '') return rejectWithout(given, 'acme-dns-provider', 'acme-dns-');
  if (!/^[a-z][a-z\d-]{1,30}$/.test(provider))
    throw new UsageError('--acme-dns-provider must be a name in lower case, such as cloudflare or rfc2136');
  const domains = (valueOf(given, 'acme-dns-domains') ?? before?.domains ?? []).map(parseDomain);
  if (domains.length === 0)
    throw new UsageError(`--acme-dns-provider needs the names to order, such as --acme-dns-domains='*.example.com'`);
  if (domains.length > maxDomains) throw new UsageError(`--acme-dns-domains accepts at most ${maxDomains} names`);
  const resolvers = (valueOf(given, 'acme-dns-resolvers') ?? before?.resolvers ?? []).filter(Boolean);
  return { provider, domains, resolvers: resolvers.map(parseResolver) };
}

function valueOf<Name extends FlagName>(given: Given, name: Name): Given['flags'][Name] | undefined {
  return given.changed(name) ? given.flags[name] : undefined;
}

/** @throws {UsageError} if a flag with the prefix has a value, although the needed flag has none */
function rejectWithout(given: Given, needed: FlagName, prefix: string): undefined {
  const other = givenHttpsFlags(given).find((name) => name.startsWith(prefix) && String(given.flags[name]) !== '');
  if (other !== undefined) throw new UsageError(`--${other} needs --${needed}`);
}

function parseDomain(text: string): string {
  const domain = text.trim().toLowerCase().replace(/\.$/, '');
  if (isDns1123Subdomain(domain.replace(/^\*\./, '')).length === 0 && isIP(domain) === 0) return domain;
  throw new UsageError(`--acme-dns-domains: ${JSON.stringify(text)} is not a name like example.com or *.example.com`);
}

function parseResolver(text: string): string {
  if (isIP(text) !== 0) return joinHostPort(text, 53);
  const url = URL.parse(`dns://${text}`);
  if (url?.host === text) return `${url.hostname}:${url.port || 53}`;
  throw new UsageError(`--acme-dns-resolvers: ${JSON.stringify(text)} is not an address like 192.0.2.1:53`);
}

/** Returns only the certificates of a file, because the result is stored in a ConfigMap. */
function readAuthorities(path: string): string {
  try {
    const blocks = readTextFileSync(path).match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
    if (blocks === null) throw new Error('the file has no certificate in PEM format');
    if (blocks.length > maxAuthorities) throw new Error(`the file has more than ${maxAuthorities} certificates`);
    return blocks.map((block) => new X509Certificate(block).toString()).join('');
  } catch (error) {
    throw new CliError(`--acme-ca-file ${path}: ${(error as Error).message}`);
  }
}
