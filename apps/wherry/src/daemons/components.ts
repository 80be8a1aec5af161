import { join } from 'node:path';
import { deployFilePath } from '@wherry/bundle/program-path';
import type { ControlPlane } from '../config/control-plane.ts';
import type { Component } from '../config/host.ts';
import { defaultDnsDomain } from '../config/setting-table.ts';
import { hasKubeletLink } from '../host/files/kubelet-link.ts';
import { mastersKubeconfig } from '../host/kubeconfigs/admin-files.ts';
import { listAddresses } from '../host/network/node-addresses.ts';
import { cgroupRootOf, clusterPaths, type ClusterPaths } from '../host/paths.ts';
import { apiserverDataFolder } from '../host/store-folders.ts';

/** Values for the flags of daemons. */
interface ClusterSettings {
  nodeName: string;
  /** IP address of this host, at which its kubelet and apiserver are reached. */
  nodeIp: string;
  secondaryNodeIp?: string | undefined;
  podCidr: string;
  serviceCidr: string;
  /** Set if it is not the default one. */
  dnsDomain?: string | undefined;
  /** URL of the socket of the container runtime, with the scheme unix://. */
  runtimeEndpoint: string;
  /** Resolver configuration for pods, if /etc/resolv.conf is not suitable. */
  resolvConf?: string | undefined;
}

/** Maximum number of threads in a pod, so that one pod cannot reach the limit of the node. */
const maxPodPids = 16_384;
/** Difference between the health ports of two instances of a daemon on the same host. */
const replicaPortOffset = 100;

export interface StoreMember extends Omit<ControlPlane, 'peerUrl'> {
  /** Initial members of the store including this one, as `name=peerURL`. */
  initialCluster: readonly string[];
  state: 'new' | 'existing';
}

export function apiserverComponent(
  paths: ClusterPaths,
  settings: Pick<ClusterSettings, 'nodeIp' | 'serviceCidr' | 'dnsDomain'>,
  member: StoreMember,
): Component {
  const pki = (name: string): string => join(paths.pki, name);
  return {
    name: member.name,
    app: 'apiserver',
    args: [
      `--data-dir=${apiserverDataFolder(paths, member)}`,
      `--advertise-address=${settings.nodeIp}`,
      ...(member.securePort === 6443 ? [] : [`--secure-port=${member.securePort}`]),
      ...servingFlags(paths, 'apiserver'),
      `--etcd-name=${member.member}`,
      `--etcd-initial-cluster=${member.initialCluster.join(',')}`,
      `--etcd-initial-cluster-state=${member.state}`,
      `--etcd-listen-client-urls=${member.clientUrl}`,
      `--etcd-peer-cert-file=${pki('etcd/peer.crt')}`,
      `--etcd-peer-key-file=${pki('etcd/peer.key')}`,
      `--etcd-peer-trusted-ca-file=${pki('etcd/ca.crt')}`,
      `--etcd-server-cert-file=${pki('etcd/server.crt')}`,
      `--etcd-server-key-file=${pki('etcd/server.key')}`,
      `--etcd-server-trusted-ca-file=${pki('etcd/ca.crt')}`,
      `--kubelet-client-certificate=${pki('apiserver-kubelet-client.crt')}`,
      `--kubelet-client-key=${pki('apiserver-kubelet-client.key')}`,
      `--kubelet-certificate-authority=${pki('ca.crt')}`,
      `--service-cluster-ip-range=${settings.serviceCidr}`,
      `--service-account-key-file=${pki('sa.pub')}`,
      `--service-account-signing-key-file=${pki('sa.key')}`,
      `--service-account-issuer=https://kubernetes.default.svc.${settings.dnsDomain ?? defaultDnsDomain}`,
      '--enable-bootstrap-token-auth=true',
      `--proxy-client-cert-file=${pki('front-proxy-client.crt')}`,
      `--proxy-client-key-file=${pki('front-proxy-client.key')}`,
      `--requestheader-client-ca-file=${pki('front-proxy-ca.crt')}`,
      '--requestheader-allowed-names=front-proxy-client',
      '--requestheader-username-headers=X-Remote-User',
      '--requestheader-uid-headers=X-Remote-Uid',
      '--requestheader-group-headers=X-Remote-Group',
      '--requestheader-extra-headers-prefix=X-Remote-Extra-',
      ...auditFlags(paths, member.name),
    ],
    health: { url: member.url, path: '/readyz' },
  };
}

/** Returns the flags for a small audit log. Its folder is separate, because only root may read it. */
function auditFlags(paths: ClusterPaths, name: string): string[] {
  return [
    `--audit-policy-file=${deployFilePath('audit-policy.json')}`,
    `--audit-log-path=${join(paths.log, 'audit', `${name}.log`)}`,
    '--audit-log-mode=batch',
    '--audit-log-maxsize=10',
    '--audit-log-maxbackup=10',
    '--audit-log-maxage=30',
    '--audit-log-compress=true',
  ];
}

export function controllerManagerComponent(
  paths: ClusterPaths,
  settings: Pick<ClusterSettings, 'podCidr'>,
  index = 0,
): Component {
  const pki = (name: string): string => join(paths.pki, name);
  return replica('controller-manager', index, 10_257, [
    `--kubeconfig=${kubeconfigPath(paths, 'controller-manager')}`,
    `--root-ca-file=${pki('ca.crt')}`,
    `--service-account-private-key-file=${pki('sa.key')}`,
    `--cluster-signing-cert-file=${pki('ca.crt')}`,
    `--cluster-signing-key-file=${pki('ca.key')}`,
    `--cluster-cidr=${settings.podCidr}`,
    `--manifests-dir=${join(paths.config, 'cluster-manifests')}`,
    // Manifests can grant any role. Only root can write them, and root can read this kubeconfig anyway.
    `--manifests-kubeconfig=${mastersKubeconfig(paths)}`,
    '--leader-elect=true',
    // With upstream's 50 seconds, Services can send traffic to a lost host for a whole minute.
    '--default=node-monitor-grace-period=40s',
    ...servingFlags(paths, 'controller-manager'),
  ]);
}

export function schedulerComponent(paths: ClusterPaths, index = 0): Component {
  return replica('scheduler', index, 10_259, [
    `--kubeconfig=${kubeconfigPath(paths, 'scheduler')}`,
    '--leader-elect=true',
    ...servingFlags(paths, 'scheduler'),
  ]);
}

function replica(app: string, index: number, firstPort: number, args: string[]): Component {
  const port = firstPort + replicaPortOffset * index;
  return {
    name: index === 0 ? app : `${app}-${index + 1}`,
    app,
    args: index === 0 ? args : [...args, `--secure-port=${port}`],
    health: { url: `https://127.0.0.1:${port}`, path: '/healthz' },
  };
}

export interface KubeletSettings
  extends Pick<
    ClusterSettings,
    'nodeName' | 'nodeIp' | 'secondaryNodeIp' | 'podCidr' | 'runtimeEndpoint' | 'resolvConf'
  > {
  clusterDns: string;
  dnsDomain?: ClusterSettings['dnsDomain'];
}

/** @param more additional flags, such as those for certificates */
export function kubeletComponent(paths: ClusterPaths, settings: KubeletSettings, more: readonly string[]): Component {
  const cgroupRoot = cgroupRootOf(paths);
  return {
    name: 'kubelet',
    args: [
      `--kubeconfig=${kubeconfigPath(paths, 'kubelet')}`,
      `--hostname-override=${settings.nodeName}`,
      `--node-ip=${listAddresses(settings).join(',')}`,
      `--root-dir=${paths.kubeletRoot}`,
      '--share-root-dir=true',
      '--mount-nodejs=true',
      ...(hasKubeletLink(paths) ? [`--public-root-dir=${paths.kubeletLink}`] : []),
      ...(paths.podLogs === clusterPaths().podLogs ? [] : [`--pod-logs-dir=${paths.podLogs}`]),
      ...(cgroupRoot === undefined ? [] : [`--cgroup-root=${cgroupRoot}`]),
      `--pod-max-pids=${maxPodPids}`,
      `--default=pod-manifest-path=${join(paths.config, 'manifests')}`,
      ...more,
      `--cluster-cidr=${settings.podCidr}`,
      `--cluster-dns=${settings.clusterDns}`,
      ...(settings.dnsDomain === undefined ? [] : [`--cluster-domain=${settings.dnsDomain}`]),
      ...(settings.resolvConf === undefined ? [] : [`--resolv-conf=${settings.resolvConf}`]),
      `--container-runtime-endpoint=${settings.runtimeEndpoint}`,
    ],
    health: { url: 'http://127.0.0.1:10248', path: '/healthz' },
  };
}

export function kubeProxyComponent(
  paths: ClusterPaths,
  settings: Pick<ClusterSettings, 'nodeName' | 'podCidr'>,
  more: readonly string[] = [],
): Component {
  return {
    name: 'kube-proxy',
    args: [
      `--kubeconfig=${kubeconfigPath(paths, 'kube-proxy')}`,
      `--hostname-override=${settings.nodeName}`,
      `--cluster-cidr=${settings.podCidr}`,
      ...more,
    ],
    health: { url: 'http://127.0.0.1:10256', path: '/healthz' },
  };
}

export function kubeconfigPath(paths: ClusterPaths, name: string): string {
  return join(paths.config, `${name}.kubeconfig`);
}

/** Returns the flags for a daemon's HTTPS port: its certificate, and the CA of clients that may read its metrics. */
export function servingFlags({ pki }: ClusterPaths, name: string): string[] {
  return [
    `--tls-cert-file=${join(pki, `${name}.crt`)}`,
    `--tls-private-key-file=${join(pki, `${name}.key`)}`,
    clientCaFlag(pki),
  ];
}

export function clientCaFlag(pki: string): string {
  return `--client-ca-file=${join(pki, 'ca.crt')}`;
}
