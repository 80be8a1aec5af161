import { parseFieldSelector, parseLabelSelector } from '@wherry/apimachinery';
import {
  bool,
  CliError,
  type CommandSpec,
  defineCommand,
  type Invocation,
  alignColumns,
  string,
  tableLayout,
} from '@wherry/command-line';
import { serverResources } from '../../resources/discovery.ts';
import { listQuery } from '../../resources/read-objects.ts';
import { type ResourceMetrics, formatNodeUsage, type NodeResources, formatPodUsage } from './top-table.ts';

const commonFlags = {
  'no-headers': bool('If present, print output without headers.'),
  selector: string("Selector (label query) to filter on, supports '=', '==', '!=', 'in', 'notin'.", '', { short: 'l' }),
  'sort-by': string("If non-empty, sort the list using this field: 'cpu' or 'memory'."),
  'use-protocol-buffers': bool('Has no effect; accepted for compatibility.', true, { hidden: true }),
};
/** The versions have the same fields. The first one that the server lists with resources is used. */
const metricsVersions = ['v1', 'v1beta1'];
type Named = Pick<ResourceMetrics, 'metadata'>;
type Common = Pick<Invocation, 'session' | 'args'> & { readonly flags: { readonly selector: string } };

async function readMetrics(
  invocation: Common,
  path: (base: string) => string,
  selector: string,
  fieldSelector = '',
): Promise<ResourceMetrics[]> {
  const { session, args } = invocation;
  checkSelector(selector);
  const resources = await serverResources(session);
  const known = resources.find((r) => r.group === 'metrics.k8s.io' && metricsVersions.includes(r.version));
  if (!known) throw new CliError('Metrics API not available');
  const [name] = args;
  if (name !== undefined && selector) throw new CliError('only one of NAME or --selector can be provided');
  const base = path(`/apis/metrics.k8s.io/${known.version}`);
  if (name !== undefined) return [await session.request<ResourceMetrics>({ method: 'GET', path: `${base}/${name}` })];
  const query = listQuery({ namespace: undefined, selector, fieldSelector });
  return (await session.request<{ items?: ResourceMetrics[] }>({ method: 'GET', path: base, query })).items ?? [];
}

async function readNodes({ session, args: [name], flags }: Common): Promise<readonly NodeResources[]> {
  if (name !== undefined)
    return [await session.request<NodeResources>({ method: 'GET', path: `/api/v1/nodes/${name}` })];
  const query = listQuery({ namespace: undefined, selector: flags.selector });
  return (
    (await session.request<{ items?: NodeResources[] }>({ method: 'GET', path: '/api/v1/nodes', query })).items ?? []
  );
}

/** Metrics have only the metadata of their pods. Selecting by it needs no permission to list pods. */
function selectsByPodFields(fieldSelector: string): boolean {
  return parseFieldSelector(fieldSelector).some(({ field }) => !field.startsWith('metadata.'));
}

function keyOf({ metadata }: Named): string {
  return `${metadata.namespace}/${metadata.name}`;
}

function checkSelector(selector: string): void {
  try {
    parseLabelSelector(selector);
  } catch (error) {
    throw new CliError((error as Error).message);
  }
}

function checkSort(by: string): void {
  if (by !== '' && by !== 'cpu' && by !== 'memory') {
    throw new CliError('--sort-by accepts only cpu or memory');
  }
}

function requireOneName({ args, path }: Pick<Invocation, 'args' | 'path'>): void {
  if (args.length > 1)
    throw new CliError(`unexpected arguments: [${args.slice(1).join(' ')}]\nSee '${path} -h' for help and examples`);
}

const node = defineCommand({
  name: 'node',
  aliases: ['nodes', 'no'],
  summary: 'Display resource (CPU/memory) usage of nodes',
  usage: '[NAME | -l label]',
  flags: {
    ...commonFlags,
    'show-capacity': bool('Print node resources based on Capacity instead of Allocatable of the nodes.'),
  },
  run: async (invocation) => {
    const { flags } = invocation;
    requireOneName(invocation);
    checkSort(flags['sort-by']);
    const metrics = await readMetrics(invocation, (base) => `${base}/nodes`, flags.selector);
    if (metrics.length === 0) throw new CliError('metrics not available yet');
    const lines = formatNodeUsage(metrics, await readNodes(invocation), {
      sortBy: flags['sort-by'],
      from: flags['show-capacity'] ? 'capacity' : 'allocatable',
      headers: !flags['no-headers'],
    });
    invocation.out(`${alignColumns(lines.join('\n'), tableLayout)}\n`);
  },
});

const pod = defineCommand({
  name: 'pod',
  aliases: ['pods', 'po'],
  summary: 'Display resource (CPU/memory) usage of pods',
  usage: '[NAME | -l label]',
  flags: {
    ...commonFlags,
    'all-namespaces': bool('If present, list the requested object(s) across all namespaces.', false, { short: 'A' }),
    containers: bool('If present, print usage of containers within a pod.'),
    'field-selector': string("Selector (field query) to filter on, supports '=', '==', and '!='."),
    sum: bool('Print the sum of the resource usage'),
  },
  run: async (invocation) => {
    const { flags, session } = invocation;
    requireOneName(invocation);
    checkSort(flags['sort-by']);
    const allNamespaces = flags['all-namespaces'];
    const namespace = await session.namespace();
    const scope = allNamespaces ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
    const { selector, 'field-selector': fieldSelector } = flags;
    const listPods = async (chunkSize = 0): Promise<Named[]> => {
      const query = listQuery({ namespace, selector, fieldSelector, chunkSize });
      return (await session.request<{ items: Named[] }>({ method: 'GET', path: `/api/v1${scope}/pods`, query })).items;
    };
    const needsPods = selectsByPodFields(fieldSelector);
    let metrics = await readMetrics(
      invocation,
      (base) => `${base}${scope}/pods`,
      selector,
      needsPods ? '' : fieldSelector,
    );
    if (needsPods) {
      const selected = new Set((await listPods()).map(keyOf));
      metrics = metrics.filter((item) => selected.has(keyOf(item)));
    }
    if (metrics.length === 0) {
      if ((await listPods(1)).length > 0) throw new CliError('metrics not available yet');
      invocation.err(allNamespaces ? 'No resources found\n' : `No resources found in ${namespace} namespace.\n`);
      return;
    }
    const lines = formatPodUsage(metrics, {
      sortBy: flags['sort-by'],
      containers: flags.containers,
      namespaces: allNamespaces,
      sum: flags.sum,
      headers: !flags['no-headers'],
    });
    invocation.out(`${alignColumns(lines.join('\n'), tableLayout)}\n`);
  },
});

export const top: CommandSpec = {
  name: 'top',
  summary: 'Display resource (CPU/memory) usage',
  usage: 'SUBCOMMAND',
  description:
    'Display resource (CPU/memory) usage, as reported by the metrics server. The metrics API (metrics.k8s.io) must be available in the cluster.',
  flags: {},
  subcommands: [node, pod],
};
