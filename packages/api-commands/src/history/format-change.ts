import type { FieldChange } from './field-changes.ts';
import type { ObjectChange } from './object-changes.ts';

export interface ChangeFormat {
  /** The name of the type, such as `deployment.apps`. */
  readonly typeName: string;
  readonly withNamespace: boolean;
}

/** Formats a change as a line about the object, and a line for each old and new value. */
export function formatChange(change: ObjectChange, { typeName, withNamespace }: ChangeFormat): string {
  const { type, object, managers, time, fields } = change;
  const { name, namespace } = object.metadata;
  const place = withNamespace && namespace !== undefined ? ` in namespace ${namespace}` : '';
  const by = managers.length === 0 ? '' : ` by ${joined(managers)}`;
  const at = time === undefined ? '' : ` at ${time}`;
  const isSecret = object.kind === 'Secret' && object.apiVersion === 'v1';
  const lines = fields.flatMap((field) => formatField(field, isSecret && /^(data|stringData)\b/.test(field.path)));
  return [`${typeName}/${name}${place} ${type}${by}${at}`, ...lines.map((line) => `  ${line}`)]
    .map((line) => `${line}\n`)
    .join('');
}

function joined(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

function formatField({ path, before, after }: FieldChange, isHidden: boolean): string[] {
  if (isHidden) return [`~ ${path}: ***`];
  if (typeof before === 'string' && typeof after === 'string' && (before + after).includes('\n'))
    return [`~ ${path}:`, ...lineChanges(before.split('\n'), after.split('\n'))];
  return [
    ...(before === undefined ? [] : [`- ${path}: ${textOf(before)}`]),
    ...(after === undefined ? [] : [`+ ${path}: ${textOf(after)}`]),
  ];
}

/** Formats the difference between two texts: all lines from the first to the last difference. */
function lineChanges(before: readonly string[], after: readonly string[]): string[] {
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  while (start < shorter && before[start] === after[start]) start++;
  let end = 0;
  while (end < shorter - start && before.at(-1 - end) === after.at(-1 - end)) end++;
  const changed = (lines: readonly string[], sign: string): string[] =>
    lines.slice(start, lines.length - end).map((line) => `${sign}   ${cut(line)}`);
  return [...changed(before, '-'), ...changed(after, '+')];
}

function textOf(value: unknown): string {
  const isPlain = typeof value === 'string' && value !== '' && !/^\s|\s$|[\n\r]/.test(value);
  return cut(isPlain ? value : JSON.stringify(value));
}

const maxTextLength = 500;

function cut(text: string): string {
  return text.length <= maxTextLength ? text : `${text.slice(0, maxTextLength)}... (${text.length} characters)`;
}
