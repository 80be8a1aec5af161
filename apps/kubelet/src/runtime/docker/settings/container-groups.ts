import type { Pod } from '@wherry/api';

/** The content of /etc/passwd and /etc/group in an image. */
export interface ImageAccounts {
  readonly passwd: string;
  readonly group: string;
}

/** The user of a container, and its groups in addition to the supplementalGroups in the pod's security context. */
export interface ContainerGroups {
  /** The user to run as, in Docker's format. If undefined, the user of the image is used. */
  readonly user: string | undefined;
  readonly groups: readonly string[];
}

/**
 * Reports whether /etc/passwd and /etc/group of the image are needed to determine the groups of a container. If the
 * user is specified without a group, Docker adds the groups in these files, which supplementalGroupsPolicy Strict
 * forbids. If it is specified with a group, Docker adds none, although the policy Merge requires them.
 * @param user the user in Docker's format: a name or a uid, with or without a group
 */
export function needsImageAccounts(pod: Pod, user: string): boolean {
  return user.includes(':') !== isStrict(pod);
}

/** Determines the user and groups of a container so that Docker follows the pod's supplementalGroupsPolicy. */
export function determineContainerGroups(
  pod: Pod,
  user: string | undefined,
  imageUser: string,
  accounts: ImageAccounts,
): ContainerGroups {
  const [name = '', group] = (user ?? imageUser).split(':');
  const account = findAccount(accounts.passwd, name || '0');
  if (!isStrict(pod)) return { user, groups: memberships(accounts.group, account?.name ?? name) };
  return { user: `${name || '0'}:${group ?? account?.gid ?? '0'}`, groups: [] };
}

function isStrict(pod: Pod): boolean {
  return pod.spec.securityContext?.supplementalGroupsPolicy === 'Strict';
}

interface Account {
  readonly name: string;
  readonly gid: string;
}

/** Finds the line in /etc/passwd for a user name or uid. As in Docker, a number is always a uid. */
function findAccount(passwd: string, user: string): Account | undefined {
  const column = /^\d+$/.test(user) ? 2 : 0;
  const found = records(passwd).find((fields) => fields[column] === user);
  return found && { name: found[0] ?? '', gid: found[3] || '0' };
}

/** Returns the ids of the groups in /etc/group that have the user as a member. */
function memberships(group: string, user: string): string[] {
  return records(group)
    .filter((fields) => fields[3]?.split(',').includes(user))
    .flatMap((fields) => fields[2] ?? []);
}

function records(text: string): string[][] {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => line.split(':'));
}
