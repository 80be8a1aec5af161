import { LineSplitter, type Query, type RestClient } from '@wherry/client';
import { tracePath } from '../trace/tracer.ts';

export type Line = Readonly<Record<string, unknown>>;

export interface TestTrace extends AsyncDisposable {
  /** The first message. */
  readonly opened: Line;
  next(): Promise<Line>;
}

/** Reads the trace. Resolves when requests from now on are reported. */
export async function readTrace(client: RestClient, query: Query = {}): Promise<TestTrace> {
  const { body } = await client.stream({ method: 'GET', path: tracePath, query });
  const next = async (): Promise<Line> => {
    const { value, done } = await lines.next();
    if (done === true) throw new Error('the trace has ended');
    return value;
  };
  const lines = linesOf(body);
  return {
    opened: await next(),
    next,
    async [Symbol.asyncDispose]() {
      body.destroy();
    },
  };
}

async function* linesOf(body: AsyncIterable<unknown>): AsyncGenerator<Line> {
  const splitter = new LineSplitter(1024 * 1024);
  for await (const chunk of body)
    for (const line of splitter.push(chunk as Buffer)) yield JSON.parse(line.toString()) as Line;
}
