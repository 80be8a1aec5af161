import type { Logger } from '@wherry/daemon';

/** Returns a function that takes the header Accept of each scrape. Prometheus asks for protobuf to get native histograms. */
export function warnOnceAboutNativeHistograms(log: Pick<Logger, 'warn'>): (accept: string | undefined) => void {
  let hasWarned = false;
  return (accept) => {
    if (hasWarned || !accept?.startsWith('application/vnd.google.protobuf')) return;
    hasWarned = true;
    log.warn({ served: 'text with classic histograms' }, 'native histograms are not supported');
  };
}
