/** Completion indexes as sorted intervals, which need little memory for many indexes. */
export type CompletionIndexes = readonly Interval[];
type Interval = readonly [from: number, to: number];

/**
 * Parses completion indexes such as `0,2-4`. Omits those that are not below `completions`, which may have been reduced.
 */
export function parseIndexes(text: string | undefined, completions: number): CompletionIndexes {
  if (text === undefined || text === '') return [];
  const intervals: Interval[] = [];
  for (const part of text.split(',')) {
    const [from = 0, to = from] = part.split('-').map(Number);
    if (from < completions) intervals.push([from, Math.min(to, completions - 1)]);
  }
  return mergeIndexes(intervals);
}

export function formatIndexes(indexes: CompletionIndexes): string {
  return indexes
    .map(([from, to]) => {
      if (from === to) return `${from}`;
      return to === from + 1 ? `${from},${to}` : `${from}-${to}`;
    })
    .join(',');
}

export function indexesOf(numbers: Iterable<number>): CompletionIndexes {
  return mergeIndexes([...numbers].map((index) => [index, index]));
}

export function mergeIndexes(...lists: readonly CompletionIndexes[]): CompletionIndexes {
  const united: [number, number][] = [];
  for (const [from, to] of lists.flat().toSorted((a, b) => a[0] - b[0])) {
    const last = united.at(-1);
    if (last === undefined || from > last[1] + 1) united.push([from, to]);
    else last[1] = Math.max(last[1], to);
  }
  return united;
}

export function countIndexes(indexes: CompletionIndexes): number {
  return indexes.reduce((sum, [from, to]) => sum + to - from + 1, 0);
}

export function hasIndex(indexes: CompletionIndexes, index: number): boolean {
  for (let low = 0, high = indexes.length - 1; low <= high; ) {
    const middle = (low + high) >>> 1;
    const [from, to] = indexes[middle] as Interval;
    if (index < from) high = middle - 1;
    else if (index > to) low = middle + 1;
    else return true;
  }
  return false;
}

/** Returns the number of indexes that are in both lists. */
export function countCommonIndexes(a: CompletionIndexes, b: CompletionIndexes): number {
  return countIndexes(a) + countIndexes(b) - countIndexes(mergeIndexes(a, b));
}

/** Returns the lowest completion indexes that are not taken, at most `count`. */
export function freeIndexes(taken: CompletionIndexes, count: number, completions: number): number[] {
  const free: number[] = [];
  let next = 0;
  for (const [from, to] of [...taken, [completions, completions] as const]) {
    for (; next < from && free.length < count; next++) free.push(next);
    next = to + 1;
  }
  return free;
}
