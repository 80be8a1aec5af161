import type { ExtraArg } from './extra-args.ts';

const proxyModes = ['iptables', 'nftables', 'ipvs', 'none'] as const;
const ipvsSchedulers = ['rr', 'lc', 'sh'];

export type ProxyMode = (typeof proxyModes)[number];

/** The part of a cluster's configuration with the flags of kube-proxy. The mode is one of these flags. */
interface ProxyConfiguration {
  proxy?: { extraArgs?: ExtraArg[] | undefined } | undefined;
}

/** Returns the mode of a valid configuration. */
export function proxyModeOf(cluster: ProxyConfiguration): ProxyMode {
  return proxyModes.find((mode) => mode === proxyFlag(cluster, 'proxy-mode')) ?? 'iptables';
}

export function ipvsSchedulerOf(cluster: ProxyConfiguration): string {
  return proxyFlag(cluster, 'ipvs-scheduler') || 'rr';
}

export function proxyModeProblems(cluster: ProxyConfiguration): string[] {
  const check = (name: string, allowed: readonly string[]): string[] => {
    const value = proxyFlag(cluster, name);
    if (value === undefined || allowed.includes(value)) return [];
    return [`--${name}: ${JSON.stringify(value)} is not one of ${allowed.join(', ')}`];
  };
  return [...check('proxy-mode', proxyModes), ...check('ipvs-scheduler', ipvsSchedulers)];
}

function proxyFlag({ proxy }: ProxyConfiguration, flag: string): string | undefined {
  return proxy?.extraArgs?.findLast(({ name }) => name === flag)?.value;
}
