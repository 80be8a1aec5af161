import type { Pod, Container, SecurityContext } from '@wherry/api';

/**
 * Returns the path of the seccomp profile of type Localhost that a container uses, relative to the directory "seccomp"
 * in --root-dir. Returns undefined if it uses none.
 */
export function localSeccompProfile(pod: Pod, container: Container): string | undefined {
  // Kubernetes ignores the seccomp profile of privileged containers.
  if (container.securityContext?.privileged === true) return undefined;
  const profile = seccompProfile(pod, container);
  return profile?.type === 'Localhost' ? profile.localhostProfile : undefined;
}

/** Reports whether a container of the pod requires an AppArmor profile. */
export function requiresAppArmor(pod: Pod): boolean {
  const { containers, initContainers = [], ephemeralContainers = [] } = pod.spec;
  return [...containers, ...initContainers, ...ephemeralContainers].some((container) => {
    const type = appArmorProfile(pod, container)?.type;
    return type !== undefined && type !== 'Unconfined';
  });
}

export function seccompProfile(pod: Pod, container: Container): SecurityContext['seccompProfile'] {
  return container.securityContext?.seccompProfile ?? pod.spec.securityContext?.seccompProfile;
}

export function appArmorProfile(pod: Pod, container: Container): SecurityContext['appArmorProfile'] {
  return container.securityContext?.appArmorProfile ?? pod.spec.securityContext?.appArmorProfile;
}
