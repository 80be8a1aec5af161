import type { Container, Pod } from '@wherry/api';
import type { EngineFeatures } from '../engine/engine-features.ts';

/**
 * Returns the path of the seccomp profile of type Localhost that a container uses, relative to the directory "seccomp"
 * in --root-dir. Returns undefined if it uses none.
 */
export function localSeccompProfile(pod: Pod, container: Container): string | undefined {
  // Kubernetes ignores the seccomp profile of privileged containers. Docker would apply it.
  if (container.securityContext?.privileged === true) return undefined;
  const profile = seccompProfile(pod, container);
  return profile?.type === 'Localhost' ? profile.localhostProfile : undefined;
}

/**
 * Creates Docker's security options for seccomp, AppArmor, SELinux and privilege escalation.
 * @param seccompJson content of the profile that `localSeccompProfile` returned
 */
export function securityOptions(
  pod: Pod,
  container: Container,
  { appArmor, seccompDefault }: Pick<EngineFeatures, 'appArmor'> & { readonly seccompDefault: boolean },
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
  const labels = container.securityContext?.seLinuxOptions ?? pod.spec.securityContext?.seLinuxOptions ?? {};
  for (const name of ['user', 'role', 'type', 'level'] as const) {
    if (labels[name]) options.push(`label=${name}:${labels[name]}`);
  }
  return options;
}

/** Reports whether a container of the pod requires an AppArmor profile. */
export function requiresAppArmor(pod: Pod): boolean {
  const { containers, initContainers = [], ephemeralContainers = [] } = pod.spec;
  return [...containers, ...initContainers, ...ephemeralContainers].some((container) => {
    const type = appArmorProfile(pod, container)?.type;
    return type !== undefined && type !== 'Unconfined';
  });
}

/**
 * @throws {Error} for the name `unconfined`. No profile has this name, but Docker and the kernel would turn AppArmor
 * off, which Pod Security admission does not expect of the type Localhost.
 */
function localAppArmorOption(name: string): string {
  if (name.split(/[\s\0:&/]/).includes('unconfined')) throw new Error(`apparmor profile not found ${name}`);
  return `apparmor=${name}`;
}

function seccompProfile(pod: Pod, container: Container) {
  return container.securityContext?.seccompProfile ?? pod.spec.securityContext?.seccompProfile;
}

function appArmorProfile(pod: Pod, container: Container) {
  return container.securityContext?.appArmorProfile ?? pod.spec.securityContext?.appArmorProfile;
}
