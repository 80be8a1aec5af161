import { addAbortSignal, type Readable } from 'node:stream';
import type Docker from 'dockerode';
import { pause } from '@wherry/basics';
import type { GetEventsOptions } from 'dockerode';

const reconnectMs = 1_000;
const maxLineBytes = 1 << 20;

/** The fields of Docker's events that the kubelet reads. */
interface EngineEvent {
  readonly Action: string;
  readonly Actor: { readonly ID: string };
  readonly timeNano: number;
}

interface EngineEventHandler {
  /** Called before each connection to the event stream. Returns the filters for the events. */
  connect(): Promise<GetEventsOptions>;
  /** Called for each event. */
  received(event: EngineEvent): void;
  /** Called when the event stream is open. Events before this time may have been missed. */
  opened?(): void;
  failed(error: unknown): void;
}

/** Follows Docker's event stream until the signal is aborted. Reconnects after a failure. */
export async function followEngineEvents(
  docker: Docker,
  events: EngineEventHandler,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      const stream = (await docker.getEvents(await events.connect())) as Readable;
      addAbortSignal(signal, stream);
      events.opened?.();
      await readEvents(stream, (event) => events.received(event));
    } catch (error) {
      if (signal.aborted) return;
      events.failed(error);
    }
    await pause(reconnectMs, signal);
  }
}

/** Reads until the stream ends. The engine sends one JSON object on each line. */
async function readEvents(stream: Readable, received: (event: EngineEvent) => void): Promise<void> {
  let rest = '';
  for await (const chunk of stream) {
    const lines = (rest + String(chunk)).split('\n');
    rest = lines.pop() ?? '';
    if (rest.length > maxLineBytes) throw new Error('an event of the Docker engine is longer than 1 MiB');
    for (const line of lines) if (line !== '') received(JSON.parse(line) as EngineEvent);
  }
}
