import process from 'node:process';
import { replacementForWherry } from '@wherry/bundle/typed-command';
import { explainBug, explainOwnError } from '@wherry/command-line/explain-error';
import { runProgram } from '@wherry/command-line/program';
import { wherryCommands } from './command-list.ts';

// After `su` or `sudo env "PATH=$PATH"`, root has the PATH of a user, which lacks iptables. The daemons inherit it.
const path = process.env['PATH'] ?? '/usr/bin:/bin';
if (process.getuid?.() === 0 && !path.split(':').includes('/usr/sbin')) process.env['PATH'] = `${path}:/usr/sbin:/sbin`;

const stop = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    process.exitCode = signal === 'SIGINT' ? 130 : 143;
    stop.abort();
    // The process exits immediately after a second signal, or if the command does not stop in time.
    process.once(signal, () => process.exit());
    setTimeout(() => process.exit(), 1000).unref();
  });
}
let outlivesReader = false;
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error;
    if (!outlivesReader) process.exit(141);
  });
}
process.on('uncaughtException', (error) => {
  process.stderr.write('syscall' in Object(error) ? explainOwnError(error) : explainBug(error));
  process.exit(1);
});

const argv = process.argv.slice(2);
const asksForVersion = argv.length === 1 && argv[0] === '--version';
const typedName = replacementForWherry();

const code = await runProgram(asksForVersion ? ['version', '--client'] : argv, wherryCommands, {
  stdin: process.stdin,
  stdout: process.stdout,
  stderr: process.stderr,
  env: process.env,
  cwd: process.cwd(),
  signal: stop.signal,
  executablePath: async () => (await import('@wherry/bundle/program-path')).launcherPath(),
  lookUpHost: async (name: string) => (await import('node:dns/promises')).lookup(name, { all: true }),
  outliveReader: () => {
    outlivesReader = true;
  },
  ...(typedName === undefined ? {} : { typedName }),
  now: () => new Date(),
});
process.exitCode ??= code;
// Without an explicit exit, an open connection to an unresponsive server would keep the process alive.
await Promise.all([process.stdout, process.stderr].map((stream) => new Promise((done) => stream.write('', done))));
process.exit();
