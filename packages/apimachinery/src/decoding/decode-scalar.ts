import { type DecodeErrors, type FieldPath, reportError, reportTypeMismatch } from './decode-errors.ts';
import { isNumeric } from './exact-json.ts';
import { canonicalQuantity, tryParseQuantity } from '../quantity.ts';
import type { AnySchema, ListSchema, MapSchema, ObjectSchema, Schema } from '../schema.ts';

type ScalarSchema = Exclude<Schema, ObjectSchema | ListSchema | MapSchema | AnySchema>;

/** Decodes a value that is neither an object nor a list, and reports an error if it has the wrong type. */
export function decodeScalar(
  schema: ScalarSchema,
  value: unknown,
  fieldPath: FieldPath | undefined,
  findings: DecodeErrors,
): unknown {
  switch (schema.type) {
    case 'string':
      if (typeof value !== 'string') break;
      return schema.format === undefined ? value : decodeFormat(schema.format, value, findings);
    case 'integer':
      if (typeof value === 'number' && isInteger(value, schema.format)) return value;
      if (typeof value === 'bigint' && schema.format === 'int64') return value;
      break;
    case 'number':
      if (isNumeric(value)) return Number(value);
      break;
    case 'boolean':
      if (typeof value === 'boolean') return value;
      break;
    case 'quantity':
      return decodeQuantity(value, findings);
    case 'int-or-string':
      if (typeof value === 'string' || (typeof value === 'number' && isInteger(value, 'int32'))) return value;
      break;
  }
  return reportTypeMismatch(schema, value, fieldPath, findings);
}

function isInteger(value: number, format: 'int32' | 'int64'): boolean {
  if (!Number.isInteger(value)) return false;
  return format === 'int64' ? Math.abs(value) < 2 ** 63 : value >= -(2 ** 31) && value < 2 ** 31;
}

function decodeQuantity(value: unknown, findings: DecodeErrors): unknown {
  const text = isNumeric(value) ? String(value).replace('e+', 'e') : value;
  const parsed = typeof text === 'string' ? tryParseQuantity(text.trim()) : tryParseQuantity('!');
  if (typeof parsed !== 'string') return canonicalQuantity((text as string).trim());
  reportError(findings, parsed);
  return undefined;
}

const base64Pattern = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

const rfc3339Pattern = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}(?:\.\d+)?(?:Z|[+-]\d{2}:\d{2})$/;

function decodeFormat(format: 'byte' | 'date-time' | 'micro-time', value: string, findings: DecodeErrors): unknown {
  if (format === 'byte') {
    const text = value.replaceAll(/[\r\n]/g, '');
    if (base64Pattern.test(text)) return text;
    reportError(findings, `illegal base64 data at input byte ${firstIllegalByte(value)}`);
    return undefined;
  }
  if (isRfc3339Time(value)) return formatTime(value, format);
  const layout = format === 'date-time' ? '2006-01-02T15:04:05Z07:00' : '2006-01-02T15:04:05.000000Z07:00';
  reportError(
    findings,
    `parsing time ${JSON.stringify(value)} as "${layout}": cannot parse ${JSON.stringify(value)} as "2006"`,
  );
  return undefined;
}

/** Returns the position that Go reports for invalid base64. Line breaks are allowed, and count for the position. */
function firstIllegalByte(text: string): number {
  const end = text.search(/[^A-Za-z0-9+/\r\n]|$/);
  const inLastGroup = text.slice(0, end).replaceAll(/[\r\n]/g, '').length % 4;
  if (end === text.length) return end - inLastGroup;
  if (inLastGroup < 2) return end;
  const padding = inLastGroup === 2 ? /^=[\r\n]*(?:=[\r\n]*|$)/ : /^=[\r\n]*/;
  return end + (padding.exec(text.slice(end))?.[0].length ?? 0);
}

/** Formats a time in UTC, with whole seconds for metav1.Time and with microseconds for metav1.MicroTime. */
function formatTime(value: string, format: 'date-time' | 'micro-time'): string {
  const iso = new Date(value).toISOString();
  const seconds = iso.slice(0, 19);
  if (format === 'date-time') return `${seconds}Z`;
  const fraction = /\.(\d+)/.exec(value)?.[1] ?? '';
  return `${seconds}.${fraction.slice(0, 6).padEnd(6, '0')}Z`;
}

export function isRfc3339Time(text: string): boolean {
  return rfc3339Pattern.test(text) && !Number.isNaN(Date.parse(text));
}
