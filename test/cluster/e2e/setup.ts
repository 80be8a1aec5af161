import { writeFileSync } from 'node:fs';
import { daemonNames, pidOf } from './daemons.ts';
import { endIsolation } from './isolation.ts';
import { checkoutRoot, run } from '../../harness/run.ts';

/**
 * File with all connections of the kubelet and kube-proxy: `tcp local remote`, or `unix path` (`*` for a socketpair).
 */
export const connectionsFile = '/tmp/wherry-e2e-connections.json';
const intervalMs = 100;

/**
 * Runs before and after the whole suite. Records the connections of the node's daemons all the time, and stops the
 * cluster at the end, unless $WHERRY_KEEP is set.
 */
export default async function setup(): Promise<() => Promise<void>> {
  // The daemons of an interrupted run belong to a cluster that no longer exists.
  if (process.env['WHERRY_KEEP'] === undefined) await endIsolation();
  const seen = new Map<string, Set<string>>();
  let listing = Promise.resolve();
  const timer = setInterval(() => {
    listing = listing.then(() => listSockets(seen));
  }, intervalMs);
  return async () => {
    clearInterval(timer);
    await listing;
    if (process.env['WHERRY_KEEP'] !== undefined) return;
    await endIsolation();
    await run(`${checkoutRoot}scripts/down`, ['--delete-volumes']);
  };
}

/** Records the current TCP and Unix connections. */
async function listSockets(seen: Map<string, Set<string>>): Promise<void> {
  const watched = daemonNames.filter((name) => name === 'kubelet' || name === 'kube-proxy');
  const pids = new Map(watched.map((name) => [pidOf(name), name] as const));
  const { stdout } = await run('ss', ['-tunpxH', 'state', 'connected']);
  const rows = stdout.split('\n').map((line) => line.trim().split(/\s+/));
  // Only the server's end of a Unix socket has a name: `u_str ESTAB 0 0 /path inode * peer-inode`.
  const nameOf = new Map(rows.filter((row) => row[0]?.startsWith('u_')).map((row) => [row[5], row[4]] as const));
  let grew = false;
  for (const row of rows) {
    const name = pids.get(Number(/pid=(\d+)/.exec(row.at(-1) ?? '')?.[1]));
    if (name === undefined) continue;
    const entry = row[0]?.startsWith('u_') ? `unix ${nameOf.get(row[7])}` : `${row[0]} ${row[4]} ${row[5]}`;
    const entries = seen.get(name) ?? new Set();
    grew ||= !entries.has(entry);
    seen.set(name, entries.add(entry));
  }
  if (grew)
    writeFileSync(
      connectionsFile,
      JSON.stringify(Object.fromEntries([...seen].map(([name, set]) => [name, [...set]]))),
    );
}
