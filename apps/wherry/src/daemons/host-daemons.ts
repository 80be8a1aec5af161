import { join } from 'node:path';
import { controlPlaneLabel, hostControlPlane, type Host } from '../host/host.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { dnsServiceIp } from '../init/cluster-configuration.ts';
import { extraArgsOf } from '../settings/settings.ts';
import { resolvConfForPods } from './resolv-conf.ts';
import {
  addExtraArgs,
  apiserverComponent,
  clientCaFlag,
  type Component,
  controllerManagerComponent,
  kubeconfigPath,
  kubeletComponent,
  kubeProxyComponent,
  schedulerComponent,
} from './components.ts';

/** Returns the daemons of a host in start order. */
export function hostDaemons(paths: ClusterPaths, host: Host): Component[] {
  const { networking } = host.cluster;
  const settings = { ...host, podCidr: networking.podSubnet, serviceCidr: networking.serviceSubnet };
  const store = host.store ?? { initialCluster: [], state: 'new' as const };
  const controlPlane = [
    apiserverComponent(paths, settings, { ...hostControlPlane(host), ...store }),
    controllerManagerComponent(paths, settings),
    schedulerComponent(paths),
  ];
  const components = [
    ...(host.role === 'worker' ? [] : controlPlane),
    hostKubelet(paths, host),
    kubeProxyComponent(paths, settings),
  ];
  return addExtraArgs(components, extraArgsOf(host, paths));
}

/** Returns the path of the kubeconfig with the bootstrap token, which the kubelet uses to request its certificate. */
export function bootstrapKubeconfigPath(paths: ClusterPaths): string {
  return kubeconfigPath(paths, 'bootstrap-kubelet');
}

function hostKubelet(paths: ClusterPaths, host: Host): Component {
  const resolvConf = resolvConfForPods();
  const settings = {
    ...host,
    podCidr: host.cluster.networking.podSubnet,
    clusterDns: dnsServiceIp(host.cluster),
    resolvConf,
  };
  return kubeletComponent(paths, settings, [
    `--bootstrap-kubeconfig=${bootstrapKubeconfigPath(paths)}`,
    `--cert-dir=${join(paths.state, 'kubelet', 'pki')}`,
    '--rotate-certificates=true',
    '--rotate-server-certificates=true',
    clientCaFlag(paths.pki),
    `--pod-network-backend=${host.cluster.podNetwork.backend}`,
    // Ordinary pods get 60 seconds of this time. As a default, it yields to the user's configuration file.
    '--default=shutdown-grace-period=90s',
    // The kubelet registers with the taint, so that no pod is scheduled here before the label is set. Kubelets may not
    // set this label themselves.
    ...(host.role === 'control-plane' ? [`--register-with-taints=${controlPlaneLabel}=:NoSchedule`] : []),
  ]);
}
