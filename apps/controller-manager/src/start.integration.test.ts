import { replicaSets, pods } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { replicaSetController } from './replica-set/controller.ts';
import { openControllers } from './start.ts';
import { startTestCluster } from './testing/cluster.ts';

test('stopped controllers write nothing, and continue with the changes of the pause without a new list', async () => {
  const api = await startTestCluster();
  const requests: string[] = [];
  await using client = new RestClient(api.config, {
    observe: (method, _code, _seconds, _host, { query }) => void requests.push(query?.['watch'] ? 'WATCH' : method),
  });
  await using cleanUp = new AsyncDisposableStack();
  const [end, first] = [new AbortController(), new AbortController()];
  cleanUp.defer(() => api.close());
  cleanUp.defer(() => end.abort());
  const log = Object.assign(createLogger('test'), { level: 'silent' });
  const run = openControllers({ client, controllers: [replicaSetController(1)], log }, end.signal);
  await run(first.signal, () => first.abort());
  await eventually(() => requests.filter((method) => method === 'WATCH').length === 2);
  requests.length = 0;

  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };
  const spec = { replicas: 2, selector: { matchLabels: labels }, template };
  await api.client.resource(replicaSets).create({ metadata: { name: 'web', namespace: 'default' }, spec });
  const countPods = async () => (await api.client.resource(pods).list({ namespace: 'default' })).items.length;
  expect([await countPods(), requests]).toEqual([0, []]);

  const running = run(new AbortController().signal);
  await eventually(async () => (await countPods()) === 2);
  end.abort();
  await running;
  expect(requests).not.toContain('GET');
});
