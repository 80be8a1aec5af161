import { fieldDuplicate, fieldInvalid, fieldNotSupported, fieldRequired, fieldTooLong } from '@wherry/apimachinery';
import type { PodSpec } from '../../types/core/pod.ts';
import type { AppArmorProfile, SeccompProfile, SecurityContext } from '../../types/core/security-context.ts';
import { inclusiveRangeMessage, invalidIf, maxInt32, validateOptionalEnum, type FieldErrors } from '../rules.ts';
import { asNewerRule } from '../stored-errors.ts';
import { validateLocalDescendingPath } from '../storage/volume-paths.ts';

export function* validateSecurityContext(context: SecurityContext | undefined, field: string): FieldErrors {
  if (context === undefined) return;
  yield* validateRunAsIds(context, field);
  yield* validateOptionalEnum(context.procMount, ['Default', 'Unmasked'], `${field}.procMount`);
  yield* validateSeccompProfile(context.seccompProfile, `${field}.seccompProfile`);
  yield* validateAppArmorProfile(context.appArmorProfile, `${field}.appArmorProfile`);
  if (context.allowPrivilegeEscalation !== false) return;
  if (context.privileged === true) {
    yield fieldInvalid(field, context, 'cannot set `allowPrivilegeEscalation` to false and `privileged` to true');
  }
  if (context.capabilities?.add?.some((name) => name === 'CAP_SYS_ADMIN') === true) {
    const detail = 'cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN';
    yield fieldInvalid(field, context, detail);
  }
}

export function* validatePodSecurityContext(spec: PodSpec, field: string): FieldErrors {
  const context = spec.securityContext;
  if (spec.shareProcessNamespace === true && spec.hostPID === true) {
    const detail = 'ShareProcessNamespace and HostPID cannot both be enabled';
    yield fieldInvalid(`${field}.shareProcessNamespace`, true, detail);
  }
  if (context === undefined) return;
  yield* validateRunAsIds(context, field);
  yield* validateUnixId(context.fsGroup, `${field}.fsGroup`);
  for (const [index, group] of (context.supplementalGroups ?? []).entries()) {
    yield* validateUnixId(group, `${field}.supplementalGroups[${index}]`);
  }
  yield* validateOptionalEnum(
    context.fsGroupChangePolicy,
    ['Always', 'OnRootMismatch'],
    `${field}.fsGroupChangePolicy`,
  );
  yield* validateOptionalEnum(
    context.supplementalGroupsPolicy,
    ['Merge', 'Strict'],
    `${field}.supplementalGroupsPolicy`,
  );
  yield* validateOptionalEnum(
    context.seLinuxChangePolicy,
    ['MountOption', 'Recursive'],
    `${field}.seLinuxChangePolicy`,
  );
  yield* validateSeccompProfile(context.seccompProfile, `${field}.seccompProfile`);
  yield* validateAppArmorProfile(context.appArmorProfile, `${field}.appArmorProfile`);
  yield* validateSysctls(spec, `${field}.sysctls`);
}

/** Only a container in a user namespace may see all of /proc. */
export function validateProcMount(context: SecurityContext | undefined, spec: PodSpec, field: string): FieldErrors {
  const isInvalid = context?.procMount === 'Unmasked' && spec.hostUsers !== false;
  return asNewerRule(
    invalidIf(isInvalid, `${field}.procMount`, 'Unmasked', '`hostUsers` must be false to use `Unmasked`'),
  );
}

function* validateRunAsIds(
  context: { runAsUser?: number | undefined; runAsGroup?: number | undefined },
  field: string,
): FieldErrors {
  yield* validateUnixId(context.runAsUser, `${field}.runAsUser`);
  yield* validateUnixId(context.runAsGroup, `${field}.runAsGroup`);
}

export function* validateUnixId(value: number | undefined, field: string, max = maxInt32): FieldErrors {
  if (value !== undefined && (value < 0 || value > max)) {
    yield fieldInvalid(field, value, inclusiveRangeMessage(0, max));
  }
}

const securityProfileTypes = ['Localhost', 'RuntimeDefault', 'Unconfined'];

function* validateSeccompProfile(profile: SeccompProfile | undefined, field: string): FieldErrors {
  if (profile === undefined) return;
  const { type, localhostProfile } = profile;
  if (type === '') yield fieldRequired(`${field}.type`, 'type is required when seccompProfile is set');
  else if (!securityProfileTypes.includes(type)) yield fieldNotSupported(`${field}.type`, type, securityProfileTypes);
  if (type === 'Localhost' && localhostProfile === undefined) {
    yield fieldRequired(`${field}.localhostProfile`, 'must be set when seccomp type is Localhost');
  } else if (type === 'Localhost') {
    yield* asNewerRule(validateLocalDescendingPath(localhostProfile ?? '', `${field}.localhostProfile`));
  }
  if (type !== 'Localhost' && localhostProfile !== undefined) {
    const detail = 'can only be set when seccomp type is Localhost';
    yield fieldInvalid(`${field}.localhostProfile`, localhostProfile, detail);
  }
}

function* validateAppArmorProfile(profile: AppArmorProfile | undefined, field: string): FieldErrors {
  if (profile === undefined) return;
  const { type, localhostProfile } = profile;
  if (type === '') yield fieldRequired(`${field}.type`, 'type is required when appArmorProfile is set');
  else if (!securityProfileTypes.includes(type)) yield fieldNotSupported(`${field}.type`, type, securityProfileTypes);
  if (type === 'Localhost' && !localhostProfile?.trim()) {
    yield fieldRequired(`${field}.localhostProfile`, 'must be set when AppArmor type is Localhost');
  } else if (type === 'Localhost')
    yield* asNewerRule(validateAppArmorName(localhostProfile ?? '', `${field}.localhostProfile`));
  if (type !== 'Localhost' && localhostProfile !== undefined) {
    const detail = 'can only be set when AppArmor type is Localhost';
    yield fieldInvalid(`${field}.localhostProfile`, localhostProfile, detail);
  }
}

const maxAppArmorNameLength = 4095;

function* validateAppArmorName(name: string, field: string): FieldErrors {
  yield* invalidIf(name.trim() !== name, field, name, 'must not be padded with whitespace');
  if (name.length > maxAppArmorNameLength) yield fieldTooLong(field, maxAppArmorNameLength);
}

const sysctlNamePattern = /^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$/;

function* validateSysctls(spec: PodSpec, field: string): FieldErrors {
  const names = new Set<string>();
  for (const [index, { name }] of (spec.securityContext?.sysctls ?? []).entries()) {
    const path = `${field}[${index}].name`;
    if (name === '') yield fieldRequired(path);
    else if (name.length > 253 || !sysctlNamePattern.test(name)) {
      const pattern = '([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?';
      yield fieldInvalid(path, name, `must have at most 253 characters and match regex ^${pattern}$`);
    } else if (names.has(name)) yield fieldDuplicate(path, name);
    names.add(name);
    yield* asNewerRule(validateSysctlNamespace(name, spec, path));
  }
}

/** A pod cannot set the parameters of a namespace that it shares with the host. Names may have slashes for dots. */
function* validateSysctlNamespace(name: string, spec: PodSpec, field: string): FieldErrors {
  if (spec.hostNetwork === true && /^net[./]/.test(name)) {
    yield fieldInvalid(field, name, "may not be specified when 'hostNetwork' is true");
  }
  if (spec.hostIPC === true && /^(kernel[./](shm|msg|sem)|fs[./]mqueue[./])/.test(name)) {
    yield fieldInvalid(field, name, "may not be specified when 'hostIPC' is true");
  }
}
