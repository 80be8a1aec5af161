export type Row = readonly string[];

export interface Table {
  /** The first cell is the title of the table. */
  readonly header: Row;
  readonly rows: readonly Row[];
}

/** Measures one part of the benchmarks. */
export type Part = () => Promise<Table>;

type Unit = 'ms' | '/s' | 'Gbit/s' | 'bytes' | 'ratio';
type Format = (value: number) => string;

export const count: Format = (value) => Math.round(value).toLocaleString('en-US');
export const perSecond: Format = (value) => `${count(value)}/s`;
export const mebibytes: Format = (bytes) => `${count(bytes / 2 ** 20)} MiB`;
export const percent: Format = (share) => `${(share * 100).toFixed(1)} %`;
/** A ratio has two digits, because a third one would differ between any two runs. */
export const ratio: Format = (value) =>
  value.toLocaleString('en-US', { minimumSignificantDigits: 2, maximumSignificantDigits: 2 });
export const gigabytesInADay: Format = (bytesPerSecond) => `${ratio((bytesPerSecond * 86_400) / 1e9)} GB`;

export function duration(ms: number): string {
  if (ms >= 1_000) return `${(ms / 1_000).toFixed(1)} s`;
  return `${ms < 10 ? ms.toFixed(1) : Math.round(ms)} ms`;
}

/** Returns the cells for a rate, its reference and their ratio. The last two are empty without a reference. */
export function compareRate(rate: number, reference: number | undefined): Row {
  if (reference === undefined) return [perSecond(rate), '', ''];
  return [perSecond(rate), perSecond(reference), ratio(rate / reference)];
}

/** Returns the same cells for a time or a size. The ratio is above 1 if the cost is below the reference. */
export function compareCost(cost: number, reference: number | undefined, format: Format = duration): Row {
  if (reference === undefined) return [format(cost), '', ''];
  return [format(cost), format(reference), ratio(reference / cost)];
}

/** Returns the value that the share `q` of the samples does not exceed. */
export function quantile(samples: readonly number[], q: number): number {
  const sorted = samples.toSorted((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.ceil(q * sorted.length) - 1)] ?? Number.NaN;
}

/** With an even number of samples, returns the mean of the middle two. The lower one alone would flatter a time. */
export function median(samples: readonly number[]): number {
  const sorted = samples.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  const lower = sorted[Math.floor(middle)] ?? Number.NaN;
  const upper = sorted[Math.ceil(middle)] ?? Number.NaN;
  return (lower + upper) / 2;
}

export const turns = Number(process.env['BENCH_TURNS'] ?? 3);

/** Measures the contenders in turns, because the speed of a machine changes. Returns the samples of each. */
export async function inTurns<T>(
  contenders: readonly T[],
  measure: (one: T, turn: number) => Promise<number>,
): Promise<number[][]> {
  const samples = contenders.map((): number[] => []);
  for (let turn = 0; turn < turns; turn++)
    for (const [index, one] of contenders.entries()) samples[index]!.push(await measure(one, turn));
  return samples;
}

/** Formats the median and the range of samples with two digits, such as `1.4 s (1.3 to 1.9)`. One sample has no range. */
export function medianAndRange(unit: Unit, samples: readonly number[]): string {
  const middle = median(samples);
  const { divisor, suffix } = scaleOf(unit, middle);
  const format = (value: number): string => ratio(value / divisor);
  if (samples.length === 1) return `${format(middle)}${suffix}`;
  return `${format(middle)}${suffix} (${format(Math.min(...samples))} to ${format(Math.max(...samples))})`;
}

function scaleOf(unit: Unit, typical: number): { divisor: number; suffix: string } {
  if (unit === 'bytes') return { divisor: 2 ** 20, suffix: ' MiB' };
  if (unit === 'Gbit/s') return { divisor: 1, suffix: ' Gbit/s' };
  if (unit === 'ratio') return { divisor: 1, suffix: '' };
  if (unit !== 'ms') return { divisor: 1, suffix: unit };
  return typical >= 1_000 ? { divisor: 1_000, suffix: ' s' } : { divisor: 1, suffix: ' ms' };
}

/** Returns a cell for the samples of each contender. After each reference comes a ratio, above 1 if Wherry is better. */
export function compareSamples(
  better: 'more' | 'less',
  [ours = [], ...references]: readonly (readonly number[])[],
  format: (samples: readonly number[]) => string,
): Row {
  const compared = references.flatMap((reference) => {
    const times = median(ours) / median(reference);
    return [format(reference), ratio(better === 'more' ? times : 1 / times)];
  });
  return [format(ours), ...compared];
}

/** Like `compareSamples`, for the rates or the times of turns. */
export function compareContenders(unit: 'ms' | '/s', samples: readonly (readonly number[])[]): Row {
  return compareSamples(unit === '/s' ? 'more' : 'less', samples, (turns) => medianAndRange(unit, turns));
}

/** Like `compareContenders`, for one reference. Its two cells are empty if it was not measured. */
export function compareTurns(
  unit: 'ms' | '/s',
  [samples = [], reference]: readonly (readonly number[] | undefined)[],
): Row {
  if (reference === undefined) return [medianAndRange(unit, samples), '', ''];
  return compareContenders(unit, [samples, reference]);
}
