import { ProgramError, runProgram } from '@wherry/basics';
import type { ClockDifference, UnknownClock } from '../../host/clock.ts';
import { type Finding, finding } from '../../host/finding.ts';
import { isOnPath } from '../../host/packages.ts';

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

/**
 * Warns if the host still waits for its time server. The date does not show this: without a real-time clock, systemd
 * starts with a plausible one.
 */
export async function checkTimeSync(show = showTimeSettings): Promise<Finding[]> {
  const settings = (await show()).split('\n');
  if (!settings.includes('NTP=yes') || !settings.includes('NTPSynchronized=no')) return [];
  return [
    finding('time server', false, {
      problem: 'the clock is not synchronized with a time server yet, so it may be wrong and jump later',
      remedy: 'wait until "timedatectl" shows a synchronized clock, or configure a time server that this host reaches',
    }),
  ];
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

async function showTimeSettings(): Promise<string> {
  if (!isOnPath('timedatectl')) return '';
  try {
    return await runProgram('timedatectl', ['show'], { timeoutMs: 3_000 });
  } catch (error) {
    // The program needs a running systemd and D-Bus, which Wherry does not require.
    if (error instanceof ProgramError) return '';
    throw error;
  }
}
