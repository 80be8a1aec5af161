import { join } from 'node:path';
import { joinHostPort } from '@wherry/basics';
import { announcedAddress, apiPort, customDnsDomain, dnsServiceIp } from '../config/cluster-configuration.ts';
import { canonicalRanges, familiesOf } from '../config/cluster-ranges.ts';
import { type DaemonName, withExtraArgs } from '../config/extra-args.ts';
import { controlPlaneLabel, type Host, controlPlanesOf, type Component } from '../config/host.ts';
import { proxyModeOf } from '../config/proxy-mode.ts';
import { extraArgsOf } from '../config/settings.ts';
import { setupOf } from '../config/setup.ts';
import { resolvConfForPods } from '../host/network/resolv-conf.ts';
import { apiserverListPath, type ClusterPaths } from '../host/paths.ts';
import {
  apiserverComponent,
  clientCaFlag,
  controllerManagerComponent,
  kubeconfigPath,
  kubeletComponent,
  kubeProxyComponent,
  schedulerComponent,
  type StoreMember,
  servingFlags,
} from './components.ts';

/** Maximum number of instances of the controller-manager and of the scheduler. Only the leader among them is active. */
const maxReplicas = 2;

/** By default, the daemons listen on IPv4 only. `::` stands for all addresses of both families. */
const ipv6ListenFlags: Readonly<Record<DaemonName, string>> = {
  apiserver: '--bind-address=::',
  'controller-manager': '--bind-address=::',
  scheduler: '--bind-address=::',
  kubelet: '--address=::',
  'kube-proxy': '--healthz-bind-address=[::]:10256',
};

/** Returns the daemons of a host in start order. They are stopped in reverse order. */
export function hostDaemons(paths: ClusterPaths, host: Host): Component[] {
  const { networking } = host.cluster;
  const podCidr = canonicalRanges(networking.podSubnet);
  const serviceCidr = canonicalRanges(networking.serviceSubnet);
  const clusterDns = dnsServiceIp(host.cluster);
  const dnsDomain = customDnsDomain(host.cluster);
  const settings = { ...host, podCidr, serviceCidr, clusterDns, dnsDomain, resolvConf: resolvConfForPods() };
  const members = storeMembers(host);
  const replicas = members.slice(0, maxReplicas);
  const extraArgs = extraArgsOf(host);
  const evictionFlags = setupOf(host).evictsForDisk ? [] : ['--eviction-hard=memory.available<100Mi'];
  const ruleFlags = proxyModeOf(host.cluster) === 'nftables' ? ['--pod-network-rules=nftables'] : [];
  return [
    ...members.map((member) => withHandOver(host, withRequiredStore(apiserverComponent(paths, settings, member)))),
    ...replicas.map((_, index) => controllerManagerComponent(paths, settings, index)),
    ...replicas.map((_, index) => schedulerComponent(paths, index)),
    kubeletComponent(paths, settings, [
      ...kubeletFlags(paths, host),
      ...evictionFlags,
      ...ruleFlags,
      ...fallbackFlags(host),
    ]),
    kubeProxyComponent(paths, settings, announcementFlags(host)),
  ].map((component) => {
    const daemon = (component.app ?? component.name) as DaemonName;
    const args = [...component.args];
    if (daemonsWithApiserverList(host).includes(daemon))
      args.push(`--apiservers-file=${apiserverListPath(paths, daemon)}`);
    if (members.length === 1 && (daemon === 'controller-manager' || daemon === 'scheduler'))
      args.push(...members.map(({ url }) => `--local-apiserver=${url}`));
    if (familiesOf(networking).includes(6)) args.push(ipv6ListenFlags[daemon]);
    return { ...component, args: withExtraArgs(args, extraArgs[daemon]) };
  });
}

export function hostDaemon(paths: ClusterPaths, host: Host, name: string): Component {
  const component = hostDaemons(paths, host).find((daemon) => daemon.name === name);
  if (component === undefined) throw new Error(`${name} does not run on a ${host.role}`);
  return component;
}

/**
 * Returns the daemons that keep the current apiservers in a file of their own. The kubelet keeps them in its
 * kubeconfig, which only refers to its key. A cluster of `wherry up` has no other hosts to learn of.
 */
export function daemonsWithApiserverList(host: Host): string[] {
  if (!setupOf(host).hasOtherHosts) return [];
  return host.role === 'worker' ? ['kube-proxy'] : ['controller-manager', 'scheduler', 'kube-proxy'];
}

/** Makes an apiserver refuse to start without its store. */
export function withRequiredStore(apiserver: Component): Component {
  return { ...apiserver, args: withExtraArgs(apiserver.args, [{ name: 'require-store', value: 'true' }]) };
}

/** Returns the path of the kubeconfig with the bootstrap token, which the kubelet uses to request its certificate. */
export function bootstrapKubeconfigPath(paths: ClusterPaths): string {
  return kubeconfigPath(paths, 'bootstrap-kubelet');
}

/**
 * Returns the store members of a host with their initial member lists. Unless the host's record has a list, the first
 * apiserver creates the store, and the list of each further one contains only the apiservers before it. So the flags of
 * a member never change when apiservers are added.
 */
function storeMembers(host: Host): StoreMember[] {
  return controlPlanesOf(host).map((plane, index, planes) => ({
    ...plane,
    initialCluster: planes.slice(0, index + 1).map(({ member, peerUrl }) => `${member}=${peerUrl}`),
    state: index === 0 ? 'new' : 'existing',
    ...host.store,
  }));
}

function withHandOver({ cluster }: Host, apiserver: Component): Component {
  const address = announcedAddress(cluster);
  if (address === undefined) return apiserver;
  return { ...apiserver, args: [...apiserver.args, `--announced-address=${address}`] };
}

function announcementFlags(host: Host): string[] {
  const address = announcedAddress(host.cluster);
  if (address === undefined) return [];
  return [
    `--api-endpoint=${joinHostPort(address, apiPort)}`,
    ...controlPlanesOf(host).map(({ url }) => `--local-apiserver=${url}`),
  ];
}

/** A worker that was off while all control planes were replaced finds the new ones at the announced address. */
function fallbackFlags({ role, cluster }: Host): string[] {
  const address = announcedAddress(cluster);
  if (role !== 'worker' || address === undefined) return [];
  return [`--fallback-apiserver=https://${joinHostPort(address, apiPort)}`];
}

function kubeletFlags(paths: ClusterPaths, host: Host): string[] {
  const rotation = ['--rotate-certificates=true', '--rotate-server-certificates=true'];
  if (!setupOf(host).usesBootstrapToken) return [...servingFlags(paths, 'kubelet'), ...rotation];
  const { backend } = host.cluster.podNetwork;
  return [
    `--bootstrap-kubeconfig=${bootstrapKubeconfigPath(paths)}`,
    `--cert-dir=${join(paths.kubeletRoot, 'pki')}`,
    ...rotation,
    clientCaFlag(paths.pki),
    // For the kubelet, `none` means its own bridge without routes to other nodes.
    `--pod-network-backend=${backend === 'none' ? 'cni' : backend}`,
    // Ordinary pods get 60 seconds of this time. As a default, it yields to the user's configuration file.
    '--default=shutdown-grace-period=90s',
    // The kubelet registers with the taint, so that no pod is scheduled here before the label is set. Kubelets may not
    // set this label themselves.
    ...(host.role === 'control-plane' ? [`--register-with-taints=${controlPlaneLabel}=:NoSchedule`] : []),
  ];
}
