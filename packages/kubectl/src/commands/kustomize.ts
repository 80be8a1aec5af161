import { ProgramError, runProgram } from '@wherry/basics';
import { CliError, type CommandSpec, defineCommand, type Invocation, type Io, string } from '@wherry/command-line';
import type { ManifestInput } from '../resources/manifests.ts';

/** The programs that can build a kustomization, in the order of preference. JavaScript has no library for it. */
const builders = [
  { program: 'kustomize', command: 'build' },
  { program: 'kubectl', command: 'kustomize' },
];
/** A kustomization can have bases that are downloaded. */
const timeoutMs = 300_000;
/** This variable is set for the builder. It ends the recursion if the builder is a link to this program. */
const nestedVariable = 'WHERRY_RUNS_KUSTOMIZE';
const noBuilderMessage =
  'a kustomization is built by the program kustomize or kubectl, and neither is on PATH; install one of them';

const kustomizeFlag = string(
  'Process a kustomization directory with the kustomize or kubectl on PATH. It cannot be used with -f or -R.',
  '',
  { short: 'k' },
);

export const kustomize: CommandSpec = defineCommand({
  name: 'kustomize',
  summary: 'Build a kustomization target from a directory',
  usage: 'DIR',
  description: 'Print the objects of a kustomization. The kustomize or kubectl on PATH builds it.',
  flags: {},
  async run({ args, io, out }) {
    if (args.length > 1) throw new CliError('specify one path to kustomization.yaml');
    out(await build(args[0] ?? '.', io));
  },
});

/** Adds the flag -k to a command and its subcommands, if they read objects with -f and -R. */
export function withKustomize(command: CommandSpec): CommandSpec {
  const { flags, run, subcommands } = command;
  const spec = subcommands === undefined ? command : { ...command, subcommands: subcommands.map(withKustomize) };
  if (run === undefined || !('filename' in flags && 'recursive' in flags)) return spec;
  return {
    ...spec,
    flags: { ...flags, kustomize: kustomizeFlag },
    run: async (invocation) => await run(await withBuiltManifests(invocation)),
  };
}

/** Converts `-k DIR` to `-f DIR` with the built objects as the content of DIR. */
async function withBuiltManifests(invocation: Invocation): Promise<Invocation> {
  const { flags } = invocation;
  const directory = flags['kustomize'] as string;
  if (directory === '') return invocation;
  if (invocation.changed('filename')) throw new CliError('only one of -f or -k can be specified');
  if (flags['recursive'] === true) throw new CliError("the -k flag can't be used with -f or -R");
  if (flags['raw']) throw new CliError("the -k flag can't be used with --raw");
  const io: Io & ManifestInput = { ...invocation.io, kustomized: await build(directory, invocation.io) };
  return { ...invocation, io, flags: { ...flags, filename: [directory] } };
}

async function build(directory: string, { env, cwd, signal }: Io): Promise<string> {
  if (env[nestedVariable] !== undefined) throw new CliError(noBuilderMessage);
  // The builder must not read the name as a flag.
  const target = directory.startsWith('-') ? `./${directory}` : directory;
  const options = { env: { ...env, [nestedVariable]: '1', KUBERC: 'off' }, cwd, signal, timeoutMs };
  for (const { program, command } of builders) {
    try {
      return await runProgram(program, [command, target], options);
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      if (error.reason !== 'missing')
        throw new CliError(`${program} ${command} ${target}: ${error.detail.replace(/^error: /i, '')}`);
    }
  }
  throw new CliError(noBuilderMessage);
}
