import type { ClockDifference, UnknownClock } from '../../host/clock.ts';
import { type Finding, finding } from '../../host/finding.ts';

const maxClockDifferenceMs = 2_000;
/** Clock difference above which certificates and leases are unreliable. */
const fatalClockDifferenceMs = 60_000;
const earliestValidTime = Date.UTC(2026, 0, 1);

export function checkClock(now: Date): Finding {
  return finding('clock', now.getTime() >= earliestValidTime, {
    found: now.toISOString(),
    fatal: true,
    problem: `the clock of this host is wrong (${now.toISOString()}): certificates created now would not be valid`,
    remedy: 'synchronize the clock with "timedatectl set-ntp true"',
  });
}

export function evaluateClocks(clocks: readonly (ClockDifference | UnknownClock)[]): Finding[] {
  return clocks.map((clock) => {
    const { source } = clock;
    if ('problem' in clock) {
      const problem = `the clock of ${source} is unknown: ${clock.problem}`;
      return finding(`clock of ${source}`, false, { problem, remedy: 'run "wherry status" for details' });
    }
    const { aheadMs, uncertaintyMs } = clock;
    const differenceMs = Math.max(0, Math.abs(aheadMs) - uncertaintyMs);
    const seconds = (differenceMs / 1000).toFixed(1);
    return finding(`clock of ${source}`, differenceMs <= maxClockDifferenceMs, {
      found: 'in sync with this host',
      fatal: differenceMs > fatalClockDifferenceMs,
      problem: `the clock of ${source} is ${seconds} s ${aheadMs > 0 ? 'ahead of' : 'behind'} the clock of this host`,
      remedy: 'run "timedatectl set-ntp true" on both hosts; for a container, on its outer host',
    });
  });
}
