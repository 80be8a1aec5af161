import https from 'node:https';
import { text } from 'node:stream/consumers';
import type { Identity } from './apiserver-process.ts';

/** A minimal client with keep-alive connections over TLS and HTTP/1.1. */
export class BenchClient implements Disposable {
  readonly #identity: Identity;
  readonly #agent: https.Agent;
  readonly #headers: Record<string, string>;

  /** @param token a token that replaces the client certificate */
  constructor(identity: Identity, maxSockets = 16, token?: string) {
    this.#identity = identity;
    this.#headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
    const credentials = token === undefined ? identity : { ca: identity.ca };
    this.#agent = new https.Agent({ keepAlive: true, maxSockets, ...credentials, servername: 'localhost' });
  }

  /** Returns the size of the response in bytes. Rejects unless the status is 2xx. */
  ask(method: string, path: string, more: { body?: string; headers?: Record<string, string> } = {}): Promise<number> {
    return new Promise((resolve, reject) => {
      const headers = { ...(more.body === undefined ? {} : { 'content-type': 'application/json' }), ...more.headers };
      const request = this.#request(method, path, headers, (response) => {
        let bytes = 0;
        response.on('data', (data: Buffer) => (bytes += data.length));
        response.on('end', () =>
          response.statusCode! < 300 ? resolve(bytes) : reject(new Error(`${method} ${path}: ${response.statusCode}`)),
        );
      });
      request.on('error', reject);
      request.end(more.body);
    });
  }

  /** Returns the response as text. Rejects unless the status is 2xx. */
  read(path: string): Promise<string> {
    return new Promise((resolve, reject) => {
      const request = this.#request('GET', path, {}, (response) => {
        text(response).then((answer) => {
          if (response.statusCode! < 300) resolve(answer);
          else reject(new Error(`GET ${path}: ${response.statusCode}`));
        }, reject);
      });
      request.on('error', reject);
      request.end();
    });
  }

  /** Opens a stream, and passes each chunk to `onData`. Resolves with a function that closes it. */
  open(path: string, onData: (data: Buffer) => void): Promise<() => void> {
    return new Promise((resolve, reject) => {
      const request = this.#request('GET', path, {}, (response) => {
        response.on('data', onData);
        response.on('error', () => undefined);
        resolve(() => request.destroy());
      });
      request.on('error', reject);
      request.end();
    });
  }

  #request(
    method: string,
    path: string,
    headers: Record<string, string>,
    onResponse: (response: import('node:http').IncomingMessage) => void,
  ) {
    return https.request(
      {
        agent: this.#agent,
        host: '127.0.0.1',
        port: this.#identity.port,
        method,
        path,
        headers: { ...this.#headers, ...headers },
      },
      onResponse,
    );
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
  }
}

/** Runs `task` for 0 to count - 1, with `parallel` calls at a time. */
export async function each(count: number, parallel: number, task: (n: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < count) await task(next++);
  };
  await Promise.all(Array.from({ length: parallel }, worker));
}

/** Creates a namespace with the service account that pods need, because no controller-manager runs. */
export async function prepareNamespace(client: BenchClient, name: string): Promise<void> {
  if (name !== 'default') {
    const body = JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    await client.ask('POST', '/api/v1/namespaces', { body });
  }
  const body = JSON.stringify({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } });
  await client.ask('POST', `/api/v1/namespaces/${name}/serviceaccounts`, { body });
}

/** A small pod with 1.8 kB of stored data. */
export function benchPod(n: number): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `pod-${n}`, labels: { app: `app-${n % 50}`, 'pod-template-hash': '5d4f8c7b9' } },
    spec: {
      automountServiceAccountToken: false,
      containers: [
        {
          name: 'web',
          image: 'registry.example/web:1.2.3',
          ports: [{ containerPort: 8080, name: 'http' }],
          resources: { requests: { cpu: '100m', memory: '128Mi' } },
        },
      ],
    },
  });
}

export function benchConfigMap(name: string, value = 'v'.repeat(256)): string {
  return JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { key: value } });
}

/** Creates 1,000 ConfigMaps in the namespace `default`, and returns their names. */
export async function createConfigMaps(client: BenchClient): Promise<string[]> {
  const names = Array.from({ length: 1_000 }, (_, n) => `c-${n}`);
  const path = '/api/v1/namespaces/default/configmaps';
  await each(names.length, 16, (n) => client.ask('POST', path, { body: benchConfigMap(names[n]!) }));
  return names;
}
