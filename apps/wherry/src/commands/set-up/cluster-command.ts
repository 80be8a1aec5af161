import { alignColumns, type CommandSpec, tableLayout } from '@wherry/command-line';
import { contextOfCluster } from '../../host/kubeconfigs/kubeconfigs.ts';
import { type ClusterRecord, listClusters } from '../../life-cycle/named-clusters/cluster-record.ts';
import { NamedCluster } from '../../life-cycle/named-clusters/named-cluster.ts';
import { countControlPlanes } from '../../life-cycle/named-clusters/plan.ts';
import { noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

const listCommand = defineClusterCommand({
  name: 'list',
  summary: 'List the named clusters of this machine',
  usage: '',
  flags: {},
  needs: ['root'],
  checkArguments: noArguments,
  run: async ({ out, err }) => {
    const rows = await Promise.all(listClusters().map(rowOf));
    const header = 'NAME\tRUNNING\tCONTROL-PLANES\tCONTEXT\tSERVER\tPODS\tSERVICES\n';
    if (rows.length === 0) err('No named clusters found. "wherry up --name NAME" creates one.\n');
    else out(alignColumns(header + rows.join(''), tableLayout));
  },
});

export const clusterCommand: CommandSpec = {
  name: 'cluster',
  summary: 'List the clusters that "wherry up --name" created',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [listCommand],
};

async function rowOf(record: ClusterRecord): Promise<string> {
  const { name, nodes, settings } = record;
  const cluster = new NamedCluster(record);
  const states = await Promise.all(nodes.map((node) => cluster.node(node).state()));
  const running = `${states.filter((state) => state === 'running').length}/${nodes.length}`;
  const { podSubnet, serviceSubnet } = settings.cluster.networking;
  const cells = [
    name,
    running,
    countControlPlanes(nodes),
    contextOfCluster(name),
    cluster.apiUrl,
    podSubnet,
    serviceSubnet,
  ];
  return `${cells.join('\t')}\n`;
}
