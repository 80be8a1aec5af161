import { createHash } from 'node:crypto';
import { readFile, stat, statfs } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

/** These update the ctime at a rename, and at the first write to a mapped page after a flush. tmpfs does not. */
const reliableFileSystems = { ext4: 0xef53, xfs: 0x58465342, btrfs: 0x9123683e };
const maxClockStepMs = 20;
/** The clock of file systems is up to one tick of the kernel behind. */
const maxTickMs = 10;

/**
 * Returns a text that stands for this moment: all later changes in the folder have a ctime after `timeOfMark()`.
 * The text is empty if the file system cannot guarantee that.
 */
export async function createMark(path: string): Promise<string> {
  if (!Object.values(reliableFileSystems).includes((await statfs(path)).type)) return '';
  const mark = [await identityOf(path), clockOffsetMs(), Date.now() + 1].join('_');
  await sleep(maxClockStepMs + 2 * maxTickMs);
  return mark;
}

/** Returns the time of a mark. After a reboot or a step of the clock, or for another folder, every ctime is later. */
export async function timeOfMark(path: string, mark: string): Promise<number> {
  const [identity, offsetMs, timeMs] = mark.split('_');
  const isSameClock = Math.abs(Number(offsetMs) - clockOffsetMs()) <= maxClockStepMs;
  const isValid = isSameClock && Number(timeMs) <= Date.now() && identity === (await identityOf(path));
  return isValid ? Number(timeMs) : -Infinity;
}

async function identityOf(path: string): Promise<string> {
  const boot = await readFile('/proc/sys/kernel/random/boot_id', 'utf8');
  const { dev, ino } = await stat(path, { bigint: true });
  return createHash('sha256').update(`${boot} ${dev} ${ino}`).digest('hex').slice(0, 16);
}

function clockOffsetMs(): number {
  return Date.now() - Number(process.hrtime.bigint() / 1_000_000n);
}
