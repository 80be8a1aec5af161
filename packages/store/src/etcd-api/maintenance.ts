import { createHash } from 'node:crypto';
import {
  AlarmAction,
  AlarmType,
  type alarmMember,
  type DecodedMessage,
  type MessageInput,
  maintenanceService,
  type snapshotRequest,
  type snapshotResponse,
} from '../etcd-proto/index.ts';
import type { Alarm } from '../interface/etcd-store.ts';
import { etcdErrors } from './errors.ts';
import { type Route, type GrpcStream, streamingRoute, unaryRoute } from './grpc/index.ts';
import type { Guard } from './guard.ts';
import { createResponseHeader, type ApiContext, etcdVersion } from './api-context.ts';

export function maintenanceRoutes(context: ApiContext, guard: Guard): Route[] {
  const { store } = context;
  return [
    unaryRoute(maintenanceService.alarm, async ({ action, memberId, alarm }, call) => {
      guard(call);
      if (typeof memberId === 'bigint') return { header: createResponseHeader(context) };
      const asked = { member: memberId, type: toAlarmType(alarm) };
      return { header: createResponseHeader(context), alarms: await handleAlarmRequest(context, action, asked) };
    }),

    unaryRoute(maintenanceService.status, (_, call) => {
      guard(call, true);
      const status = store.status();
      return {
        header: createResponseHeader(context),
        version: etcdVersion,
        dbSize: status.dbSizeBytes,
        dbSizeInUse: status.dbSizeInUseBytes,
        leader: status.leader,
        raftIndex: status.raftIndex,
        raftTerm: status.term,
        raftAppliedIndex: status.appliedIndex,
        errors: status.errors,
        isLearner: status.isLearner,
        storageVersion: etcdVersion,
      };
    }),

    unaryRoute(maintenanceService.defragment, async (_, call) => {
      guard(call);
      await store.defragment();
      return {};
    }),

    unaryRoute(maintenanceService.hash, async (_, call) => {
      guard(call);
      const { hash } = await store.hash(0);
      return { header: createResponseHeader(context), hash };
    }),

    unaryRoute(maintenanceService.hashKv, async (request, call) => {
      guard(call);
      const { hash, revision, compactedRevision } = await store.hash(Math.max(request.revision, 0));
      return {
        header: createResponseHeader(context),
        hash,
        compactRevision: compactedRevision,
        hashRevision: revision,
      };
    }),

    streamingRoute(maintenanceService.snapshot, (stream) => sendSnapshot(context, stream)),

    unaryRoute(maintenanceService.moveLeader, async ({ targetId }, call) => {
      guard(call);
      const { leader, memberId } = store.status();
      if (leader !== memberId) throw etcdErrors.notLeader;
      if (typeof targetId === 'bigint') throw etcdErrors.badTransferee;
      await store.moveLeader(targetId);
      return {};
    }),

    unaryRoute(maintenanceService.downgrade, ({ action, version }) => {
      // The stored data has only one version, so no downgrade is possible and none is running.
      if (action === cancelDowngrade) throw etcdErrors.noDowngrade;
      throw /^v?\d+\.\d+(\.\d+)?$/.test(version) ? etcdErrors.invalidDowngradeTarget : etcdErrors.wrongDowngradeVersion;
    }),
  ];
}

const cancelDowngrade = 2;

async function sendSnapshot(
  context: ApiContext,
  stream: GrpcStream<DecodedMessage<typeof snapshotRequest>, MessageInput<typeof snapshotResponse>>,
): Promise<void> {
  for await (const _ of stream.requests) break;
  const { bytes, chunks } = await context.store.backup();
  const header = createResponseHeader(context);
  const hash = createHash('sha256');
  let remainingBytes = bytes + paddingOf(bytes);
  for await (const blob of withPadding(chunks)) {
    if (stream.signal.aborted) return;
    hash.update(blob);
    // The total size is an estimate, so the remaining size could otherwise become negative.
    remainingBytes = Math.max(0, remainingBytes - blob.length);
    stream.send({ header, remainingBytes, blob, version: etcdVersion });
    await stream.ready();
  }
  stream.send({ header, remainingBytes: 0, blob: hash.digest(), version: etcdVersion });
}

/** Converts the alarm type of a request. Returns undefined for a request that concerns all types. */
function toAlarmType(alarm: number): Alarm['type'] | undefined {
  if (alarm === AlarmType.noSpace) return 'noSpace';
  if (alarm === AlarmType.corrupt) return 'corrupt';
  return undefined;
}

type AlarmQuery = { member: number; type: Alarm['type'] | undefined };

/** Handles the request and returns the affected alarms. Without a type, no alarm is raised or cleared, as in etcd. */
async function handleAlarmRequest(
  { store }: ApiContext,
  action: number,
  { member, type }: AlarmQuery,
): Promise<MessageInput<typeof alarmMember>[]> {
  if (action === AlarmAction.get) {
    await store.linearize();
    const fits = (alarm: Alarm) => (member === 0 || alarm.member === member) && (type ?? alarm.type) === alarm.type;
    return store.alarms().filter(fits).map(toAlarmMember);
  }
  if (type === undefined) return [];
  const alarm = { member, type };
  if (action === AlarmAction.activate) {
    await store.raiseAlarm(alarm);
    return [toAlarmMember(alarm)];
  }
  const raised = store.alarms().some((other) => other.member === member && other.type === type);
  if (action !== AlarmAction.deactivate || !raised) return [];
  await store.clearAlarm(alarm);
  return [toAlarmMember(alarm)];
}

function toAlarmMember({ member, type }: Alarm): MessageInput<typeof alarmMember> {
  return { memberId: member, alarm: AlarmType[type] };
}

/**
 * The page size of etcd's database. etcdctl regards a snapshot as complete if its length, without the checksum, is a
 * multiple of it.
 */
const pageBytes = 512;
const blobBytes = 64 * 1024;

function paddingOf(bytes: number): number {
  return (pageBytes - (bytes % pageBytes)) % pageBytes;
}

/** Splits the backup into messages that any client accepts, and pads it with zeros to whole pages. */
async function* withPadding(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    for (let at = 0; at < chunk.length; at += blobBytes) yield chunk.subarray(at, at + blobBytes);
  }
  if (paddingOf(bytes) > 0) yield new Uint8Array(paddingOf(bytes));
}
