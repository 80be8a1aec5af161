import type { Readable } from 'node:stream';
import { inspect } from 'node:util';
import Docker from 'dockerode';
import type { OperationObserver } from '../../container-config.ts';
import { interceptRequests } from './engine-operations.ts';

/** The newest version of Docker's API that the kubelet is tested with (Docker 28). */
const newestTested = '1.51';

/**
 * Creates a client for the Docker engine. Calls fail if the engine does not respond within `timeoutMs`. By default,
 * there is no limit.
 */
export function createDockerClient(endpoint: string, timeoutMs?: number, observe?: OperationObserver): Docker {
  const options = { socketPath: endpoint.replace(/^unix:\/\//, ''), timeout: timeoutMs, agent: createAgent() };
  const client = new Docker(options);
  // The library would repeat all settings of a new container in the URL, which Docker and proxies write to their logs.
  // The environment variables contain values of Secrets.
  const create = client.createContainer.bind(client) as (options: object) => Promise<Docker.Container>;
  client.createContainer = ({ name, ...settings }: Docker.ContainerCreateOptions) =>
    create({ _query: name === undefined ? {} : { name }, _body: settings });
  interceptRequests(client, observe, timeoutMs);
  return client;
}

/**
 * Replaces Node's global agent, which has two faults here:
 *
 * - It keeps connections open, and an engine that is shutting down still serves them. The kubelet would restart the
 *   stopped containers through them, and the next engine would have to stop these again.
 * - It ends a call with "socket hang up" if the kubelet is busy for the five seconds after the call has begun.
 */
function createAgent(): object {
  // A static import of node:http also loads Node's WebSocket client.
  const { Agent } = process.getBuiltinModule('node:http');
  // For each call, the library formats the agent with all its sockets for a debug message.
  return Object.assign(new Agent(), { [inspect.custom]: () => 'Agent' });
}

/** The connections to a Docker engine. */
export interface DockerClients {
  readonly docker: Docker;
  /** For streams, image pulls, stopping containers and other calls that can take long. */
  readonly dockerWithoutTimeout: Docker;
}

/** Makes a call that dockerode has no fitting method for, and returns its stream. */
export function openStream<T extends Readable>(
  docker: Docker,
  call: Parameters<Docker['modem']['dial']>[0],
): Promise<T> {
  const statusCodes = { 200: true, 101: true, 404: 'no such container', 500: 'server error' };
  return new Promise((resolve, reject) => {
    docker.modem.dial({ ...call, isStream: true, statusCodes }, (error, stream) =>
      error ? reject(error) : resolve(stream as T),
    );
  });
}

/**
 * Selects a version of Docker's API that the engine supports, and sets it for all clients. Call this again after the
 * engine may have been upgraded, because engines reject versions that are too new or too old for them.
 */
export async function negotiateApiVersion({ docker, dockerWithoutTimeout }: DockerClients): Promise<void> {
  const modems = [docker, dockerWithoutTimeout].map(
    (client) => client.modem as unknown as { version: string | undefined },
  );
  // Every engine accepts requests without a version.
  for (const modem of modems) modem.version = undefined;
  const { ApiVersion: newest, MinAPIVersion: oldest } = await docker.version();
  for (const modem of modems) modem.version = `v${selectApiVersion(newest, oldest)}`;
}

/**
 * Selects the version of Docker's API to use.
 * @param newest the newest version that the engine supports
 * @param oldest the oldest version that the engine supports
 */
export function selectApiVersion(newest: string, oldest: string): string {
  if (isOlder(newest, newestTested)) return newest;
  return isOlder(newestTested, oldest) ? oldest : newestTested;
}

/** All versions of the API have the major number 1. A numeric `localeCompare` would load ICU's collation data. */
function isOlder(version: string, than: string): boolean {
  const minorOf = (text: string): number => Number(text.split('.')[1]);
  return minorOf(version) < minorOf(than);
}
