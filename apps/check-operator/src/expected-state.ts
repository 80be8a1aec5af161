import type { Snapshot } from './cluster-state.ts';
import { differingPaths, withoutName, type Fields } from './fields.ts';
import type { StateDifference } from './report.ts';

/** The objects with one label. A field has the values of all of them. */
interface Group {
  readonly count: number;
  readonly fields: Fields;
}

const noGroup: Group = { count: 0, fields: new Map() };

/** The parts of a state on which all runs without faults agree. */
export class ExpectedState {
  readonly #stableLabels: ReadonlySet<string>;
  /** The kinds and namespaces in which the operator chooses random names. */
  readonly #randomLabels: ReadonlySet<string>;
  readonly #runs: readonly ReadonlyMap<string, Group>[];

  constructor(snapshots: readonly Snapshot[]) {
    const labels = snapshots.map((snapshot) => snapshot.map(({ label }) => label));
    this.#stableLabels = common(labels);
    const changing = labels.flat().filter((label) => !this.#stableLabels.has(label));
    this.#randomLabels = new Set(changing.map(withoutName));
    this.#runs = snapshots.map((snapshot) => this.#group(snapshot));
  }

  /** The objects and fields that differ between the runs without faults. */
  get unstable(): string[] {
    const labels = new Set(this.#runs.flatMap((run) => [...run.keys()]));
    return [...labels].flatMap((label) => {
      const [first = noGroup, ...others] = this.#groupsOf(label);
      if (others.some(({ count }) => count !== first.count)) return [label];
      return others.flatMap(({ fields }) => differingPaths(first.fields, fields)).map((path) => `${label} ${path}`);
    });
  }

  compare(snapshot: Snapshot): StateDifference[] {
    const found = this.#group(snapshot);
    const labels = new Set([...this.#runs[0]!.keys(), ...found.keys()]);
    return [...labels].flatMap((object): StateDifference[] => {
      const [first = noGroup, ...others] = this.#groupsOf(object);
      const actual = found.get(object) ?? noGroup;
      if (others.some(({ count }) => count !== first.count)) return [];
      if (actual.count !== first.count) {
        return [{ object, expected: String(first.count), actual: String(actual.count) }];
      }
      // A field with a random value, such as a password, must at least exist.
      const isCertain = (path: string): boolean =>
        others.every(({ fields }) =>
          actual.fields.has(path) ? fields.get(path) === first.fields.get(path) : fields.has(path),
        );
      return differingPaths(first.fields, actual.fields)
        .filter((path) => isCertain(path) && !isSkippedCondition(path, first.fields, actual.fields))
        .map((field) => ({
          object,
          field,
          expected: shown(first.fields.get(field)),
          actual: shown(actual.fields.get(field)),
        }));
    });
  }

  #groupsOf(label: string): Group[] {
    return this.#runs.map((run) => run.get(label) ?? noGroup);
  }

  #group(snapshot: Snapshot): Map<string, Group> {
    const isRandom = (label: string): boolean =>
      !this.#stableLabels.has(label) && this.#randomLabels.has(withoutName(label));
    const groups = Map.groupBy(snapshot, ({ label }) => (isRandom(label) ? withoutName(label) : label));
    return new Map(
      groups.entries().map(([label, objects]) => [label, { count: objects.length, fields: merge(objects) }]),
    );
  }
}

/** Returns the items that all lists have. */
export function common(lists: readonly Iterable<string>[]): Set<string> {
  return lists.map((list) => new Set(list)).reduce((all, one) => all.intersection(one));
}

/** A controller that has skipped a state lacks its condition, which would otherwise remain with the status False. */
function isSkippedCondition(path: string, a: Fields, b: Fields): boolean {
  const [condition] = /^.*\.conditions\[[^\]]+\]/.exec(path) ?? [];
  if (condition === undefined) return false;
  const status = `${condition}.status`;
  const isInOnlyOne = a.has(status) !== b.has(status);
  return isInOnlyOne && (a.get(status) ?? b.get(status)) === '"False"';
}

/** Joins the values of each field in sorted order, because objects with the same label have no order of their own. */
function merge(objects: Snapshot): Fields {
  const [first] = objects;
  if (first && objects.length === 1) return first.fields;
  const allFields = objects.flatMap(({ fields }) => [...fields]);
  const merged = new Map<string, string>();
  for (const [path, entries] of Map.groupBy(allFields, ([path]) => path)) {
    const values = entries.map(([, value]) => value);
    merged.set(path, values.toSorted().join(', '));
  }
  return merged;
}

function shown(value = 'absent'): string {
  return value.length > 300 ? `${value.slice(0, 300)}...` : value;
}
