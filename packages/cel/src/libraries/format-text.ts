import { Duration, TypeValue, UnsignedInt } from '../language/values.ts';

/** Implements the method `format` of strings, with the clauses %s, %d, %f, %e, %b, %o, %x and %X. */
export function formatWithClauses(text: string, values: readonly unknown[]): string {
  let at = 0;
  return text.replaceAll(
    /%(%|(?:\.(\d+))?([sdfeboxX]))/g,
    (_, whole: string, digits: string | undefined, clause: string) => {
      if (whole === '%') return '%';
      if (at >= values.length) throw new Error(`index ${at} out of range`);
      return formatValue(values[at++], clause, digits);
    },
  );
}

function formatValue(value: unknown, clause: string, digits: string | undefined): string {
  switch (clause) {
    case 'f':
      return Number(value).toFixed(Number(digits ?? 6));
    case 'e':
      return scientific(Number(value));
    case 'b':
      return typeof value === 'boolean' ? (value ? '1' : '0') : whole(value).toString(2);
    case 'o':
      return whole(value).toString(8);
    case 'x':
      return hexadecimal(value);
    case 'X':
      return hexadecimal(value).toUpperCase();
    default:
      return formatCelValue(value);
  }
}

function whole(value: unknown): bigint {
  return value instanceof UnsignedInt ? value.value : (value as bigint);
}

function hexadecimal(value: unknown): string {
  if (typeof value === 'string') return Buffer.from(value).toString('hex');
  return value instanceof Uint8Array ? Buffer.from(value).toString('hex') : whole(value).toString(16);
}

const superscript = '⁰¹²³⁴⁵⁶⁷⁸⁹';

/**
 * Formats a number for the clause %e. As in upstream, the exponent is a power of ten, and there are always six
 * decimals.
 */
function scientific(value: number): string {
  const [mantissa = '', exponent = ''] = value.toExponential(6).split('e');
  const digits = exponent.replace(/^[+-]/, '').padStart(2, '0');
  const raised = Array.from(digits, (digit) => superscript[Number(digit)]).join('');
  return `${mantissa}×10${exponent.startsWith('-') ? '⁻' : ''}${raised}`;
}

/** Returns a value as the clause %s shows it. In lists and maps, strings are quoted and numbers have six decimals. */
export function formatCelValue(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : inner(value);
}

function inner(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'number') return value.toFixed(6);
  if (value instanceof Date) return value.toISOString().replace(/\.?0*Z$/, 'Z');
  if (value instanceof Duration) return value.toString();
  if (value instanceof UnsignedInt) return String(value.value);
  if (value instanceof TypeValue) return value.name;
  if (value instanceof Uint8Array) return Buffer.from(value).toString();
  if (Array.isArray(value)) return `[${value.map(inner).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value as bigint);
  const entries = value instanceof Map ? [...value] : Object.entries(value);
  return `{${entries.map(([key, item]) => `${inner(key)}:${inner(item)}`).join(', ')}}`;
}
