/**
 * Counts the indexes in a list such as `0,3-5,7`. Indexes must be smaller than `completions`.
 * @returns upstream's error message if the list is invalid
 */
export function countIndexes(text: string, completions: number): number | string {
  const intervals = parseIndexIntervals(text, completions);
  return typeof intervals === 'string' ? intervals : intervals.reduce((sum, [from, to]) => sum + to - from + 1, 0);
}

/**
 * Checks that no index is both completed and failed.
 * @returns upstream's error message, or undefined
 */
export function overlappingIndexesError(completed: string, failed: string, completions: number): string | undefined {
  const first = parseIndexIntervals(completed, completions);
  const second = parseIndexIntervals(failed, completions);
  // Invalid lists are reported by countIndexes().
  if (typeof first === 'string' || typeof second === 'string') return undefined;
  let i = 0;
  for (const [from, to] of second) {
    while (i < first.length && first[i]![1] < from) i++;
    const other = first[i];
    if (other !== undefined && other[0] <= to) {
      return `failedIndexes and completedIndexes overlap at index: ${Math.max(from, other[0])}`;
    }
  }
  return undefined;
}

type IndexInterval = readonly [from: number, to: number];

function parseIndexIntervals(text: string, completions: number): IndexInterval[] | string {
  if (text === '') return [];
  const intervals: IndexInterval[] = [];
  for (const part of text.split(',')) {
    const interval = parseIndexInterval(part, completions);
    if (typeof interval === 'string') return interval;
    const last = intervals.at(-1)?.[1];
    if (last !== undefined && last >= interval[0]) return nonIncreasingIndexesMessage(last, interval[0]);
    intervals.push(interval);
  }
  return intervals;
}

function parseIndexInterval(text: string, completions: number): IndexInterval | string {
  const limits = text.split('-');
  if (limits.length > 2) {
    return `the fragment ${JSON.stringify(text)} violates the requirement that an index interval can have at most two parts separated by '-'`;
  }
  const numbers: number[] = [];
  for (const limit of limits) {
    if (!/^[+-]?[0-9]{1,10}$/.test(limit))
      return `cannot convert string to integer for index: ${JSON.stringify(limit)}`;
    const number = Number(limit);
    if (number >= completions) return `too large index: ${JSON.stringify(limit)}`;
    numbers.push(number);
  }
  const [from = 0, to = from] = numbers;
  if (numbers.length === 2 && from >= to) return nonIncreasingIndexesMessage(from, to);
  return [from, to];
}

function nonIncreasingIndexesMessage(previous: number, current: number): string {
  return `non-increasing order, previous: ${previous}, current: ${current}`;
}
