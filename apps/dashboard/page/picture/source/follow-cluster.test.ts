import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { PictureModel } from '../model/picture-model.ts';
import { start, timeAt } from '../model/testing.ts';
import { followCluster, type Cluster } from './follow-cluster.ts';
import { ServerClock } from './server-clock.ts';

const node = { metadata: { name: 'node-1' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
const metadata = { name: 'web', namespace: 'default', uid: 'u', resourceVersion: '5' };
const lists: Record<string, unknown> = {
  '/api/v1/nodes': { items: [node] },
  '/api/v1/pods': { items: [{ metadata, spec: { nodeName: 'node-1' } }] },
};

async function* openTrace(index: number, signal: AbortSignal): AsyncGenerator<string> {
  yield JSON.stringify({ type: 'OPENED', time: timeAt(0), apiserver: `192.0.2.${index}:6443` });
  await new Promise((resolve) => signal.addEventListener('abort', resolve));
}

/** Follows a cluster whose apiservers answer as `trace` says, until `end` is called. */
function follow(count: number, trace: Cluster['trace']) {
  const [clock, stop, problems] = [new ServerClock(), new AbortController(), [] as (string | undefined)[]];
  const model = new PictureModel(start);
  const cluster: Cluster = {
    trace,
    countApiservers: () => Promise.resolve(count),
    read: (path) => Promise.resolve(lists[path]),
  };
  const onProblem = (message: string | undefined): void => void problems.push(message);
  const following = followCluster({ cluster, model, clock, signal: stop.signal, onProblem });
  const end = (): Promise<void> => {
    stop.abort();
    return following;
  };
  return { model, clock, problems, end };
}

test('the model gets the nodes, the pods, the apiservers and their time', async () => {
  const { model, clock, problems, end } = follow(2, openTrace);
  await eventually(() => expect(model.apiservers).toHaveLength(2));
  await eventually(() => expect(model.nodes).toMatchObject([{ name: 'node-1', isReady: true, hasProxy: true }]));
  expect(model.timeline.podsAt(start).list).toMatchObject([{ name: 'web', node: 'node-1', phase: 'Pending' }]);
  expect(Math.abs(clock.now() - start)).toBeLessThan(10_000);
  expect(new Set(problems)).toEqual(new Set([undefined]));
  await end();
});

const refusal = 'forbidden: User "reader" cannot get path "/debug/wherry/trace"';
const refuse: Cluster['trace'] = () => ({
  [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(new Error(refusal)) }),
});

test('a refused trace shows the message of the apiserver', async () => {
  const { problems, end } = follow(1, refuse);
  await eventually(() => expect(problems.at(-1)).toBe(refusal));
  await end();
});

test('the picture goes on while one of several apiservers is down', async () => {
  const { model, problems, end } = follow(2, (index, signal) => (index === 0 ? refuse : openTrace)(index, signal));
  await eventually(() => expect(model.nodes).toHaveLength(1));
  expect(model.apiservers).toMatchObject([{ name: '192.0.2.1:6443' }]);
  await eventually(() => expect(problems.at(-1)).toBeUndefined());
  await end();
});
