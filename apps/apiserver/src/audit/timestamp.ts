/**
 * Maximum difference between the system clock and the time that is calculated from performance.now(). A greater
 * difference means that the system clock was set.
 */
const maxDriftMs = 50;

/** The system time at which performance.now() was 0, in milliseconds since 1970. */
let origin = performance.timeOrigin;

/**
 * Formats a value of performance.now() as a metav1.MicroTime. The results are in ascending order unless the system
 * clock is set back.
 */
export function formatMicroTime(at: number): string {
  const current = Date.now() - performance.now();
  if (Math.abs(current - origin) > maxDriftMs) origin = current;
  const ms = origin + at;
  const microseconds = String(Math.floor((ms % 1) * 1_000)).padStart(3, '0');
  return `${new Date(ms).toISOString().slice(0, -1)}${microseconds}Z`;
}
