/** Rules for the fields of a pod that only one operating system has. */
import { fieldInvalid, isDns1123Subdomain } from '@wherry/apimachinery';
import type { PodSpec } from '../../types/core/pod.ts';
import type { WindowsSecurityContextOptions } from '../../types/core/security-context.ts';
import { byteLength } from '../metadata.ts';
import { forbiddenIf, invalidIf, invalidWithMessages, type FieldErrors } from '../rules.ts';
import { containersWithPaths } from './container-paths.ts';

const linuxFields = ['appArmorProfile', 'seLinuxOptions', 'seccompProfile', 'runAsUser', 'runAsGroup'] as const;
const linuxPodFields = [
  ...linuxFields,
  'fsGroup',
  'fsGroupChangePolicy',
  'sysctls',
  'supplementalGroups',
  'supplementalGroupsPolicy',
  'seLinuxChangePolicy',
] as const;
const linuxContainerFields = [
  ...linuxFields,
  'capabilities',
  'readOnlyRootFilesystem',
  'privileged',
  'allowPrivilegeEscalation',
  'procMount',
] as const;

export function* validateOperatingSystemFields(spec: PodSpec, field: string): FieldErrors {
  if (spec.os?.name === 'windows') yield* forbidLinuxFields(spec, field);
  for (const [{ securityContext }, path] of [[spec, field] as const, ...containersWithPaths(spec, field)]) {
    const options = securityContext?.windowsOptions;
    if (options === undefined) continue;
    const optionsPath = `${path}.securityContext.windowsOptions`;
    yield* forbiddenIf(spec.os?.name === 'linux', optionsPath, 'windows options cannot be set for a linux pod');
    yield* validateWindowsOptions(options, optionsPath);
  }
  yield* validateHostProcesses(spec, field);
}

function* forbidLinuxFields(spec: PodSpec, field: string): FieldErrors {
  const forbid = (isSet: boolean, path: string) => forbiddenIf(isSet, path, 'cannot be set for a windows pod');
  for (const name of ['hostPID', 'hostIPC'] as const) yield* forbid(spec[name] === true, `${field}.${name}`);
  for (const name of ['hostUsers', 'shareProcessNamespace'] as const)
    yield* forbid(spec[name] !== undefined, `${field}.${name}`);
  for (const name of linuxPodFields)
    yield* forbid(spec.securityContext?.[name] !== undefined, `${field}.securityContext.${name}`);
  for (const [{ securityContext }, path] of containersWithPaths(spec, field)) {
    for (const name of linuxContainerFields)
      yield* forbid(securityContext?.[name] !== undefined, `${path}.securityContext.${name}`);
  }
}

const maxCredentialSpecKib = 64;

function* validateWindowsOptions(options: WindowsSecurityContextOptions, field: string): FieldErrors {
  const { gmsaCredentialSpecName: name, gmsaCredentialSpec: credentials, runAsUserName: user } = options;
  if (name !== undefined) yield* invalidWithMessages(isDns1123Subdomain(name), name, `${field}.gmsaCredentialSpecName`);
  const path = `${field}.gmsaCredentialSpec`;
  if (credentials === '') yield fieldInvalid(path, '', 'gmsaCredentialSpec cannot be an empty string');
  if (byteLength(credentials ?? '') > maxCredentialSpecKib * 1024) {
    yield fieldInvalid(path, credentials, `gmsaCredentialSpec size must be under ${maxCredentialSpecKib} KiB`);
  }
  if (user !== undefined) yield* invalidWithMessages(userNameMessages(user), user, `${field}.runAsUserName`);
}

const netBiosDomain = /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$/;
const dnsLabel = /^[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?$/;

/** Checks a name of the form `USER` or `DOMAIN\USER`. */
function userNameMessages(name: string): string[] {
  if (name === '') return ['runAsUserName cannot be an empty string'];
  if (/\p{Cc}/u.test(name)) return ['runAsUserName cannot contain control characters'];
  const parts = name.split('\\');
  if (parts.length > 2) return ['runAsUserName cannot contain more than one backslash'];
  const [user = '', domain] = parts.toReversed();
  const isDomain = (text: string) => netBiosDomain.test(text) || text.split('.').every((label) => dnsLabel.test(label));
  const violations: [boolean, string][] = [
    [(domain?.length ?? 0) >= 256, 'Domain length must be under 256 characters'],
    [domain !== undefined && !isDomain(domain), "Domain doesn't match the NetBios nor the DNS format"],
    [user === '', 'User cannot be empty'],
    [user.length > 104, 'User length must not be longer than 104 characters'],
    [/^[. ]+$/.test(user), 'User cannot contain only periods or spaces'],
    [/["/:;|=,+*?<>@[\]]/.test(user), 'User cannot contain the following characters: "/\\:;|=,+*?<>@[]'],
  ];
  return violations.filter(([isViolated]) => isViolated).map(([, message]) => `runAsUserName's ${message}`);
}

/** Either all containers of a pod are host processes or none. Host processes need the network of the host. */
function* validateHostProcesses(spec: PodSpec, field: string): FieldErrors {
  const ofPod = spec.securityContext?.windowsOptions?.hostProcess;
  const kinds = new Set<boolean>();
  for (const [{ securityContext }, path] of containersWithPaths(spec, field)) {
    const own = securityContext?.windowsOptions?.hostProcess;
    if (own !== undefined && ofPod !== undefined && own !== ofPod) {
      const detail = `pod hostProcess value must be identical if both are specified, was ${ofPod}`;
      yield fieldInvalid(`${path}.securityContext.windowsOptions.hostProcess`, own, detail);
    }
    kinds.add(own ?? ofPod ?? false);
  }
  if (!kinds.has(true)) return;
  const mixed = 'If pod contains any hostProcess containers then all containers must be HostProcess containers';
  yield* invalidIf(kinds.has(false), field, '', mixed);
  const detail = 'hostNetwork must be true if pod contains any hostProcess containers';
  yield* invalidIf(spec.hostNetwork !== true, `${field}.hostNetwork`, false, detail);
}
