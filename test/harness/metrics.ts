export type Labels = Readonly<Record<string, string>>;

/** Returns the samples with a name from a text in the format of Prometheus. */
export function samplesOf(text: string, name: string): { labels: Labels; value: number }[] {
  const lines = text.matchAll(new RegExp(`^${name}(?:\\{(.*)\\})? (\\S+)`, 'gm'));
  return Array.from(lines, ([, labels = '', value]) => {
    const pairs = labels.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g);
    return { labels: Object.fromEntries(pairs.map((pair) => [pair[1]!, pair[2]!] as const)), value: Number(value) };
  });
}

/** Adds up the samples that have the given labels. Returns undefined if there are none. */
export function sumOf(text: string, name: string, wanted: Labels = {}): number | undefined {
  const samples = samplesOf(text, name).filter(({ labels }) =>
    Object.entries(wanted).every(([label, value]) => labels[label] === value),
  );
  return samples.length === 0 ? undefined : samples.reduce((sum, { value }) => sum + value, 0);
}
