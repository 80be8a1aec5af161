// Values that the suites of several areas share.
import type { Suite } from './suite.ts';

export const daemons = 'apps/{apiserver,controller-manager,scheduler,kubelet,kube-proxy,cluster-dns}';

export const kubectls = ['kubectl-1.20', 'kubectl-1.32', 'kubectl-1.36'];
export const etcd = ['etcd-3.4', 'etcdctl-3.4'];
export const containerd = ['containerd-1.7', 'containerd-2.1', 'cni-plugins'];
export const compose = ['docker-compose', 'tini', 'modprobe:kmod'];
export const disks = ['mkfs.ext4:e2fsprogs', 'mkfs.xfs:xfsprogs'];

/** Returns the argument of scripts/programs for the module in `folder`, which Debian packages as python3-`name`. */
export function pythonModule(folder: string, name: string): string {
  return `/usr/lib/python3/dist-packages/${folder}:python3-${name}`;
}

/** Chooses the node's container runtime. test/harness/node/suite.ts reads the choice. */
export function onRuntime(runtime: string): Pick<Suite, 'env' | 'programs'> {
  return { env: { WHERRY_RUNTIME: runtime }, programs: [...containerd, ...disks, ...kubectls] };
}
