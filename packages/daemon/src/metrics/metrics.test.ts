import { expect, test } from 'vitest';
import { createMetrics, queueMetrics, Registry, requestMetrics } from './metrics.ts';

async function lines(registry: Registry, start: string): Promise<string[]> {
  return (await registry.metrics()).split('\n').filter((line) => line.startsWith(start));
}

test('all daemons have the metrics of processes that dashboards show', async () => {
  const text = await createMetrics().metrics();
  for (const name of [
    'process_cpu_seconds_total',
    'process_resident_memory_bytes',
    'process_open_fds',
    'go_goroutines',
  ])
    expect(text).toMatch(new RegExp(`^${name} [\\d.]*[1-9]`, 'm'));
  expect(text).toMatch(/^process_start_time_seconds \d/m);
});

test('the time in which the event loop is blocked counts once as busy', async () => {
  const registry = createMetrics();
  const busyMs = async (): Promise<number> => {
    const [line] = await lines(registry, 'wherry_event_loop_busy_seconds_total');
    return Number(line?.split(' ')[1]) * 1000;
  };
  const startMs = performance.now();
  const beforeMs = await busyMs();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
  const countedMs = (await busyMs()) - beforeMs;
  expect(countedMs).toBeGreaterThan(45);
  expect(countedMs).toBeLessThan(performance.now() - startMs);
});

test('a work queue has the metrics of client-go', async () => {
  const registry = new Registry();
  const queue = queueMetrics(registry)('pods');
  for (const key of ['a', 'b', 'c']) queue.added(key);
  for (const key of ['a', 'b']) queue.started(key);
  queue.finished('a');
  queue.retried();
  const labels = '{name="pods"}';
  const text = await lines(registry, 'workqueue_');
  for (const line of [
    `workqueue_depth${labels} 1`,
    `workqueue_adds_total${labels} 3`,
    `workqueue_retries_total${labels} 1`,
    `workqueue_queue_duration_seconds_count${labels} 2`,
    `workqueue_work_duration_seconds_count${labels} 1`,
  ])
    expect(text).toContain(line);
  const [unfinished] = await lines(registry, 'workqueue_unfinished_work_seconds');
  expect(Number(unfinished?.split(' ')[1])).toBeGreaterThan(0);
  queue.finished('b');
  expect(await lines(registry, 'workqueue_longest_running')).toEqual([
    `workqueue_longest_running_processor_seconds${labels} 0`,
  ]);
});

test('a queue without events has series, so that the first event changes a rate', async () => {
  const registry = new Registry();
  queueMetrics(registry)('idle');
  expect(await lines(registry, 'workqueue_adds_total')).toEqual(['workqueue_adds_total{name="idle"} 0']);
});

test('requests to apiservers are counted by server', async () => {
  const registry = new Registry();
  const observe = requestMetrics(registry);
  observe('GET', 200, 0.1, '10.0.0.1:6443');
  observe('GET', 0, 0.1, '10.0.0.2:6443');
  expect(await lines(registry, 'rest_client_requests_total')).toEqual([
    'rest_client_requests_total{code="200",method="GET",host="10.0.0.1:6443"} 1',
    'rest_client_requests_total{code="<error>",method="GET",host="10.0.0.2:6443"} 1',
  ]);
});
