import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { expect, onTestFinished, test } from 'vitest';
import { volumeBinder } from '../persistent-volume/controller.ts';
import { runControllers } from '../start.ts';
import { startTestCluster } from '../testing/cluster.ts';

test('a former leader does not report the metrics of controllers, and has them again in its next tenure', async () => {
  const cluster = await startTestCluster();
  onTestFinished(() => cluster.close());
  const metrics = new Registry();
  const log = createLogger('test');
  log.level = 'silent';
  for (const tenure of [new AbortController(), new AbortController()]) {
    const running = runControllers(
      { client: cluster.client, controllers: [volumeBinder()], log, metrics },
      tenure.signal,
    );
    expect(await metrics.metrics()).toContain('pv_collector');
    tenure.abort();
    await running;
    expect(await metrics.metrics()).not.toContain('pv_collector');
  }
});
