import { mkdirSync, readdirSync, readlinkSync, realpathSync, rmdirSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { unlessFailing } from '../expected-errors.ts';
import type { Finding } from '../finding.ts';
import type { ClusterPaths } from '../paths.ts';

/**
 * Published manifests of CSI drivers and device plugins mount /var/lib/kubelet. On hosts of Wherry, that path is a
 * symbolic link to the kubelet's root directory. Unlike a mount, the link survives a reboot and names its owner.
 */
type LinkPaths = Pick<ClusterPaths, 'kubeletRoot' | 'kubeletLink'>;

/** Creates the link if its path is absent or an empty folder. Anything else there is left alone. */
export function createKubeletLink({ kubeletRoot, kubeletLink }: LinkPaths): void {
  mkdirSync(dirname(kubeletLink), { recursive: true });
  // A relative link also works for drivers that mount the whole host at a path such as /host.
  const target = relative(realpathSync(dirname(kubeletLink)), kubeletRoot);
  // Both calls fail for a path that is in use, so a check before them is not needed.
  unlessFailing(['ENOENT', 'ENOTDIR', 'ENOTEMPTY', 'EBUSY', 'EROFS'], () => rmdirSync(kubeletLink));
  unlessFailing(['EEXIST', 'EROFS'], () => symlinkSync(target, kubeletLink));
}

export function removeKubeletLink(paths: LinkPaths): void {
  if (hasKubeletLink(paths)) rmSync(paths.kubeletLink);
}

/** Returns whether the link leads to the root directory of this cluster's kubelet, which need not exist. */
export function hasKubeletLink(paths: LinkPaths): boolean {
  return targetOf(paths.kubeletLink) === paths.kubeletRoot;
}

/** @param isExpected whether the host has a kubelet, so that a missing link is a problem */
export function checkKubeletLink(paths: LinkPaths, isExpected: boolean): Finding {
  const { kubeletRoot, kubeletLink } = paths;
  const finding = { check: 'kubelet directory', fatal: false };
  const target = targetOf(kubeletLink);
  if (target === kubeletRoot) return { ...finding, ok: true, found: `${kubeletLink} leads to ${kubeletRoot}` };
  const entries = unlessFailing(
    ['ENOTDIR', 'EACCES'],
    () => unlessFailing(['ENOENT'], () => readdirSync(kubeletLink)) ?? [],
  );
  const isFree = target === undefined && entries?.length === 0;
  if (isFree && !isExpected) return { ...finding, ok: true, found: `${kubeletLink} is free` };
  const otherUse = target === undefined ? 'is in use' : `leads to ${target}`;
  const state = isFree ? 'is not a link to this cluster' : otherUse;
  return {
    ...finding,
    ok: false,
    problem: `${kubeletLink} ${state}, so the published manifests of CSI drivers and device plugins do not work on this host`,
    remedy: `if no other kubelet uses the path, rename or unmount it and run "wherry upgrade" (a stopped k3s or kubeadm needs it back); or replace it with ${kubeletRoot} in the manifests`,
  };
}

function targetOf(link: string): string | undefined {
  const text = unlessFailing(['ENOENT', 'EINVAL'], () => readlinkSync(link));
  return text && resolve(realpathSync(dirname(link)), text);
}
