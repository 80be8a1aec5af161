import { setTimeout as sleep } from 'node:timers/promises';
import { StatusError } from '@wherry/apimachinery';
import { configMaps, type ConfigMap } from '@wherry/api';
import { RestClient, type ClientConfig } from '@wherry/client';
import { isPassing, mayHaveHappened } from './passing.ts';
import { Writes } from '../harness/store/writes.ts';

const namespace = 'default';
const pauseMs = 20;
/** Time limit for one object with all retries. A working cluster has accepted the write by then. */
const giveUpMs = 60_000;

/**
 * Clients that create, change and delete objects. They retry like controllers, which read the current state and write
 * what is missing.
 */
export class RestLoad {
  readonly #configs: readonly ClientConfig[];
  readonly #stop = new AbortController();
  readonly #running: Promise<void>[] = [];
  /**
   * The last acknowledged value of each object; undefined for a deleted one. An object is omitted if it was deleted
   * after a creation without a response, because a paused server may still execute that creation later.
   */
  readonly acknowledged = new Map<string, string | undefined>();
  readonly writes: Writes = new Writes();
  /** Errors that a retry cannot fix. */
  readonly unexpected: unknown[] = [];
  retries = 0;

  /** Starts one client for each configuration. */
  constructor(configs: readonly ClientConfig[]) {
    this.#configs = configs;
  }

  start(): void {
    for (const [id, config] of this.#configs.entries()) this.#running.push(this.#client(id, config));
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#running);
  }

  async #client(id: number, config: ClientConfig): Promise<void> {
    await using client = new RestClient(config);
    const resource = client.resource(configMaps);
    const at = { namespace: namespace };
    for (let n = 0; !this.#stop.signal.aborted; n++) {
      const name = `load-${id}-${n}`;
      let mayComeLate = false;
      const create = async (value: string): Promise<void> => {
        try {
          await this.writes.timed(() => resource.create(configMap(name, value)));
        } catch (error) {
          mayComeLate ||= mayHaveHappened(error);
          throw error;
        }
      };
      const write = async (value: string): Promise<void> => {
        await this.#settle(name, async () => {
          const found = await resource.get(name, at).catch(undefinedIfMissing);
          if (found === undefined) await create(value);
          else if (found.data?.['value'] !== value)
            await this.writes.timed(() => resource.update({ ...found, data: { value } }));
        });
        this.acknowledged.set(name, value);
      };
      await write('one');
      await write('two');
      if (n % 3 === 0) {
        await this.#settle(name, async () => {
          await resource.delete(name, at).catch(undefinedIfMissing);
        });
        if (mayComeLate) this.acknowledged.delete(name);
        else this.acknowledged.set(name, undefined);
      }
      await sleep(pauseMs);
    }
  }

  async #settle(name: string, attempt: () => Promise<void>): Promise<void> {
    const deadline = performance.now() + giveUpMs;
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        if (!isPassing(error)) this.unexpected.push(error);
        if (performance.now() > deadline) throw new Error(`${name} could not be written`, { cause: error });
        this.retries++;
        await sleep(pauseMs);
      }
    }
  }
}

function undefinedIfMissing(error: unknown): undefined {
  if (error instanceof StatusError && error.code === 404) return undefined;
  throw error;
}

function configMap(name: string, value: string): ConfigMap {
  return { metadata: { name, namespace: namespace }, data: { value } };
}
