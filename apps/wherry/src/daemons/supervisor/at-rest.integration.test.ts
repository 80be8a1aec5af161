import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { clusterPaths } from '../../host/paths.ts';
import { readPid } from '../../host/processes/processes.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { LivenessMonitor } from './liveness-monitor.ts';
import { Supervisor } from './supervisor.ts';

async function passSeconds(seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    // The events of inotify arrive in a real turn of the event loop.
    await setImmediate();
    await vi.advanceTimersByTimeAsync(1_000);
  }
}

test('an idle supervisor acts four times a minute, and soon after a file is lost', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const paths = clusterPaths(temporaryFolder());
  const stop = new AbortController();
  const services = [{ name: 'kubelet', command: ['sleep', '600'], wanted: true, generation: 1 }];
  const running = new Supervisor(paths, {
    services,
    exitWhenEmpty: false,
    signal: stop.signal,
    log: () => undefined,
  }).run();
  onTestFinished(async () => {
    vi.useRealTimers();
    stop.abort();
    await running;
  });
  await passSeconds(5);
  using step = vi.spyOn(LivenessMonitor.prototype, 'findHanging');
  await passSeconds(60);
  expect(step).toHaveBeenCalledTimes(4);

  rmSync(join(paths.run, 'kubelet.pid'));
  await passSeconds(2);
  expect(readPid(paths, 'kubelet')).toBeDefined();
});
