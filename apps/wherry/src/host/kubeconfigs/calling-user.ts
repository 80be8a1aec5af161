import { execFileSync } from 'node:child_process';

/** User who has called this command with sudo. */
export interface CallingUser {
  uid: number;
  gid: number;
  home: string;
}

const lookupTimeoutMs = 5_000;

/** Returns the user who has called this command with sudo; undefined for root itself, and without sudo. */
export function callingUser(env: NodeJS.ProcessEnv = process.env, lookUp = passwdEntry): CallingUser | undefined {
  const { SUDO_UID: uid = '', SUDO_GID: gid = '' } = env;
  if (process.getuid?.() !== 0 || !/^[1-9]\d*$/.test(uid) || !/^\d+$/.test(gid)) return undefined;
  // The environment could name any folder, so the home directory is that of the user database.
  const home = lookUp(uid)?.split(':')[5];
  return home?.startsWith('/') === true ? { uid: Number(uid), gid: Number(gid), home } : undefined;
}

/** Returns the entry of a user in /etc/passwd or a directory service. */
function passwdEntry(uid: string): string | undefined {
  try {
    return execFileSync('getent', ['passwd', uid], { encoding: 'utf8', timeout: lookupTimeoutMs }).trim();
  } catch {
    // The user was deleted, or exists only on another host.
    return undefined;
  }
}

/**
 * Runs synchronous work with only the permissions of a user. So a link in the user's home directory cannot redirect it
 * to files that only root may access.
 */
export function runAsUser<T>({ uid, gid }: Pick<CallingUser, 'uid' | 'gid'>, work: () => T): T {
  const { setegid, seteuid, setgroups, getgroups } = process;
  if (!setegid || !seteuid || !setgroups || !getgroups) throw new Error('this platform has no user IDs');
  const groups = getgroups();
  try {
    setgroups([gid]);
    setegid(gid);
    seteuid(uid);
    return work();
  } finally {
    seteuid(0);
    setegid(0);
    setgroups(groups);
  }
}
