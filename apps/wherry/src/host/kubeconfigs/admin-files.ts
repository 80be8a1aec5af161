import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { userPrefix } from '@wherry/pki/user-binding';
import type { ClusterPaths } from '../paths.ts';
import { readFileIfExists } from '../processes/proc.ts';

export const adminName = 'kubernetes-admin';
export const mastersGroup = 'system:masters';
/** The apiserver refuses this group. admin.kubeconfig has it until the cluster tells the host the right one. */
const unboundAdminGroup = `${userPrefix}${adminName}:none`;

/** Returns the group in the certificate of admin.kubeconfig, or else in its copy in `pki`. */
export function readAdminGroup({ adminKubeconfig, pki }: ClusterPaths): string | undefined {
  const data = /client-certificate-data"?: "?([\w+/=]+)/.exec(readFileIfExists(adminKubeconfig) ?? '')?.[1] ?? '';
  return (
    groupOf(Buffer.from(data, 'base64').toString()) ?? groupOf(readFileIfExists(join(pki, 'admin-client.crt')) ?? '')
  );
}

/** Returns the group for a certificate that replaces that of admin.kubeconfig. */
export function adminGroupOf(paths: ClusterPaths): string {
  return readAdminGroup(paths) ?? (hasSuperAdmin(paths) ? unboundAdminGroup : mastersGroup);
}

/**
 * Whether a control plane has super-admin.kubeconfig, or must have it. Those that released versions have set up get it
 * only with new keys; until then, their admin.kubeconfig has the group system:masters.
 */
export function hasSuperAdmin(paths: ClusterPaths): boolean {
  const files = [superAdminKubeconfig(paths), join(paths.pki, 'super-admin-client.crt')];
  return files.some((file) => existsSync(file)) || readAdminGroup(paths)?.startsWith(userPrefix) === true;
}

/** Returns the kubeconfig for Wherry's own work on a control plane. No binding or webhook can lock it out. */
export function mastersKubeconfig(paths: ClusterPaths): string {
  return hasSuperAdmin(paths) ? superAdminKubeconfig(paths) : paths.adminKubeconfig;
}

function superAdminKubeconfig({ config }: ClusterPaths): string {
  return join(config, 'super-admin.kubeconfig');
}

function groupOf(cert: string): string | undefined {
  try {
    return /^O=(.*)$/m.exec(new X509Certificate(cert).subject)?.[1];
  } catch {
    // The check of the host's files reports a damaged certificate.
    return undefined;
  }
}
