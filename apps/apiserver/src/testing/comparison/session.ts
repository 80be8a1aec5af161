import { apiVersionOf, resources, type Resource } from '@wherry/api';
import { isConflict, isNotFound, StatusError } from '@wherry/apimachinery';
import { ConnectionError, type RestClient } from '@wherry/client';
import type { Json } from '../maximal.ts';
import { valueAt, withChanges, type Change } from './changes.ts';

/** A valid request, of which many changed versions are sent as dry runs. */
export interface Scenario {
  /** The apiVersion and the kind, such as `apps/v1 Deployment`. */
  readonly type: string;
  /** `create`, `update` or the name of a subresource. */
  readonly verb: string;
  /** The new object. For other verbs than `create` it is stored first, with its status. */
  readonly object: Json;
  /** A field of the object that is not stored first. Each request sets it for the first time. */
  readonly withheld?: readonly string[] | undefined;
  /** The body, if the subresource has its own kind. */
  readonly body?: Json | undefined;
}

export interface Answer {
  /** The HTTP status: 200 for every success, and 0 if the server closed the stream. */
  readonly code: number;
  /** The reason and the field of each error. */
  readonly causes: readonly string[];
  readonly message?: string | undefined;
  readonly object?: Json | undefined;
}

const attempts = 10;
const concurrency = 8;

export const typeOf = (resource: Resource): string => `${apiVersionOf(resource)} ${resource.kind}`;

/** Sends the requests of a scenario to one apiserver. */
export class Session {
  readonly #client: RestClient;
  readonly #scenario: Scenario;
  readonly #apiVersion: string;
  readonly #collection: string;
  readonly #path: string;
  #stored: Json | undefined;

  /** @param versions other versions under which the server has a type */
  constructor(client: RestClient, scenario: Scenario, versions: Readonly<Record<string, string>> = {}) {
    const known = (resources as readonly Resource[]).find((candidate) => typeOf(candidate) === scenario.type)!;
    const resource = { ...known, version: versions[known.kind] ?? known.version };
    this.#client = client;
    this.#scenario = scenario;
    this.#apiVersion = apiVersionOf(resource);
    this.#collection = client.resource(resource).path(resource.namespaced ? 'default' : undefined);
    this.#path = `${this.#collection}/${(scenario.object['metadata'] as { name?: string } | undefined)?.name ?? ''}`;
  }

  /** Stores the object that the requests change. @throws {StatusError} if the server refuses it */
  async open(): Promise<void> {
    const { verb, withheld } = this.#scenario;
    if (verb === 'create') return;
    const object = withChanges(this.#scenario.object, withheld ? [[withheld]] : []);
    const query = { fieldValidation: 'Strict' };
    this.#stored = await this.#client.request<Json>({ method: 'POST', path: this.#collection, query, body: object });
    if (object['status'] === undefined) return;
    const path = `${this.#path}/status`;
    this.#stored = await this.#onNewest((stored) =>
      this.#client.request<Json>({ method: 'PUT', path, query, body: { ...stored, status: object['status'] } }),
    );
  }

  /** Sends a request for each list of changes, some of them at the same time. */
  async askAll(requests: readonly (readonly Change[])[]): Promise<Answer[]> {
    const answers: Answer[] = [];
    for (let start = 0; start < requests.length; start += concurrency)
      answers.push(
        ...(await Promise.all(requests.slice(start, start + concurrency).map((changes) => this.#ask(changes)))),
      );
    return answers;
  }

  async #ask(changes: readonly Change[]): Promise<Answer> {
    try {
      return { code: 200, causes: [], object: await this.send(changes) };
    } catch (error) {
      if (error instanceof ConnectionError) return { code: 0, causes: [], message: error.message };
      if (!(error instanceof StatusError)) throw error;
      const { code = 0, details, message } = error.status;
      const causes = (details?.causes ?? []).map(
        ({ reason = '', field }) => `${reason.replace('FieldValue', '')} ${field}`,
      );
      return { code, causes: [...new Set(causes)].toSorted(), message };
    }
  }

  /** @throws {StatusError} if the server refuses the request */
  send(changes: readonly Change[]): Promise<Json> {
    const { verb, object, body, withheld } = this.#scenario;
    const query = { dryRun: 'All', fieldValidation: 'Strict' };
    const request = (method: 'POST' | 'PUT', path: string, valid: Json) =>
      this.#client.request<Json>({ method, path, query, body: withChanges(valid, changes) });
    if (verb === 'create') return request('POST', this.#collection, { ...object, apiVersion: this.#apiVersion });
    const path = verb === 'update' ? this.#path : `${this.#path}/${verb}`;
    if (body !== undefined) return request(verb === 'scale' ? 'PUT' : 'POST', path, body);
    return this.#onNewest((stored) =>
      request('PUT', path, withChanges(stored, withheld ? [[withheld, valueAt(object, withheld)]] : [])),
    );
  }

  /** Deletes the stored object, and waits until its name is free. */
  async close(): Promise<void> {
    if (this.#stored === undefined) return;
    const path = this.#path;
    const contentType = 'application/merge-patch+json';
    const isNamespace = this.#scenario.type === 'v1 Namespace';
    try {
      for (;;) {
        await this.#client.request({ method: 'DELETE', path, query: { gracePeriodSeconds: '0' } });
        const body = { metadata: { finalizers: null } };
        const left = await this.#client.request<Json>({ method: 'PATCH', path, contentType, body });
        if (isNamespace)
          await this.#client.request({ method: 'PUT', path: `${path}/finalize`, body: { ...left, spec: {} } });
      }
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }

  /** Repeats a request after a conflict, because the apiserver itself writes the status of some kinds. */
  async #onNewest(request: (stored: Json) => Promise<Json>): Promise<Json> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await request(this.#stored!);
      } catch (error) {
        if (!isConflict(error) || attempt === attempts) throw error;
        this.#stored = await this.#client.request<Json>({ method: 'GET', path: this.#path });
      }
    }
  }
}
