import { humanDuration } from '@wherry/basics';

/**
 * Formats a duration in one unit, rounded down, such as `30s`, `5m`, `23h`, `364d` or `9y`. A negative duration is
 * `<invalid>`. Follows ShortHumanDuration of Kubernetes.
 */
export function shortDuration(ms: number): string {
  const seconds = Math.trunc(ms / 1000);
  if (seconds < -1) return '<invalid>';
  if (seconds < 0) return '0s';
  if (seconds < 60) return `${seconds}s`;
  const minutes = Math.trunc(seconds / 60);
  if (minutes < 60) return `${minutes}m`;
  const hours = Math.trunc(minutes / 60);
  if (hours < 24) return `${hours}h`;
  if (hours < 24 * 365) return `${Math.trunc(hours / 24)}d`;
  return `${Math.trunc(hours / 24 / 365)}y`;
}

/** Returns the time since a timestamp, such as `5d`, or `<unknown>` if there is no timestamp. */
export function ageOf(timestamp: string | undefined, now: Date): string {
  return timestamp ? humanDuration(now.getTime() - Date.parse(timestamp)) : '<unknown>';
}
