import { LineSplitter, RestClient } from '@wherry/client';
import type { RequestLog, TraceMessage } from '@wherry/client/trace';

const path = '/debug/wherry/trace';
const maxLineBytes = 1024 * 1024;

export interface TraceOptions {
  readonly namespace: string | undefined;
  readonly kinds: readonly string[];
  readonly signal: AbortSignal;
  /** Called if an apiserver has no trace, if its trace ends, or if messages are lost. */
  readonly onProblem: (message: string) => void;
}

/**
 * Reads the traces of all apiservers of the kubeconfig into a log. Resolves when each trace is open or has failed to
 * open.
 */
export async function readTraces(client: RestClient, log: RequestLog, options: TraceOptions): Promise<void> {
  await Promise.all(client.servers.map((server) => openTrace(client, server, log, options)));
}

async function openTrace(client: RestClient, server: string, log: RequestLog, options: TraceOptions): Promise<void> {
  const { namespace, kinds, signal, onProblem } = options;
  const own = new RestClient({ ...client.config, servers: [server] });
  const fail = (error: unknown): void => {
    own.close();
    if (!signal.aborted) onProblem(`no exact times, because ${server} offers no trace: ${(error as Error).message}`);
  };
  try {
    const { body } = await own.stream({ method: 'GET', path, query: { namespace, kind: kinds }, signal });
    void follow(body, log, onProblem).then(() => fail(new Error('it has ended')), fail);
  } catch (error) {
    fail(error);
  }
}

async function follow(
  body: AsyncIterable<unknown>,
  log: RequestLog,
  onProblem: TraceOptions['onProblem'],
): Promise<void> {
  const lines = new LineSplitter(maxLineBytes);
  for await (const chunk of body)
    for (const line of lines.push(chunk as Buffer)) {
      const message = JSON.parse(line.toString('utf8')) as TraceMessage;
      if (message.type === 'LOST') onProblem(`the trace has lost ${message.count} messages`);
      else if (message.type === 'REQUEST' || message.type === 'EVENT') log.add(message);
    }
}
