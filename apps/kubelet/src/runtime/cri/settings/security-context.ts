import type { CriContainerSecurity, CriNamespaces } from '@wherry/grpc/cri';
import { appArmorProfile, seccompProfile } from '../../../pod/settings/security-profiles.ts';
import type { ContainerConfig } from '../../container-config.ts';

type ProfileType = 'RuntimeDefault' | 'Unconfined' | 'Localhost';

/** Docker hides these paths by itself. A CRI runtime hides only those that the kubelet names. */
const maskedPaths = [
  ...['asound', 'acpi', 'interrupts', 'kcore', 'keys', 'latency_stats'].map((name) => `/proc/${name}`),
  ...['timer_list', 'timer_stats', 'sched_debug', 'scsi'].map((name) => `/proc/${name}`),
  '/sys/firmware',
  '/sys/devices/virtual/powercap',
];
const readonlyPaths = ['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sys', '/proc/sysrq-trigger'];

/**
 * Creates CRI's security settings of a container.
 * @param namespaces those of the sandbox
 */
export function createSecurityContext(
  { pod, container, user, seccompFile, targetId }: ContainerConfig,
  namespaces: CriNamespaces,
  seccompDefault: boolean,
): CriContainerSecurity {
  const security = container.securityContext ?? {};
  const { supplementalGroups = [], fsGroup, supplementalGroupsPolicy, seLinuxOptions } = pod.spec.securityContext ?? {};
  // Without a profile, containers are unconfined, as in upstream.
  const seccomp = seccompProfile(pod, container)?.type ?? (seccompDefault ? 'RuntimeDefault' : 'Unconfined');
  const appArmor = appArmorProfile(pod, container);
  const joinsTarget = targetId !== undefined && namespaces.pid === 'CONTAINER';
  return {
    ...userOf(user),
    supplementalGroups: [...new Set([...supplementalGroups, ...(fsGroup === undefined ? [] : [fsGroup])])],
    supplementalGroupsPolicy: supplementalGroupsPolicy === 'Strict' ? 'Strict' : 'Merge',
    namespaceOptions: joinsTarget ? { ...namespaces, pid: 'TARGET', targetId } : namespaces,
    privileged: security.privileged,
    capabilities: {
      addCapabilities: security.capabilities?.add?.map(capabilityName),
      dropCapabilities: security.capabilities?.drop?.map(capabilityName),
    },
    noNewPrivs: security.allowPrivilegeEscalation === false,
    readonlyRootfs: security.readOnlyRootFilesystem,
    ...(security.procMount === 'Unmasked' ? {} : { maskedPaths, readonlyPaths }),
    seccomp: { profileType: security.privileged ? 'Unconfined' : (seccomp as ProfileType), localhostRef: seccompFile },
    apparmor: appArmor && { profileType: appArmor.type as ProfileType, localhostRef: appArmor.localhostProfile },
    selinuxOptions: security.seLinuxOptions ?? seLinuxOptions,
  };
}

/** @param user USER or USER:GROUP; undefined for the user of the image */
function userOf(user: string | undefined): CriContainerSecurity {
  if (user === undefined) return {};
  const [name = '', group] = user.split(':');
  return {
    ...(/^\d+$/.test(name) ? { runAsUser: { value: Number(name) } } : { runAsUsername: name }),
    runAsGroup: group === undefined ? undefined : { value: Number(group) },
  };
}

/** Docker accepts the prefix. containerd would add a second one, and then not drop the capability. */
function capabilityName(name: string): string {
  return name.replace(/^CAP_/i, '');
}
