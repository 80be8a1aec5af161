import { date } from './commands/date.ts';
import { basename, chmod, chown, cp, dirname, mkdir, mv, pwd, rm, touch } from './commands/files.ts';
import { hostname, id, uname, whoami } from './commands/identity.ts';
import { ls } from './commands/ls.ts';
import { echo, printf } from './commands/printf.ts';
import { busybox, env, kill, printenv, ps, sleep, timeout, which, xargs } from './commands/processes.ts';
import { sed } from './commands/sed.ts';
import { base64, cat, clear, dd, head, seq, tail, tee, yes } from './commands/streams.ts';
import { bracket, expr, test } from './commands/expressions.ts';
import { awk, cut, grep, rev, sort, tr, uniq, wc } from './commands/text.ts';
import { splitOnce } from './kernel/bytes.ts';
import { FatalError, NotSimulated } from './kernel/errors.ts';
import { access } from './kernel/file-system.ts';
import { baseName, isProgramFolder, parentOf, resolvePath } from './kernel/paths.ts';
import type { Spawned, SpawnOptions, System } from './kernel/system.ts';
import { type Command, type Kernel, type Session, Task } from './kernel/task.ts';
import { Terminal } from './kernel/terminal.ts';
import { sh } from './language/sh.ts';
import { defaultPath } from './language/shell.ts';
import { curl } from './network/curl.ts';
import { dig, nslookup } from './network/dns.ts';
import { httpd } from './network/httpd.ts';
import { nc, ping } from './network/reachability.ts';
import { wget } from './network/wget.ts';

const groups: Record<string, Command>[] = [
  { sh, ash: sh, dash: sh, bash: sh },
  { date, echo, expr, ls, printf, sed, test, '[': bracket, true: async () => 0, false: async () => 1 },
  { curl, dig, httpd, nc, nslookup, ping, wget },
  { basename, chmod, chown, cp, dirname, mkdir, mv, pwd, rm, touch },
  { hostname, id, uname, whoami },
  { busybox, env, kill, printenv, ps, sleep, timeout, which, xargs },
  { base64, cat, clear, dd, head, seq, tail, tee, yes },
  { awk, cut, grep, egrep: grep, rev, sort, tr, uniq, wc },
];
const commands = new Map(groups.flatMap((group) => Object.entries(group)));
export const commandNames: readonly string[] = [...commands.keys()];
const maxPathFolders = 64;

/**
 * The processes of one container. They reach nothing but the given System.
 *
 * @example
 * const machine = new Machine(system);
 * const shell = machine.spawn({ command: ['sh', '-c', 'date'], env, cwd: '/', stdout, stderr, step, onNotSimulated });
 * if (typeof shell !== 'string') console.log(await shell.exited);
 */
export class Machine {
  readonly #kernel: Kernel;

  constructor(system: System) {
    this.#kernel = { system, tasks: new Map(), lastPid: 1, find: (name, from) => find(system, name, from) };
  }

  /** Returns the reason, in the words of runc, if the command cannot start. */
  spawn(options: SpawnOptions): Spawned | string {
    const name = options.command[0] ?? '';
    const start = { command: options.command, env: new Map(options.env), cwd: resolvePath('/', options.cwd) };
    const found = this.#kernel.find(name, start);
    if (found === 'denied') return 'permission denied';
    if (found === 'missing')
      return name.includes('/') ? `stat ${name}: no such file or directory` : 'executable file not found in $PATH';
    const { promise: exited, resolve, reject } = Promise.withResolvers<number>();
    const killTree = () => this.#tasksOf(session).forEach((task) => task.end());
    const session: Session = {
      step: () => options.step(),
      onNotSimulated: (what, kind) => options.onNotSimulated(what, kind),
      onBug(error) {
        reject(error);
        killTree();
      },
    };
    try {
      if (options.isInit) this.#kernel.tasks.get(1)?.end();
      const task: Task = Object.assign(new Task(this.#kernel, session, options.isInit ? 1 : undefined), start);
      this.#connect(task, options);
      task.start(found.run);
      void task.exited.then(resolve);
      return { exited, killTree, kill: (signal) => (signal === 'KILL' ? task.end() : task.kill(signal)) };
    } catch (error) {
      if (error instanceof FatalError) return 'resource temporarily unavailable';
      throw error;
    }
  }

  killAll(): void {
    for (const task of this.#kernel.tasks.values()) task.end();
  }

  #connect(task: Task, options: SpawnOptions): void {
    const { stdin, stdout, stderr, tty } = options;
    const terminal = tty ? new Terminal(options, task) : undefined;
    task.setFile(0, terminal ?? { read: async (signal) => stdin?.read(signal) });
    task.setFile(1, terminal ?? { write: (bytes, signal) => stdout.write(bytes, signal) });
    task.setFile(2, terminal ?? { write: (bytes, signal) => stderr.write(bytes, signal) });
    const interrupt = () => {
      const tasks = this.#tasksOf(task.session);
      const foreground = Math.max(...tasks.map(({ group }) => group));
      for (const member of tasks) if (member.group === foreground) member.kill('INT');
    };
    terminal?.listen(stdin, task, interrupt).catch(() => task.kill('HUP'));
  }

  #tasksOf(session: Session): Task[] {
    return [...this.#kernel.tasks.values()].filter((task) => task.session === session);
  }
}

function find(system: System, name: string, { env, cwd }: Pick<Task, 'env' | 'cwd'>): ReturnType<Kernel['find']> {
  const base = baseName(name);
  const isPath = name.includes('/');
  const path = isPath ? name : `/bin/${name}`;
  const program = system.programs.get(base);
  if (program) return { path, run: program };
  const folders = (env.get('PATH') ?? defaultPath).split(':', maxPathFolders);
  for (const file of isPath ? [name] : folders.map((folder) => `${folder || '.'}/${name}`)) {
    const entry = system.files.stat(resolvePath(cwd, file));
    const data = entry && system.files.allows(entry, access.execute) ? entry.data : undefined;
    if (data !== undefined) return { path: file, run: (task) => runFile(task, file, data) };
    if (entry && isPath) return 'denied';
  }
  const command = commands.get(base);
  const isMisplaced = command && !isProgramFolder(parentOf(resolvePath(cwd, path)));
  if (name === '' || isMisplaced || !system.hasCommand(base)) return 'missing';
  return { path, run: command ?? (() => Promise.reject(new NotSimulated(`the command ${base}`))) };
}

function runFile(task: Task, path: string, data: string): Promise<never> {
  if (data.startsWith('\x7fELF')) throw new NotSimulated(`the program ${path}`);
  const [interpreter, argument] = splitOnce(/^#! *([^\n]+)/.exec(data.slice(0, 256))?.[1] ?? 'sh', ' ');
  return task.exec([interpreter, ...(argument?.trim() ? [argument.trim()] : []), path, ...task.args]);
}
