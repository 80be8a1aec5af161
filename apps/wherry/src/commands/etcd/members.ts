import { hostOfUrl } from '@wherry/basics';
import { bool, CliError, type CommandSpec, type Invocation, list, UsageError } from '@wherry/command-line';
import { clusterService } from '@wherry/store/etcd-proto';
import { readJoinedHost } from '../../host/host.ts';
import { clusterPaths } from '../../host/paths.ts';
import { removeFromClusterInfo } from '../../life-cycle/remove/reset.ts';
import {
  EtcdClient,
  NoMemberError,
  isMemberStarted,
  type EtcdMember,
  listEtcdMembers,
  formatMemberId,
} from '../../store/etcd-client.ts';
import { etcdConnectionFlags, requireArguments, exactArguments, storeNeeds } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { outputFlags, type OutputTable, parseMemberId, printTable } from '../output.ts';

const flags = { ...etcdConnectionFlags, ...outputFlags };

const listCommand = defineClusterCommand({
  name: 'list',
  summary: 'List the members of the store',
  usage: '[flags]',
  flags,
  needs: storeNeeds,
  run: async (invocation) => {
    using etcd = new EtcdClient(invocation.flags);
    const { members } = await listEtcdMembers(etcd).catch(async (error: unknown) => {
      if (error instanceof NoMemberError) throw error;
      const known = await etcd.call(clusterService.memberList, { linearizable: false });
      invocation.err(`Warning: no majority has confirmed this list: ${(error as Error).message}\n`);
      return known;
    });
    printTable(invocation, memberTable(members));
  },
});

const addCommand = defineClusterCommand({
  name: 'add',
  summary: 'Add a member to the store, and print the flags for starting its apiserver',
  usage: 'NAME --peer-urls=URL [--learner] [flags]',
  flags: {
    ...etcdConnectionFlags,
    'peer-urls': list('URL at which the other members reach this member'),
    learner: bool('Add the member as a learner, which receives all data but does not vote until it is promoted'),
  },
  needs: storeNeeds,
  checkArguments: exactArguments('member name'),
  run: async (invocation) => {
    const [name] = requireArguments(invocation, ['member name']);
    const peerUrls = invocation.flags['peer-urls'];
    if (peerUrls.length === 0) throw new UsageError('member peer urls not provided');
    using etcd = new EtcdClient(invocation.flags);
    const { learner: isLearner } = invocation.flags;
    const { header, member: added, members } = await etcd.call(clusterService.memberAdd, { peerUrls, isLearner });
    if (added === undefined) throw new CliError('the store did not return the member that was added');
    const cluster = members.flatMap((found) => {
      const called = found.id === added.id ? name : found.name;
      return found.peerUrls.map((url) => `${called}=${url}`);
    });
    invocation.out(
      `Member ${formatMemberId(added.id)} added to cluster ${formatMemberId(header?.clusterId ?? 0)}\n\n` +
        `--etcd-name=${name}\n--etcd-initial-cluster=${cluster.join(',')}\n` +
        `--etcd-initial-advertise-peer-urls=${peerUrls.join(',')}\n--etcd-initial-cluster-state=existing\n`,
    );
  },
});

const removeCommand = defineClusterCommand({
  name: 'remove',
  summary: 'Remove a member from the store',
  usage: 'ID [flags]',
  flags: etcdConnectionFlags,
  needs: storeNeeds,
  checkArguments: exactArguments('member ID'),
  run: (invocation) =>
    changeMember(invocation, async (etcd, id) => {
      const before = await etcd.call(clusterService.memberList, { linearizable: false });
      const { header, members } = await etcd.call(clusterService.memberRemove, { id });
      const removed = before.members.find((member) => member.id === id);
      await forgetApiserver(invocation.flags, removed, members).catch(({ message }: Error) =>
        invocation.err(`Warning: the ConfigMap cluster-info may still list the apiserver of this member: ${message}\n`),
      );
      return `removed from cluster ${formatMemberId(header?.clusterId ?? 0)}`;
    }),
});

const promoteCommand = defineClusterCommand({
  name: 'promote',
  summary: 'Promote a learner that has caught up to a voting member',
  usage: 'ID [flags]',
  flags: etcdConnectionFlags,
  needs: storeNeeds,
  checkArguments: exactArguments('member ID'),
  run: (invocation) =>
    changeMember(invocation, async (etcd, id) => {
      const { header } = await etcd.call(clusterService.memberPromote, { id });
      return `promoted in cluster ${formatMemberId(header?.clusterId ?? 0)}`;
    }),
});

const updateCommand = defineClusterCommand({
  name: 'update',
  summary: 'Change the peer URL of a member',
  usage: 'ID --peer-urls=URL [flags]',
  flags: { ...etcdConnectionFlags, 'peer-urls': list('URL at which the other members reach this member') },
  needs: storeNeeds,
  checkArguments: exactArguments('member ID'),
  run: (invocation) =>
    changeMember(invocation, async (etcd, id) => {
      const peerUrls = invocation.flags['peer-urls'];
      if (peerUrls.length === 0) throw new UsageError('member peer urls not provided');
      const { header } = await etcd.call(clusterService.memberUpdate, { id, peerUrls });
      return `updated in cluster ${formatMemberId(header?.clusterId ?? 0)}`;
    }),
});

export const memberCommand: CommandSpec = {
  name: 'member',
  summary: 'Manage the members of the store',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [listCommand, addCommand, removeCommand, promoteCommand, updateCommand],
};

async function changeMember(
  invocation: Invocation<typeof etcdConnectionFlags>,
  change: (etcd: EtcdClient, id: ReturnType<typeof parseMemberId>) => Promise<string>,
): Promise<void> {
  const [text] = requireArguments(invocation, ['member ID']);
  const id = parseMemberId(text);
  using etcd = new EtcdClient(invocation.flags);
  invocation.out(`Member ${formatMemberId(id).padStart(16)} ${await change(etcd, id)}\n`);
}

/** Removes the apiserver of a former member from the list that daemons and new hosts use, as `reset` does. */
async function forgetApiserver(
  { home, endpoints }: Invocation<typeof etcdConnectionFlags>['flags'],
  removed: EtcdMember | undefined,
  remaining: readonly EtcdMember[],
): Promise<void> {
  const [url] = removed?.clientUrls ?? [];
  // With --endpoints, the store may belong to another cluster than this host.
  if (url === undefined || endpoints.length > 0) return;
  const paths = clusterPaths(home || undefined);
  const host = readJoinedHost(paths);
  const nodeIp = hostOfUrl(new URL(url));
  const others = remaining.flatMap(({ clientUrls }) => clientUrls);
  if (host === undefined || others.some((other) => hostOfUrl(new URL(other)) === nodeIp)) return;
  await removeFromClusterInfo(paths, { ...host, nodeIp }, others);
}

function memberTable(members: readonly EtcdMember[]): OutputTable {
  return {
    columns: ['ID', 'STATUS', 'NAME', 'PEER ADDRS', 'CLIENT ADDRS', 'IS LEARNER'],
    rows: members.map((found) => [
      formatMemberId(found.id),
      isMemberStarted(found) ? 'started' : 'unstarted',
      found.name,
      found.peerUrls.join(','),
      found.clientUrls.join(','),
      String(found.isLearner),
    ]),
    json: members.map((found) => ({ ...found, id: formatMemberId(found.id) })),
  };
}
