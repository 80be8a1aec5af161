import type { Pod } from '@wherry/api';

export interface DnsOptions {
  readonly clusterDns: readonly string[];
  readonly clusterDomain: string;
  /** Path of the host's resolv.conf; '' if pods must not use the DNS servers of the host. */
  readonly resolvConf: string;
}

export interface PodDnsInput extends Pick<DnsOptions, 'clusterDns' | 'clusterDomain'> {
  /** Content of the host's resolv.conf; undefined if pods must not use it. */
  readonly hostResolvConf: string | undefined;
}

/** The settings in a resolv.conf. */
export interface ResolvConf {
  readonly nameservers: readonly string[];
  readonly searches: readonly string[];
  readonly options: readonly string[];
}

export interface PodResolvConf {
  /** /etc/resolv.conf of the pod. */
  readonly text: string;
  /** Events about settings that were dropped or replaced, with upstream's messages. */
  readonly warnings: readonly { readonly reason: string; readonly message: string }[];
}

/** Limits as in upstream, because libc reads only three nameservers and limits the length of the search list. */
const maxNameservers = 3;
const maxSearches = 32;
const maxSearchChars = 2_048;
const maxSearchDomain = 253;

/** Creates /etc/resolv.conf for a pod from its dnsPolicy and dnsConfig. */
export function createPodResolvConf(pod: Pod, input: PodDnsInput): PodResolvConf {
  const warnings: PodResolvConf['warnings'][number][] = [];
  const base = baseResolver(pod, input, (message) => warnings.push({ reason: 'MissingClusterDNS', message }));
  const config = pod.spec.dnsConfig;
  const warn = (message: string): number => warnings.push({ reason: 'DNSConfigForming', message });
  const nameservers = fitNameservers(unique([...base.nameservers, ...(config?.nameservers ?? [])]), warn);
  const searches = fitSearches(unique([...base.searches, ...(config?.searches ?? [])]), warn);
  const options =
    config === undefined
      ? base.options
      : mergeOptions(base.options, config.options ?? []).filter((option) => isOneLine(option, warn));
  const lines = [
    ...(searches.length > 0 ? [`search ${searches.join(' ')}`] : []),
    ...nameservers.map((server) => `nameserver ${server}`),
    ...(options.length > 0 ? [`options ${options.join(' ')}`] : []),
  ];
  return { text: lines.map((line) => `${line}\n`).join(''), warnings };
}

function baseResolver(pod: Pod, input: PodDnsInput, warn: (message: string) => void): ResolvConf {
  const policy = pod.spec.dnsPolicy ?? 'ClusterFirst';
  if (policy === 'None') return { nameservers: [], searches: [], options: [] };
  const host = input.hostResolvConf === undefined ? undefined : parseResolvConf(input.hostResolvConf);
  const wantsCluster =
    policy === 'ClusterFirstWithHostNet' || (policy === 'ClusterFirst' && pod.spec.hostNetwork !== true);
  if (wantsCluster && input.clusterDns.length > 0) {
    const searches = unique([...clusterSearches(pod, input.clusterDomain), ...(host?.searches ?? [])]);
    return { nameservers: input.clusterDns, searches, options: ['ndots:5'] };
  }
  if (wantsCluster) {
    const { namespace, name, uid } = pod.metadata;
    const fallback = `kubelet does not have ClusterDNS IP configured and cannot create Pod using "ClusterFirst" policy. Falling back to "Default" policy.`;
    warn(`pod: "${name}_${namespace}(${uid})". ${fallback}`);
  }
  // Without a nameserver, libc uses the one at 127.0.0.1. Upstream writes it to the file explicitly.
  return host ?? { nameservers: ['127.0.0.1'], searches: ['.'], options: [] };
}

function clusterSearches(pod: Pod, domain: string): string[] {
  return domain === '' ? [] : [`${pod.metadata.namespace}.svc.${domain}`, `svc.${domain}`, domain];
}

function fitNameservers(servers: readonly string[], warn: (message: string) => void): readonly string[] {
  if (servers.length <= maxNameservers) return servers;
  const kept = servers.slice(0, maxNameservers);
  warn(
    `Nameserver limits were exceeded, some nameservers have been omitted, the applied nameserver line is: ${kept.join(' ')}`,
  );
  return kept;
}

/**
 * Limits the search list. Search domains that are too long are always removed, because some libraries abort if they
 * find one.
 */
function fitSearches(searches: readonly string[], warn: (message: string) => void): readonly string[] {
  let kept = searches.slice(0, maxSearches).filter((search) => search.length <= maxSearchDomain);
  while (kept.join(' ').length > maxSearchChars) kept = kept.slice(0, -1);
  if (kept.length < searches.length) {
    warn(
      `Search Line limits were exceeded, some search paths have been omitted, the applied search line is: ${kept.join(' ')}`,
    );
  }
  return kept;
}

/** The API accepts any text in an option. A line break would add other settings to the file. */
function isOneLine(option: string, warn: (message: string) => void): boolean {
  if (!/[\0\n\r]/.test(option)) return true;
  warn(`DNS option ${JSON.stringify(option.slice(0, 100))} has been omitted, because it is not a single line`);
  return false;
}

/** Merges the options of resolv.conf. Options in the pod's dnsConfig replace options with the same name. */
function mergeOptions(
  base: readonly string[],
  added: readonly { readonly name?: string | undefined; readonly value?: string | undefined }[],
): string[] {
  const merged = new Map(base.map((option) => [option.split(':', 1)[0] ?? '', option]));
  for (const { name = '', value } of added) merged.set(name, value ? `${name}:${value}` : name);
  return [...merged.values()];
}

/**
 * Parses a resolv.conf. If it has several `search` or `options` lines, the last one of each is used. The search domain
 * ".", which systemd-resolved writes if it has none, is dropped, because musl 1.2.3 then resolves no full name.
 */
export function parseResolvConf(text: string): ResolvConf {
  const nameservers: string[] = [];
  let searches: string[] = [];
  let options: string[] = [];
  for (const line of text.split('\n')) {
    const [keyword, ...values] = line.trim().split(/\s+/);
    if (keyword === 'nameserver' && values[0] !== undefined) nameservers.push(values[0]);
    else if (keyword === 'search') searches = values.map((value) => value.replace(/\.$/, '')).filter(Boolean);
    else if (keyword === 'options') options = values;
  }
  return { nameservers, searches, options };
}

function unique(values: readonly string[]): string[] {
  return [...new Set(values)];
}
