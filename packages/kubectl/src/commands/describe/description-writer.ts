import type { Namespace } from '@wherry/api';
import { descriptionLayout, alignColumns } from '@wherry/command-line';
import type { Unstructured } from '../../resources/unstructured.ts';

/** Text of a description. Each nesting level is indented by two spaces, and columns are separated by tabs. */
export class DescriptionWriter {
  #text = '';

  /** Adds text without indentation. As in kubectl, the text of an object cannot control the terminal. */
  add(text: string): this {
    this.#text += text.replaceAll('\x1b', '^[').replaceAll('\r', '\\r');
    return this;
  }

  line(level: number, text: string): this {
    return this.add(`${'  '.repeat(level)}${text}\n`);
  }

  /** Adds a title with one value per line, or with `<none>`. */
  list(level: number, title: string, values: readonly string[]): this {
    return this.line(level, `${title}:\t${values.join('\n\t') || '<none>'}`);
  }

  /** The text of the description, with tabs between the columns. They are not aligned yet. */
  get source(): string {
    return this.#text;
  }

  render(): string {
    return alignColumns(this.#text, descriptionLayout);
  }
}

const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/** Adds a title, which may be indented, and one line per label in the form `key=value`. */
export function writeLabels(
  writer: DescriptionWriter,
  title: string,
  labels: Readonly<Record<string, string>> | undefined,
): void {
  const keys = Object.keys(labels ?? {}).toSorted();
  writer.add(`${title}:\t`);
  if (keys.length === 0) writer.add('<none>\n');
  keys.forEach((key, i) => writer.add(`${i === 0 ? '' : '\t'}${key}=${labels?.[key]}\n`));
}

const maxAnnotationLength = 140;

export function writeAnnotations(
  writer: DescriptionWriter,
  title: string,
  annotations: Readonly<Record<string, string>> | undefined,
  skip: readonly string[] = [],
): void {
  const keys = Object.keys(annotations ?? {})
    .filter((key) => key !== lastApplied && !skip.includes(key))
    .toSorted();
  writer.add(`${title}:\t`);
  if (keys.length === 0) writer.add('<none>\n');
  keys.forEach((key, i) => {
    const value = (annotations?.[key] ?? '').replace(/\n$/, '');
    writer.add(i === 0 ? '' : '\t');
    if (key.length + value.length + 2 > maxAnnotationLength || value.includes('\n')) {
      writer.add(`${key}:\n`);
      for (const line of value.split('\n')) writer.add(`\t  ${shorten(line, maxAnnotationLength - 2)}\n`);
    } else {
      writer.add(`${key}: ${value}\n`);
    }
  });
}

export function shorten(text: string, max = maxAnnotationLength): string {
  return text.length > max ? `${text.slice(0, max)}...` : text;
}

/** Adds the name, the namespace if there is one, the labels and the annotations. */
export function writeMetadata(writer: DescriptionWriter, { metadata }: Pick<Unstructured, 'metadata'>): void {
  writer.line(0, `Name:\t${metadata.name ?? ''}`);
  if (metadata.namespace) writer.line(0, `Namespace:\t${metadata.namespace}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
}

const days = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];
const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Formats a timestamp in local time like Go's RFC1123Z, such as `Mon, 02 Jan 2006 15:04:05 -0700`. */
export function formatLocalTime(timestamp: string | undefined | null): string {
  if (!timestamp) return 'Mon, 01 Jan 0001 00:00:00 +0000';
  const t = new Date(timestamp);
  const two = (n: number): string => String(n).padStart(2, '0');
  const offset = -t.getTimezoneOffset();
  const zone = `${offset < 0 ? '-' : '+'}${two(Math.trunc(Math.abs(offset) / 60))}${two(Math.abs(offset) % 60)}`;
  const date = `${two(t.getDate())} ${months[t.getMonth()]} ${t.getFullYear()}`;
  return `${days[t.getDay()]}, ${date} ${two(t.getHours())}:${two(t.getMinutes())}:${two(t.getSeconds())} ${zone}`;
}

/** Adds the conditions of a namespace or ServiceCIDR. */
export function writeTimedConditions(writer: DescriptionWriter, conditions: readonly TimedCondition[] = []): void {
  if (conditions.length === 0) return;
  writer.add('Conditions:\n  Type\tStatus\tLastTransitionTime\tReason\tMessage\n');
  writer.line(1, '----\t------\t------------------\t------\t-------');
  for (const { type, status, lastTransitionTime, reason = '', message = '' } of conditions)
    writer.line(1, [type, status, formatLocalTime(lastTransitionTime), reason, message].join('\t'));
}

type TimedCondition = NonNullable<NonNullable<Namespace['status']>['conditions']>[number];

export function writeControlledBy(writer: DescriptionWriter, object: Pick<Unstructured, 'metadata'>): void {
  const owner = object.metadata.ownerReferences?.find((o) => o.controller);
  if (owner) writer.line(0, `Controlled By:\t${owner.kind}/${owner.name}`);
}

export function formatSelector(selector: Readonly<Record<string, string>> | undefined): string {
  const pairs = Object.entries(selector ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return pairs.length === 0 ? '<none>' : pairs.map(([key, value]) => `${key}=${value}`).join(',');
}

/** Formats a LabelSelector object, such as `app=web,tier in (a,b)`. */
export function formatLabelSelector(selector: unknown): string {
  const { matchLabels = {}, matchExpressions = [] } = (selector ?? {}) as {
    matchLabels?: Record<string, string>;
    matchExpressions?: { key: string; operator: string; values?: string[] }[];
  };
  const parts = [
    ...Object.entries(matchLabels).map(([key, value]) => ({ key, text: `${key}=${value}` })),
    ...matchExpressions.map(({ key, operator, values = [] }) => ({
      key,
      text: formatRequirement(key, operator, values),
    })),
  ];
  if (parts.length === 0) return '<none>';
  return parts
    .toSorted((a, b) => (a.key < b.key ? -1 : 1))
    .map((p) => p.text)
    .join(',');
}

function formatRequirement(key: string, operator: string, values: readonly string[]): string {
  if (operator === 'Exists') return key;
  if (operator === 'DoesNotExist') return `!${key}`;
  const keywords: Record<string, string> = { In: 'in', NotIn: 'notin' };
  return `${key} ${keywords[operator] ?? operator} (${values.toSorted().join(',')})`;
}
