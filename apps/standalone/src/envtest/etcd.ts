import type { IncomingMessage } from 'node:http';
import { resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import { parseArgs } from 'node:util';

// A static import of node:http would also load Node's WebSocket client.
const { createServer, get } = process.getBuiltinModule('node:http');

/** The settings that the stand-in for etcd passes on to the store in the apiserver. */
export interface StoreSettings {
  readonly dataDir: string;
  readonly unsafeNoFsync: boolean;
}

const settingsPath = '/wherry/store';
const requestTimeoutMs = 10_000;
const help = `Usage: etcd [options]

Stands in for etcd in envtest. The store runs in kube-apiserver, which reads its settings from this program.

Options:
  --data-dir <string>            Directory for the data of the store (default default.etcd)
  --listen-client-urls <string>  URL to serve /health on (default http://localhost:2379)
  --unsafe-no-fsync              Do not flush writes to the disk

All other flags of etcd are ignored.
`;

/** Runs the stand-in for etcd. It serves the health check of envtest and the settings of the store, but no etcd API. */
export function runEtcd(args: readonly string[]): void {
  if (args.includes('--help') || args.includes('-h')) return void process.stdout.write(help);
  const options = { 'data-dir': { type: 'string' }, 'listen-client-urls': { type: 'string' } } as const;
  // etcd also accepts its flags with one dash.
  const withTwoDashes = args.map((arg) => arg.replace(/^-(?=[a-z])/, '--'));
  const { values } = parseArgs({ args: withTwoDashes, options, strict: false });
  const settings: StoreSettings = {
    dataDir: resolve(String(values['data-dir'] ?? 'default.etcd')),
    unsafeNoFsync: values['unsafe-no-fsync'] === true || values['unsafe-no-fsync'] === 'true',
  };
  const responses = new Map<string | undefined, object>([
    ['/health', { health: 'true' }],
    [settingsPath, settings],
  ]);
  for (const text of String(values['listen-client-urls'] ?? 'http://localhost:2379').split(',')) {
    const url = URL.parse(text);
    if (url?.protocol !== 'http:') return fail(`--listen-client-urls must be http URLs, not "${text}"`);
    createServer((request, response) => {
      const body = responses.get(request.url);
      response.writeHead(body ? 200 : 404, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    })
      .on('error', (error) => fail(error.message))
      .listen(Number(url.port || 80), url.hostname.replace(/^\[|\]$/g, ''));
  }
  for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => process.exit(0));
}

/** Requests the settings from the stand-in at `url`. Returns undefined if the server is a real etcd. */
export async function readStoreSettings(url: string): Promise<StoreSettings | undefined> {
  if (!url.startsWith('http://')) return undefined;
  const response = await new Promise<IncomingMessage>((onResponse, reject) => {
    const options = { agent: false, signal: AbortSignal.timeout(requestTimeoutMs) };
    get(new URL(settingsPath, url), options, onResponse).on('error', (cause) =>
      reject(new Error(`etcd at ${url} does not respond: ${cause.message}`, { cause })),
    );
  });
  if (response.statusCode === 200) return (await json(response)) as StoreSettings;
  response.resume();
  return undefined;
}

function fail(message: string): never {
  process.stderr.write(`error: ${message}\n`);
  process.exit(1);
}
