import type { ServerResponse } from 'node:http';
import { badRequest, serviceUnavailable } from '@wherry/apimachinery';
import { poll } from '@wherry/basics';
import { parseLogOptions } from '@wherry/kubelet/pod-core';
import type { SimulationState } from '../nodes/simulated-nodes.ts';

const defaultLog = ['This container is simulated. No program runs in it.'];
const followIntervalMs = 200;
/** A kubelet, too, ends a stream after four idle hours. */
const maxFollowMs = 4 * 3_600_000;

/** Answers a request for `/containerLogs/NAMESPACE/POD/CONTAINER` as a kubelet does. */
export async function sendLog(
  { pods }: SimulationState,
  url: URL,
  response: ServerResponse,
  nowMs: number,
): Promise<void> {
  const [, , namespace, podName, name = ''] = url.pathname.split('/');
  const key = `${namespace}/${podName}`;
  const simulated = pods.get(key);
  if (simulated === undefined) throw serviceUnavailable(`the simulated node of the pod ${podName} does not run`);
  const runs = simulated.runsOf(name);
  const { initContainerStatuses = [], containerStatuses = [] } = pods.informer.store.get(key)?.status ?? {};
  const waiting = [...initContainerStatuses, ...containerStatuses].find((status) => status.name === name)?.state
    ?.waiting;
  const isPrevious = url.searchParams.get('previous') === 'true';
  // While a container waits for its restart, its newest run is also the previous one.
  const found = runs[isPrevious && waiting === undefined ? 1 : 0];
  if (found === undefined && isPrevious)
    throw badRequest(`previous terminated container "${name}" in pod "${podName}" not found`);
  if (found === undefined)
    throw badRequest(
      `container "${name}" in pod "${podName}" is waiting to start: ${waiting?.reason ?? 'ContainerCreating'}`,
    );
  const {
    follow,
    timestamps,
    tailLines = Infinity,
    limitBytes,
    sinceMs = 0,
    stream,
  } = parseLogOptions(url.searchParams, nowMs);
  const { run, behaviour } = found;
  const all = run.startedAtMs < sinceMs || stream === 'Stderr' ? [] : (behaviour.log ?? defaultLog);
  const prefix = timestamps ? `${new Date(run.startedAtMs).toISOString().replace('Z', '000000Z')} ` : '';
  const text = all
    .slice(Math.max(0, all.length - tailLines))
    .map((line) => `${prefix}${line}\n`)
    .join('');
  response.writeHead(200, { 'content-type': 'text/plain' }).flushHeaders();
  response.write(Buffer.from(text).subarray(0, limitBytes));
  const isRunning = (): boolean =>
    pods
      .get(key)
      ?.runsOf(name)
      .some((one) => one.run.id === run.id && one.run.state === 'running') === true;
  if (follow)
    await poll(() => response.destroyed || !isRunning(), { timeoutMs: maxFollowMs, intervalMs: followIntervalMs });
  response.end();
}
