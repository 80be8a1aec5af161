import { doubleQuoted, readsAsOtherType } from './yaml.ts';

/** Returns KYAML: YAML with braces, brackets and quoted strings, in which indentation has no meaning. */
export function toKyaml(value: unknown): string {
  return `---\n${flow(value, '')}\n`;
}

function flow(value: unknown, indent: string): string {
  const inner = `${indent}  `;
  const lines = (items: string[]): string =>
    items.map((item) => `\n${inner}${item},`).join('') + (items.length > 0 ? `\n${indent}` : '');
  if (typeof value === 'string') return text(value, inner);
  if (!isCollection(value)) return String(value);
  if (Array.isArray(value)) {
    if (value.every(isCollection)) return `[${value.map((item) => flow(item, indent)).join(', ')}]`;
    return `[${lines(value.map((item) => flow(item, inner)))}]`;
  }
  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  entries.sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${lines(entries.map(([name, item]) => `${key(name)}: ${flow(item, inner)}`))}}`;
}

function key(name: string): string {
  const isWord = /^(?![-./])[\p{L}\p{N}_./-]+(?<![-./])$/u.test(name);
  const isAmbiguous = readsAsOtherType(name.toLowerCase()) || /^([tf]|inf|infinity|nan)$/i.test(name);
  return isWord && !isAmbiguous ? name : doubleQuoted(name);
}

/** A backslash at the end of a line hides the line break and the indentation. One at its start protects a space. */
function text(value: string, indent: string): string {
  const escape = (line: string): string => line.replaceAll(/[^\t]+/g, (part) => doubleQuoted(part).slice(1, -1));
  if (!value.includes('\n')) return `"${escape(value)}"`;
  const lines = value.split(/(?<=\n)/).map((line) => `${indent}${/^[ \t]/.test(line) ? '\\' : ' '}${escape(line)}\\\n`);
  return `"\\\n${lines.join('')}${indent}"`;
}

const isCollection = (value: unknown): value is object => typeof value === 'object' && value !== null;
