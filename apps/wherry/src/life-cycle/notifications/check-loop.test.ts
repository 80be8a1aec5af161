import { writeFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { encodeNotificationSettings } from '../../config/notification-settings.ts';
import { notificationSettingsPath } from '../../host/files/notification-files.ts';
import { clusterPaths } from '../../host/paths.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { keepNotifying } from './check-loop.ts';

test('the supervisor checks only with settings, follows their interval, and goes on after a failure', async () => {
  vi.useFakeTimers({ now: 0, toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const paths = clusterPaths(temporaryFolder());
  const intervals = new Map([
    [30, '1h'],
    [100, '1m'],
  ]);
  const stop = new AbortController();
  const lines: string[] = [];
  const seconds = () => Date.now() / 1000;
  const pause = async (pauseMs: number) => {
    vi.setSystemTime(Date.now() + pauseMs);
    const interval = intervals.get(seconds());
    if (interval)
      writeFileSync(notificationSettingsPath(paths), encodeNotificationSettings({ url: 'http://a/b', interval }));
    if (seconds() >= 200) stop.abort();
  };
  const runProgram = () => (seconds() === 100 ? Promise.reject(new Error('killed')) : Promise.resolve('sent\n'));
  await keepNotifying(paths, (line) => lines.push(`${seconds()} ${line}`), stop.signal, { pause, runProgram });
  expect(lines).toEqual(['30 sent', '100 the check for notifications failed: killed', '160 sent']);
});
