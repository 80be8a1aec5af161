import { basename, join } from 'node:path';
import { shellWord } from '@wherry/basics';
import { cgroupMount, type Hierarchy, processGroup } from './host-cgroup.ts';

/** Folders that a host has on its own disk. They are empty at first. /var/lib is last, because it may hide the disk. */
export const diskFolders = ['/etc/wherry', '/var/log', '/var/lib'];
/** Folders of the disk with the host's changes to /etc, and for the work of overlayfs. */
export const etcLayer = { changes: 'overlay/etc', work: 'overlay/work' };

export interface BootFacts {
  readonly hostname: string;
  readonly disk: string;
  /** The file to which the script writes its process ID when the host is ready. */
  readonly pidFile: string;
  /** Folders of the machine that the host needs, even if they are below a folder that it hides. */
  readonly sharedFolders: readonly string[];
  /** The mount points of the machine, the deepest first. */
  readonly mountPoints: readonly string[];
  readonly hierarchies: readonly Hierarchy[];
}

/**
 * Returns the script of a host's first process. It runs in new namespaces, turns the copy of the machine's mounts into
 * those of the host, and then sleeps to keep the namespaces.
 */
export function bootScript(facts: BootFacts): string {
  const { hostname, disk, pidFile, sharedFolders } = facts;
  const layers = `lowerdir=/etc,upperdir=${join(disk, etcLayer.changes)},workdir=${join(disk, etcLayer.work)}`;
  const hidden = sharedFolders.filter((folder) => diskFolders.some((own) => isBelow(folder, own)));
  return [
    `exec 3> ${shellWord(pidFile)}`,
    `echo ${shellWord(hostname)} > /proc/sys/kernel/hostname`,
    ...releaseMounts(facts),
    ...kernelMounts(facts),
    ...hidden.flatMap((folder) => [
      line('mkdir', '-p', join(disk, folder)),
      line('mount', '--rbind', folder, join(disk, folder)),
    ]),
    // With an index, the kernel would refuse the layers until it has released those of the last boot.
    line('mount', '-t', 'overlay', '-o', `${layers},index=off`, 'overlay', '/etc'),
    ...diskFolders.flatMap((folder) => [
      line('mkdir', '-p', folder),
      line('mount', '--rbind', join(disk, folder), folder),
    ]),
    'mount -t tmpfs -o mode=755 tmpfs /run',
    'mkdir -m 1777 /run/lock',
    // Volumes propagate between the kubelet and containers. Nothing propagates to the machine, because all mounts of
    // the namespace began as slaves.
    'mount --make-rshared /',
    'echo $$ >&3',
    'exec sleep infinity 3>&-',
  ].join('\n');
}

/** Copies of the machine's mounts would keep its volumes, containers and network namespaces in use. */
function releaseMounts({ mountPoints, disk, sharedFolders }: BootFacts): string[] {
  const isNeeded = (path: string): boolean =>
    [disk, ...sharedFolders].some((folder) => isBelow(`${folder}/`, path) || isBelow(path, folder));
  const unused = mountPoints.filter(
    (path) => ['/run', ...diskFolders].some((own) => isBelow(path, own)) && !isNeeded(path),
  );
  // The machine may have removed some of them in the meantime.
  return unused.length === 0
    ? []
    : [`${line('umount', '--lazy', '--no-canonicalize', ...unused)} 2> /dev/null || true`];
}

/** /sys shows the network and the cgroups of the namespaces in which it was mounted. */
function kernelMounts({ hierarchies, mountPoints }: BootFacts): string[] {
  const isVersion2 = hierarchies.some(({ path }) => path === cgroupMount);
  const security = '/sys/kernel/security';
  return [
    'umount --lazy /sys',
    'mount -t sysfs sysfs /sys',
    // Docker uses AppArmor only if it finds this mount.
    ...(mountPoints.includes(security) ? [`mount -t securityfs securityfs ${security}`] : []),
    ...(isVersion2 ? [] : [`mount -t tmpfs -o mode=755 tmpfs ${cgroupMount}`]),
    ...hierarchies.flatMap(({ path, type, options }) => [
      line('mkdir', '-p', path),
      line('mount', '-t', type, '-o', options, type, path),
      // In version 1, `cpu,cpuacct` is also found under the name of each controller.
      ...(path.includes(',') ? basename(path).split(',') : []).map((name) =>
        line('ln', '-s', path, join(cgroupMount, name)),
      ),
    ]),
    ...(isVersion2 ? delegateControllers : []),
  ];
}

const delegateControllers = [
  `mkdir ${cgroupMount}/${processGroup}`,
  `echo $$ > ${cgroupMount}/${processGroup}/cgroup.procs`,
  `sed 's/[^ ]\\+/+&/g' ${cgroupMount}/cgroup.controllers > ${cgroupMount}/cgroup.subtree_control`,
];

function isBelow(path: string, folder: string): boolean {
  return path.startsWith(`${folder}/`);
}

function line(...words: string[]): string {
  return words.map(shellWord).join(' ');
}
