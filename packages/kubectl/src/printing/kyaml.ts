import { doubleQuoted, readsAsOtherType } from './yaml.ts';

/** Returns KYAML: YAML with braces, brackets and quoted strings, in which indentation has no meaning. */
export function toKyaml(value: unknown): string {
  return `---\n${formatValue(value, '')}\n`;
}

function formatValue(value: unknown, indent: string): string {
  const inner = `${indent}  `;
  const lines = (items: string[]): string => {
    if (items.length === 0) return '';
    const body = items.map((item) => `${inner}${item},\n`).join('');
    return `\n${body}${indent}`;
  };
  if (typeof value === 'string') return formatString(value, inner);
  if (!isCollection(value)) return String(value);
  if (Array.isArray(value)) {
    // Collections in a list share their lines with its brackets: `[{`, `}, {` and `}]`.
    if (value.every(isCollection)) return `[${value.map((item) => formatValue(item, indent)).join(', ')}]`;
    return `[${lines(value.map((item) => formatValue(item, inner)))}]`;
  }
  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  entries.sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${lines(entries.map(([name, item]) => `${formatKey(name)}: ${formatValue(item, inner)}`))}}`;
}

function formatKey(name: string): string {
  const isWord = /^(?![-./])[\p{L}\p{N}_./-]+(?<![-./])$/u.test(name);
  const isAmbiguous = readsAsOtherType(name.toLowerCase()) || /^([tf]|inf|infinity|nan)$/i.test(name);
  return isWord && !isAmbiguous ? name : doubleQuoted(name);
}

/** A backslash at the end of a line hides the line break and the indentation. One at its start protects a space. */
function formatString(value: string, indent: string): string {
  const escape = (line: string): string => line.replaceAll(/[^\t]+/g, (part) => doubleQuoted(part).slice(1, -1));
  if (!value.includes('\n')) return `"${escape(value)}"`;
  const lines = value.split(/(?<=\n)/).map((line) => {
    const start = /^[ \t]/.test(line) ? '\\' : ' ';
    return `${indent}${start}${escape(line)}\\\n`;
  });
  return `"\\\n${lines.join('')}${indent}"`;
}

const isCollection = (value: unknown): value is object => typeof value === 'object' && value !== null;
