import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { notificationProblems, type NotificationSettings, timingOf } from '../../config/notification-settings.ts';
import { type ClusterPaths, commandFor } from '../paths.ts';
import { readJsonFile } from './record-file.ts';

export const notificationSettingsName = 'notifications.json';

/** Calls of a URL that have failed in a row. */
export interface CallFailure {
  sinceMs: number;
  reason: string;
  retryAtMs: number;
}

/** The result of the last check of this host. */
export interface NotificationRecord {
  version: 1;
  checkedAtMs?: number;
  /** The problems that only this host can see. */
  ledger?: unknown;
  delivery?: CallFailure | undefined;
  heartbeat?: CallFailure | undefined;
}

export function notificationSettingsPath(paths: ClusterPaths): string {
  return join(paths.config, notificationSettingsName);
}

export function hasNotifications(paths: ClusterPaths): boolean {
  return existsSync(notificationSettingsPath(paths));
}

/** Returns neither settings nor a problem if notifications are off. */
export function readNotificationSettings(paths: ClusterPaths): { settings?: NotificationSettings; problem?: string } {
  if (!hasNotifications(paths)) return {};
  const path = notificationSettingsPath(paths);
  const { value, problem } = readJsonFile<{ version?: unknown }>(path);
  if (value === undefined) return { problem };
  const { version, ...settings } = value;
  const [reason] = version === 1 ? notificationProblems(settings) : ['it has the format of another version'];
  return reason === undefined ? { settings: settings as NotificationSettings } : { problem: `${path}: ${reason}` };
}

export function enableRemedy(paths: ClusterPaths): string {
  return `run "${commandFor(paths, 'notifications enable')}"`;
}

export function checkIntervalMs(paths: ClusterPaths): number {
  return timingOf(readNotificationSettings(paths).settings ?? {}).intervalMs;
}

/** Most of the time of a check goes into loading its code. */
export function checkEnvironment(paths: ClusterPaths): Record<string, string> {
  return { NODE_COMPILE_CACHE: join(paths.run, 'compile-cache') };
}

/** This file is in memory, so the checks work with a full disk, and do not wear an SD card. */
export function currentRecordPath(paths: ClusterPaths): string {
  return join(paths.run, 'notification-record.json');
}

/** This copy lets a host send an all-clear after a reboot. */
export function lastingRecordPath(paths: ClusterPaths): string {
  return join(paths.state, 'notification-record.json');
}

/** A damaged record counts as missing. At worst, a message is repeated or an all-clear is lost. */
export function readNotificationRecord(paths: ClusterPaths): NotificationRecord {
  const records = [currentRecordPath(paths), lastingRecordPath(paths)].map(
    (path) => readJsonFile<NotificationRecord>(path).value,
  );
  return records.find((record) => record?.version === 1) ?? { version: 1 };
}
