import { boolean, int64, list, object, optional, pointer, required, string, type Static } from '@wherry/apimachinery';
import {
  AppArmorProfileType,
  PodFSGroupChangePolicy,
  ProcMountType,
  SeccompProfileType,
  SupplementalGroupsPolicy,
} from '../enums.ts';

export const AppArmorProfile = object(
  'io.k8s.api.core.v1.AppArmorProfile',
  {
    localhostProfile: pointer(
      2,
      string,
      'Name of a profile that is loaded on the node. Only used with the type Localhost.',
    ),
    type: required(1, AppArmorProfileType, 'Localhost, RuntimeDefault or Unconfined.'),
  },
  { union: { discriminator: 'type', fields: ['localhostProfile'] } },
);
export type AppArmorProfile = Static<typeof AppArmorProfile>;

export const Capabilities = object('io.k8s.api.core.v1.Capabilities', {
  add: optional(1, list(string, { listType: 'atomic' }), 'Capabilities to add.'),
  drop: optional(2, list(string, { listType: 'atomic' }), 'Capabilities to remove.'),
});
export type Capabilities = Static<typeof Capabilities>;

export const SELinuxOptions = object('io.k8s.api.core.v1.SELinuxOptions', {
  level: optional(4, string, 'SELinux level.'),
  role: optional(2, string, 'SELinux role.'),
  type: optional(3, string, 'SELinux type.'),
  user: optional(1, string, 'SELinux user.'),
});
export type SELinuxOptions = Static<typeof SELinuxOptions>;

export const SeccompProfile = object(
  'io.k8s.api.core.v1.SeccompProfile',
  {
    localhostProfile: pointer(
      2,
      string,
      'Path of a profile on the node, below the seccomp directory of the kubelet. Only used with the type Localhost.',
    ),
    type: required(1, SeccompProfileType, 'Localhost, RuntimeDefault or Unconfined.'),
  },
  { union: { discriminator: 'type', fields: ['localhostProfile'] } },
);
export type SeccompProfile = Static<typeof SeccompProfile>;

export const WindowsSecurityContextOptions = object('io.k8s.api.core.v1.WindowsSecurityContextOptions', {
  gmsaCredentialSpec: pointer(2, string, 'GMSA credential spec of a Windows container.'),
  gmsaCredentialSpecName: pointer(1, string, 'Name of the GMSA credential spec.'),
  hostProcess: pointer(4, boolean, 'Whether a Windows container runs as a process of the host.'),
  runAsUserName: pointer(3, string, 'Windows user that runs the first process.'),
});
export type WindowsSecurityContextOptions = Static<typeof WindowsSecurityContextOptions>;

export const SecurityContext = object(
  'io.k8s.api.core.v1.SecurityContext',
  {
    allowPrivilegeEscalation: pointer(
      7,
      boolean,
      'Whether a process can gain more privileges than its parent process, for example with a setuid program.',
    ),
    appArmorProfile: optional(12, AppArmorProfile, 'AppArmor profile of the container.'),
    capabilities: optional(1, Capabilities, 'Linux capabilities to add and to remove.'),
    privileged: pointer(
      2,
      boolean,
      'Whether to run the container in privileged mode. Its processes then have almost the same rights as root on the node.',
    ),
    procMount: pointer(9, ProcMountType, 'Type of the /proc mount: Default, which hides some paths, or Unmasked.'),
    readOnlyRootFilesystem: pointer(6, boolean, 'Whether the root file system of the container is read-only.'),
    runAsGroup: pointer(8, int64, 'Group ID that the container runs as.'),
    runAsNonRoot: pointer(
      5,
      boolean,
      'Whether the kubelet must refuse to start the container if it would run as root.',
    ),
    runAsUser: pointer(4, int64, 'User ID that the container runs as. Defaults to the user of the image.'),
    seLinuxOptions: optional(3, SELinuxOptions, 'SELinux labels of the container.'),
    seccompProfile: optional(11, SeccompProfile, 'Seccomp profile of the container.'),
    windowsOptions: optional(10, WindowsSecurityContextOptions, 'Settings for Windows containers.'),
  },
  { doc: 'Security settings of a container. They override those of the pod.' },
);
export type SecurityContext = Static<typeof SecurityContext>;

export const Sysctl = object('io.k8s.api.core.v1.Sysctl', {
  name: required(1, string, 'Name of the kernel parameter.'),
  value: required(2, string, 'Value of the kernel parameter.'),
});
export type Sysctl = Static<typeof Sysctl>;

export const PodSecurityContext = object(
  'io.k8s.api.core.v1.PodSecurityContext',
  {
    appArmorProfile: optional(11, AppArmorProfile, 'AppArmor profile of the containers.'),
    fsGroup: pointer(
      5,
      int64,
      'Group ID that owns the files in the volumes of the pod. All containers are members of this group.',
    ),
    fsGroupChangePolicy: pointer(
      9,
      PodFSGroupChangePolicy,
      'When to change the owner of the files in volumes: Always (the default), or OnRootMismatch if the root directory has another owner.',
    ),
    runAsGroup: pointer(6, int64, 'Group ID that the containers run as.'),
    runAsNonRoot: pointer(3, boolean, 'Whether the kubelet must refuse to start containers that would run as root.'),
    runAsUser: pointer(2, int64, 'User ID that the containers run as. Defaults to the user of the image.'),
    seLinuxChangePolicy: pointer(13, string, 'How volumes get their SELinux label: MountOption or Recursive.'),
    seLinuxOptions: optional(1, SELinuxOptions, 'SELinux context of the containers.'),
    seccompProfile: optional(10, SeccompProfile, 'Seccomp profile of the containers.'),
    supplementalGroups: optional(4, list(int64, { listType: 'atomic' }), 'Additional group IDs of the containers.'),
    supplementalGroupsPolicy: pointer(
      12,
      SupplementalGroupsPolicy,
      'Whether the groups that the image defines for the user apply as well: Merge (default) or Strict.',
    ),
    sysctls: optional(
      7,
      list(Sysctl, { listType: 'atomic' }),
      'Kernel parameters to set in the namespaces of the pod.',
    ),
    windowsOptions: optional(8, WindowsSecurityContextOptions, 'Options for Windows containers.'),
  },
  { doc: 'Security settings for all containers of a pod.' },
);
export type PodSecurityContext = Static<typeof PodSecurityContext>;
