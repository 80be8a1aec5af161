import type { Container, Pod, PodTemplateSpec, ReplicaSet } from '@wherry/api';
import { readyCondition } from '@wherry/api/pod-logic';
import type { LabelSelector } from '@wherry/apimachinery';
import { poll } from '@wherry/basics';
import { ascending } from '@wherry/basics/compare';
import { CliError, type Session } from '@wherry/command-line';
import { parseResourceArguments } from './arguments.ts';
import { serverResources } from './discovery.ts';
import { type ApiResource, findApiResource, resourcePath, singularName } from './api-resource.ts';
import { getObject, listObjects } from './read-objects.ts';
import { requireResource } from './select.ts';
import { fieldAt, type Unstructured } from './unstructured.ts';

/** Finds the pods for `NAME`, `TYPE/NAME` or `TYPE NAME`. `timeoutMs` limits the wait for the first pod. */
export async function findPods(
  session: Session,
  args: readonly string[],
  timeoutMs = 0,
  forLogs = false,
): Promise<Pod[]> {
  const resources = await serverResources(session);
  const pods = requireResource(resources, 'pods');
  const namespace = await session.namespace();
  const { resource, name } = parseTarget(resources, pods, args);
  const object = await getObject(session, { resource, namespace, name, source: '' });
  if (resource.plural === 'pods') return [object as unknown as Pod];
  const selector = labelSelectorOf(object);
  if (selector === undefined) {
    const purpose = forLogs ? 'get the logs from' : 'attach to';
    throw new CliError(`cannot ${purpose} ${singularName(resource)}: selector not found`);
  }
  const listPods = async (): Promise<Pod[] | false> => {
    const listed = (await listObjects(session, pods, { namespace, selector })) as unknown as Pod[];
    return listed.length > 0 && listed;
  };
  const found = await poll(listPods, { timeoutMs, intervalMs: retryMs, signal: session.signal });
  if (found === undefined)
    throw new CliError(`timed out waiting for the condition: no pods of ${singularName(resource)}/${name}`);
  return found.toSorted(byPreference(forLogs));
}

/** Interval at which the search for a workload's first pod is repeated. */
const retryMs = 500;

function parseTarget(
  resources: readonly ApiResource[],
  pods: ApiResource,
  args: readonly string[],
): { resource: ApiResource; name: string } {
  const [first = '', second] = args;
  if (second !== undefined && !first.includes('/')) {
    return { resource: requireResource(resources, first), name: second };
  }
  const selection = parseResourceArguments([first]);
  if (selection.kind !== 'pairs') return { resource: pods, name: first };
  const [pair] = selection.pairs;
  return {
    resource: findApiResource(resources, pair?.type ?? '') ?? requireResource(resources, pair?.type ?? ''),
    name: pair?.name ?? '',
  };
}

/** Returns the label selector of a workload or Service as text, or undefined if it has none. */
export function labelSelectorOf(object: Unstructured): string | undefined {
  const selector = fieldAt(object, 'spec', 'selector');
  if (typeof selector !== 'object' || selector === null) return undefined;
  const typed = selector as LabelSelector;
  const plain =
    typed.matchLabels || typed.matchExpressions ? (typed.matchLabels ?? {}) : (selector as Record<string, string>);
  const parts = Object.entries(plain).map(([key, value]) => `${key}=${value}`);
  for (const { key, operator, values = [] } of typed.matchExpressions ?? []) {
    if (operator === 'Exists') parts.push(key);
    else if (operator === 'DoesNotExist') parts.push(`!${key}`);
    else parts.push(`${key} ${operator === 'In' ? 'in' : 'notin'} (${values.join(',')})`);
  }
  return parts.length === 0 ? undefined : parts.join(',');
}

/**
 * Returns the order in which kubectl prefers pods of a workload: running, then ready, then ready for the longest time.
 * Among the rest, `logs` prefers the pod with the most restarts, and other commands the one with the fewest.
 */
function byPreference(forLogs: boolean): (a: Pod, b: Pod) => number {
  // A tilde sorts after every timestamp.
  const never = '~';
  const readySince = (pod: Pod): string => {
    const condition = readyCondition(pod);
    return condition?.status === 'True' ? (condition.lastTransitionTime ?? never) : never;
  };
  // kubectl treats completed pods like running ones.
  const phase = (pod: Pod): number => Math.max(0, ['Running', 'Unknown', 'Pending'].indexOf(pod.status?.phase ?? ''));
  const restarts = (pod: Pod): number =>
    Math.max(0, ...(pod.status?.containerStatuses ?? []).map(({ restartCount }) => restartCount ?? 0));
  const deleting = (pod: Pod): number => (forLogs || pod.metadata.deletionTimestamp === undefined ? 0 : 1);
  return (a, b) =>
    Number(!a.spec.nodeName) - Number(!b.spec.nodeName) ||
    phase(a) - phase(b) ||
    Number(readySince(a) === never) - Number(readySince(b) === never) ||
    deleting(a) - deleting(b) ||
    ascending(readySince(a), readySince(b)) ||
    (restarts(a) - restarts(b)) * (forLogs ? -1 : 1) ||
    ascending(String(a.metadata.creationTimestamp ?? never), String(b.metadata.creationTimestamp ?? never));
}

export const defaultContainerAnnotation = 'kubectl.kubernetes.io/default-container';

export interface NamedContainer {
  readonly name: string;
  readonly kind: 'container' | 'init' | 'ephemeral';
}

export function containersOf(pod: Pod): NamedContainer[] {
  const named = (
    list: readonly Pick<Container, 'name'>[] | undefined,
    kind: NamedContainer['kind'],
  ): NamedContainer[] => (list ?? []).map(({ name }) => ({ name, kind }));
  return [
    ...named(pod.spec.containers, 'container'),
    ...named(pod.spec.ephemeralContainers, 'ephemeral'),
    ...named(pod.spec.initContainers, 'init'),
  ];
}

function containerTitle({ name, kind }: NamedContainer): string {
  if (kind === 'container') return name;
  return kind === 'init' ? `${name} (init)` : `${name} (ephem)`;
}

/**
 * Returns the name of the container that --container selects, or of the default container. If that is only the first of
 * several containers, `note` receives a message with all names.
 */
export function chooseContainer(pod: Pod, requested: string, note: (text: string) => void): string {
  const all = containersOf(pod);
  if (requested) {
    if (!all.some((c) => c.name === requested)) {
      throw new CliError(
        `container ${requested} is not valid for pod ${pod.metadata.name} out of: ${all.map(containerTitle).join(', ')}`,
      );
    }
    return requested;
  }
  const annotated = pod.metadata.annotations?.[defaultContainerAnnotation];
  if (annotated && all.some((c) => c.name === annotated)) return annotated;
  const [first] = all;
  if (!first) throw new CliError(`pod ${pod.metadata.name} has no containers`);
  if (all.length > 1) {
    note(`Defaulted container ${JSON.stringify(first.name)} out of: ${all.map(containerTitle).join(', ')}\n`);
  }
  return first.name;
}

export function podPath(pod: Pod, subresource?: string): string {
  const resource = { group: '', version: 'v1', plural: 'pods', namespaced: true } as ApiResource;
  return resourcePath(resource, pod.metadata.namespace, pod.metadata.name, subresource);
}

/** Returns the pod template of a ReplicaSet without the pod-template-hash label of its Deployment. */
export function podTemplateOfReplicaSet(replicaSet: ReplicaSet): PodTemplateSpec {
  const template: Partial<PodTemplateSpec> = replicaSet.spec?.template ?? {};
  const { 'pod-template-hash': _, ...labels } = template.metadata?.labels ?? {};
  return { ...template, metadata: { ...template.metadata, labels } } as PodTemplateSpec;
}
