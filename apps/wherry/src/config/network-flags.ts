import type { ClusterConfiguration } from './cluster-configuration.ts';
import { proxyModeOf } from './proxy-mode.ts';
import { removeEmptyFields } from './settings.ts';

/** Flags that were set on the command line. The others are undefined. */
export interface NetworkFlags {
  podCidr?: string | undefined;
  serviceCidr?: string | undefined;
  dnsDomain?: string | undefined;
  proxyMode?: string | undefined;
  ipvsScheduler?: string | undefined;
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
      dnsDomain: flags.dnsDomain ?? networking.dnsDomain,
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
