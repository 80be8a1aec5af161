import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { ProgramError, runProgram } from '@wherry/basics';
import { HttpError } from './http-error.ts';
import type { LogFilters } from './node-log-query.ts';

const timeoutMs = 30_000;

/** Returns the names of the units that have written to the journal; none on a host without systemd. */
export async function listJournalUnits(): Promise<string[]> {
  try {
    return (await runProgram('journalctl', ['--field=_SYSTEMD_UNIT'], { timeoutMs })).split('\n');
  } catch (error) {
    if (error instanceof ProgramError && error.reason === 'missing') return [];
    throw error;
  }
}

/** `kubelet` also finds wherry-kubelet.service, and wherry-HASH-kubelet.service of a cluster with --home. */
export function unitsOfService(service: string, units: readonly string[]): string[] {
  const wanted = `${service}.service`;
  return units.filter((unit) => unit === wanted || unit.replace(/^wherry-([0-9a-f]+-)?/, '') === wanted);
}

/** Writes entries of the journal to a response, and leaves it open. */
export async function writeJournal(
  units: readonly string[],
  filters: LogFilters,
  response: ServerResponse,
): Promise<void> {
  // The event `close` has passed if the client has left already.
  if (response.destroyed) return;
  const child = spawn('journalctl', journalArguments(units, filters), { stdio: ['ignore', 'pipe', 'pipe'] });
  // The output is closed too, because the client may have stopped reading.
  const stop = (): void => {
    child.kill('SIGKILL');
    child.stdout.destroy();
  };
  let isLate = false;
  using _deadline = setTimeout(() => {
    isLate = true;
    stop();
  }, timeoutMs);
  response.once('close', stop);
  child.stdout.pipe(response, { end: false });
  const [errors] = await Promise.all([text(child.stderr), once(child, 'close')]);
  if (isLate)
    throw new HttpError(504, `the journal was not read within ${timeoutMs / 1000}s; use tailLines or sinceTime`);
  if (child.signalCode !== null && !response.destroyed) throw new Error(`journalctl was ended by ${child.signalCode}`);
  // If a pattern matches nothing, journalctl fails without a message.
  if (child.exitCode !== 0 && errors !== '') throw new HttpError(406, `journalctl: ${errors.trim()}`);
}

function journalArguments(
  units: readonly string[],
  { sinceTime, untilTime, tailLines, boot, pattern }: LogFilters,
): string[] {
  const args = ['--utc', '--no-pager', '--output=short-precise', ...units.map((unit) => `--unit=${unit}`)];
  const epochSeconds = (time: string): number => Math.max(Math.floor(Date.parse(time) / 1000), 0);
  if (sinceTime !== undefined) args.push(`--since=@${epochSeconds(sinceTime)}`);
  if (untilTime !== undefined) args.push(`--until=@${epochSeconds(untilTime)}`);
  if (tailLines !== undefined) args.push(`--lines=${tailLines}`);
  if (boot !== undefined) args.push(`--boot=${boot}`);
  if (pattern !== undefined) args.push(`--grep=${pattern}`);
  return args;
}
