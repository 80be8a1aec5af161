import type { Item } from './objects.ts';
import { idsOf, podsOf, type Row } from './rows.ts';
import type { PodItem, Workload } from './workloads.ts';

/** The largest numbers of items that are drawn. The picture counts the others. */
export const limits = { rows: 12, cardsInColumn: 4, sets: 3, pods: 6, routes: 4 } as const;

export interface Shown<T> {
  readonly shown: readonly T[];
  readonly hidden: readonly T[];
}

/** Selects the items with the highest priority, and keeps their order. */
export function pick<T>(items: readonly T[], limit: number, priorityOf: (item: T) => number): Shown<T> {
  if (items.length <= limit) return { shown: items, hidden: [] };
  const ranked = items.map((item) => ({ item, priority: priorityOf(item) })).sort((a, b) => b.priority - a.priority);
  const chosen = new Set(ranked.slice(0, limit).map(({ item }) => item));
  return { shown: items.filter((item) => chosen.has(item)), hidden: items.filter((item) => !chosen.has(item)) };
}

/** Decides which items stay if there are too many: first those on the way of the request, then those with a fault. */
export class Priorities {
  readonly #way: ReadonlySet<string>;

  constructor(way: ReadonlySet<string>) {
    this.#way = way;
  }

  readonly ofCard = ({ id, isBroken = false }: Item & { readonly isBroken?: boolean }): number => {
    return this.#way.has(id) ? 3 : Number(isBroken);
  };

  readonly ofPod = ({ id, look }: PodItem): number => {
    if (this.#way.has(id)) return 3;
    if (look === 'failed') return 2;
    return look === 'ready' || look === 'done' ? 0 : 1;
  };

  readonly ofPods = ({ pods }: { readonly pods: readonly PodItem[] }): number => {
    return pods.reduce((highest, pod) => Math.max(highest, this.ofPod(pod)), 0);
  };

  readonly ofWorkload = (workload: Workload): number => this.ofPods({ pods: podsOf(workload) });

  readonly ofRow = (row: Row): number => {
    if (idsOf(row).some((id) => this.#way.has(id))) return 3;
    const hasFault =
      row.services.some(({ isBroken }) => isBroken) || row.workloads.some((one) => this.ofWorkload(one) > 1);
    return Number(hasFault);
  };
}

/** Whether a row belongs to Kubernetes itself, and would only distract from the applications. */
export function isSystemRow({ id, namespace }: Row, selectedNamespace: string | undefined): boolean {
  return id === 'Service/default/kubernetes' || (selectedNamespace === undefined && namespace.startsWith('kube-'));
}
