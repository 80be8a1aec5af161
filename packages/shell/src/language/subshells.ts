import { open, openPipe } from '../kernel/open-files.ts';
import { pipeBytes } from '../kernel/streams.ts';
import { backgroundGroup, type OpenFile, type Task } from '../kernel/task.ts';
import type { CommandNode, Shell } from './shell.ts';
import { runToExit } from './traps.ts';

const maxRememberedJobs = 256;
const signalMessages = new Map(Object.entries({ TERM: 'Terminated', KILL: 'Killed', HUP: 'Hangup', QUIT: 'Quit' }));

/** Runs a node in a child process with a copy of the shell. */
export function startSubshell(shell: Shell, node: CommandNode): Task {
  return shell.fork((subshell) => runToExit(subshell, () => subshell.interpreter.run(subshell, node, true)));
}

/** Waits for a foreground process, and reports its end by a signal as ash does. */
export async function waitFor(shell: Shell, child: Task): Promise<number> {
  const code = await child.exited;
  const message = child.killedBy && signalMessages.get(child.killedBy);
  if (message) await shell.task.printError(`${message}\n`);
  return code;
}

/** `COMMAND &` starts a subshell without input, and keeps its exit code for `wait`. */
export async function startJob(shell: Shell, node: CommandNode): Promise<void> {
  const { jobs, jobEnded } = shell;
  const job = startSubshell(shell, node);
  job.group = backgroundGroup;
  job.setFile(0, open(job, '/dev/null'));
  if (jobs.size >= maxRememberedJobs) {
    const oldestEnded = jobs.keys().find((pid) => jobs.get(pid) !== 'running');
    if (oldestEnded !== undefined) jobs.delete(oldestEnded);
  }
  jobs.set(job.pid, 'running');
  void job.exited.then((code) => {
    jobs.set(job.pid, code);
    jobEnded.notify();
  });
  shell.context.lastJob = job.pid;
  shell.context.status = 0;
  await shell.task.work();
}

/** `a | b` runs all commands at once. The status is that of the last command, or with pipefail of the last failure. */
export async function runPipeline(shell: Shell, commands: readonly CommandNode[]): Promise<number> {
  const { task } = shell;
  const [first] = commands;
  if (first && commands.length === 1) return shell.interpreter.run(shell, first);
  task.hold(commands.length * pipeBytes);
  const stages = startStages(shell, commands);
  // `$!` of a pipeline is this subshell, whereas in ash it is the last command. A signal must reach that command.
  const forwardSignal = () => {
    if (task.group === backgroundGroup && task.killedBy) stages.at(-1)?.kill(task.killedBy);
  };
  task.signal.addEventListener('abort', forwardSignal);
  const codes = await Promise.all(stages.map((stage) => stage.exited));
  task.signal.removeEventListener('abort', forwardSignal);
  if (shell.flags.has('pipefail')) return codes.findLast((code) => code !== 0) ?? 0;
  return codes.at(-1) ?? 0;
}

/** Sends the standard output of a process into a new pipe, and returns the other end. */
export function pipeFrom(task: Task): OpenFile {
  const { reader, writer } = openPipe();
  task.setFile(1, writer);
  return reader;
}

/** Starts and connects the subshells of a pipeline. If one cannot start, none runs. */
function startStages(shell: Shell, commands: readonly CommandNode[]): Task[] {
  const stages: Task[] = [];
  try {
    for (const command of commands) {
      const stage = startSubshell(shell, command);
      const previous = stages.at(-1);
      if (previous) stage.setFile(0, pipeFrom(previous));
      stages.push(stage);
    }
  } catch (error) {
    for (const stage of stages) stage.end();
    throw error;
  }
  return stages;
}
