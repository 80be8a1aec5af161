import { createHash } from 'node:crypto';
import { writeSync } from 'node:fs';
import { createServer } from 'node:net';
import { resolve } from 'node:path';
import process from 'node:process';
import { bool, CliError, type CommandSpec, defineCommand, duration, string } from '@wherry/command-line';
import { livenessTimeoutMs } from '../../daemons/supervisor/liveness-monitor.ts';
import { Supervisor } from '../../daemons/supervisor/supervisor.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { keepHostMaintained } from '../../life-cycle/maintenance/maintenance-loop.ts';
import { runWatchdog } from '../../life-cycle/maintenance/watchdog.ts';

export const superviseCommand: CommandSpec = defineCommand({
  name: 'supervise',
  summary: 'Run the daemons of this host and restart them when they fail, on hosts without systemd',
  usage: '[flags]',
  description: `Run the daemons that "wherry init" or "wherry join" set up on this host, and restart them when they fail.

On hosts without systemd, "wherry init" and "wherry join" start the supervisor in the background. Have the host's own
init system start it after a reboot. It exits after "wherry reset".

A daemon that has ended is restarted after 1 s. This delay doubles with every further failure, up to 60 s, and is reset
once the daemon has run for two minutes. A daemon that hangs is killed and restarted too. SIGTERM stops the supervisor and all daemons, in reverse start order. If the
supervisor is killed, the daemons keep running, and the next supervisor takes them over. The supervisor also runs
"wherry maintain".`,
  flags: {
    home: string('Directory of the cluster, if "init" or "join" was run with --home'),
    'liveness-timeout': duration(
      'Time without an answer on /livez after which a daemon is killed and restarted; the time starts when the daemon has opened its port',
      livenessTimeoutMs,
    ),
    'only-hanging': bool('Restart only the hanging daemons of "wherry up"', false, { hidden: true }),
    'network-of': string('Only restore the rules of this machine for a named cluster', '', { hidden: true }),
    'exit-when-empty': bool('Exit if there are no daemons to run at the start', false, { hidden: true }),
  },
  run: async ({ flags }) => {
    if (flags['network-of'] !== '')
      return (await import('../../life-cycle/named-clusters/network-keeper.ts')).keepNetwork(
        flags['network-of'],
        writeLogLine,
      );
    const paths = clusterPaths(flags.home || undefined);
    const stop = new AbortController();
    const withMaintenance = async (running: Promise<void>): Promise<void> => {
      await Promise.all([running.finally(() => stop.abort()), keepHostMaintained(paths, writeLogLine, stop.signal)]);
    };
    if (flags['only-hanging']) return withMaintenance(runWatchdog(paths, flags['liveness-timeout'], writeLogLine));
    using lock = await lockSupervisor(paths);
    if (lock === undefined) throw new CliError(`a supervisor is already running for the daemons in ${paths.home}`);
    // The default signal handlers would end the process after one second, but stopping the daemons can take longer.
    for (const signal of ['SIGINT', 'SIGTERM'] as const) {
      process.removeAllListeners(signal);
      process.on(signal, () => stop.abort());
    }
    const supervisor = new Supervisor(paths, {
      exitWhenEmpty: flags['exit-when-empty'],
      livenessTimeoutMs: flags['liveness-timeout'],
      signal: stop.signal,
      log: writeLogLine,
    });
    process.on('SIGHUP', () => supervisor.wake());
    await withMaintenance(supervisor.run());
  },
});

/** Writes a line to the supervisor's log. A full disk must not end the supervisor. */
function writeLogLine(line: string): void {
  try {
    writeSync(1, `${new Date().toISOString()} ${line}\n`);
  } catch (error) {
    if (!['ENOSPC', 'EPIPE', 'EDQUOT', 'EAGAIN'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}

/**
 * Ensures that a cluster has only one supervisor. The lock is an abstract Unix socket, which the kernel releases when
 * the process ends.
 * @returns undefined if another supervisor is running
 */
export async function lockSupervisor(paths: ClusterPaths): Promise<Disposable | undefined> {
  const name = createHash('sha256').update(resolve(paths.state)).digest('hex').slice(0, 32);
  const server = createServer((socket) => socket.destroy());
  const listening = await new Promise<boolean>((done, fail) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') done(false);
      else fail(error);
    });
    server.listen(`\0wherry-supervisor-${name}`, () => done(true));
  });
  return listening ? { [Symbol.dispose]: () => void server.close() } : undefined;
}
