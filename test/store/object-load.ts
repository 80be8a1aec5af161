import { setTimeout as sleep } from 'node:timers/promises';
import { StatusError } from '@wherry/apimachinery';
import { configMaps, type ConfigMap } from '@wherry/api';
import { RestClient, type ClientConfig } from '@wherry/client';
import { objectModel, type ObjectInput, type ObjectOutput } from '../harness/store/object-model.ts';
import { Histories } from '../harness/store/histories.ts';
import { isPassing, mayHaveHappened } from './passing.ts';
import { Writes } from '../harness/store/writes.ts';

const namespace = 'default';
const pauseMs = 20;
const objects = 3;

/** Options of a read. By default, it must return all writes that were acknowledged before. */
interface Reading {
  resourceVersion?: string | undefined;
}

/**
 * Clients that create, read, change and delete the same few objects. Each uses its own apiserver as long as it answers.
 * The operations and their results are recorded, and must be linearizable.
 */
export class ObjectLoad {
  readonly #configs: readonly ClientConfig[];
  readonly #prefix: string;
  readonly #histories = new Histories(
    objectModel,
    (error, { type }: ObjectInput) => type !== 'read' && mayHaveHappened(error),
  );
  readonly #stop = new AbortController();
  readonly #running: Promise<void>[] = [];
  readonly writes: Writes = new Writes();
  /** Errors that a retry cannot fix. */
  readonly unexpected: unknown[] = [];
  /** Number of operations with an unknown outcome, failed reads, and requests that were rejected temporarily. */
  errors = 0;

  /** @param prefix prefix for the names of all objects, so that different loads do not use the same ones */
  constructor(configs: readonly ClientConfig[], prefix: string) {
    this.#configs = configs;
    this.#prefix = prefix;
  }

  get operations(): number {
    return this.#histories.size;
  }

  start(): void {
    for (const [id, config] of this.#configs.entries()) this.#running.push(this.#client(id, config));
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#running);
  }

  /**
   * Returns undefined if the operations on every object are linearizable, otherwise a description of the first one
   * whose are not.
   */
  firstContradiction(): string | undefined {
    return this.#histories.firstContradiction();
  }

  async #client(id: number, config: ClientConfig): Promise<void> {
    await using client = new RestClient(config);
    for (let n = 0; !this.#stop.signal.aborted; n++) {
      const name = `${this.#prefix}-${(n + id) % objects}`;
      try {
        await this.#turn(client, name, `${id}-${n}`, Math.floor(n / objects) + id);
      } catch (error) {
        if (!isPassing(error)) this.unexpected.push(error);
        this.errors++;
      }
      await sleep(pauseMs);
    }
  }

  /** Reads an object, and writes it depending on the result. */
  async #turn(client: RestClient, name: string, value: string, choice: number): Promise<void> {
    const seen = await this.read(client, name, {}, choice % 2 === 0);
    if (seen.outcome !== 'read') return void (await this.write(client, name, { type: 'create', value }));
    switch (choice % 5) {
      case 0:
      case 1:
        return void (await this.write(client, name, { type: 'update', value, from: seen.version }));
      case 2:
      case 3:
        return void (await this.write(client, name, { type: 'update', value }));
      default:
        // Deletes rarely, because otherwise there would seldom be an object to change.
        if (choice % 3 === 0) await this.write(client, name, { type: 'delete' });
    }
  }

  /** Reads an object by name or with a list, because the apiserver processes them differently. */
  read(client: RestClient, name: string, reading: Reading = {}, listed = false): Promise<ObjectOutput> {
    const resource = client.resource(configMaps);
    const at = { namespace: namespace, ...reading };
    return this.#histories.record(name, { type: 'read' }, async () => {
      const found = listed
        ? (await resource.list({ ...at, fieldSelector: `metadata.name=${name}` })).items[0]
        : await resource.get(name, at).catch(undefinedIfMissing);
      if (found === undefined) return { outcome: 'missing' };
      return { outcome: 'read', value: found.data?.['value'] ?? '', version: versionOf(found) };
    });
  }

  write(client: RestClient, name: string, input: Exclude<ObjectInput, { type: 'read' }>): Promise<ObjectOutput> {
    const resource = client.resource(configMaps);
    return this.#histories.record(name, input, async () => {
      try {
        if (input.type === 'delete') {
          await resource.delete(name, { namespace: namespace });
          return { outcome: 'done' };
        }
        const object = configMap(name, input);
        const written = await this.writes.timed(() =>
          input.type === 'create' ? resource.create(object) : resource.update(object),
        );
        return { outcome: 'done', version: versionOf(written) };
      } catch (error) {
        return { outcome: refusal(error) };
      }
    });
  }
}

/** Returns the reason of a rejected write. @throws all other errors */
function refusal(error: unknown): 'missing' | 'exists' | 'conflict' {
  const reason = error instanceof StatusError ? error.status.reason : undefined;
  if (reason === 'NotFound') return 'missing';
  if (reason === 'AlreadyExists') return 'exists';
  if (reason === 'Conflict') return 'conflict';
  throw error;
}

function undefinedIfMissing(error: unknown): undefined {
  if (error instanceof StatusError && error.code === 404) return undefined;
  throw error;
}

function versionOf({ metadata }: ConfigMap): number {
  return Number(metadata.resourceVersion);
}

function configMap(
  name: string,
  input: { type: 'create' | 'update'; value: string; from?: number | undefined },
): ConfigMap {
  const resourceVersion = input.from === undefined ? undefined : String(input.from);
  return { metadata: { name, namespace: namespace, resourceVersion }, data: { value: input.value } };
}
