import { statSync } from 'node:fs';
import { uptime } from 'node:os';
import { formatOf, timingOf } from '../../config/notification-settings.ts';
import {
  type CallFailure,
  enableRemedy,
  notificationSettingsPath,
  readNotificationRecord,
  readNotificationSettings,
} from '../../host/files/notification-files.ts';
import { finding, type Finding } from '../../host/finding.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';

export const notificationsCheck = 'notifications';
/** The time limit of a run. */
const graceMs = 300_000;

/** Checks that this host looks for problems and can deliver its messages. Without notifications, the list is empty. */
export function checkNotifications(paths: ClusterPaths, now: Date): Finding[] {
  const failed = (problem: string, remedy: string): Finding[] => [
    finding(notificationsCheck, false, { fatal: true, problem, remedy }),
  ];
  const { settings, problem } = readNotificationSettings(paths);
  if (problem !== undefined) return failed(problem, enableRemedy(paths));
  if (settings === undefined) return [];
  const { checkedAtMs = 0, delivery, heartbeat } = readNotificationRecord(paths);
  const test = `check the receiver and its URL, and run "${commandFor(paths, 'notifications test')}"`;
  const describe = (subject: string, failure: CallFailure | undefined): Finding[] =>
    failure ? failed(`${subject} since ${new Date(failure.sinceMs).toISOString()}: ${failure.reason}`, test) : [];
  const problems = [...describe('no message was delivered', delivery), ...describe('the heartbeat fails', heartbeat)];
  const lastMs = Math.max(checkedAtMs, statSync(notificationSettingsPath(paths)).mtimeMs);
  if (Math.min(now.getTime() - lastMs, uptime() * 1000) > timingOf(settings).intervalMs + graceMs) {
    const remedy = `${enableRemedy(paths)} to start its timer again`;
    problems.push(...failed(`this host has not looked for problems since ${new Date(lastMs).toISOString()}`, remedy));
  }
  const found = `to ${formatOf(settings)}${settings.heartbeatUrl === undefined ? '' : ', with a heartbeat'}`;
  return problems.length > 0 ? problems : [finding(notificationsCheck, true, { found })];
}
