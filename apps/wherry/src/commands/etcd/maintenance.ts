import { CliError, type CommandSpec, throwCollected } from '@wherry/command-line';
import {
  AlarmAction,
  AlarmType,
  clusterService,
  kvService,
  maintenanceService,
  type alarmMember,
  type DecodedMessage,
  type statusResponse,
} from '@wherry/store/etcd-proto';
import {
  EtcdClient,
  isMemberStarted,
  listEtcdMembers,
  type EtcdMember,
  formatMemberId,
} from '../../store/etcd-client.ts';
import { etcdConnectionFlags, requireArguments, exactArguments, noArguments, storeNeeds } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { outputFlags, formatBytes, parseMemberId, printTable } from '../output.ts';

/** Compaction and defragmentation may rewrite all data, which takes longer than the default time limit. */
const rewriteTimeoutMs = 60_000;

type Status = DecodedMessage<typeof statusResponse>;

interface MemberStatus {
  member: EtcdMember;
  endpoint: string;
  status: Status | undefined;
  error: string;
}

/** Queries each member for its status. The member list may be stale, so that the command works without a quorum. */
async function fetchMemberStatuses(etcd: EtcdClient): Promise<MemberStatus[]> {
  const { members } = await etcd.call(clusterService.memberList, { linearizable: false });
  return Promise.all(
    members.map(async (member): Promise<MemberStatus> => {
      const [endpoint = ''] = member.clientUrls;
      if (!isMemberStarted(member) || endpoint === '')
        return { member, endpoint, status: undefined, error: 'not started' };
      try {
        return { member, endpoint, status: await etcd.call(maintenanceService.status, {}, endpoint), error: '' };
      } catch (error) {
        return { member, endpoint, status: undefined, error: (error as Error).message };
      }
    }),
  );
}

export const etcdStatusCommand: CommandSpec = defineClusterCommand({
  name: 'status',
  summary: 'Show the status of all members of the store',
  usage: '[flags]',
  flags: { ...etcdConnectionFlags, ...outputFlags },
  needs: storeNeeds,
  run: async (invocation) => {
    using etcd = new EtcdClient(invocation.flags);
    const known = await fetchMemberStatuses(etcd);
    printTable(invocation, {
      columns: [
        'ENDPOINT',
        'ID',
        'NAME',
        'DB SIZE',
        'LEADER',
        'LEARNER',
        'TERM',
        'INDEX',
        'APPLIED',
        'REVISION',
        'ERRORS',
      ],
      rows: known.map(({ endpoint, member, status, error }) => {
        const name = [endpoint || '<none>', formatMemberId(member.id), member.name || '<none>'];
        if (status === undefined) return [...name, '', '', '', '', '', '', '', error];
        const { raftTerm, raftIndex, raftAppliedIndex, header } = status;
        return [
          ...name,
          formatBytes(status.dbSize),
          String(status.leader === member.id),
          String(status.isLearner),
          ...[raftTerm, raftIndex, raftAppliedIndex, header?.revision ?? 0].map(String),
          status.errors.join('; ') || '<none>',
        ];
      }),
      json: known.map(({ endpoint, member, status, error }) => ({
        endpoint,
        id: formatMemberId(member.id),
        name: member.name,
        ...(status === undefined
          ? { error }
          : {
              version: status.version,
              dbSize: status.dbSize,
              dbSizeInUse: status.dbSizeInUse,
              leader: formatMemberId(status.leader),
              isLearner: status.isLearner,
              raftTerm: status.raftTerm,
              raftIndex: status.raftIndex,
              raftAppliedIndex: status.raftAppliedIndex,
              revision: status.header?.revision,
              errors: status.errors,
            }),
      })),
    });
    const unreachable = known.filter(({ member, status }) => isMemberStarted(member) && status === undefined);
    if (unreachable.length > 0)
      throw new CliError(`no response from ${unreachable.map(({ member }) => member.name).join(', ')}`);
  },
});

export const moveLeaderCommand: CommandSpec = defineClusterCommand({
  name: 'move-leader',
  summary: 'Transfer the leadership of the store to another member',
  usage: 'ID [flags]',
  flags: etcdConnectionFlags,
  needs: storeNeeds,
  checkArguments: exactArguments('member ID'),
  run: async (invocation) => {
    const [text] = requireArguments(invocation, ['member ID']);
    const targetId = parseMemberId(text);
    using etcd = new EtcdClient(invocation.flags);
    // Only the current leader accepts the request to transfer the leadership.
    const leader = (await fetchMemberStatuses(etcd)).find(({ member, status }) => status?.leader === member.id);
    if (leader === undefined) throw new CliError('the store has no leader');
    await etcd.call(maintenanceService.moveLeader, { targetId }, leader.endpoint);
    invocation.out(`Leadership transferred from ${formatMemberId(leader.member.id)} to ${formatMemberId(targetId)}\n`);
  },
});

export const compactCommand: CommandSpec = defineClusterCommand({
  name: 'compact',
  summary: 'Delete the history of the store now, so that deleted objects no longer count towards its quota',
  usage: '[flags]',
  flags: etcdConnectionFlags,
  needs: storeNeeds,
  checkArguments: noArguments,
  run: async (invocation) => {
    const timeout = Math.max(invocation.flags['command-timeout'], rewriteTimeoutMs);
    using etcd = new EtcdClient({ ...invocation.flags, 'command-timeout': timeout });
    const { header } = await etcd.call(kvService.range, { key: '/', countOnly: true });
    const revision = header?.revision ?? 0;
    try {
      await etcd.call(kvService.compact, { revision, physical: true });
    } catch (error) {
      // An apiserver or an earlier run has compacted this revision already.
      if (!(error as Error).message.includes('required revision has been compacted')) throw error;
    }
    invocation.out(`Compacted revision ${revision}\n`);
  },
});

export const defragCommand: CommandSpec = defineClusterCommand({
  name: 'defrag',
  summary: 'Release the disk space of deleted data, on one member at a time',
  usage: '[flags]',
  flags: etcdConnectionFlags,
  needs: storeNeeds,
  run: async (invocation) => {
    const timeout = Math.max(invocation.flags['command-timeout'], rewriteTimeoutMs);
    using etcd = new EtcdClient({ ...invocation.flags, 'command-timeout': timeout });
    const errors: unknown[] = [];
    for (const member of (await listEtcdMembers(etcd)).members.filter(isMemberStarted)) {
      const [endpoint = ''] = member.clientUrls;
      try {
        await etcd.call(maintenanceService.defragment, {}, endpoint);
        invocation.out(`Finished defragmenting etcd member[${endpoint}]\n`);
      } catch (error) {
        errors.push(error);
      }
    }
    throwCollected(errors);
  },
});

const alarmNames: Readonly<Record<number, string>> = { [AlarmType.noSpace]: 'NOSPACE', [AlarmType.corrupt]: 'CORRUPT' };
const formatAlarm = ({ memberId, alarm }: DecodedMessage<typeof alarmMember>): string =>
  `memberID:${formatMemberId(memberId)} alarm:${alarmNames[alarm] ?? alarm}\n`;

const alarmList = defineClusterCommand({
  name: 'list',
  summary: 'List active alarms',
  usage: '[flags]',
  flags: etcdConnectionFlags,
  needs: storeNeeds,
  run: async (invocation) => {
    using etcd = new EtcdClient(invocation.flags);
    const { alarms } = await etcd.call(maintenanceService.alarm, { action: AlarmAction.get });
    invocation.out(alarms.map(formatAlarm).join(''));
  },
});

const alarmDisarm = defineClusterCommand({
  name: 'disarm',
  summary: 'Disarm all alarms, after you have fixed their cause',
  usage: '[flags]',
  flags: etcdConnectionFlags,
  needs: storeNeeds,
  run: async (invocation) => {
    using etcd = new EtcdClient(invocation.flags);
    const { alarms } = await etcd.call(maintenanceService.alarm, { action: AlarmAction.get });
    for (const found of alarms) {
      const request = { action: AlarmAction.deactivate, memberId: found.memberId, alarm: found.alarm };
      await etcd.call(maintenanceService.alarm, request);
      invocation.out(formatAlarm(found));
    }
  },
});

export const alarmCommand: CommandSpec = {
  name: 'alarm',
  summary: 'List and clear the alarms of the store, such as out of space',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [alarmList, alarmDisarm],
};
