import { expect } from 'vitest';
import { findMissingRights, findRepeatingErrors, type JournalEntry } from '../lasting-errors.ts';
import { eventually } from '../wait.ts';
import type { Host } from './host.ts';

/** Twice the longest silence that shows the end of an error, and the time in which a cluster heals. */
const timeoutMs = 330_000;

/**
 * Ends a story with a look at the journals of the healed hosts, since their last boot. It fails if a daemon lacks a
 * right, or if an error keeps repeating.
 * @param span leaves out the entries of an older version, which ran until the last start of kube-proxy
 */
export async function expectQuietJournals(hosts: readonly Host[], span?: 'since the upgrade'): Promise<void> {
  for (const host of hosts) {
    const since = span === undefined ? '@0' : await lastStartOfProxy(host);
    const entries = await readJournal(host, since);
    expect(entries, `the journal of ${host.name}`).not.toEqual([]);
    expect(findMissingRights(entries), `missing rights on ${host.name}`).toEqual([]);
    const isQuiet = async (): Promise<void> => {
      const nowMs = Date.now();
      const repeating = findRepeatingErrors(await readJournal(host, since), nowMs);
      if (repeating.length > 0) throw new Error(repeating.map(({ unit, message }) => `${unit}: ${message}`).join('\n'));
    };
    await eventually(`no error repeats on ${host.name}`, isQuiet, timeoutMs);
  }
}

async function readJournal(host: Host, since: string): Promise<JournalEntry[]> {
  const format = ['--output=json', '--all', '--output-fields=MESSAGE,UNIT,_SYSTEMD_UNIT'];
  const text = await host.ok(['journalctl', '--unit=wherry-*', `--since=${since}`, ...format]);
  return text
    .split('\n')
    .filter(Boolean)
    .map((line) => {
      const fields = JSON.parse(line) as Record<string, string>;
      return {
        unit: fields['UNIT'] ?? fields['_SYSTEMD_UNIT']!,
        message: String(fields['MESSAGE']),
        atMs: Number(fields['__REALTIME_TIMESTAMP']) / 1_000,
      };
    });
}

async function lastStartOfProxy(host: Host): Promise<string> {
  const show = ['systemctl', 'show', '--property=ExecMainStartTimestamp', '--value', 'wherry-*kube-proxy.service'];
  return (await host.ok(show, { env: { TZ: 'UTC' } })).trim();
}
