import { createHash } from 'node:crypto';
import { writeSync } from 'node:fs';
import { createServer } from 'node:net';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { freeMemoryWhenIdle } from '@wherry/daemon/free-memory';
import { livenessTimeoutMs } from './daemons/supervisor/liveness-monitor.ts';
import { Supervisor } from './daemons/supervisor/supervisor.ts';
import { unlessFailing } from './host/expected-errors.ts';
import { type ClusterPaths, clusterPaths } from './host/paths.ts';
import { keepHostMaintained } from './life-cycle/maintenance/maintenance-loop.ts';
import { keepNotifying } from './life-cycle/notifications/check-loop.ts';

const { values: flags } = parseArgs({
  options: {
    home: { type: 'string' },
    'liveness-timeout-ms': { type: 'string', default: String(livenessTimeoutMs) },
    'exit-when-empty': { type: 'boolean', default: false },
    'network-of': { type: 'string' },
  },
});

freeMemoryWhenIdle();
if (flags['network-of'] !== undefined) {
  const { keepNetwork } = await import('./life-cycle/named-clusters/network-keeper.ts');
  await keepNetwork(flags['network-of'], writeLogLine);
} else await supervise(clusterPaths(flags.home));
process.exit();

/** Runs for the life of a host. It is a program of its own, because the command line needs much more memory. */
async function supervise(paths: ClusterPaths): Promise<void> {
  using lock = await lockSupervisor(paths);
  if (lock === undefined) {
    process.stderr.write(`error: a supervisor is already running for the daemons in ${paths.home}\n`);
    process.exit(1);
  }
  const stop = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => stop.abort());
  const supervisor = new Supervisor(paths, {
    exitWhenEmpty: flags['exit-when-empty'],
    livenessTimeoutMs: Number(flags['liveness-timeout-ms']),
    signal: stop.signal,
    log: writeLogLine,
  });
  process.on('SIGHUP', () => supervisor.wake());
  const running = supervisor.run().finally(() => stop.abort());
  await Promise.all([
    running,
    keepHostMaintained(paths, writeLogLine, stop.signal),
    keepNotifying(paths, writeLogLine, stop.signal),
  ]);
}

/** Writes a line to the supervisor's log. A full disk must not end the supervisor. */
function writeLogLine(line: string): void {
  unlessFailing(['ENOSPC', 'EPIPE', 'EDQUOT', 'EAGAIN'], () => writeSync(1, `${new Date().toISOString()} ${line}\n`));
}

/**
 * Ensures that a cluster has only one supervisor. The lock is an abstract Unix socket, which the kernel releases when
 * the process ends.
 * @returns undefined if another supervisor is running
 */
async function lockSupervisor(paths: ClusterPaths): Promise<Disposable | undefined> {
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
