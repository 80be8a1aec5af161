import type { CustomResourceDefinition } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { gatewayGroup } from './resources.ts';

/** The API versions that Traefik watches, by the name of their definition. It serves no route while one is missing. */
export const neededVersions: ReadonlyMap<string, string> = new Map([
  ...['gatewayclasses', 'gateways', 'httproutes', 'grpcroutes', 'tlsroutes', 'backendtlspolicies'].map(
    (plural) => [`${plural}.${gatewayGroup}`, 'v1'] as const,
  ),
  [`referencegrants.${gatewayGroup}`, 'v1beta1'],
]);

const versionAnnotation = `${gatewayGroup}/bundle-version`;
const channelAnnotation = `${gatewayGroup}/channel`;

/** An object of a release, with the object of the same name in the cluster. */
export interface Candidate {
  readonly wanted: KubeObject;
  readonly live: KubeObject | undefined;
}

export interface DefinitionPlan {
  readonly changes: readonly Candidate[];
  /** Messages about objects of the cluster that differ from the release and are kept. */
  readonly kept: readonly string[];
  /** The needed API versions that the cluster would lack after the changes. */
  readonly missing: readonly string[];
}

/** Decides which objects of a release are applied. Only an older object of the same channel is replaced. */
export function planDefinitions(candidates: readonly Candidate[]): DefinitionPlan {
  const reasons = candidates.map(({ wanted, live }) => live && reasonToKeep(live, wanted));
  const kept = reasons.filter((reason) => reason !== undefined);
  const changes = candidates.filter(({ wanted, live }, index) => {
    // The admission policy of a release could reject updates of definitions that belong to another release.
    if (reasons[index] !== undefined || (kept.length > 0 && !isDefinition(wanted))) return false;
    return live === undefined || releaseOf(live) !== releaseOf(wanted);
  });
  const result = candidates.map((one) => (changes.includes(one) ? one.wanted : one.live));
  return { changes, kept, missing: missingVersions(result) };
}

/** Returns the needed API versions that none of the definitions serves, such as `tlsroutes.gateway.networking.k8s.io/v1`. */
export function missingVersions(objects: readonly (KubeObject | undefined)[]): string[] {
  const definitions = objects.filter((object) => object !== undefined).filter(isDefinition);
  return [...neededVersions].flatMap(([name, version]) => {
    const { spec } = definitions.find(({ metadata }) => metadata.name === name) ?? {};
    return spec?.versions?.some((one) => one.name === version && one.served) ? [] : [`${name}/${version}`];
  });
}

/** Whether an object is one of the definitions or admission policies of a release of Gateway API. */
export function isPartOfRelease(object: KubeObject): boolean {
  const isPolicy = /^ValidatingAdmissionPolicy(Binding)?$/.test(object.kind ?? '');
  const hasName = /^[a-z-]+\.gateway\.networking\.(x-)?k8s\.io$/.test(object.metadata?.name ?? '');
  return (isDefinition(object) || isPolicy) && hasName;
}

export function isDefinition(object: KubeObject): object is CustomResourceDefinition {
  return object.kind === 'CustomResourceDefinition';
}

/** Returns the release to which an object belongs, such as `v1.5.1`. */
export function releaseOf({ metadata }: KubeObject): string {
  return metadata.annotations?.[versionAnnotation] ?? 'unknown';
}

function reasonToKeep(live: KubeObject, wanted: KubeObject): string | undefined {
  const ours = releaseOf(wanted);
  const theirs = releaseOf(live);
  const channel = live.metadata.annotations?.[channelAnnotation];
  const subject = `${live.kind} ${live.metadata.name} is kept, because`;
  // The standard channel lacks fields of the experimental one, which stored objects would lose.
  if (channel !== wanted.metadata.annotations?.[channelAnnotation])
    return `${subject} its channel is ${channel ?? 'unknown'}`;
  if (ours === theirs) return undefined;
  const order = compareReleases(theirs, ours);
  if (order === undefined) return `${subject} its release ${theirs} cannot be compared with ${ours}`;
  return order > 0 ? `${subject} its release ${theirs} is newer than ${ours}` : undefined;
}

/** Returns a positive number if `a` is newer, and undefined if one of the texts is not a version. */
function compareReleases(a: string, b: string): number | undefined {
  const [first, second] = [a, b].map((text) => /^v(\d+\.\d+\.\d+)(-.+)?$/.exec(text));
  if (!first || !second) return undefined;
  const { compare } = new Intl.Collator('en', { numeric: true });
  // A release is newer than its candidates, such as v1.6.0-rc.1.
  const isFinal = (parts: RegExpExecArray): number => Number(parts[2] === undefined);
  return compare(first[1]!, second[1]!) || isFinal(first) - isFinal(second) || compare(a, b);
}
