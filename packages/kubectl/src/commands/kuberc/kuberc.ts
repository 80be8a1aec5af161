import { CliError, type CommandSpec, defineCommand, globalFlags } from '@wherry/command-line';
import { emptyPreference, type Preference, requireKuberc } from '@wherry/command-line/kuberc';
import { createTypedPrinter } from '../../printing/printer.ts';
import { outputFlags, printerOptions } from '../../printing/result-printer.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { confirm } from '../confirm.ts';
import { readPreference, savePreference, toDocument } from './kuberc-file.ts';
import { setCommand } from './set.ts';

/** The preferences that kubectl recommends. */
const recommended: Preference = {
  ...emptyPreference,
  defaults: [
    { command: 'apply', options: [{ name: 'server-side', default: 'true' }] },
    { command: 'delete', options: [{ name: 'interactive', default: 'true' }] },
  ],
};

const viewCommand = defineCommand({
  name: 'view',
  summary: 'Print the preferences in the kuberc file',
  usage: '[flags]',
  flags: { ...outputFlags, output: { ...outputFlags.output, initial: 'yaml' }, kuberc: globalFlags.kuberc },
  run: async (invocation) => {
    const { flags, session, io, out } = invocation;
    const { path, isExplicit } = requireKuberc(session.flags.kuberc, io.env);
    const printer = await createTypedPrinter(printerOptions(flags));
    const preference = await readPreference(path, io);
    if (preference !== undefined) return out(printer.print(toDocument(preference) as Unstructured));
    if (isExplicit) throw new CliError(`kuberc file not found at ${path}`);
    out(`kuberc file not found at ${path}\n`);
    if (await confirm(invocation, 'Would you like to generate a default kuberc file with recommended options?'))
      await savePreference(path, recommended, invocation);
  },
});

export const kuberc: CommandSpec = {
  name: 'kuberc',
  summary: 'Show and change aliases, default flags and the policy for credential plugins',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [setCommand, viewCommand],
};
