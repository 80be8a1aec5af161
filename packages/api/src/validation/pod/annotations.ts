/** Rules for the annotations of a pod or a pod template that have a meaning for Kubernetes. */
import { fieldForbidden, getOwn, list } from '@wherry/apimachinery';
import type { PodSpec } from '../../types/core/pod.ts';
import { Toleration } from '../../types/core/scheduling.ts';
import type { SeccompProfile } from '../../types/core/security-context.ts';
import { validateJsonAnnotation } from '../json-annotation.ts';
import { forbiddenIf, invalidIf, maxInt32, type FieldErrors } from '../rules.ts';
import { containersWithPaths } from './container-paths.ts';
import { validateTolerations } from './scheduling.ts';
import { validateLocalDescendingPath } from '../storage/volume-paths.ts';

type Annotations = Readonly<Record<string, string>> | undefined;

/** Annotation of mirror pods, which represent the static pods of a kubelet. */
export const mirrorPodAnnotation = 'kubernetes.io/config.mirror';
const deletionCost = 'controller.kubernetes.io/pod-deletion-cost';
const tolerations = 'scheduler.alpha.kubernetes.io/tolerations';
const podSeccomp = 'seccomp.security.alpha.kubernetes.io/pod';
const seccompPrefix = 'container.seccomp.security.alpha.kubernetes.io/';
const appArmorPrefix = 'container.apparmor.security.beta.kubernetes.io/';
const localhost = 'localhost/';

export function* validatePodAnnotations(annotations: Annotations, spec: PodSpec, field: string): FieldErrors {
  let names: Set<string> | undefined;
  for (const [key, value] of Object.entries(annotations ?? {})) {
    const path = `${field}[${key}]`;
    if (key === mirrorPodAnnotation) {
      yield* invalidIf(!spec.nodeName, path, value, 'must set spec.nodeName if mirror pod annotation is set');
      yield* forbiddenIf(spec.resourceClaims !== undefined, path, 'static pods do not support resource claims');
    } else if (key === deletionCost) {
      const isInteger =
        /^(-\d+|0|[1-9]\d*)$/.test(value) && Number(value) <= maxInt32 && Number(value) >= -maxInt32 - 1;
      yield* invalidIf(!isInteger, path, value, 'must be a 32bit integer');
    } else if (key === tolerations)
      yield* validateJsonAnnotation([key, value], list(Toleration), field, validateTolerations);
    else if (key === podSeccomp || key.startsWith(seccompPrefix)) yield* validateSeccomp(value, `${field}.${key}`);
    else if (key.startsWith(appArmorPrefix)) {
      names ??= new Set(Array.from(containersWithPaths(spec, ''), ([{ name }]) => name));
      const name = key.slice(appArmorPrefix.length);
      yield* invalidIf(!names.has(name), path, name, 'container not found');
      const isProfile = ['', 'runtime/default', 'unconfined'].includes(value) || value.startsWith(localhost);
      yield* invalidIf(!isProfile, path, value, `invalid AppArmor profile name: ${JSON.stringify(value)}`);
    }
  }
}

function validateSeccomp(value: string, field: string): FieldErrors {
  if (value.startsWith(localhost)) return validateLocalDescendingPath(value.slice(localhost.length), field);
  const isProfile = ['runtime/default', 'docker/default', 'unconfined'].includes(value);
  return invalidIf(!isProfile, field, value, 'must be a valid seccomp profile');
}

/**
 * Validates that the annotations for seccomp and AppArmor name the same profiles as the fields that replace them.
 * @param inherited the AppArmor profile of containers without one. Only templates have it, because upstream copies the
 * annotation of a pod into the field of its container first.
 */
export function* validateProfilesMatchAnnotations(
  annotations: Annotations,
  spec: PodSpec,
  field: string,
  inherited?: SeccompProfile,
): FieldErrors {
  if (annotations === undefined) return;
  const validate = function* (
    kind: string,
    key: string,
    profile: SeccompProfile | undefined,
    path: string,
  ): FieldErrors {
    const value = getOwn(annotations, key)?.replace('docker/default', 'runtime/default');
    if (value === undefined || profile === undefined) return;
    const start = getOwn(
      { Unconfined: 'unconfined', RuntimeDefault: 'runtime/default', Localhost: localhost },
      profile.type,
    );
    if (start === undefined) return;
    if (!value.startsWith(start))
      yield fieldForbidden(`${path}.type`, `${kind} type in annotation and field must match`);
    else if (start === localhost && value !== localhost + (profile.localhostProfile ?? '')) {
      yield fieldForbidden(`${path}.localhostProfile`, `${kind} profile in annotation and field must match`);
    }
  };
  yield* validate(
    'seccomp',
    podSeccomp,
    spec.securityContext?.seccompProfile,
    `${field}.securityContext.seccompProfile`,
  );
  for (const [{ name, securityContext: context }, path] of containersWithPaths(spec, field)) {
    yield* validate('seccomp', seccompPrefix + name, context?.seccompProfile, `${path}.securityContext.seccompProfile`);
    yield* validate(
      'apparmor',
      appArmorPrefix + name,
      context?.appArmorProfile ?? inherited,
      `${path}.securityContext.appArmorProfile`,
    );
  }
}

/** The annotations for AppArmor and of mirror pods are immutable. */
export function* validatePodAnnotationsUpdate(annotations: Annotations, old: Annotations): FieldErrors {
  for (const key of new Set([...Object.keys(old ?? {}), ...Object.keys(annotations ?? {})])) {
    if (key !== mirrorPodAnnotation && !key.startsWith(appArmorPrefix)) continue;
    const before = getOwn(old, key);
    if (getOwn(annotations, key) === before) continue;
    const subject = key === mirrorPodAnnotation ? 'mirror pod annotation' : 'AppArmor annotations';
    const detail = `may not ${before === undefined ? 'add' : 'remove or update'} ${subject}`;
    yield fieldForbidden(`metadata.annotations[${key}]`, detail);
  }
}
