import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { getCondition, withCondition, type APIService } from '@wherry/api';
import { deepEqual, isNotFound } from '@wherry/apimachinery';
import type { Logger } from '@wherry/daemon';
import { apiserverUser } from '../access/identify.ts';
import { formatMetaTime } from '../registry/object-meta.ts';
import type { Served } from '../registry/served.ts';
import type { User } from '../request/context.ts';
import { hostAndPort } from '../streaming/connector.ts';
import type { ForwardedRequest } from '../streaming/forward.ts';
import { updateObject } from '../writes/update.ts';
import { AggregatedServer, type AggregatedServerOptions } from './aggregated-server.ts';
import type { BufferedResponse } from './fetch-from-server.ts';
import type { ConnectionCheck } from './connection-check.ts';
import type { HostAndPort, ServiceReference } from './locate-server.ts';
import { parseApiResourceList } from './api-resource-list.ts';
import { RemoteOpenApi } from './remote-openapi.ts';

export interface RemoteApiOptions extends AggregatedServerOptions {
  apiServices: Served;
  log: Logger;
  /** Called when the discovery or OpenAPI documents have changed. */
  onChange(): void;
}

interface Finding {
  reason: string;
  message: string;
}

/** Interval of the checks, as in upstream. A server is also checked when its endpoints change or a request fails. */
const checkMs = 30_000;
const openapiMs = 60_000;
const retryMs = 1_000;
const maxRetryMs = 30_000;
/** Maximum number of endpoints to which a check connects at once. */
const attempts = 5;
const passed: Finding = { reason: 'Passed', message: 'all checks passed' };

/**
 * A group-version that an aggregated API server serves. The server is checked periodically while its APIService exists,
 * so that requests need not wait for discovery.
 */
export class RemoteApi {
  readonly group: string;
  readonly version: string;
  readonly openApi: RemoteOpenApi;
  readonly #name: string;
  readonly #options: RemoteApiOptions;
  readonly #removed = new AbortController();
  #spec: APIService['spec'] | undefined;
  #server!: AggregatedServer;
  #wake = new AbortController();
  #resources: readonly object[] = [];
  #isStale = true;
  #failures = 0;
  #openApiDue = 0;

  constructor(options: RemoteApiOptions, { metadata, spec }: APIService) {
    this.#options = options;
    this.#name = metadata.name;
    this.group = spec.group ?? '';
    this.version = spec.version ?? '';
    this.openApi = new RemoteOpenApi(`apis/${this.group}/${this.version}`);
  }

  /** The served resources, in the format of aggregated discovery. */
  get resources(): readonly object[] {
    return this.#resources;
  }

  /** Whether the last check could not read the resources. */
  get isStale(): boolean {
    return this.#isStale;
  }

  get connectionCheck(): ConnectionCheck {
    return this.#server.connectionCheck;
  }

  /** Applies the current spec of the APIService. If it has changed, the server is checked immediately. */
  update(spec: APIService['spec'], reference: ServiceReference): void {
    if (deepEqual(spec, this.#spec)) return;
    const isNew = this.#spec === undefined;
    this.#spec = spec;
    this.#server = new AggregatedServer(this.#options, reference, spec);
    this.#failures = 0;
    this.#openApiDue = 0;
    if (isNew) void this.#follow(AbortSignal.any([this.#options.stopping, this.#removed.signal]));
    else this.checkNow();
  }

  /**
   * Checks the server without waiting for the next interval, because a request has failed or its endpoints have
   * changed.
   */
  checkNow(): void {
    this.#wake.abort();
  }

  remove(): void {
    this.#removed.abort();
  }

  /**
   * Returns the request for the server that corresponds to a client's request, or undefined while the server is not
   * available.
   */
  async forwarded(incoming: IncomingMessage, user: User): Promise<ForwardedRequest | undefined> {
    const object = this.#options.apiServices.cache.get(this.#name)?.object as APIService | undefined;
    const isAvailable = getCondition(object?.status?.conditions, 'Available')?.status === 'True';
    return isAvailable ? this.#server.forwarded(incoming, user) : undefined;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#wake = new AbortController();
      const { log } = this.#options;
      let waitMs = retryMs;
      try {
        waitMs = await this.#check();
      } catch (error) {
        if (!signal.aborted) log.warn({ err: error, apiService: this.#name }, 'aggregated API server not checked');
      }
      const woken = AbortSignal.any([signal, this.#wake.signal]);
      // The sleep fails if the server must be checked now, or if the APIService was removed. Both only end the wait.
      await sleep(waitMs, undefined, { signal: woken, ref: false }).catch(() => undefined);
    }
  }

  /** Checks the server and updates the status of the APIService. @returns the delay until the next check */
  async #check(): Promise<number> {
    const located = this.#server.locate();
    if ('reason' in located) {
      await this.#reportAvailability('False', located);
      return retryMs;
    }
    let found: { address: HostAndPort; reply: BufferedResponse };
    try {
      found = await this.#discover(located.candidates);
    } catch (error) {
      // The pod of the server may have been replaced in the meantime.
      if (!deepEqual(this.#server.locate(), located)) return 0;
      await this.#reportAvailability('False', { reason: 'FailedDiscoveryCheck', message: (error as Error).message });
      return Math.min(maxRetryMs, retryMs * 2 ** this.#failures++);
    }
    this.#failures = 0;
    const resources = parseApiResourceList(found.reply.body.toString(), this.group, this.version);
    const isNew = this.#discovered(resources ?? this.#resources, resources === undefined);
    await this.#reportAvailability('True', passed);
    if (isNew || Date.now() >= this.#openApiDue) await this.#readOpenApi(found.address);
    return checkMs;
  }

  /** Requests the resources from several endpoints at once. One successful response is enough. */
  async #discover(candidates: readonly HostAndPort[]): Promise<{ address: HostAndPort; reply: BufferedResponse }> {
    const path = `/apis/${this.group}/${this.version}`;
    const tries = candidates.slice(0, attempts).map(async (address) => {
      const url = `https://${hostAndPort({ host: address.address, port: address.port })}${path}`;
      try {
        const reply = await this.#server.ask(address, path);
        if (reply.status >= 200 && reply.status < 300) return { address, reply };
        throw new Error(`bad status from ${url}: ${reply.status}`);
      } catch (error) {
        throw new Error(`failing or missing response from ${url}: ${(error as Error).message}`, { cause: error });
      }
    });
    try {
      return await Promise.any(tries);
    } catch (error) {
      throw (error as AggregateError).errors[0];
    }
  }

  #discovered(resources: readonly object[], isStale: boolean): boolean {
    if (isStale === this.#isStale && deepEqual(resources, this.#resources)) return false;
    this.#resources = resources;
    this.#isStale = isStale;
    this.#options.onChange();
    return true;
  }

  async #reportAvailability(status: 'True' | 'False', finding: Finding): Promise<void> {
    if (status === 'False') this.#discovered(this.#resources, true);
    const { registry, apiServices } = this.#options;
    const object = apiServices.cache.get(this.#name)?.object as APIService | undefined;
    const now = new Date();
    const next = (service: APIService) =>
      withCondition(service.status?.conditions, { type: 'Available', status, ...finding }, formatMetaTime(now));
    if (this.#removed.signal.aborted || object === undefined || deepEqual(object.status?.conditions, next(object)))
      return;
    const options = { user: apiserverUser, now, dryRun: false, subresource: 'status', raw: true };
    try {
      await updateObject(registry, apiServices, this.#name, this.#name, options, (old) => ({
        ...old,
        status: { conditions: next(old as APIService) },
      }));
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }

  async #readOpenApi(address: HostAndPort): Promise<void> {
    this.#openApiDue = Date.now() + openapiMs;
    const get = (path: string, headers?: OutgoingHttpHeaders) => this.#server.ask(address, path, headers);
    for (const read of [() => this.openApi.readV2(get), () => this.openApi.readV3(get)]) {
      try {
        if (await read()) this.#options.onChange();
      } catch (error) {
        this.#options.log.warn(
          { err: error, apiService: this.#name },
          'OpenAPI document of an aggregated API server not read',
        );
      }
    }
  }
}
