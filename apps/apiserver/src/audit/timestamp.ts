/**
 * Maximum difference between the system clock and the time that is calculated from performance.now(). A greater
 * difference means that the system clock was set.
 */
const maxDriftMs = 50;
/** The strings 000 to 999. A look-up is faster than formatting the number for each event. */
const digits = Array.from({ length: 1_000 }, (_, number) => String(number).padStart(3, '0'));

/** The system time at which performance.now() was 0, in milliseconds since 1970. */
let origin = performance.timeOrigin;
/** The start of the last formatted second, in milliseconds since 1970. `prefix` is the text for this second. */
let secondMs = Number.NaN;
let prefix = '';

/**
 * Formats a value of performance.now() as a metav1.MicroTime. The results are in ascending order unless the system
 * clock is set back.
 */
export function formatMicroTime(at: number): string {
  let ms = origin + at;
  if (!(ms >= secondMs && ms < secondMs + 1_000)) {
    const current = Date.now() - performance.now();
    if (Math.abs(current - origin) > maxDriftMs) origin = current;
    ms = origin + at;
    secondMs = Math.floor(ms / 1_000) * 1_000;
    prefix = new Date(secondMs).toISOString().slice(0, 20);
  }
  const rest = ms - secondMs;
  const whole = Math.floor(rest);
  return `${prefix}${digits[whole]}${digits[Math.floor((rest - whole) * 1_000)]}Z`;
}
