import { badRequest } from './status.ts';

/**
 * An exact resource.Quantity. Like upstream, it has a precision of one billionth (smaller amounts are rounded up, away
 * from zero) and a maximum of ±(2^63-1).
 */
export interface Quantity {
  readonly nano: bigint;
  readonly format: QuantityFormat;
}
export type QuantityFormat = 'DecimalSI' | 'BinarySI' | 'DecimalExponent';

export const quantityFormatMessage =
  "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
const invalidSuffixMessage = "unable to parse quantity's suffix";
const invalidNumberMessage = 'unable to parse numeric part of quantity';

const nanoPerUnit = 1_000_000_000n;
const maxNano = (2n ** 63n - 1n) * nanoPerUnit;
const decimalSuffixes = ['n', 'u', 'm', '', 'k', 'M', 'G', 'T', 'P', 'E'];
const binarySuffixes = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];

/**
 * Parses a quantity such as `100m` or `1Gi`.
 * @throws StatusError 400 with upstream's message
 */
export function parseQuantity(text: string): Quantity {
  const parsed = tryParseQuantity(text);
  if (typeof parsed === 'string') throw badRequest(parsed);
  return parsed;
}

/**
 * Parses a quantity without exceptions.
 * @returns upstream's error message if the text is invalid
 */
export function tryParseQuantity(text: string): Quantity | string {
  if (text === '') return quantityFormatMessage;
  const cached = quantityCache.get(text);
  if (cached !== undefined) return cached;
  const parsed = parseUncached(text);
  if (typeof parsed !== 'string') cacheQuantity(text, parsed);
  return parsed;
}

/** Parsed quantities by their text. The scheduler and validation parse the same few quantities very often. */
const quantityCache = new Map<string, Quantity>();
const cacheLimit = 4096;
function cacheQuantity(text: string, quantity: Quantity): void {
  if (text.length > 32) return;
  if (quantityCache.size >= cacheLimit) quantityCache.clear();
  quantityCache.set(text, quantity);
}

function parseUncached(text: string): Quantity | string {
  // Without the lookahead, the suffix would be tried at each digit of an invalid text.
  const match = /^([+-]?)([0-9]*)(?:\.([0-9]*))?(?![0-9])([eEinumkKMGTP]*[-+]?[0-9]*)$/.exec(text);
  if (match === null) return quantityFormatMessage;
  const [, sign = '', whole = '', fraction = '', suffix = ''] = match;
  if (whole === '' && fraction === '') return quantityFormatMessage;
  const scale = scaleOf(suffix);
  if (scale === undefined) return invalidSuffixMessage;
  // Numbers with more digits exceed the maximum or the precision of quantities with any suffix.
  if (whole.length > 4096 || fraction.length > 4096) return invalidNumberMessage;
  const magnitude = toNano((whole + fraction).replace(/^0+/, ''), fraction.length, scale);
  return { nano: sign === '-' ? -magnitude : magnitude, format: scale.format };
}

interface QuantityScale {
  format: QuantityFormat;
  base2: number;
  base10: number;
}

function scaleOf(suffix: string): QuantityScale | undefined {
  const decimal = decimalSuffixes.indexOf(suffix);
  if (decimal >= 0) return { format: 'DecimalSI', base2: 0, base10: (decimal - 3) * 3 };
  const binary = binarySuffixes.indexOf(suffix);
  if (binary >= 0) return { format: 'BinarySI', base2: binary * 10, base10: 0 };
  const exponent = /^[eE]([-+]?[0-9]+)$/.exec(suffix)?.[1];
  return exponent === undefined ? undefined : { format: 'DecimalExponent', base2: 0, base10: Number(exponent) };
}

function toNano(digits: string, fractionDigits: number, scale: QuantityScale): bigint {
  if (digits === '') return 0n;
  const shift = scale.base10 - fractionDigits + 9;
  // Large powers take long. The maximum has 28 digits, and a binary suffix adds at most 19.
  if (digits.length + shift > 28) return maxNano;
  if (digits.length + shift < -19) return 1n;
  const numerator = (BigInt(digits) << BigInt(scale.base2)) * (shift > 0 ? 10n ** BigInt(shift) : 1n);
  const nano = shift >= 0 ? numerator : divideUp(numerator, 10n ** BigInt(-shift));
  return nano > maxNano ? maxNano : nano;
}

/** Divides and rounds away from zero. */
function divideUp(value: bigint, divisor: bigint): bigint {
  const quotient = value / divisor;
  if (value % divisor === 0n) return quotient;
  return value < 0n ? quotient - 1n : quotient + 1n;
}

const toNanoValue = (quantity: string | Quantity): bigint =>
  typeof quantity === 'string' ? parseQuantity(quantity).nano : quantity.nano;

export function compareQuantities(a: string | Quantity, b: string | Quantity): -1 | 0 | 1 {
  const left = toNanoValue(a);
  const right = toNanoValue(b);
  if (left < right) return -1;
  return left > right ? 1 : 0;
}

/** Adds two quantities. The sum has the format of `a`, unless `a` is zero. */
export function addQuantities(a: string | Quantity, b: string | Quantity): Quantity {
  const left = typeof a === 'string' ? parseQuantity(a) : a;
  const right = typeof b === 'string' ? parseQuantity(b) : b;
  return { nano: left.nano + right.nano, format: left.nano === 0n ? right.format : left.format };
}

export function subtractQuantities(a: string | Quantity, b: string | Quantity): Quantity {
  const right = typeof b === 'string' ? parseQuantity(b) : b;
  return addQuantities(a, { nano: -right.nano, format: right.format });
}

/** Returns the value in whole units, rounded up: 1073741824 for `1Gi`, and 2 for `1500m`. */
export function quantityValue(quantity: string | Quantity): number {
  return Number(divideUp(toNanoValue(quantity), nanoPerUnit));
}

/** Returns the value in thousandths, rounded up: 1500 for `1500m` or `1.5`. */
export function quantityMilliValue(quantity: string | Quantity): number {
  return Number(divideUp(toNanoValue(quantity), 1_000_000n));
}

export function quantityFromValue(value: number, format: QuantityFormat = 'DecimalSI'): Quantity {
  return { nano: BigInt(value) * nanoPerUnit, format };
}
export function quantityFromMilliValue(value: number, format: QuantityFormat = 'DecimalSI'): Quantity {
  return { nano: BigInt(value) * 1_000_000n, format };
}

/** Rounds up to thousandths. Resource requests and limits are stored with this precision. */
export function roundUpToMilli(quantity: Quantity): Quantity {
  return quantity.nano % 1_000_000n === 0n
    ? quantity
    : { ...quantity, nano: divideUp(quantity.nano, 1_000_000n) * 1_000_000n };
}

/**
 * Formats a quantity in its canonical form, without a fraction and with the largest suffix that is possible without
 * loss of precision. Binary quantities below 1024 or with a fraction get a decimal suffix.
 */
export function formatQuantity(quantity: Quantity): string {
  const { nano } = quantity;
  if (nano === 0n) return '0';
  if (quantity.format === 'BinarySI') {
    const text = formatBinary(nano);
    if (text !== undefined) return text;
  }
  let amount = nano;
  let step = 0;
  while (step < decimalSuffixes.length - 1 && amount % 1000n === 0n) {
    amount /= 1000n;
    step++;
  }
  if (quantity.format !== 'DecimalExponent') return `${amount}${decimalSuffixes[step]}`;
  const exponent = (step - 3) * 3;
  return exponent === 0 ? `${amount}` : `${amount}e${exponent}`;
}

function formatBinary(nano: bigint): string | undefined {
  if (nano % nanoPerUnit !== 0n) return undefined;
  let amount = nano / nanoPerUnit;
  if (amount > -1024n && amount < 1024n) return undefined;
  let step = 0;
  while (step < binarySuffixes.length - 1 && amount % 1024n === 0n) {
    amount /= 1024n;
    step++;
  }
  return `${amount}${binarySuffixes[step]}`;
}

/** Normalizes a quantity, such as `1000m` to `1`. Invalid text is returned unchanged. */
export function canonicalQuantity(text: string): string {
  const parsed = tryParseQuantity(text);
  return typeof parsed === 'string' ? text : formatQuantity(parsed);
}
