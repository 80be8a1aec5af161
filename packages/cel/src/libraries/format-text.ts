import { decodeUtf8, encodeUtf8, toHex } from '../language/bytes.ts';
import { Duration, Timestamp, toNumber, typeNameOf, TypeValue } from '../language/values.ts';

/** Implements the method `format` of strings, with the clauses %s, %d, %f, %e, %b, %o, %x and %X. */
export function formatWithClauses(text: string, values: readonly unknown[]): string {
  let at = 0;
  return text.replaceAll(/%(?:\.(\d+))?(.?)/gsu, (whole, digits: string | undefined, clause: string) => {
    if (whole === '%%') return '%';
    if (at >= values.length) throw new Error(`index ${at} out of range`);
    if (clause === '') throw new Error('unexpected end of string');
    return formatValue(values[at++], clause, Number(digits ?? 6));
  });
}

function formatValue(value: unknown, clause: string, decimals: number): string {
  const number = toNumber(value);
  const reject = (rule: string): never => {
    throw new Error(`error during formatting: ${rule}, was given ${typeNameOf(value)}`);
  };
  const integer = (rule: string): bigint => (typeof number === 'bigint' ? number : reject(rule));
  const double = (name: string): number =>
    number !== undefined || value === 'NaN' || value === 'Infinity' || value === '-Infinity'
      ? Number(number ?? value)
      : reject(`${name} clause can only be used on doubles`);
  switch (clause) {
    case 's':
      return formatCelValue(value);
    case 'd':
      return String(number ?? reject('decimal clause can only be used on integers'));
    case 'f':
      return fixedPoint(double('fixed-point'), decimals);
    case 'e':
      return scientific(double('scientific'));
    case 'b':
      if (typeof value === 'boolean') return value ? '1' : '0';
      return integer('only integers and bools can be formatted as binary').toString(2);
    case 'o':
      return integer('octal clause can only be used on integers').toString(8);
    case 'x':
      if (typeof value === 'string') return toHex(encodeUtf8(value));
      if (value instanceof Uint8Array) return toHex(value);
      return integer('only integers, byte buffers, and strings can be formatted as hex').toString(16);
    case 'X':
      return formatValue(value, 'x', decimals).toUpperCase();
    default:
      throw new Error(`could not parse formatting clause: unrecognized formatting clause "${clause}"`);
  }
}

/** Rounds to the even digit if a number is exactly between two results. toFixed() would round away from zero. */
function fixedPoint(value: number, decimals: number): string {
  const isHalfway = Math.abs(value * 2 ** (decimals + 1)) % 2 === 1;
  const truncated = isHalfway ? value.toFixed(decimals + 1).replace(/\.?5$/, '') : '';
  return /[02468]$/.test(truncated) ? truncated : value.toFixed(decimals);
}

const superscript = '⁰¹²³⁴⁵⁶⁷⁸⁹';

/**
 * Formats a number for the clause %e. As in upstream, the exponent is a power of ten, and there are always six
 * decimals.
 */
function scientific(value: number): string {
  if (!Number.isFinite(value)) return String(value);
  const [mantissa = '', exponent = ''] = value.toExponential(6).split('e');
  const digits = exponent.replace(/^[+-]/, '').padStart(2, '0');
  const raised = Array.from(digits, (digit) => superscript[Number(digit)]).join('');
  return `${mantissa}×10${exponent.startsWith('-') ? '⁻' : ''}${raised}`;
}

/** Returns a value as `string()` and the clause %s show it. */
export function formatCelValue(value: unknown): string {
  if (typeof value === 'string' || typeof value === 'number') return String(value);
  if (value instanceof Timestamp || value instanceof Duration) return value.toString();
  return value instanceof Uint8Array ? decodeUtf8(value) : literal(value);
}

/** Returns an element of a list or map, which is written as in an expression. */
function literal(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'number')
    return Number.isFinite(value)
      ? fixedPoint(value, 6)
      : `"${String(value).replace('Infinity', value > 0 ? '+Inf' : 'Inf')}"`;
  if (value instanceof Timestamp) return `timestamp("${value.toString()}")`;
  if (value instanceof Duration) return `duration("${value.toString()}")`;
  if (value instanceof TypeValue) return value.name;
  if (value instanceof Uint8Array) return `b${literal(formatCelValue(value))}`;
  if (Array.isArray(value)) return `[${value.map(literal).join(', ')}]`;
  if (typeof value !== 'object' || value === null || toNumber(value) !== undefined) return String(value as bigint);
  const entries = (value instanceof Map ? [...value] : Object.entries(value))
    .map(([key, item]) => [literal(key), literal(item)] as const)
    .toSorted(([a], [b]) => (a < b ? -1 : 1));
  return `{${entries.map((entry) => entry.join(':')).join(', ')}}`;
}
