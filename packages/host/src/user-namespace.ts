import { existsSync, readFileSync } from 'node:fs';

const path = '/proc/self/uid_map';

/** In a user namespace, root has all capabilities, but cannot use them on the machine, for example to lower OOM scores. */
export function isInUserNamespace(uidMap = existsSync(path) ? readFileSync(path, 'utf8') : undefined): boolean {
  return uidMap !== undefined && !/^\s*0\s+0\s+4294967295\s*$/.test(uidMap);
}
