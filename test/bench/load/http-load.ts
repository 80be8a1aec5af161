import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { benchPod } from '../../harness/control-plane/bench-client.ts';

const path = '/api/v1/namespaces/default/configmaps';
/** The namespace must exist, with its service account. */
const podsPath = '/api/v1/namespaces/created/pods';

export interface Load {
  /** `get` and `create` are for ConfigMaps. */
  verb: 'get' | 'create' | 'create pod';
  connections: number;
  /** Requests at the same time on each connection. */
  streams: number;
  seconds: number;
  /** Requests per second on each connection; by default, as many as the server answers. */
  rate?: number | undefined;
  /** Replaces the token of prepare(). */
  token?: string | undefined;
}

/** Requests over HTTP/2 and TLS with h2load, which needs a fraction of the CPU time of the servers. */
export class HttpLoad {
  readonly #folder: string;
  readonly #token: string;

  private constructor(folder: string, token: string) {
    this.#folder = folder;
    this.#token = token;
  }

  static async prepare(folder: string, token: string, names: readonly string[]): Promise<HttpLoad> {
    await runProgram('h2load', ['--version']).catch((cause: unknown) => {
      throw new Error('h2load is missing; install it with: apt-get install nghttp2-client', { cause });
    });
    const metadata = { generateName: 'bench-' };
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { key: 'v'.repeat(256) } };
    await writeFile(join(folder, 'body.json'), JSON.stringify(object));
    await writeFile(join(folder, 'pod.json'), benchPod(0).replace('"name":"pod-0"', '"generateName":"pod-"'));
    await writeFile(join(folder, 'paths'), names.map((name) => `${path}/${name}\n`).join(''));
    return new HttpLoad(folder, token);
  }

  /** @returns the number of requests that succeeded; rejects if one failed */
  async run(port: number, { verb, connections, streams, seconds, rate, token = this.#token }: Load): Promise<number> {
    const base = `https://127.0.0.1:${port}`;
    const input = join(this.#folder, 'paths');
    const [body, collection] = verb === 'create' ? ['body.json', path] : ['pod.json', podsPath];
    const target =
      verb === 'get'
        ? [`--base-uri=${base}`, `--input-file=${input}`]
        : [`--data=${join(this.#folder, body)}`, '--header=content-type: application/json', base + collection];
    const stdout = await runProgram('h2load', [
      `--duration=${seconds}`,
      `--clients=${connections}`,
      `--max-concurrent-streams=${streams}`,
      `--header=authorization: Bearer ${token}`,
      ...(rate === undefined ? [] : [`--rps=${rate}`]),
      ...target,
    ]);
    const codes = /status codes: (\d+) 2xx, (\d+) 3xx, (\d+) 4xx, (\d+) 5xx/.exec(stdout);
    if (codes === null || Number(codes[1]) === 0 || codes.slice(2).some((count) => Number(count) > 0))
      throw new Error(`requests failed:\n${stdout}`);
    return Number(codes[1]);
  }
}
