import { readFile } from 'node:fs/promises';
import type { KubeconfigFile } from '@wherry/client';
import {
  bool,
  CliError,
  type CommandSpec,
  defineCommand,
  alignColumns,
  string,
  tableLayout,
  throwCollected,
} from '@wherry/command-line';
import { createTypedPrinter } from '../../printing/printer.ts';
import { outputFlags, printerOptions } from '../../printing/result-printer.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { setCredentials } from './set-credentials.ts';
import { setCluster, setContext } from './set-entries.ts';
import {
  updateKubeconfigFile,
  kubeconfigFilePaths,
  findKubeconfigToChange,
  readMergedKubeconfig,
  requireOneName,
} from './kubeconfig-files.ts';
import { configSetCommand, configUnsetCommand } from './property.ts';
import {
  deleteKubeconfigEntry,
  hasKubeconfigEntry,
  minifyKubeconfig,
  redactKubeconfig,
  renameContext,
  setCurrentContext,
} from './kubeconfig-entries.ts';
import { orderKubeconfigFields } from './kubeconfig-fields.ts';

const viewCommand = defineCommand({
  name: 'view',
  summary: 'Display merged kubeconfig settings or a specified kubeconfig file',
  usage: '[flags]',
  flags: {
    ...outputFlags,
    flatten: bool('Flatten the resulting kubeconfig file into self-contained output'),
    merge: bool('Merge the full hierarchy of kubeconfig files', true),
    minify: bool('Remove all information not used by current-context from the output'),
    output: string('Output format. One of: (json, yaml, jsonpath, go-template, ...).', 'yaml', { short: 'o' }),
    raw: bool('Display raw byte data'),
  },
  run: async (invocation) => {
    const { flags, session, out } = invocation;
    if (!flags.merge && !session.flags.kubeconfig)
      throw new CliError('if merge==false a precise file must be specified');
    const all = await readMergedKubeconfig(invocation);
    const context = session.flags.context || all['current-context'] || '';
    const chosen = flags.minify ? minifyKubeconfig(all, context) : all;
    const flattened = flags.flatten ? await flatten(chosen) : chosen;
    const shown = orderKubeconfigFields(
      flags.raw || flags.flatten ? flattened : (redactKubeconfig(flattened) as KubeconfigFile),
    );
    const printer = await createTypedPrinter(printerOptions(flags));
    out(printer.print(shown as unknown as Unstructured));
  },
});

/** Replaces the paths of files in a kubeconfig with the content of the files. */
async function flatten(file: KubeconfigFile): Promise<KubeconfigFile> {
  const embed = async <T extends object>(holder: T, fields: readonly string[]): Promise<T> => {
    const next = { ...holder } as Record<string, unknown>;
    for (const field of fields) {
      const path = next[field];
      if (typeof path !== 'string' || path === '') continue;
      delete next[field];
      next[`${field}-data`] ||= await readFile(path, 'base64').catch((error: Error) => {
        throw new CliError(error.message);
      });
    }
    return next as T;
  };
  return {
    ...file,
    clusters: await Promise.all(
      (file.clusters ?? []).map(async (c) => ({ ...c, cluster: await embed(c.cluster, ['certificate-authority']) })),
    ),
    users: await Promise.all(
      (file.users ?? []).map(async (u) => ({ ...u, user: await embed(u.user, ['client-certificate', 'client-key']) })),
    ),
  };
}

const currentContext = defineCommand({
  name: 'current-context',
  summary: 'Display the current-context',
  usage: '',
  flags: {},
  run: async (invocation) => {
    const name = (await readMergedKubeconfig(invocation))['current-context'];
    if (!name) throw new CliError('current-context is not set');
    invocation.out(`${name}\n`);
  },
});

const getContexts = defineCommand({
  name: 'get-contexts',
  summary: 'Describe one or many contexts',
  usage: '[NAME...] [-o name]',
  flags: {
    'no-headers': bool("When using the default output format, don't print headers."),
    output: string('Output format. One of: (name).', '', { short: 'o' }),
  },
  run: async (invocation) => {
    const { flags, args } = invocation;
    if (flags.output !== '' && flags.output !== 'name')
      throw new CliError(`output must be one of '' or 'name': ${flags.output}`);
    const all = await readMergedKubeconfig(invocation);
    const errors: unknown[] = args
      .filter((name) => !hasKubeconfigEntry(all, 'contexts', name))
      .map((name) => new CliError(`context ${name} not found`));
    const chosen = (all.contexts ?? [])
      .filter((c) => args.length === 0 || args.includes(c.name))
      .toSorted((a, b) => (a.name < b.name ? -1 : 1));
    if (flags.output === 'name') {
      for (const { name } of chosen) invocation.out(`${name}\n`);
    } else {
      const lines = chosen.map(({ name, context }) => {
        const mark = name === all['current-context'] ? '*' : '';
        return [mark, name, context.cluster ?? '', context.user ?? '', context.namespace ?? ''].join('\t');
      });
      if (!flags['no-headers']) lines.unshift('CURRENT\tNAME\tCLUSTER\tAUTHINFO\tNAMESPACE');
      if (lines.length > 0) invocation.out(`${alignColumns(lines.join('\n'), tableLayout)}\n`);
    }
    throwCollected(errors);
  },
});

function listCommand(name: string, section: 'clusters' | 'users'): CommandSpec {
  return defineCommand({
    name,
    summary: `Display ${section} defined in the kubeconfig`,
    usage: '',
    flags: {},
    run: async (invocation) => {
      invocation.out('NAME\n');
      const names = ((await readMergedKubeconfig(invocation))[section] ?? []).map((e) => e.name);
      for (const entry of names.toSorted()) invocation.out(`${entry}\n`);
    },
  });
}

const useContextCommand = defineCommand({
  name: 'use-context',
  aliases: ['use'],
  summary: 'Set the current-context in a kubeconfig file',
  usage: 'CONTEXT_NAME',
  flags: {},
  run: async (invocation) => {
    const name = requireOneName(invocation, 'CONTEXT_NAME');
    if (!hasKubeconfigEntry(await readMergedKubeconfig(invocation), 'contexts', name))
      throw new CliError(`no context exists with the name: ${JSON.stringify(name)}`);
    const path = await findKubeconfigToChange(await kubeconfigFilePaths(invocation), (file) =>
      Boolean(file['current-context']),
    );
    await updateKubeconfigFile(path, (file) => setCurrentContext(file, name));
    invocation.out(`Switched to context ${JSON.stringify(name)}.\n`);
  },
});

function deleteCommand(name: string, section: 'clusters' | 'contexts' | 'users', title: string): CommandSpec {
  return defineCommand({
    name,
    summary: `Delete the specified ${title} from the kubeconfig`,
    usage: 'NAME',
    flags: {},
    run: async (invocation) => {
      const entry = requireOneName(invocation);
      const path = await findKubeconfigToChange(await kubeconfigFilePaths(invocation), (file) =>
        hasKubeconfigEntry(file, section, entry),
      );
      const all = await readMergedKubeconfig(invocation);
      if (!hasKubeconfigEntry(all, section, entry))
        throw new CliError(`cannot delete ${title} ${entry}, not in ${path}`);
      if (section === 'contexts' && all['current-context'] === entry) {
        invocation.err(
          'warning: this removed your active context, use "wherry config use-context" to select a different one\n',
        );
      }
      await updateKubeconfigFile(path, (file) => deleteKubeconfigEntry(file, section, entry));
      invocation.out(`deleted ${title} ${entry} from ${path}\n`);
    },
  });
}

const renameContextCommand = defineCommand({
  name: 'rename-context',
  summary: 'Rename a context from the kubeconfig file',
  usage: 'CONTEXT_NAME NEW_NAME',
  flags: {},
  run: async (invocation) => {
    const [from = '', to = ''] = invocation.args;
    if (invocation.args.length !== 2) throw new CliError('CONTEXT_NAME and NEW_NAME are required');
    const path = await findKubeconfigToChange(await kubeconfigFilePaths(invocation), (file) =>
      hasKubeconfigEntry(file, 'contexts', from),
    );
    if (!hasKubeconfigEntry(await readMergedKubeconfig(invocation), 'contexts', from))
      throw new CliError(`cannot rename the context ${JSON.stringify(from)}, it's not in ${path}`);
    await updateKubeconfigFile(path, (file) => renameContext(file, from, to));
    invocation.out(`Context ${JSON.stringify(from)} renamed to ${JSON.stringify(to)}.\n`);
  },
});

export const config: CommandSpec = {
  name: 'config',
  summary: 'Modify kubeconfig files',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [
    currentContext,
    deleteCommand('delete-cluster', 'clusters', 'cluster'),
    deleteCommand('delete-context', 'contexts', 'context'),
    deleteCommand('delete-user', 'users', 'user'),
    listCommand('get-clusters', 'clusters'),
    getContexts,
    listCommand('get-users', 'users'),
    renameContextCommand,
    configSetCommand,
    setCluster,
    setContext,
    setCredentials,
    configUnsetCommand,
    useContextCommand,
    viewCommand,
  ],
};
