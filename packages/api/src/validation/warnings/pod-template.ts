import {
  isDns1123Label,
  isLabelValue,
  quantityMilliValue,
  type LabelSelector,
  type TemplateMeta,
} from '@wherry/apimachinery';
import type { Container, ContainerPort, EnvVar } from '../../types/core/container.ts';
import type { Pod, PodSpec, PodTemplateSpec } from '../../types/core/pod.ts';
import type { PersistentVolumeClaimSpec } from '../../types/core/persistent-volume-claim.ts';
import type { NodeAffinity, NodeSelectorTerm, PodAffinity } from '../../types/core/scheduling.ts';
import { addressWarnings } from './addresses.ts';
import { labelDeprecation, removedVolumeWarnings } from './deprecated.ts';
import { volumePathWarnings } from './volume-paths.ts';

const podSeccomp = 'seccomp.security.alpha.kubernetes.io/pod';
const containerSeccomp = 'container.seccomp.security.alpha.kubernetes.io/';
const containerAppArmor = 'container.apparmor.security.beta.kubernetes.io/';
const ignoredAnnotations: Readonly<Record<string, string>> = {
  'scheduler.alpha.kubernetes.io/critical-pod': 'non-functional in v1.16+; use the "priorityClassName" field instead',
  'security.alpha.kubernetes.io/sysctls': 'non-functional in v1.11+; use the "sysctls" field instead',
  'security.alpha.kubernetes.io/unsafe-sysctls': 'non-functional in v1.11+; use the "sysctls" field instead',
};

/** Yields upstream's warnings about a pod. They also apply to the pod templates of workloads. */
export function* podWarnings({ metadata, spec }: Pod): Iterable<string> {
  yield* hostnameWarnings(metadata.name, "the Pod's hostname");
  yield* specWarnings(metadata, spec, '');
}

export function* podTemplateWarnings(template: PodTemplateSpec | undefined, path: string): Iterable<string> {
  if (template !== undefined) yield* specWarnings(template.metadata, template.spec, `${path}.`);
}

/** Warns of names that cannot be host names because they contain dots or have more than 63 characters. */
export function* hostnameWarnings(name: string, use: string): Iterable<string> {
  const why = isDns1123Label(name);
  if (why.length > 0)
    yield `metadata.name: this is used in ${use}, which can result in surprising behavior; a DNS label is recommended: [${why.join(' ')}]`;
}

function* specWarnings(metadata: TemplateMeta | undefined, spec: PodSpec, prefix: string): Iterable<string> {
  const path = `${prefix}spec`;
  yield* nodeLabelWarnings(spec, path);
  yield* annotationWarnings(metadata?.annotations ?? {}, spec, `${prefix}metadata.annotations`);
  for (const [i, volume] of (spec.volumes ?? []).entries()) {
    yield* removedVolumeWarnings(volume, `${path}.volumes[${i}]`);
    yield* volumePathWarnings(volume);
    const claim = volume.ephemeral?.volumeClaimTemplate?.spec;
    if (claim !== undefined)
      yield* volumeClaimWarnings(claim, `${path}.volumes[${i}].ephemeral.volumeClaimTemplate.spec`);
  }
  yield* listWarnings(spec, path);
  yield* fractionWarnings(spec.overhead, `${path}.overhead`, podResources);
  yield* containerWarnings(spec, path);
  if ((spec.terminationGracePeriodSeconds ?? 0) < 0)
    yield `${path}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`;
  for (const kind of ['podAffinity', 'podAntiAffinity'] as const)
    yield* selectorWarnings(spec.affinity?.[kind], `${path}.affinity.${kind}`);
  for (const [i, server] of (spec.dnsConfig?.nameservers ?? []).entries())
    yield* addressWarnings(server, `${path}.dnsConfig.nameservers[${i}]`);
}

function* nodeLabelWarnings(spec: PodSpec, path: string): Iterable<string> {
  for (const label of Object.keys(spec.nodeSelector ?? {}).sort()) {
    const why = labelDeprecation(label);
    if (why !== undefined) yield `${path}.nodeSelector[${label}]: ${why}`;
  }
  yield* nodeAffinityWarnings(spec.affinity?.nodeAffinity, `${path}.affinity.nodeAffinity`);
  for (const [i, { topologyKey, labelSelector }] of (spec.topologySpreadConstraints ?? []).entries()) {
    const at = `${path}.topologySpreadConstraints[${i}]`;
    const why = labelDeprecation(topologyKey);
    if (why !== undefined) yield `${at}.topologyKey: ${topologyKey} is ${why}`;
    if (labelSelector === undefined) yield `${at}.labelSelector: ${matchesNothing}`;
  }
}

function* nodeAffinityWarnings(affinity: NodeAffinity | undefined, path: string): Iterable<string> {
  const required = affinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  for (const [i, term] of required.entries())
    yield* nodeTermWarnings(term, `${path}.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[${i}]`);
  const preferred = affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  for (const [i, { preference }] of preferred.entries()) {
    const at = `${path}.preferredDuringSchedulingIgnoredDuringExecution[${i}].preference`;
    yield* nodeTermWarnings(preference, at);
    yield* labelValueWarnings(preference, at);
  }
}

export function* nodeTermWarnings(term: NodeSelectorTerm | LabelSelector, path: string): Iterable<string> {
  for (const [i, { key }] of (term.matchExpressions ?? []).entries()) {
    const why = labelDeprecation(key);
    if (why !== undefined) yield `${path}.matchExpressions[${i}].key: ${key} is ${why}`;
  }
}

function* labelValueWarnings(term: NodeSelectorTerm, path: string): Iterable<string> {
  for (const [i, { values = [] }] of (term.matchExpressions ?? []).entries()) {
    for (const [j, value] of values.entries())
      for (const problem of isLabelValue(value))
        yield `${path}.matchExpressions[${i}].values[${j}]: ${value} is invalid, ${problem}`;
  }
}

const matchesNothing = 'a null labelSelector results in matching no pod';

function* selectorWarnings(affinity: PodAffinity | undefined, path: string): Iterable<string> {
  const required = affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  for (const [i, term] of required.entries()) {
    if (term.labelSelector === undefined)
      yield `${path}.requiredDuringSchedulingIgnoredDuringExecution[${i}].labelSelector: ${matchesNothing}`;
  }
  const preferred = affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  for (const [i, { podAffinityTerm }] of preferred.entries()) {
    if (podAffinityTerm.labelSelector === undefined)
      yield `${path}.preferredDuringSchedulingIgnoredDuringExecution[${i}].podAffinityTerm.labelSelector: ${matchesNothing}`;
  }
}

function* annotationWarnings(
  annotations: Readonly<Record<string, string>>,
  spec: PodSpec,
  path: string,
): Iterable<string> {
  const has = (name: string): boolean => Object.hasOwn(annotations, name);
  for (const [name, why] of Object.entries(ignoredAnnotations)) if (has(name)) yield `${path}[${name}]: ${why}`;
  const seccomp = 'non-functional in v1.27+; use the "seccompProfile" field instead';
  if (spec.securityContext?.seccompProfile === undefined && has(podSeccomp)) yield `${path}[${podSeccomp}]: ${seccomp}`;
  for (const { container } of containersOf(spec, '')) {
    const ofSeccomp = `${containerSeccomp}${container.name}`;
    if (container.securityContext?.seccompProfile === undefined && has(ofSeccomp))
      yield `${path}[${ofSeccomp}]: ${seccomp}`;
    const ofAppArmor = `${containerAppArmor}${container.name}`;
    if (!has(ofAppArmor) || container.securityContext?.appArmorProfile !== undefined) continue;
    if (annotations[ofAppArmor] !== podProfileAsAnnotation(spec))
      yield `${path}[${ofAppArmor}]: deprecated since v1.30; use the "appArmorProfile" field instead`;
  }
}

function podProfileAsAnnotation({ securityContext }: PodSpec): string | undefined {
  const profile = securityContext?.appArmorProfile;
  if (profile === undefined) return undefined;
  if (profile.type === 'Localhost') return `localhost/${profile.localhostProfile}`;
  return profile.type === 'Unconfined' ? 'unconfined' : 'runtime/default';
}

function* listWarnings(spec: PodSpec, path: string): Iterable<string> {
  const aliases = spec.hostAliases ?? [];
  for (const i of repeated(aliases.map(({ ip }) => ip)))
    yield `${path}.hostAliases[${i}].ip: duplicate ip ${JSON.stringify(aliases[i]?.ip)}`;
  for (const [i, { ip }] of aliases.entries()) yield* addressWarnings(ip, `${path}.hostAliases[${i}].ip`);
  const secrets = (spec.imagePullSecrets ?? []).map(({ name = '' }) => name);
  for (const i of repeated(secrets))
    yield `${path}.imagePullSecrets[${i}].name: duplicate name ${JSON.stringify(secrets[i])}`;
  for (const [i, name] of secrets.entries())
    if (name === '') yield `${path}.imagePullSecrets[${i}].name: invalid empty name ""`;
}

/** Returns the positions of the values that already occur earlier in the list. */
function repeated(values: readonly string[]): number[] {
  const seen = new Set<string>();
  const positions: number[] = [];
  for (const [i, value] of values.entries()) {
    if (seen.has(value)) positions.push(i);
    seen.add(value);
  }
  return positions;
}

interface PlacedContainer {
  readonly container: Pick<Container, 'name' | 'env' | 'ports' | 'resources' | 'securityContext'>;
  readonly path: string;
}

function containersOf(spec: PodSpec, path: string): PlacedContainer[] {
  return (['initContainers', 'containers', 'ephemeralContainers'] as const).flatMap((list) =>
    (spec[list] ?? []).map((container, i) => ({ container, path: `${path}.${list}[${i}]` })),
  );
}

function* containerWarnings(spec: PodSpec, path: string): Iterable<string> {
  const ports = new Map<string, PlacedPort[]>();
  const names = new Map<string, string>();
  for (const { container, path: at } of containersOf(spec, path)) {
    yield* fractionWarnings(container.resources?.limits, `${at}.resources.limits`, podResources);
    yield* fractionWarnings(container.resources?.requests, `${at}.resources.requests`, podResources);
    yield* environmentWarnings(container.env ?? [], `${at}.env`);
    yield* portWarnings(container, at, ports, names);
  }
}

/**
 * Warns of variables that are defined twice, because the second definition hides the first one. A definition that
 * extends the earlier value, such as `$(PATH):/opt/bin`, is fine.
 */
function* environmentWarnings(variables: readonly EnvVar[], path: string): Iterable<string> {
  for (const i of repeated(variables.map(({ name }) => name))) {
    const { name, value = '', valueFrom } = variables[i]!;
    const itself = `$(${name})`;
    if (valueFrom === undefined && value !== itself && value.includes(itself)) continue;
    yield `${path}[${i}]: hides previous definition of ${JSON.stringify(name)}, which may be dropped when using apply`;
  }
}

interface PlacedPort {
  readonly port: ContainerPort;
  readonly path: string;
}

/** Each definition of a port is compared with earlier ones, but only with this many of them. */
const maxComparedPorts = 16;

/**
 * Warns of container ports that are defined twice, have the same name, or have a host's address without a port.
 * @param ports the ports of the containers so far, by port number and protocol
 * @param names the path of the first port with a name, by name
 */
function* portWarnings(
  container: PlacedContainer['container'],
  path: string,
  ports: Map<string, PlacedPort[]>,
  names: Map<string, string>,
): Iterable<string> {
  for (const [i, port] of (container.ports ?? []).entries()) {
    const at = `${path}.ports[${i}]`;
    const { name = '', containerPort, protocol = 'TCP', hostIP, hostPort } = port;
    if (hostIP && !hostPort)
      yield `${at}: hostIP set without hostPort: {Name:${name} HostPort:0 ContainerPort:${containerPort} Protocol:${protocol} HostIP:${hostIP}}`;
    const key = `${containerPort}/${protocol}`;
    const others = ports.get(key) ?? [];
    if (others.length < maxComparedPorts) ports.set(key, [...others, { port, path: at }]);
    for (const other of others) {
      const overlap = overlapOf(port, other.port);
      if (overlap !== undefined) yield `${at}: ${overlap} port definition with ${other.path}`;
    }
    const first = names.get(name);
    if (first !== undefined)
      yield `${at}: duplicate port name ${JSON.stringify(name)} with ${first}, services and probes that select ports by name will use ${first}`;
    else if (name !== '') names.set(name, at);
  }
}

/** Returns how two definitions of the same container port conflict, or undefined if they do not conflict. */
function overlapOf(a: ContainerPort, b: ContainerPort): string | undefined {
  const hostPort = a.hostPort ?? 0;
  const otherPort = b.hostPort ?? 0;
  const hostIp = a.hostIP ?? '';
  const otherIp = b.hostIP ?? '';
  if (hostPort === otherPort && hostIp === otherIp) return 'duplicate';
  if (hostPort === 0 || otherPort === 0) return 'overlapping';
  return hostPort === otherPort && (hostIp === '') !== (otherIp === '') ? 'dangerously ambiguous' : undefined;
}

const podResources = ['memory', 'ephemeral-storage'];

/** Warns of fractional sizes such as `500m`, which is half a byte. */
function* fractionWarnings(
  resources: Readonly<Record<string, string>> | undefined,
  path: string,
  names: readonly string[],
): Iterable<string> {
  for (const name of names) {
    const value = resources?.[name];
    if (value !== undefined && quantityMilliValue(value) % 1000 !== 0)
      yield `${path}[${name}]: fractional byte value ${JSON.stringify(value)} is invalid, must be an integer`;
  }
}

export function* volumeClaimWarnings({ resources }: PersistentVolumeClaimSpec, path: string): Iterable<string> {
  yield* fractionWarnings(resources?.requests, `${path}.resources.requests`, ['storage']);
  yield* fractionWarnings(resources?.limits, `${path}.resources.limits`, ['storage']);
}
