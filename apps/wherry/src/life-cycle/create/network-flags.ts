import { string } from '@wherry/command-line';
import { proxyModeOf } from '../../config/proxy-mode.ts';
import { removeEmptyFields } from '../../config/without-empty.ts';
import type { ClusterConfiguration } from '../../config/cluster-configuration.ts';

/** The flags that `up` and `init` share. */
export const networkFlags = {
  'pod-network-cidr': string(
    'CIDR range for the IP addresses of pods: IPv4, IPv6, or one of each with a comma between them (default 10.244.0.0/16)',
  ),
  'service-cidr': string(
    'CIDR range for the cluster IPs of Services, with the IP families of --pod-network-cidr (default 10.96.0.0/16)',
  ),
  'proxy-mode': string('How kube-proxy programs the kernel: iptables, nftables or ipvs (default iptables)'),
  'ipvs-scheduler': string('How the proxy mode ipvs chooses an endpoint: rr, lc or sh (default rr)'),
};

/** Flags that were set on the command line. The others are undefined. */
export interface NetworkFlags {
  podCidr?: string | undefined;
  serviceCidr?: string | undefined;
  proxyMode?: string | undefined;
  ipvsScheduler?: string | undefined;
}

export function readNetworkFlags(given: (name: keyof typeof networkFlags) => string | undefined): NetworkFlags {
  return {
    podCidr: given('pod-network-cidr'),
    serviceCidr: given('service-cidr'),
    proxyMode: given('proxy-mode'),
    ipvsScheduler: given('ipvs-scheduler'),
  };
}

/** Returns a configuration in which the flags have replaced their fields. */
export function withNetworkFlags(cluster: ClusterConfiguration, flags: NetworkFlags): ClusterConfiguration {
  const { networking, proxy } = cluster;
  const given = Object.entries({ 'proxy-mode': flags.proxyMode, 'ipvs-scheduler': flags.ipvsScheduler }).flatMap(
    ([name, value]) => (value === undefined ? [] : [{ name, value }]),
  );
  const kept = (proxy?.extraArgs ?? []).filter((arg) => given.every(({ name }) => name !== arg.name));
  return removeEmptyFields({
    ...cluster,
    networking: {
      ...networking,
      podSubnet: flags.podCidr ?? networking.podSubnet,
      serviceSubnet: flags.serviceCidr ?? networking.serviceSubnet,
    },
    proxy: { extraArgs: [...kept, ...given] },
  });
}

/** @param cluster the result of `withNetworkFlags` */
export function networkFlagProblems(cluster: ClusterConfiguration, { ipvsScheduler }: NetworkFlags): string[] {
  return ipvsScheduler === undefined || proxyModeOf(cluster) === 'ipvs'
    ? []
    : ['--ipvs-scheduler can only be used with --proxy-mode=ipvs; add that flag, or omit the scheduler'];
}
