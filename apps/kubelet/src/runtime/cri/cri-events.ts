import { pause } from '@wherry/basics';
import { type Cri, ignoreUnimplemented } from '@wherry/grpc/cri';
import type { RuntimeEventHandler } from '../container-runtime.ts';

const reconnectMs = 1_000;
const healthPeriodMs = 10_000;
const healthTimeoutMs = 10_000;

/**
 * Follows the events of a runtime until the signal is aborted. containerd 1.6 has no events, and CRI-O ends the stream
 * at once unless enable_pod_events is set. With these, the loop makes the kubelet list its containers every second.
 */
export async function followCriEvents(cri: Cri, handler: RuntimeEventHandler, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const ended = new AbortController();
    const until = AbortSignal.any([signal, ended.signal]);
    try {
      await checkHealth(cri);
      const stream = cri.runtime.follow(
        'GetContainerEvents',
        {},
        ({ containerId, containerEventType: type }) =>
          type === 'CONTAINER_CREATED_EVENT' || handler.changed(containerId),
        until,
      );
      handler.opened();
      await Promise.race([stream.catch(ignoreUnimplemented), keepCheckingHealth(cri, until)]);
    } catch (error) {
      if (!signal.aborted) handler.failed(error);
    } finally {
      ended.abort();
    }
    await pause(reconnectMs, signal);
  }
}

/** A runtime that hangs keeps its stream open, so only a call shows it. */
async function keepCheckingHealth(cri: Cri, signal: AbortSignal): Promise<void> {
  for (await pause(healthPeriodMs, signal); !signal.aborted; await pause(healthPeriodMs, signal))
    await checkHealth(cri);
}

async function checkHealth({ runtime }: Cri): Promise<void> {
  const { status } = await runtime.call('Status', {}, healthTimeoutMs);
  const ready = status?.conditions.find(({ type }) => type === 'RuntimeReady');
  if (ready?.status !== true) throw new Error(`the container runtime is not ready: ${ready?.message}`);
}
