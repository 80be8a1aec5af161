import { rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { CliError, type Io } from '@wherry/command-line';
import { hasStateFolder } from '../../checks/files/damaged-records.ts';
import {
  encodeNotificationSettings,
  formatOf,
  type NotificationSettings,
  timingOf,
} from '../../config/notification-settings.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { unlessFailing } from '../../host/expected-errors.ts';
import { lockFile } from '../../host/files/host-lock.ts';
import {
  currentRecordPath,
  enableRemedy,
  lastingRecordPath,
  type NotificationRecord,
  notificationSettingsPath,
  readNotificationRecord,
  readNotificationSettings,
} from '../../host/files/notification-files.ts';
import { readJsonFile, readRecord, recordFile, writeRecordText } from '../../host/files/record-file.ts';
import { hostRecordPath } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { callUrl, isPaused } from './call-url.ts';
import { type CheckContext, examineHost } from './examine-host.ts';
import { decodeLedger, dueNotices, type Ledger, markSent, noticeKinds, observe, type Problem } from './ledger.ts';
import { composeMessage, encodeMessage } from './messages.ts';

type Print = (text: string) => void;

/** A ledger, with the problems of the current check. */
interface Scope {
  readonly holder: { ledger: Ledger };
  readonly problems: readonly Problem[];
}

/** Stores the settings, or removes them, and starts or ends the regular checks. */
export async function changeNotifications(
  paths: ClusterPaths,
  settings: NotificationSettings | undefined,
): Promise<void> {
  using _lock = await lockNotifications(paths);
  if (settings === undefined) {
    for (const path of [notificationSettingsPath(paths), currentRecordPath(paths), lastingRecordPath(paths)])
      rmSync(path, { force: true });
  } else {
    writeRecordText(notificationSettingsPath(paths), encodeNotificationSettings(settings), 0o600);
    // The failures were those of the old URLs.
    saveRecord(paths, { ...readNotificationRecord(paths), delivery: undefined, heartbeat: undefined });
  }
  await chooseDaemonManager(paths).scheduleNotifications();
}

/** Looks for problems once, sends the messages that are due, and calls the heartbeat. */
export async function checkAndNotify(paths: ClusterPaths, io: CheckContext['io'], print: Print): Promise<void> {
  using _lock = await lockNotifications(paths);
  await using parts = new AsyncDisposableStack();
  const context = readContext(paths, io);
  const { settings, node, nowMs } = context;
  const stored = readNotificationRecord(paths);
  const { own, cluster } = await examineHost(context, parts);
  const ledger = observe(decodeLedger(stored.ledger), own, timingOf(settings), nowMs);
  const record = { ...stored, checkedAtMs: nowMs, ledger };
  // A host that cannot remember a message must not send it at every check.
  saveRecord(paths, record);
  const scopes: Scope[] = [{ holder: record, problems: own.problems }];
  if (cluster !== undefined) scopes.push({ holder: cluster.shared, problems: cluster.problems });
  const before = cluster?.shared.ledger;
  let hasFailed = !(await sendDueMessages(context, record, scopes, print));
  if (cluster !== undefined && settings.heartbeatUrl !== undefined) {
    record.heartbeat = await callUrl(settings.heartbeatUrl, { earlier: record.heartbeat, nowMs });
    if (record.heartbeat !== undefined) print(`the heartbeat failed: ${record.heartbeat.reason}\n`);
    hasFailed ||= record.heartbeat !== undefined;
  }
  saveRecord(paths, record);
  // After a failure, another control plane gets the turn, because it may reach the receiver.
  if (cluster && (hasFailed || cluster.shared.ledger !== before)) await cluster.shared.save(hasFailed ? '' : node);
}

/** Sends a test message and calls the heartbeat, whatever has failed before. @throws {CliError} */
export async function testNotifications(paths: ClusterPaths, io: CheckContext['io'], print: Print): Promise<void> {
  using _lock = await lockNotifications(paths);
  const { settings, node, nowMs } = readContext(paths, io);
  const record = readNotificationRecord(paths);
  const text = 'Problems of the cluster will be reported here.';
  const post = encodeMessage(formatOf(settings), { title: `Wherry on ${node}: test`, text, isUrgent: false });
  const delivery = await callUrl(settings.url, { post, earlier: record.delivery, nowMs });
  const { heartbeatUrl } = settings;
  const heartbeat = heartbeatUrl ? await callUrl(heartbeatUrl, { earlier: record.heartbeat, nowMs }) : undefined;
  saveRecord(paths, { ...record, delivery, heartbeat });
  if (delivery !== undefined) throw new CliError(`the test message was not delivered: ${delivery.reason}`);
  print('The test message was delivered.\n');
  if (heartbeat !== undefined) throw new CliError(`the heartbeat failed: ${heartbeat.reason}`);
  if (heartbeatUrl) print('The heartbeat was called.\n');
}

/** Returns false if a message stays due. The next check then finds it again. */
async function sendDueMessages(
  { settings, node, nowMs }: CheckContext,
  record: NotificationRecord,
  scopes: readonly Scope[],
  print: Print,
): Promise<boolean> {
  const all = scopes.flatMap(({ holder, problems }) =>
    dueNotices(holder.ledger, problems, timingOf(settings)).map((notice) => ({ holder, notice })),
  );
  if (all.length > 0 && isPaused(record.delivery, nowMs)) return false;
  for (const kind of noticeKinds) {
    const due = all.filter(({ notice }) => notice.kind === kind);
    if (due.length === 0) continue;
    const message = composeMessage(
      kind,
      due.map(({ notice }) => notice),
      node,
    );
    const post = encodeMessage(formatOf(settings), message);
    record.delivery = await callUrl(settings.url, { post, earlier: record.delivery, nowMs });
    if (record.delivery !== undefined) {
      print(`a message was not delivered: ${record.delivery.reason}\n`);
      return false;
    }
    print(`sent "${message.title}"\n`);
    for (const { holder, notice } of due) holder.ledger = markSent(holder.ledger, notice);
  }
  return true;
}

function readContext(paths: ClusterPaths, io: Pick<Io, 'now' | 'signal'>): CheckContext {
  const { settings, problem = 'notifications are off on this host' } = readNotificationSettings(paths);
  if (settings === undefined) throw new CliError(`${problem}; ${enableRemedy(paths)}`);
  // A host whose record is damaged must still report that.
  const host = readRecord<{ nodeName?: string }>(recordFile(paths, hostRecordPath(paths))).value;
  return { paths, settings, node: host?.nodeName ?? hostname().toLowerCase(), io, nowMs: io.now().getTime() };
}

function lockNotifications(paths: ClusterPaths): Promise<Disposable> {
  return lockFile(join(paths.run, 'notifications.lock'), 'the notifications of this host');
}

function saveRecord(paths: ClusterPaths, record: NotificationRecord): void {
  const text = JSON.stringify(record);
  writeRecordText(currentRecordPath(paths), text, 0o600);
  const essentials = (one: NotificationRecord | undefined): unknown[] => [
    decodeLedger(one?.ledger).messageTimesMs,
    one?.delivery?.reason,
    one?.heartbeat?.reason,
  ];
  const lasting = readJsonFile<NotificationRecord>(lastingRecordPath(paths)).value;
  if (isDeepStrictEqual(essentials(lasting), essentials(record)) || !hasStateFolder(paths)) return;
  // The next check tries again.
  unlessFailing(['ENOSPC', 'EDQUOT', 'EROFS', 'EIO'], () => writeRecordText(lastingRecordPath(paths), text, 0o600));
}
