import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { join } from 'node:path';
import { installationFolder, isBundle, programPath } from '@wherry/bundle/program-path';
import { bool, CliError, SilentExit, int, UsageError, type CommandSpec, type Io } from '@wherry/command-line';
import { defineClusterCommand } from '../needs/define.ts';
import { openBrowser } from './start-dashboard.ts';

const openCommand = defineClusterCommand({
  name: 'open',
  summary: 'Open a lesson in the playground, which this command serves on 127.0.0.1',
  usage: '[FILE | LINK] [flags]',
  description: `Serve the playground, and open a lesson in it. Without an argument, open the list of Wherry's own lessons.

The cluster and the shell run in the browser, so the commands of a lesson cannot reach your computer.
The browser keeps your progress for each port.`,
  examples: `# Take the course
wherry lesson open

# Try a lesson that you are writing
wherry lesson open my-lesson.md`,
  flags: {
    port: int('The port on 127.0.0.1. Set to 0 to pick a random port.', 8266),
    'no-browser': bool('Print the address, and do not open it in a browser'),
  },
  needs: [],
  run: async ({ args, flags, io, out }) => {
    if (args.length > 1) throw new UsageError(`accepts at most 1 argument, received ${args.length}`);
    if (flags.port < 0 || flags.port > 65_535) throw new CliError(`--port must be from 0 to 65535, not ${flags.port}`);
    await runProgram({ open: args[0], port: flags.port }, io, (address) => {
      out(`The playground is at ${address}\nPress Ctrl+C to stop it.\n`);
      if (!flags['no-browser']) openBrowser(address, io.env);
    });
  },
});

const verifyCommand = defineClusterCommand({
  name: 'verify',
  summary: 'Verify that each check of a lesson fails before its solution, and passes after it',
  usage: '(FILE | LINK)...',
  description: `Run the solutions of lessons, each on a new simulated cluster and in the simulated shell of the playground.

The commands of a lesson reach no file and no address of your computer. The exit code is 1 if a lesson has a problem.`,
  examples: `# Verify all lessons of a folder
wherry lesson verify lessons/*.md`,
  flags: {},
  needs: [],
  run: async ({ args, io, out }) => {
    if (args.length === 0) throw new UsageError('requires at least 1 argument, received 0');
    await runProgram({ verify: args }, io, (line) => out(`${line}\n`));
  },
});

export const lessonCommand: CommandSpec = {
  name: 'lesson',
  summary: 'Open or verify a lesson in Markdown, on a simulated cluster with a simulated shell',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [openCommand, verifyCommand],
};

/** Runs apps/playground/lesson until it ends, or until an interrupt. */
async function runProgram(request: object, io: Io, onLine: (line: string) => void): Promise<void> {
  requireProgram();
  const child = spawn(process.execPath, [programPath('lesson'), JSON.stringify(request)], { cwd: io.cwd });
  io.signal.addEventListener('abort', () => child.stdin.destroy(), { once: true });
  child.stderr.pipe(io.stderr, { end: false });
  createInterface({ input: child.stdout }).on('line', onLine);
  const [code] = await once(child, 'close');
  if (code !== 0 && !io.signal.aborted) throw new SilentExit(1);
}

/** Hosts do without the playground, and a clone needs its development dependencies to build it. */
function requireProgram(): void {
  if (!existsSync(programPath('lesson')))
    throw new CliError(
      'this installation is for hosts, and has no playground. Use the npm package or a clone of Wherry',
    );
  if (!isBundle && !existsSync(join(installationFolder(), 'node_modules/comlink')))
    throw new CliError('the playground needs more packages. Run "scripts/install" in the clone, and try again');
}
