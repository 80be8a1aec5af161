import { join } from 'node:path';
import { Daemon } from '../daemon.ts';
import { freePort } from '../free-port.ts';
import { eventually } from '../wait.ts';

export interface Mirror extends AsyncDisposable {
  readonly url: string;
  /** Returns the repositories that clients have asked for, such as `library/node`. */
  requested(): string[];
}

/** Starts a registry that offers every name, with the files of an archive. */
export async function startMirror(archive: string): Promise<Mirror> {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const command = [process.execPath, join(import.meta.dirname, 'registry.ts'), archive, String(port)];
  const registry = new Daemon(`${archive}.${port}.log`, command, { REGISTRY_LOG: '1' }).start();
  await eventually('the mirror answers', () => fetch(`${url}/v2/`));
  return {
    url,
    requested: () => [...new Set(registry.log().match(/(?<=^\/v2\/).+(?=\/manifests\/)/gm))],
    [Symbol.asyncDispose]: () => registry.kill(),
  };
}
