import { parseIp } from '@wherry/basics/ip';
import type { PersistentVolume } from '../../types/core/persistent-volume.ts';
import { volumeAnnotations } from '../upstream/volume-binding.ts';

/**
 * Constants of shared volumes, which are folders on an NFS export. The controller-manager creates and deletes the
 * PersistentVolumes; kubelets create and remove the folders. `localPath.usedAnnotation` applies to these volumes too.
 */
export const sharedVolumes = {
  /** The provisioner of StorageClasses for shared volumes. */
  provisioner: 'wherry.io/shared',
  /** Annotation of a volume: the node from which Wherry exports its folder. Absent if the server is the owner's. */
  nodeAnnotation: 'shared.wherry.io/node',
  /**
   * With the name of a volume, the annotation of a Node that asks its kubelet to remove the folder. The value is a
   * SharedFolder as JSON. The kubelet replaces it with `removedAnswer`, or with `failurePrefix` and a message.
   */
  removalAnnotationPrefix: 'remove.shared.wherry.io/',
  removedAnswer: '',
  failurePrefix: 'failed: ',
} as const;

/** The folder of a shared volume. Its parent is the exported folder. */
export interface SharedFolder {
  readonly server: string;
  readonly path: string;
  readonly mountOptions: readonly string[];
}

export function isSharedVolume({ metadata }: Pick<PersistentVolume, 'metadata'>): boolean {
  return metadata.annotations?.[volumeAnnotations.provisionedBy] === sharedVolumes.provisioner;
}

/** Returns the mistake in the parameters of a StorageClass for shared volumes, if there is one. */
export function sharedParametersProblem(parameters: Readonly<Record<string, string>> = {}): string | undefined {
  const { server = '', path = '' } = parameters;
  const unknown = Object.keys(parameters).find((name) => !['server', 'path', 'node'].includes(name));
  if (unknown !== undefined) return `the parameter ${JSON.stringify(unknown)} is not one of server, path and node`;
  if (!/^\w[\w.-]*$/.test(server) && parseIp(server) === undefined)
    return `the parameter server must be a host name or an IP address, not ${JSON.stringify(server)}`;
  if (!path.startsWith('/') || path.split('/').includes('..') || /\p{Cc}/u.test(path))
    return `the parameter path must be an absolute path, not ${JSON.stringify(path)}`;
  return undefined;
}

export type NfsFailure = 'no-client' | 'refused' | 'no-folder' | 'root-squash' | 'unreachable';

/** The messages of mount, mount.nfs and the kubelet, in the locale C. */
const failureMessages: readonly (readonly [NfsFailure, RegExp])[] = [
  ['no-client', /you might need a \/sbin\/mount\.|NFS: mount program didn't pass remote address/],
  ['refused', /mount\.nfs4?: (access denied by server|Operation not permitted)/],
  ['no-folder', /reason given by server: No such file or directory/],
  ['root-squash', /cannot (create|remove) the NFS folder .{1,4200}: (Permission denied|Operation not permitted)/],
  ['unreachable', /the NFS server did not respond/],
  ['unreachable', /mount\.nfs4?: (Connection (refused|timed out)|No route to host|Network is unreachable)/],
  ['unreachable', /mount\.nfs4?: Failed to resolve server/],
];

/**
 * Finds the cause in the message of a failed operation on an NFS volume. A server of NFS 4 can hide an export from
 * the clients that it refuses, so `no-folder` can also mean that.
 */
export function nfsFailureOf(message: string): NfsFailure | undefined {
  return failureMessages.find(([, pattern]) => pattern.test(message))?.[0];
}
