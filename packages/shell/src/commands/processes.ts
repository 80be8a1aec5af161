import { splitOnce } from '../kernel/bytes.ts';
import { CommandError, NotSimulated } from '../kernel/errors.ts';
import { checkSize } from '../kernel/limits.ts';
import { lines, open } from '../kernel/open-files.ts';
import { sizeOf, type Task } from '../kernel/task.ts';
import { Options, parseDurationMs, parseSignal } from './arguments.ts';
import { accountName } from './databases.ts';

export async function sleep(task: Task): Promise<void> {
  for (const ms of new Options(task).expect(1).map(parseDurationMs)) await task.sleep(ms);
}

export async function env(task: Task): Promise<void> {
  const options = new Options(task, '+ i u=');
  const rest = options.operands.toReversed();
  task.env = new Map(options.has('i') ? [] : task.env);
  for (const name of options.all('u')) task.env.delete(name);
  while (rest.at(-1)?.includes('=')) task.env.set(...(splitOnce(rest.pop()!, '=') as [string, string]));
  if (rest.length > 0) return task.exec(rest.reverse());
  for (const [name, value] of task.env) await task.print(`${name}=${value}\n`);
}

export async function printenv(task: Task): Promise<void> {
  if (task.args.length === 0) return env(task);
  for (const name of new Options(task).operands) {
    if (task.env.has(name)) await task.print(`${task.env.get(name)}\n`);
    else task.status = 1;
  }
}

export function busybox(task: Task): Promise<void> {
  return task.exec(new Options(task, '+').expect(1));
}

export async function which(task: Task): Promise<void> {
  for (const name of new Options(task).expect(1)) {
    await task.work();
    const found = task.kernel.find(name, task);
    if (typeof found === 'string') task.status = 1;
    else await task.print(`${found.path}\n`);
  }
}

export async function ps(task: Task): Promise<void> {
  // Busybox accepts these options and operands such as `aux`, and always lists all processes.
  new Options(task, 'a A e f w').expect(0, 1);
  const user = accountName(task, 'passwd', task.files.user.uid) ?? String(task.files.user.uid);
  await task.print('PID   USER     COMMAND\n');
  for (const { pid, command } of Array.from(task.kernel.tasks.values()))
    await task.print(`${String(pid).padStart(5)} ${user.padEnd(8)} ${command.join(' ').replaceAll('\n', ' ')}\n`);
}

export async function kill(task: Task, args = task.args): Promise<number> {
  const [first = '', ...rest] = args[0] === '-s' ? [`-${args[1]}`, ...args.slice(2)] : args;
  if (first === '-l') throw new NotSimulated('the option -l of kill');
  const [signal, pids] = first.startsWith('-') ? [parseSignal(first.slice(1)), rest] : ['TERM' as const, args];
  if (pids.length === 0) throw new CommandError('you need to specify whom to kill');
  let failures = 0;
  for (const pid of pids) {
    if (/^[-%0]/.test(pid)) throw new NotSimulated(`the target ${pid} of kill`);
    const target = task.kernel.tasks.get(Number(pid));
    const problem = /^\d+$/.test(pid) ? `can't kill pid ${pid}: No such process` : `invalid number '${pid}'`;
    if (!target) failures += await task.report(new CommandError(problem), task.name);
    else if (signal !== 'EXIT') target.kill(signal);
  }
  return failures;
}

/** As in busybox, the command keeps the process, and a child watches the time. */
export function timeout(task: Task): Promise<void> {
  const options = new Options(task, '+ s=');
  const [duration = '', ...command] = options.expect(2);
  const ms = parseDurationMs(duration);
  const signal = parseSignal(options.get('s') ?? 'TERM');
  const watcher = task.fork(async () => {
    await watcher.sleep(ms || Infinity);
    if (signal !== 'EXIT') task.kill(signal);
  });
  task.onEnd(() => watcher.end());
  return task.exec(command);
}

export async function xargs(task: Task): Promise<void> {
  const options = new Options(task, '+ n= I= r');
  const command = options.operands.length > 0 ? options.operands : ['echo'];
  const marker = options.get('I');
  const maxCount = options.count('n', Infinity);
  let batch = [] as string[];
  let batchBytes = 0;
  let mustRun = !options.has('r') && !marker;
  const flush = async () => {
    if (marker) checkSize(sizeOf(command) + command.join().split(marker).length * batchBytes);
    const line = marker ? command.map((arg) => arg.split(marker).join(batch[0])) : [...command, ...batch];
    [batch, batchBytes, mustRun] = [[], 0, false];
    if (task.kernel.find(line[0]!, task) === 'missing')
      throw new CommandError(`${line[0]}: No such file or directory`, 127);
    const child = task.fork((child) => child.exec(line));
    child.setFile(0, open(task, '/dev/null'));
    const code = await child.exited;
    if (code === 255) throw new CommandError(`${line[0]}: exited with status 255; aborting`, 124);
    if (code !== 0) task.status = 123;
  };
  for await (const line of lines(task, task.file(0))) {
    for (const [word] of line.matchAll(marker ? /[^ \t].*/gs : /(?:"[^"]*"|'[^']*'|\\.|[^ \t\r'"])+|['"]/g)) {
      if (!marker && /^['"]$/.test(word))
        throw new CommandError(`unmatched ${word === '"' ? 'double' : 'single'} quote`);
      batch.push(marker ? word : word.replace(/"([^"]*)"|'([^']*)'|\\(.)/g, '$1$2$3'));
      batchBytes += word.length + 1;
      if (marker || batch.length >= maxCount || batchBytes > 30 * 1024) await flush();
    }
  }
  if (batch.length > 0 || mustRun) await flush();
}
