import {
  fieldDuplicate,
  fieldForbidden,
  fieldInvalid,
  fieldNotFound,
  fieldRequired,
  fieldTooLong,
} from '@wherry/apimachinery';
import type { PodDNSConfig, PodSpec, PodTemplateSpec } from '../../types/core/pod.ts';
import { validateIp } from '../ip.ts';
import { validateAnnotations, validateLabels } from '../metadata.ts';
import {
  forbiddenIf,
  inclusiveRangeMessage,
  maxInt32,
  validateDns1123Label,
  validateDns1123Subdomain,
  validateOptionalEnum,
  validateQualifiedName,
  validateRequiredEnum,
  type FieldErrors,
} from '../rules.ts';
import { asFollowUp, asNewerRule } from '../stored-errors.ts';
import { validatePodAnnotations, validateProfilesMatchAnnotations } from './annotations.ts';
import { validateFileKeyVolumes } from './container-env.ts';
import { containersWithPaths } from './container-paths.ts';
import { validateResourceRequirements } from '../resource-requirements.ts';
import { validateAllContainers } from './container.ts';
import { validateLabelKeys } from './label-keys.ts';
import { validateOperatingSystemFields } from './operating-system.ts';
import { validatePodLevelResources } from './pod-level-resources.ts';
import { validatePodResourceClaims } from './resource-claims.ts';
import { validateAffinity, validateTolerations, validateTopologySpreadConstraints } from './scheduling.ts';
import { validatePodSecurityContext } from './security-context.ts';
import { validateVolumes } from './volume.ts';

const maxNameservers = 3;
const maxSearchPaths = 32;
const maxSearchCharacters = 2048;

/**
 * Validates the spec of a pod or, if `isPod` is false, of a pod template. With `hostNetwork`, a template may omit the
 * host ports, because they get their default values only in pods.
 */
export function* validatePodSpec(spec: PodSpec, field: string, isPod: boolean): FieldErrors {
  if (spec.terminationGracePeriodSeconds === undefined) yield fieldRequired(`${field}.terminationGracePeriodSeconds`);
  const invalidVolumes = yield* validateVolumes(spec.volumes ?? [], `${field}.volumes`);
  if (invalidVolumes.size > 0) yield* asFollowUp(validateUsesOfInvalidVolumes(spec, invalidVolumes, field));
  yield* validateAllContainers(spec, field);
  yield* validatePodResourceClaims(spec, field);
  yield* asNewerRule(validatePodLevelResources(spec, `${field}.resources`));
  yield* validateHostNetworkPorts(spec, field, isPod);
  yield* validateRequiredEnum(spec.restartPolicy, ['Always', 'OnFailure', 'Never'], `${field}.restartPolicy`);
  yield* validateRequiredEnum(
    spec.dnsPolicy,
    ['ClusterFirstWithHostNet', 'ClusterFirst', 'Default', 'None'],
    `${field}.dnsPolicy`,
  );
  yield* validateLabels(spec.nodeSelector, `${field}.nodeSelector`);
  yield* validatePodSecurityContext(spec, `${field}.securityContext`);
  yield* validateAffinity(spec.affinity, `${field}.affinity`);
  yield* validatePodDnsConfig(spec.dnsConfig, spec.dnsPolicy, `${field}.dnsConfig`);
  yield* validatePodGates(spec, field);
  yield* validateTopologySpreadConstraints(spec.topologySpreadConstraints ?? [], `${field}.topologySpreadConstraints`);
  yield* validateHostUsers(spec, field);
  yield* validatePodSpecNames(spec, field);
  yield* validateActiveDeadlineSeconds(spec.activeDeadlineSeconds, `${field}.activeDeadlineSeconds`);
  yield* validateTolerations(spec.tolerations ?? [], `${field}.tolerations`);
  yield* validateHostAliases(spec, `${field}.hostAliases`);
  yield* validateOptionalEnum(spec.preemptionPolicy, ['PreemptLowerPriority', 'Never'], `${field}.preemptionPolicy`);
  yield* asNewerRule(validateResourceRequirements({ limits: spec.overhead }, `${field}.overhead`));
  yield* asNewerRule(validateHostnameOverride(spec, `${field}.hostnameOverride`));
  yield* asNewerRule(validateOperatingSystemFields(spec, field));
  yield* asNewerRule(validateFileKeyVolumes(spec, field));
  if (spec.os !== undefined) yield* validateRequiredEnum(spec.os.name, ['linux', 'windows'], `${field}.os.name`);
}

/** Validates a pod template. Upstream's field paths for its labels and annotations lack `metadata`. */
export function* validatePodTemplateSpec(template: PodTemplateSpec, field: string): FieldErrors {
  yield* validateLabels(template.metadata?.labels, `${field}.labels`);
  yield* validateAnnotations(template.metadata?.annotations, `${field}.annotations`);
  yield* asNewerRule(validatePodAnnotations(template.metadata?.annotations, template.spec, `${field}.annotations`));
  yield* validatePodSpec(template.spec, `${field}.spec`, false);
  const appArmor = template.spec.securityContext?.appArmorProfile;
  yield* asNewerRule(
    validateProfilesMatchAnnotations(template.metadata?.annotations, template.spec, `${field}.spec`, appArmor),
  );
  yield* asNewerRule(validateLabelKeys(template.spec, () => true, `${field}.spec`));
  if ((template.spec.ephemeralContainers ?? []).length > 0) {
    yield fieldForbidden(`${field}.spec.ephemeralContainers`, 'ephemeral containers not allowed in pod template');
  }
}

/** As in upstream, a container does not find a volume that is invalid. */
function* validateUsesOfInvalidVolumes(spec: PodSpec, invalid: ReadonlySet<string>, field: string): FieldErrors {
  for (const [container, path] of containersWithPaths(spec, field)) {
    for (const list of ['volumeMounts', 'volumeDevices'] as const) {
      for (const [index, { name }] of (container[list] ?? []).entries())
        if (invalid.has(name)) yield fieldNotFound(`${path}.${list}[${index}].name`, name);
    }
  }
}

function* validateHostNetworkPorts(spec: PodSpec, field: string, isPod: boolean): FieldErrors {
  if (spec.hostNetwork !== true) return;
  for (const [index, container] of spec.containers.entries()) {
    for (const [i, port] of (container.ports ?? []).entries()) {
      const hostPort = port.hostPort ?? 0;
      if ((!isPod && hostPort === 0) || hostPort === port.containerPort) continue;
      const path = `${field}.containers[${index}].ports[${i}].hostPort`;
      yield fieldInvalid(path, hostPort, 'must match `containerPort` when `hostNetwork` is true');
    }
  }
}

function* validatePodDnsConfig(
  config: PodDNSConfig | undefined,
  policy: string | undefined,
  field: string,
): FieldErrors {
  if (policy === 'None') {
    if (config === undefined) {
      yield fieldRequired(field, 'must provide `dnsConfig` when `dnsPolicy` is None');
      return;
    }
    if ((config.nameservers ?? []).length === 0) {
      yield fieldRequired(`${field}.nameservers`, 'must provide at least one DNS nameserver when `dnsPolicy` is None');
    }
  }
  const { nameservers = [], searches = [], options = [] } = config ?? {};
  if (nameservers.length > maxNameservers) {
    yield fieldInvalid(`${field}.nameservers`, nameservers, `must not have more than ${maxNameservers} nameservers`);
  }
  for (const [index, address] of nameservers.entries()) yield* validateIp(address, `${field}.nameservers[${index}]`);
  if (searches.length > maxSearchPaths) {
    yield fieldInvalid(`${field}.searches`, searches, `must not have more than ${maxSearchPaths} search paths`);
  }
  if (searches.join(' ').length > maxSearchCharacters) {
    const detail = `must not have more than ${maxSearchCharacters} characters (including spaces) in the search list`;
    yield fieldInvalid(`${field}.searches`, searches, detail);
  }
  for (const [index, search] of searches.entries()) {
    // Search domains may contain underscores, such as `_tcp.example.com`, or be a single dot.
    if (search === '.') continue;
    yield* validateDns1123Subdomain(search.replace(/\.$/, '').replaceAll('_', 'a'), `${field}.searches[${index}]`);
  }
  for (const [index, option] of options.entries()) {
    if (!option.name) yield fieldRequired(`${field}.options[${index}]`, 'must not be empty');
  }
}

function* validatePodGates(spec: PodSpec, field: string): FieldErrors {
  for (const [index, gate] of (spec.readinessGates ?? []).entries()) {
    yield* validateQualifiedName(gate.conditionType, `${field}.readinessGates[${index}].conditionType`);
  }
  const seen = new Set<string>();
  for (const [index, { name }] of (spec.schedulingGates ?? []).entries()) {
    const path = `${field}.schedulingGates[${index}]`;
    yield* validateQualifiedName(name, path);
    if (seen.has(name)) yield fieldDuplicate(path, name);
    seen.add(name);
  }
}

function* validateHostUsers(spec: PodSpec, field: string): FieldErrors {
  if (spec.hostUsers !== false) return;
  const detail = 'when `pod.Spec.HostUsers` is false';
  if (spec.hostNetwork === true) yield fieldForbidden(`${field}.hostNetwork`, detail);
  if (spec.hostPID === true) yield fieldForbidden(`${field}.HostPID`, detail);
  if (spec.hostIPC === true) yield fieldForbidden(`${field}.HostIPC`, detail);
  for (const [{ volumeDevices = [] }, path] of containersWithPaths(spec, field))
    yield* asNewerRule(forbiddenIf(volumeDevices.length > 0, `${path}.volumeDevices`, 'when `hostUsers` is false'));
}

const maxHostnameLength = 64;

function* validateHostnameOverride({ hostnameOverride: name, ...spec }: PodSpec, field: string): FieldErrors {
  if (name === undefined) return;
  for (const other of ['setHostnameAsFQDN', 'hostNetwork'] as const)
    yield* forbiddenIf(spec[other] === true, field, `may not be specified when ${other} is true`);
  if (name.length > maxHostnameLength) yield fieldTooLong(field, maxHostnameLength);
  yield* validateDns1123Subdomain(name, field);
}

function* validatePodSpecNames(spec: PodSpec, field: string): FieldErrors {
  for (const name of ['serviceAccountName', 'nodeName', 'priorityClassName'] as const) {
    if (spec[name]) yield* validateDns1123Subdomain(spec[name], `${field}.${name}`);
  }
  if (spec.runtimeClassName !== undefined)
    yield* validateDns1123Subdomain(spec.runtimeClassName, `${field}.runtimeClassName`);
  for (const name of ['hostname', 'subdomain'] as const)
    if (spec[name]) yield* validateDns1123Label(spec[name], `${field}.${name}`);
}

function* validateActiveDeadlineSeconds(seconds: number | undefined, field: string): FieldErrors {
  if (seconds !== undefined && (seconds < 1 || seconds > maxInt32)) {
    yield fieldInvalid(field, seconds, inclusiveRangeMessage(1, maxInt32));
  }
}

function* validateHostAliases(spec: PodSpec, field: string): FieldErrors {
  for (const [index, alias] of (spec.hostAliases ?? []).entries()) {
    yield* validateIp(alias.ip, `${field}[${index}].ip`);
    for (const [i, name] of (alias.hostnames ?? []).entries()) {
      yield* validateDns1123Subdomain(name, `${field}[${index}].hostnames[${i}]`);
    }
  }
}
