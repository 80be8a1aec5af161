import { readFile } from 'node:fs/promises';
import type { Container, Pod, SecurityContext } from '@wherry/api';
import { seccompProfile, appArmorProfile } from '../../../pod/settings/security-profiles.ts';
import type { RuntimeInfo } from '../../container-runtime.ts';

/**
 * Creates Docker's security options for seccomp, AppArmor, SELinux and privilege escalation.
 * @param seccompJson content of a profile of type Localhost
 */
export function securityOptions(
  pod: Pod,
  container: Container,
  { appArmor, seccompDefault }: Pick<RuntimeInfo, 'appArmor'> & { readonly seccompDefault: boolean },
  seccompJson: string | undefined,
): string[] {
  const options: string[] = [];
  if (container.securityContext?.allowPrivilegeEscalation === false) options.push('no-new-privileges');
  const seccomp = seccompProfile(pod, container)?.type ?? (seccompDefault ? 'RuntimeDefault' : 'Unconfined');
  if (seccompJson !== undefined) options.push(`seccomp=${seccompJson}`);
  // Without a profile, containers are unconfined, as in upstream. For RuntimeDefault, Docker needs no option, because
  // it applies its default profile.
  else if (seccomp !== 'RuntimeDefault') options.push('seccomp=unconfined');
  const profile = appArmorProfile(pod, container);
  if (profile?.type === 'Unconfined' && appArmor) options.push('apparmor=unconfined');
  if (profile?.type === 'Localhost') options.push(localAppArmorOption(profile.localhostProfile ?? ''));
  const label = container.securityContext?.seLinuxOptions ?? pod.spec.securityContext?.seLinuxOptions;
  return [...options, ...labelOptions(label)];
}

/** Creates Docker's security options for an SELinux label. */
export function labelOptions(label: SecurityContext['seLinuxOptions'] = {}): string[] {
  const parts = ['user', 'role', 'type', 'level'] as const;
  return parts.filter((part) => label[part]).map((part) => `label=${part}:${label[part]}`);
}

/**
 * @throws {Error} for the name `unconfined`. No profile has this name, but Docker and the kernel would turn AppArmor
 * off, which Pod Security admission does not expect of the type Localhost.
 */
function localAppArmorOption(name: string): string {
  if (name.split(/[\s\0:&/]/).includes('unconfined')) throw new Error(`apparmor profile not found ${name}`);
  return `apparmor=${name}`;
}

/**
 * Checks that the kernel has the AppArmor profile of type Localhost that a container uses. Docker's own error does not
 * name the profile.
 * @param root the folder that contains /sys
 * @throws {Error} with upstream's message
 */
export async function checkAppArmorProfile(pod: Pod, container: Container, root = ''): Promise<void> {
  const { type, localhostProfile: name = '' } = appArmorProfile(pod, container) ?? {};
  if (type !== 'Localhost') return;
  const loaded = await readFile(`${root}/sys/kernel/security/apparmor/profiles`, 'utf8').catch(
    (error: NodeJS.ErrnoException) => {
      // A kubelet in a container may not see the list. The runtime then decides.
      if (error.code === 'ENOENT' || error.code === 'EACCES') return undefined;
      throw error;
    },
  );
  // Each line has a name and a mode, such as `docker-default (enforce)`.
  const names = loaded?.split('\n').map((line) => line.replace(/ \(\w+\)$/, ''));
  if (names?.includes(name) === false) throw new Error(`apparmor profile not found ${name}`);
}

/**
 * Reads a seccomp profile, because Docker needs its content.
 * @throws {Error} with upstream's message
 */
export async function readSeccompProfile(path: string): Promise<string> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    const cause = isMissing ? 'no such file or directory' : (error as Error).message;
    throw new Error(`cannot load seccomp profile "${path}": open ${path}: ${cause}`, { cause: error });
  }
}
