import { statefulSets } from '@wherry/api';
import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { expect, onTestFinished, test } from 'vitest';
import { volumeBinder } from '../persistent-volume/controller.ts';
import { runControllers } from '../start.ts';
import { statefulSetController } from '../stateful-set/controller.ts';
import { startTestCluster, webDeployment } from '../testing/cluster.ts';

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

test('a StatefulSet reports its allowed and its actual number of unavailable pods', async () => {
  const cluster = await startTestCluster();
  onTestFinished(() => cluster.close());
  const { metadata, spec } = webDeployment(5);
  const updateStrategy = { rollingUpdate: { maxUnavailable: '50%' } };
  await cluster.client.resource(statefulSets).create({ metadata, spec: { ...spec, updateStrategy } });
  await cluster.start([statefulSetController(1)], { hasMetrics: true });
  const labels = '{statefulset_namespace="default",statefulset_name="web",pod_management_policy="OrderedReady"}';
  await cluster.waitForSeries(
    `statefulset_controller_statefulset_max_unavailable${labels} 2`,
    `statefulset_controller_statefulset_unavailable_replicas${labels} 5`,
  );
});
