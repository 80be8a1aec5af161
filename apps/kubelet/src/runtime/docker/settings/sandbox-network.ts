import type { ContainerCreateOptions } from 'dockerode';
import { isAtLeast } from '../engine/engine-features.ts';

/**
 * Lets the OCI runtime alone create the network namespace of a sandbox. For the network `none`, older engines start
 * their own program several times, which takes as long as the rest of the pod's start. The namespace is the same.
 * @param hasIpv6 whether the kernel has the sysctls of IPv6
 */
export function withoutDockerNetwork(
  sandbox: ContainerCreateOptions,
  engineVersion: string,
  hasIpv6: boolean,
): ContainerCreateOptions {
  const { HostConfig: host } = sandbox;
  // Sysctls are set in any order, so the one below could undo those of the pod.
  if (host?.NetworkMode !== 'none' || host.Sysctls !== undefined || isAtLeast(engineVersion, 27, 0)) return sandbox;
  // Engines before 26 switch IPv6 off in the network `none`.
  const sysctls =
    hasIpv6 && !isAtLeast(engineVersion, 26, 0) ? { Sysctls: { 'net.ipv6.conf.all.disable_ipv6': '1' } } : {};
  return { ...sandbox, NetworkDisabled: true, HostConfig: { ...host, ...sysctls } };
}
