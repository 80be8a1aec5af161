import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { globalFlags, type CommandSpec } from '@wherry/command-line';
import { runProgram } from '@wherry/command-line/program';
import { completionFlags, flagsWithValue } from '@wherry/kubectl/completion';
import { resolvePath } from '@wherry/shell';
import { apiCommands } from '@wherry/api-commands';
import { files } from '../../node/fs.ts';

/** Returns the words that may stand at the end of a line. The terminal keeps those that match. */
export async function complete(line: string, cwd: string, programs: readonly string[]): Promise<readonly string[]> {
  const lastCommand = line.replace(/^.*[|;&(]/s, '').trimStart();
  const typed = lastCommand.slice(lastCommand.lastIndexOf(' ') + 1);
  const [program, ...args] = lastCommand.split(/ +/).slice(0, -1);
  if (program === undefined && !typed.includes('/')) return programs;
  if (program === 'kubectl' || program === 'wherry' || program === 'k') {
    const words = await completeKubectl(args, typed);
    if (words) return words;
  }
  return completePath(typed, cwd);
}

function completePath(typed: string, cwd: string): string[] {
  const prefix = typed.slice(0, typed.lastIndexOf('/') + 1);
  const isFolder = (path: string): boolean => {
    const entry = files.stat(resolvePath(cwd, path));
    return entry !== undefined && entry.data === undefined;
  };
  const names = isFolder(prefix) ? files.list(resolvePath(cwd, prefix)) : [];
  const shown = names.filter((name) => !name.startsWith('.') || typed !== prefix);
  return shown.map((name) => prefix + name + (isFolder(prefix + name) ? '/' : ''));
}

/** @returns undefined for the place of a file */
async function completeKubectl(words: readonly string[], typed: string): Promise<readonly string[] | undefined> {
  let command: CommandSpec | undefined;
  // The flag whose value comes next.
  let flag: string | undefined;
  const operands: string[] = [];
  const flags = () => ({ ...globalFlags, ...command?.flags });
  for (const word of words) {
    const isNamed = ({ name }: { name: string }): boolean => name === word;
    if (flag !== undefined) flag = undefined;
    else if (word.startsWith('-')) flag = flagsWithValue(flags()).find((one) => one === word);
    else if (command === undefined) command = await apiCommands.find(isNamed)?.load();
    else if (command.subcommands?.some(isNamed)) command = command.subcommands.find(isNamed);
    else operands.push(word);
  }
  const namespace = /(?:^| )(?:-n|--namespace)[ =](\S+)/.exec(words.join(' '))?.[1] ?? '';
  const namesOf = (type: string) =>
    ask('get', type, `--namespace=${namespace}`, '-o=jsonpath={.items[*].metadata.name}');
  if (flag === '-n' || flag === '--namespace') return namesOf('namespaces');
  if (flag !== undefined || /^[<>]/.test(words.at(-1) ?? '')) return undefined;
  if (typed.startsWith('-')) return completionFlags(flags());
  if (command === undefined || command.subcommands) {
    return (command?.subcommands ?? apiCommands).map(({ name }) => name);
  }
  const [type = '', name] = typed.split('/');
  if (name !== undefined) return (await namesOf(type)).map((one) => `${type}/${one}`);
  if (['logs', 'exec', 'attach', 'port-forward', 'debug'].includes(command.name)) return namesOf('pods');
  if (['cordon', 'uncordon', 'drain'].includes(command.name)) return namesOf('nodes');
  if (operands[0] !== undefined) return namesOf(operands[0]);
  const resources = await ask('api-resources', '-o=name', '--verbs=get');
  return resources.map((withGroup) => withGroup.replace(/\..*/, ''));
}

/** Returns the words that a command prints. A failed command offers none. */
async function ask(...args: string[]): Promise<string[]> {
  const stdin = new PassThrough();
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  const printed = text(stdout);
  const signal = AbortSignal.timeout(10_000);
  const io = { stdin, stdout, stderr, signal, env: {}, cwd: '/', program: 'kubectl', now: () => new Date() };
  await runProgram(args, apiCommands, io);
  stdout.end();
  return (await printed).split(/\s+/);
}
