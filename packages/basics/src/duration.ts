const nanosPerUnit: Readonly<Record<string, bigint>> = {
  ns: 1n,
  us: 1_000n,
  µs: 1_000n,
  μs: 1_000n,
  ms: 1_000_000n,
  s: 1_000_000_000n,
  m: 60_000_000_000n,
  h: 3_600_000_000_000n,
  d: 86_400_000_000_000n,
};

/** More digits exceed every duration, or are below a nanosecond. Calculations with them would take long. */
const maxDigits = 30;

export interface DurationSyntax {
  /** Accepts the unit `d`, which Go does not have. */
  readonly days?: boolean;
}

/** Parses a duration in Go's notation, such as `300ms`, `-1.5h` or `2h45m`. Returns nanoseconds. */
export function parseDurationNanos(text: string, { days = false }: DurationSyntax = {}): bigint | undefined {
  const unsigned = text.replace(/^[+-]/, '');
  if (unsigned === '0') return 0n;
  let nanos = 0n;
  let end = 0;
  for (const [part, digits = '', decimals = '', name = ''] of unsigned.matchAll(
    /(\d*)(?:\.(\d*))?([nuµμm]?s|[mhd])/gy,
  )) {
    const whole = digits.replace(/^0+/, '');
    const fraction = decimals.slice(0, maxDigits);
    if (digits + decimals === '' || whole.length > maxDigits || (name === 'd' && !days)) return undefined;
    const unit = nanosPerUnit[name]!;
    nanos += BigInt(whole) * unit + (BigInt(fraction) * unit) / 10n ** BigInt(fraction.length);
    end += part.length;
  }
  if (end === 0 || end < unsigned.length) return undefined;
  return text.startsWith('-') ? -nanos : nanos;
}

/** Parses a duration in Go's notation. Returns milliseconds. */
export function parseDuration(text: string, syntax?: DurationSyntax): number | undefined {
  const nanos = parseDurationNanos(text, syntax);
  return nanos === undefined ? undefined : Number(nanos / 1_000_000n) + Number(nanos % 1_000_000n) / 1e6;
}

/** @throws {RangeError} if the text is not a duration */
export function mustParseDuration(text: string): number {
  const ms = parseDuration(text);
  if (ms === undefined) throw new RangeError(`expected a duration such as 1m30s, not ${JSON.stringify(text)}`);
  return ms;
}

/** Formats a duration as Go does, rounded to milliseconds: `500ms`, `1m0.5s`, `2h0m0s`. */
export function formatDuration(durationMs: number): string {
  const ms = Math.round(durationMs);
  if (ms < 0) return `-${formatDuration(-ms)}`;
  if (ms > 0 && ms < 1000) return `${ms}ms`;
  const hours = Math.floor(ms / 3_600_000);
  const minutes = Math.floor(ms / 60_000) % 60;
  const seconds = (ms % 60_000) / 1000;
  if (hours > 0) return `${hours}h${minutes}m${seconds}s`;
  return minutes > 0 ? `${minutes}m${seconds}s` : `${seconds}s`;
}

/**
 * Formats a duration like the ages in kubectl, with at most two units: `90s`, `5m10s`, `20m`, `4h5m`, `3d4h`, `9y`.
 * Clocks differ, so a negative duration of less than two seconds is shown as `0s`.
 */
export function humanDuration(milliseconds: number): string {
  const seconds = Math.trunc(milliseconds / 1000);
  if (seconds < -1) return '<invalid>';
  if (seconds < 0) return '0s';
  if (seconds < 120) return `${seconds}s`;
  const minutes = Math.trunc(seconds / 60);
  if (minutes < 10) return formatTwoUnits(minutes, 'm', seconds % 60, 's');
  if (minutes < 180) return `${minutes}m`;
  const hours = Math.trunc(minutes / 60);
  if (hours < 8) return formatTwoUnits(hours, 'h', minutes % 60, 'm');
  if (hours < 48) return `${hours}h`;
  const days = Math.trunc(hours / 24);
  if (days < 8) return formatTwoUnits(days, 'd', hours % 24, 'h');
  if (days < 365 * 2) return `${days}d`;
  const years = Math.trunc(days / 365);
  return years < 8 ? formatTwoUnits(years, 'y', days % 365, 'd') : `${years}y`;
}

function formatTwoUnits(big: number, bigUnit: string, small: number, smallUnit: string): string {
  return small === 0 ? `${big}${bigUnit}` : `${big}${bigUnit}${small}${smallUnit}`;
}
