import { once } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { isLayerError } from '@wherry/host/image-damage';
import { protocolAt } from '../host/choose-runtime.ts';

// An import would also load Node's WebSocket client, which needs 4 MiB.
const http = process.getBuiltinModule('node:http');
const timeoutMs = 10_000;

/**
 * Returns the names for which the runtime has no image, or undefined if nothing listens on its socket. The supervisor
 * calls this, so it does not load the client for Docker, which needs much memory.
 */
export async function findMissingImages(endpoint: string, names: readonly string[]): Promise<string[] | undefined> {
  const protocol = await protocolAt(endpoint, timeoutMs);
  if (protocol === undefined) return undefined;
  const isPresent = await (protocol === 'cri'
    ? askCri(endpoint, names)
    : Promise.all(names.map((name) => askDocker(endpoint, name))));
  return names.filter((_, index) => !isPresent[index]);
}

export function requestDocker(endpoint: string, path: string, signal?: AbortSignal): ClientRequest {
  return http.get({ socketPath: endpoint.replace(/^unix:\/\//, ''), path, agent: false, signal });
}

async function askCri(endpoint: string, names: readonly string[]): Promise<boolean[]> {
  const { connectCri, inspectImage } = await import('@wherry/grpc/cri');
  using cri = connectCri(endpoint, timeoutMs);
  return await Promise.all(names.map(async (name) => (await inspectImage(cri, name)) !== undefined));
}

async function askDocker(endpoint: string, name: string): Promise<boolean> {
  const request = requestDocker(endpoint, `/images/${name}/json`, AbortSignal.timeout(timeoutMs));
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const [chunks] = await Promise.all([response.toArray(), once(request, 'close')]);
  if (isLayerError({ statusCode: response.statusCode, message: chunks.join('') })) return false;
  if (response.statusCode === 200 || response.statusCode === 404) return response.statusCode === 200;
  throw new Error(`Docker answered the request for the image ${name} with the status ${response.statusCode}`);
}
