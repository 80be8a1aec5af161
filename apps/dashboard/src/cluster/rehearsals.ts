import type { RestClient } from '@wherry/client';
import type { RehearsalReport } from '@wherry/rehearsal/report';
import type { Credentials } from '../credential-headers.ts';

export interface NodeLoss {
  readonly node: string;
  /** The namespace to read if the user may not list the pods of all. */
  readonly namespace: string;
  readonly credentials: Credentials;
  readonly signal: AbortSignal;
}

const timeoutMs = 120_000;

/** Plays the loss of a node on a copy of the cluster. Each copy is a process with a control plane. */
export class Rehearsals {
  readonly #client: RestClient;
  #running: NodeLoss | undefined;

  constructor(client: RestClient) {
    this.#client = client;
  }

  /** Whether a rehearsal runs. An aborted one does not count, because its process is killed at once. */
  get isBusy(): boolean {
    return this.#running?.signal.aborted === false;
  }

  /** @throws {Error} with a message for the user */
  async run(loss: NodeLoss): Promise<RehearsalReport> {
    this.#running = loss;
    try {
      return await rehearseLoss(this.#client, loss);
    } finally {
      if (this.#running === loss) this.#running = undefined;
    }
  }
}

async function rehearseLoss(client: RestClient, loss: NodeLoss): Promise<RehearsalReport> {
  const { node, namespace, credentials, signal } = loss;
  const { readSource } = await import('@wherry/rehearsal/read-source');
  const { runRehearsal } = await import('@wherry/rehearsal/program');
  const read = { method: 'GET', headers: credentials, signal } as const;
  // The clock of a laptop may differ from that of the cluster.
  const { headers } = await client.raw({ ...read, path: '/version' });
  const nowMs = Date.parse(headers.date ?? '') || Date.now();
  const source = await readSource((path, accept) => client.request({ ...read, path, accept }), { namespace, nowMs });
  const { report } = await runRehearsal({ source, change: { action: 'lose', nodes: [node] }, timeoutMs }, { signal });
  return report;
}
