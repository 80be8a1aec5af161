import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { readStream } from '@wherry/basics';

/** The settings of a runtime that CRI has no fields for. */
export interface RuntimeSettings {
  readonly cniConfigFolder: string;
  readonly cniPluginFolders: readonly string[];
  readonly sandboxImage: string | undefined;
}

/** Reads the configuration that `crio status config` prints. It is TOML with one line for each setting. */
export async function readCrioSettings(endpoint: string): Promise<RuntimeSettings> {
  const options = { socketPath: endpoint.replace(/^unix:\/\//, ''), signal: AbortSignal.timeout(30_000) };
  // A static import of node:http would also load Node's WebSocket client.
  const request = process.getBuiltinModule('node:http').get({ ...options, path: '/config', agent: false });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  request.on('error', (error) => response.destroy(error));
  const text = String(await readStream(response, 1 << 20, 'the configuration of CRI-O is too large'));
  return {
    cniConfigFolder: valuesOf(text, 'network_dir')?.[0] ?? '/etc/cni/net.d',
    cniPluginFolders: valuesOf(text, 'plugin_dirs') ?? ['/opt/cni/bin'],
    sandboxImage: valuesOf(text, 'pause_image')?.[0],
  };
}

/** Returns the strings in a line `name = "a"` or `name = ["a", "b"]`, without a slash at their end. */
function valuesOf(text: string, name: string): string[] | undefined {
  const line = new RegExp(`^ *${name} = .*`, 'm').exec(text)?.[0];
  const strings = line?.match(/"[^"]+"/g);
  return strings?.map((quoted) => quoted.slice(1, -1).replace(/\/$/, ''));
}
