import { formatIp, parseIp } from '@wherry/basics';
import { isLoopback } from '@wherry/basics/ip';
import { maxUpstreams, parseUpstream, type UpstreamServer } from './upstreams.ts';

/** The settings in the ConfigMap kube-system/cluster-dns (docs/dns.md). */
export interface DnsSettings {
  /** Addresses by name. */
  readonly hosts: ReadonlyMap<string, readonly string[]>;
  /** Servers by domain. They receive the questions for the domain and all names below it. */
  readonly stubDomains: ReadonlyMap<string, readonly UpstreamServer[]>;
  /** Servers for all other names. Undefined for those of the flags. */
  readonly upstreams: readonly UpstreamServer[] | undefined;
  readonly nodeNames: boolean;
}

export interface ParsedSettings {
  /** The entries without a mistake. */
  readonly settings: DnsSettings;
  readonly problems: readonly string[];
}

const keys = ['version', 'hosts', 'stubDomains', 'upstreamNameservers', 'nodeNames'];
const maxProblems = 5;
const maxNameLength = 253;

/** Calls `read`. If it throws an error, records a problem at the place and returns undefined. */
type Attempt = <T>(place: string, read: () => T) => T | undefined;

/** Parses the data of the ConfigMap. `stubDomains` and `upstreamNameservers` have the format of kube-dns. */
export function parseSettings(data: Readonly<Record<string, string>>, clusterDomain: string): ParsedSettings {
  const { version = '1', hosts = '', stubDomains = '{}', upstreamNameservers, nodeNames = 'true' } = data;
  if (version !== '1') {
    const problems = [`version: ${quote(version)} is not supported, only "1"`];
    return { settings: parseSettings({}, clusterDomain).settings, problems };
  }
  const problems: string[] = [];
  const report = (problem: string): void => {
    if (problems.length < maxProblems) problems.push(problem);
  };
  const attempt: Attempt = (place, read) => {
    try {
      return read();
    } catch (error) {
      report(`${place}: ${(error as Error).message}`);
      return undefined;
    }
  };
  for (const key of Object.keys(data).filter((one) => !keys.includes(one)))
    report(`unknown key ${quote(key)}, expected one of ${keys.join(', ')}`);
  if (nodeNames !== 'true' && nodeNames !== 'false') report('nodeNames: expected "true" or "false"');
  const settings = {
    hosts: parseHosts(hosts, clusterDomain, attempt),
    stubDomains: parseStubDomains(stubDomains, clusterDomain, attempt),
    upstreams:
      upstreamNameservers === undefined
        ? undefined
        : attempt('upstreamNameservers', () => parseServers(JSON.parse(upstreamNameservers))),
    nodeNames: nodeNames !== 'false',
  };
  return { settings, problems };
}

/** Parses lines in the format of /etc/hosts. */
function parseHosts(text: string, clusterDomain: string, attempt: Attempt): DnsSettings['hosts'] {
  const hosts = new Map<string, Set<string>>();
  for (const [index, line] of text.split('\n').entries()) {
    const [address = '', ...names] = (line.split('#', 1)[0] ?? '').trim().split(/\s+/);
    if (address === '') continue;
    attempt(`hosts, line ${index + 1}`, () => {
      const ip = parseIp(address);
      if (ip === undefined) throw new Error(`${quote(address)} is not an IP address`);
      if (names.length === 0) throw new Error('expected names after the address');
      for (const name of names.map((one) => parseName(one, clusterDomain)))
        hosts.set(name, (hosts.get(name) ?? new Set<string>()).add(formatIp(ip)));
    });
  }
  return new Map([...hosts].map(([name, ips]) => [name, [...ips]]));
}

function parseStubDomains(text: string, clusterDomain: string, attempt: Attempt): DnsSettings['stubDomains'] {
  const entries = attempt('stubDomains', () => {
    const value: unknown = JSON.parse(text);
    if (typeof value !== 'object' || value === null || Array.isArray(value))
      throw new Error('expected a JSON object such as {"corp.example": ["192.0.2.53"]}');
    return Object.entries(value);
  });
  const domains = new Map<string, readonly UpstreamServer[]>();
  for (const [domain, servers] of entries ?? [])
    attempt(`stubDomains[${quote(domain)}]`, () =>
      domains.set(parseName(domain, clusterDomain), parseServers(servers)),
    );
  return domains;
}

function parseServers(value: unknown): UpstreamServer[] {
  const isList = Array.isArray(value) && value.every((item) => typeof item === 'string');
  if (!isList || value.length === 0 || value.length > maxUpstreams)
    throw new Error(`expected a JSON list of 1 to ${maxUpstreams} addresses, such as ["192.0.2.53"]`);
  return value.map((text: string) => {
    const server = parseUpstream(text);
    if (server.port === 0) throw new Error(`${quote(text)} has no valid port`);
    if (isLoopback(server.host) && server.port === 53)
      throw new Error(`${quote(text)} is the DNS pod itself; use an address of the node`);
    return server;
  });
}

function parseName(text: string, clusterDomain: string): string {
  const name = text.toLowerCase().replace(/\.$/, '');
  if (name.length > maxNameLength || !name.split('.').every((label) => /^[-\w]{1,63}$/.test(label)))
    throw new Error(`${quote(text)} is not a DNS name`);
  if (`.${name}`.endsWith(`.${clusterDomain}`))
    throw new Error(`${quote(text)} is in the cluster domain, whose names belong to Services and pods`);
  return name;
}

function quote(text: string): string {
  return JSON.stringify(text.slice(0, maxNameLength));
}
