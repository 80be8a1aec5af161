import { findResourceByKind, resources, splitApiVersion, type CustomResourceDefinition } from '@wherry/api';
import type { Get } from '@wherry/diagnosis';
import type { ListedKind } from '../listed-kinds.ts';
import { helmApiVersion } from './inventory.ts';

interface GroupList {
  readonly groups: readonly { name: string; versions: readonly { groupVersion: string }[] }[];
}

interface ResourceList {
  readonly resources: readonly { name: string; kind: string; namespaced: boolean; verbs: string[] | null }[] | null;
}

/** Other groups may be aggregated. A request for one of those would reach a pod. */
const builtInGroups = new Set([...resources.map(({ group }) => group), 'extensions', 'settings.k8s.io']);

/** Secrets are never read. The other kinds are records that a cluster writes for itself. */
const skippedKinds = new Set([
  'Secret',
  'CertificateSigningRequest',
  'ComponentStatus',
  'ControllerRevision',
  'CSINode',
  'CSIStorageCapacity',
  'Endpoints',
  'Event',
  'IPAddress',
  'Lease',
  'LeaseCandidate',
  'PodCertificateRequest',
  'ResourceSlice',
  'VolumeAttachment',
]);

/** Returns the built-in kinds in all versions of the server, and k3s's kinds for Helm if it has them. */
export async function discoverKinds(get: Get): Promise<{ builtIn: ListedKind[]; helm: ListedKind[] }> {
  const { groups } = (await get('/apis')) as GroupList;
  const apiVersions = groups.flatMap(({ versions }) => versions.map(({ groupVersion }) => groupVersion));
  const builtIn: ListedKind[] = [];
  for (const apiVersion of ['v1', ...apiVersions])
    if (builtInGroups.has(splitApiVersion(apiVersion).group)) builtIn.push(...(await kindsOf(get, apiVersion)));
  return { builtIn, helm: apiVersions.includes(helmApiVersion) ? await kindsOf(get, helmApiVersion) : [] };
}

/** Returns each kind once, if possible in a version that Wherry serves. */
export function chooseVersions(served: readonly ListedKind[]): ListedKind[] {
  const isKnown = ({ apiVersion, kind }: ListedKind): boolean => {
    const { group, version } = splitApiVersion(apiVersion);
    return findResourceByKind(group, version, kind) !== undefined;
  };
  return [...Map.groupBy(served, ({ kind }) => kind).values()]
    .map((versions) => versions.find(isKnown) ?? versions[0]!)
    .filter(({ kind }) => !skippedKinds.has(kind));
}

/** Returns the kind of a definition, unless a list could make the server call a conversion webhook. */
export function customKindOf({ spec }: CustomResourceDefinition): ListedKind | undefined {
  const served = spec.versions.filter((one) => one.served);
  const version = served.find(({ storage }) => storage) ?? served[0];
  if (version === undefined || spec.conversion?.strategy === 'Webhook') return undefined;
  const { kind, plural } = spec.names;
  return { apiVersion: `${spec.group}/${version.name}`, kind, plural, isNamespaced: spec.scope === 'Namespaced' };
}

async function kindsOf(get: Get, apiVersion: string): Promise<ListedKind[]> {
  const list = (await get(apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`)) as ResourceList;
  return (list.resources ?? [])
    .filter(({ name, verbs }) => !name.includes('/') && verbs?.includes('list'))
    .map(({ name, kind, namespaced }) => ({ apiVersion, kind, plural: name, isNamespaced: namespaced }));
}
