import {
  addressAt,
  cidrContains,
  cidrsOverlap,
  formatCidr,
  formatIp,
  joinHostPort,
  parseCidr,
  parseIp,
} from '@wherry/basics';
import { familiesOf, parseRanges, rangeProblems } from './cluster-ranges.ts';
import { type ExtraArgs, extraArgsProblems } from './extra-args.ts';
import { proxyModeOf, proxyModeProblems } from './proxy-mode.ts';
import { clusterSettings, defaultDnsDomain } from './setting-table.ts';
import { type ValuesOf, rowsOf, withValue, valueAt, valueProblems } from './setting.ts';

/** Configuration that applies to all hosts of a cluster. It is stored in the ConfigMap kube-system/wherry-config. */
export interface ClusterConfiguration extends ValuesOf<typeof clusterSettings> {
  apiVersion: typeof configurationVersion;
  kind: 'ClusterConfiguration';
}

export type PodNetworkBackend = ClusterConfiguration['podNetwork']['backend'];

export const configurationVersion = 'wherry.io/v1';
export const apiPort = 6443;

export function defaultClusterConfiguration(): ClusterConfiguration {
  return withDefaults({});
}

/** Completes the fields of a configuration file. */
export function withDefaults(given: object): ClusterConfiguration {
  let cluster = { apiVersion: configurationVersion, kind: 'ClusterConfiguration', ...given };
  for (const row of rowsOf(clusterSettings))
    if (row.default !== undefined) cluster = withValue(cluster, row.path, valueAt(given, row) ?? row.default);
  return cluster as ClusterConfiguration;
}

/** Returns the additional flags of all daemons that apply to the whole cluster. */
export function clusterExtraArgs(cluster: ClusterConfiguration): ExtraArgs {
  const { apiServer, controllerManager, scheduler, proxy, etcd } = cluster;
  const store = (etcd?.local?.extraArgs ?? []).map(({ name, value }) => ({ name: `etcd-${name}`, value }));
  return {
    apiserver: [...(apiServer?.extraArgs ?? []), ...store],
    'controller-manager': controllerManager?.extraArgs ?? [],
    scheduler: scheduler?.extraArgs ?? [],
    'kube-proxy': proxy?.extraArgs ?? [],
  };
}

/** Returns the problems of a configuration. Each message names the flag and a solution. */
export function configurationProblems(cluster: ClusterConfiguration): string[] {
  return [
    ...networkProblems(cluster),
    ...valueProblems(cluster, rowsOf(clusterSettings)),
    ...announcementProblems(cluster),
    ...proxyModeProblems(cluster),
    ...extraArgsProblems(clusterExtraArgs(cluster)),
    ...scheduleProblems(cluster),
  ];
}

function scheduleProblems({ backup = {} }: ClusterConfiguration): string[] {
  if (backup.interval !== undefined || (backup.retention === undefined && backup.directory === undefined)) return [];
  return ['backup.interval is missing; set it to a duration, such as 12h'];
}

function networkProblems(cluster: ClusterConfiguration): string[] {
  const { networking, controlPlaneEndpoint } = cluster;
  const problems = rangeProblems(networking, cluster.controllerManager?.extraArgs);
  if (controlPlaneEndpoint !== undefined && parseEndpoint(controlPlaneEndpoint) === undefined)
    problems.push(`--control-plane-endpoint: ${JSON.stringify(controlPlaneEndpoint)} is not HOST or HOST:PORT`);
  return problems;
}

function announcementProblems(cluster: ClusterConfiguration): string[] {
  if (cluster.announceEndpoint !== true) return [];
  const { host = '', port } = parseEndpoint(cluster.controlPlaneEndpoint ?? '') ?? {};
  const family = parseIp(host)?.family;
  const needs = (what: string): string[] => [`--announce-endpoint needs ${what}`];
  if (family === undefined) return needs('--control-plane-endpoint with an IP address');
  if (port !== apiPort) return needs(`the port ${apiPort} in --control-plane-endpoint`);
  if (!familiesOf(cluster.networking).includes(family)) return needs('an address of an IP family of the cluster');
  if (isClusterAddress(cluster, host)) return needs('an address outside the ranges of pods and Services');
  return proxyModeOf(cluster) === 'none' ? needs('a proxy mode other than none, to close the other ports') : [];
}

/** The ConfigMap in kube-system with the configuration of a cluster of `init`. */
export const clusterConfigurationMapName = 'wherry-config';
export const clusterConfigurationKey = 'ClusterConfiguration';

/** Returns the DNS domain, unless it is the one that the daemons use without a flag. */
export function customDnsDomain({ networking }: ClusterConfiguration): string | undefined {
  return networking.dnsDomain === defaultDnsDomain ? undefined : networking.dnsDomain;
}

export interface HostNetwork {
  name: string;
  /** Range of the network. It may contain the address of the host, as in `10.0.0.5/8`. */
  cidr: string;
}

/**
 * Returns conflicts between the ranges of the cluster and the networks of the host, which would become unreachable.
 * @param remedy suggested fix; the ranges of an existing cluster cannot be changed
 */
export function rangeConflicts(
  { networking }: ClusterConfiguration,
  networks: readonly HostNetwork[],
  remedy = 'choose another range',
): string[] {
  const ranges: [flag: string, text: string][] = [
    ['--pod-network-cidr', networking.podSubnet],
    ['--service-cidr', networking.serviceSubnet],
  ];
  return ranges.flatMap(([flag, text]) =>
    networks.flatMap(({ name, cidr }) => {
      const other = parseCidr(cidr);
      if (other === undefined || other.prefix === 0) return [];
      return parseRanges(text)
        .filter((range) => cidrsOverlap(range, other))
        .map((range) => `${flag} ${formatCidr(range)} overlaps with ${cidr} of ${name} on this host; ${remedy}`);
    }),
  );
}

/**
 * Parses HOST or HOST:PORT. An IPv6 address needs brackets before a port, and is returned without them. The default port
 * is 6443. The result is undefined if the format is invalid.
 */
export function parseEndpoint(text: string): { host: string; port: number } | undefined {
  const bracketed = parseIp(text)?.family === 6 ? `[${text}]` : text;
  const match = /^(?:\[(.*)\]|([A-Za-z0-9](?:[-A-Za-z0-9.]*[A-Za-z0-9])?))(?::(\d{1,5}))?$/.exec(bracketed);
  if (match === null) return undefined;
  const [, inBrackets, host = '', digits] = match;
  const port = digits === undefined ? apiPort : Number(digits);
  if (port < 1 || port > 65_535) return undefined;
  if (inBrackets !== undefined) {
    const ip = parseIp(inBrackets);
    return ip?.family === 6 ? { host: formatIp(ip), port } : undefined;
  }
  // A host that consists of digits and dots must be a valid IP address.
  if (/^[\d.]+$/.test(host) && parseIp(host) === undefined) return undefined;
  return { host, port };
}

/** Returns the address of the API that the control planes announce. */
export function announcedAddress({
  announceEndpoint,
  controlPlaneEndpoint = '',
}: ClusterConfiguration): string | undefined {
  return announceEndpoint === true ? parseEndpoint(controlPlaneEndpoint)?.host : undefined;
}

/** Returns the endpoint of the owner's load balancer. Daemons depend on it, and never on an announced address. */
export function balancerEndpoint({ announceEndpoint, controlPlaneEndpoint }: ClusterConfiguration): string | undefined {
  return announceEndpoint === true ? undefined : controlPlaneEndpoint;
}

/** Removes an endpoint that is the host's own apiserver, and so is no load balancer. */
export function withoutOwnEndpoint(cluster: ClusterConfiguration, nodeIp: string): ClusterConfiguration {
  const { controlPlaneEndpoint: _, ...others } = cluster;
  const endpoint = parseEndpoint(balancerEndpoint(cluster) ?? '');
  return endpoint?.host === nodeIp && endpoint.port === apiPort ? others : cluster;
}

/** Returns the address of the Service default/kubernetes, the first one of the primary range. */
export function apiServiceIp({ networking }: ClusterConfiguration): string {
  return formatIp(addressAt(parseRanges(networking.serviceSubnet)[0]!, 1));
}

/** Returns the address of the Service kube-system/kube-dns, the tenth one of the primary range, as in kubeadm. */
export function dnsServiceIp({ networking }: ClusterConfiguration): string {
  return formatIp(addressAt(parseRanges(networking.serviceSubnet)[0]!, 10));
}

export function isClusterAddress({ networking }: ClusterConfiguration, address: string): boolean {
  const ip = parseIp(address);
  if (ip === undefined) return false;
  return [networking.podSubnet, networking.serviceSubnet].flatMap(parseRanges).some((range) => cidrContains(range, ip));
}

/**
 * Returns the server URLs for kubeconfigs: the load balancer in front of the apiservers, or all apiservers.
 * @param apiservers addresses of the apiservers, as `host:port`
 */
export function apiserverUrls(cluster: ClusterConfiguration, apiservers: readonly string[]): string[] {
  const endpoint = parseEndpoint(balancerEndpoint(cluster) ?? '');
  const names = endpoint === undefined ? [...new Set(apiservers)] : [joinHostPort(endpoint.host, endpoint.port)];
  return names.map((name) => `https://${name}`);
}

/**
 * Returns the server URLs for the kubeconfigs of people. kubectl uses only the first one. Wherry's commands go on to the
 * others while no host has the announced address.
 * @param direct URLs of the apiservers
 */
export function userUrls(cluster: ClusterConfiguration, direct: readonly string[]): readonly string[] {
  const announced = announcedAddress(cluster);
  if (announced !== undefined) return [...new Set([`https://${joinHostPort(announced, apiPort)}`, ...direct])];
  return cluster.controlPlaneEndpoint === undefined ? direct : apiserverUrls(cluster, []);
}
