import { matchesLabelSelector } from '@wherry/apimachinery';
import type { PodMark } from '../../model/pod-marks.ts';
import { byName, type ApplicationObjects, type Item } from './objects.ts';
import { findServices, type IngressItem, type ServiceItem } from './services.ts';
import { findWorkloads, type PodItem, type Workload } from './workloads.ts';

/** Objects that belong together. A request passes them from left to right. */
export interface Row extends Item {
  readonly ingresses: readonly IngressItem[];
  readonly services: readonly ServiceItem[];
  readonly workloads: readonly Workload[];
}

/** Sorts the objects into rows. Rows with a Service come first. */
export function findRows(objects: ApplicationObjects, marks: ReadonlyMap<string, PodMark>): Row[] {
  const workloads = findWorkloads(objects, marks);
  const { services, ingresses } = findServices(objects);
  const groups = new Groups();
  for (const { id, routes } of ingresses) for (const { service } of routes) groups.join(id, service.id);
  const ownerOfPod = new Map(workloads.flatMap((one) => podsOf(one).map((pod) => [pod.id, one.id] as const)));
  const byNamespace = Map.groupBy(workloads, ({ namespace }) => namespace);
  for (const service of services) {
    const owners = service.endpoints.flatMap(({ pod }) => ownerOfPod.get(pod ?? '') ?? []);
    const related = owners.length > 0 ? owners : guessWorkloads(service, byNamespace.get(service.namespace) ?? []);
    for (const id of related) groups.join(service.id, id);
  }
  const byRow = <T extends Item>(items: readonly T[]) => Map.groupBy(items, ({ id }) => groups.find(id));
  const columns = { ingresses: byRow(ingresses), services: byRow(services), workloads: byRow(workloads) };
  const rows = Array.from(byRow<Item>([...services, ...workloads, ...ingresses]), ([key, [first]]): Row => {
    const { id, kind, namespace, name } = first!;
    return {
      id,
      kind,
      namespace,
      name,
      ingresses: columns.ingresses.get(key) ?? [],
      services: columns.services.get(key) ?? [],
      workloads: columns.workloads.get(key) ?? [],
    };
  });
  const rank = (row: Row): number => (row.services.length > 0 ? 0 : 1);
  return rows.sort((a, b) => a.namespace.localeCompare(b.namespace) || rank(a) - rank(b) || byName(a, b));
}

export function podsOf({ sets }: Workload): PodItem[] {
  return sets.flatMap(({ pods }) => pods);
}

/** Returns the IDs of all items in a row. */
export function idsOf({ ingresses, services, workloads }: Row): string[] {
  return [...ingresses, ...services, ...workloads, ...workloads.flatMap(podsOf)].map(({ id }) => id);
}

/**
 * Returns the workloads beside which a Service without endpoints is drawn. Their pods may have no address yet, or the
 * selector may have a typing error.
 */
function guessWorkloads({ object, name }: ServiceItem, candidates: readonly Workload[]): string[] {
  const matchLabels = object?.spec.selector ?? {};
  const hasSelector = Object.keys(matchLabels).length > 0;
  return candidates
    .filter((one) => one.name === name || (hasSelector && matchesLabelSelector({ matchLabels }, one.labels)))
    .map(({ id }) => id);
}

/** Disjoint sets of IDs. */
class Groups {
  readonly #parents = new Map<string, string>();

  /** Returns the ID that represents the group of an ID. */
  find(id: string): string {
    let root = id;
    while (this.#parents.has(root)) root = this.#parents.get(root)!;
    if (root !== id) this.#parents.set(id, root);
    return root;
  }

  join(first: string, second: string): void {
    const root = this.find(first);
    const other = this.find(second);
    if (root !== other) this.#parents.set(other, root);
  }
}
