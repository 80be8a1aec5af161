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
  const valuesOf = (name: string): string[] | undefined =>
    new RegExp(`^ *${name} = .*`, 'm')
      .exec(text)?.[0]
      .match(/"[^"]+"/g)
      ?.map((quoted) => quoted.replaceAll(/^"|\/?"$/g, ''));
  return {
    cniConfigFolder: valuesOf('network_dir')?.[0] ?? '/etc/cni/net.d',
    cniPluginFolders: valuesOf('plugin_dirs') ?? ['/opt/cni/bin'],
    sandboxImage: valuesOf('pause_image')?.[0],
  };
}
