import { appendFile, mkdir, writeFile } from 'node:fs/promises';
import { dirname, resolve, sep } from 'node:path';
import type { Pod } from '@wherry/api';
import { bool, CliError, defineCommand, type Invocation, list, statusOf, string } from '@wherry/command-line';
import { createPrinter } from '../../printing/printer.ts';
import { outputFlags, printerOptions } from '../../printing/result-printer.ts';
import { podPath } from '../../resources/pods.ts';
import type { Unstructured } from '../../resources/unstructured.ts';

const dumpFlags = {
  ...outputFlags,
  output: { ...outputFlags.output, initial: 'json' },
  'all-namespaces': bool('If true, dump all namespaces.', false, { short: 'A' }),
  namespaces: list('The namespaces to dump (default: kube-system and the current one).'),
  'output-directory': string("Where to write the files. If empty or '-', everything is printed."),
};
type Dump = Invocation<typeof dumpFlags>;
type List = Unstructured & { readonly items: Unstructured[] };

/** The names of the files, which are those of the resources except for the hyphen. */
const filesOfNamespace = {
  'api/v1': ['events', 'replication-controllers', 'services'],
  'apis/apps/v1': ['daemonsets', 'deployments', 'replicasets'],
};

export const dump = defineCommand({
  name: 'dump',
  summary: 'Dump the nodes, workloads, events and logs, for a diagnosis',
  usage: '[flags]',
  flags: dumpFlags,
  run: async (invocation) => {
    const { flags, session } = invocation;
    const printer = await createPrinter(printerOptions(flags));
    const extension = ['json', 'yaml'].includes(flags.output) ? flags.output : 'txt';
    const dumpList = async (file: string, path: string): Promise<Unstructured[]> => {
      const found = await session.request<List>({ method: 'GET', path });
      const write = await openOutput(invocation, `${file}.${extension}`);
      await write(printer.print(found));
      return found.items;
    };
    await dumpList('nodes', '/api/v1/nodes');
    for (const namespace of await chooseNamespaces(invocation)) {
      const scope = `namespaces/${encodeURIComponent(namespace)}`;
      for (const [group, files] of Object.entries(filesOfNamespace))
        for (const file of files) await dumpList(`${namespace}/${file}`, `/${group}/${scope}/${file.replace('-', '')}`);
      for (const pod of await dumpList(`${namespace}/pods`, `/api/v1/${scope}/pods`))
        await dumpLogs(invocation, pod as unknown as Pod);
    }
    if (writesFiles(invocation)) invocation.out(`Cluster info dumped to ${flags['output-directory']}\n`);
  },
});

async function chooseNamespaces({ flags, session }: Dump): Promise<readonly string[]> {
  if (!flags['all-namespaces'])
    return flags.namespaces.length > 0 ? flags.namespaces : ['kube-system', await session.namespace()];
  const { items } = await session.request<List>({ method: 'GET', path: '/api/v1/namespaces' });
  return items.map(({ metadata }) => metadata.name ?? '');
}

async function dumpLogs(invocation: Dump, pod: Pod): Promise<void> {
  const name = `${pod.metadata.namespace}/${pod.metadata.name}`;
  const write = await openOutput(invocation, `${name}/logs.txt`);
  for (const { name: container } of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
    const title = `logs for container ${container} of pod ${name} ====\n`;
    const log = await invocation.session
      .request<string>({ method: 'GET', path: podPath(pod, 'log'), query: { container } })
      .catch((error: Error) => {
        if (!statusOf(error)) throw error;
        return `Request log error: ${error.message}\n`;
      });
    await write(`==== START ${title}${log}==== END ${title}`);
  }
}

function writesFiles({ flags }: Dump): boolean {
  return !['', '-'].includes(flags['output-directory']);
}

async function openOutput(invocation: Dump, name: string): Promise<(text: string) => Promise<void> | void> {
  if (!writesFiles(invocation)) return invocation.out;
  if (name.split(/[/\\]/).includes('..')) throw new CliError(`invalid name ${JSON.stringify(name)}`);
  const file = resolve(invocation.io.cwd, invocation.flags['output-directory'], `.${sep}${name}`);
  // Logs and environment variables can contain secrets.
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  await writeFile(file, '', { mode: 0o600 });
  return (text) => appendFile(file, text);
}
