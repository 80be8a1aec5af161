import type { PlainHistogram } from '../request/plain-histogram.ts';

/** Returns the lines of a histogram. An empty histogram with labels has none. */
export function histogramLines(name: string, labels: string, { buckets, counts, sum }: PlainHistogram): string {
  const prefix = labels === '' ? '' : `${labels},`;
  let count = 0;
  let lines = '';
  for (const [i, more] of counts.entries()) {
    count += more;
    lines += `${name}_bucket{${prefix}le="${buckets[i] ?? '+Inf'}"} ${count}\n`;
  }
  if (labels === '') return `${lines}${name}_sum ${sum}\n${name}_count ${count}\n`;
  return count === 0 ? '' : `${lines}${name}_sum{${labels}} ${sum}\n${name}_count{${labels}} ${count}\n`;
}
