import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, request, type Server, type ServerResponse } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { anyOwnAddress } from '../../../apps/wherry/src/host/network/host-address.ts';
import { Daemon } from '../../harness/daemon.ts';
import { writeImageFiles } from '../../harness/node/test-images.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

/** The name has an address other than loopback, which the runtimes would trust without any setting. */
export const hosts = {
  /** Plain HTTP without a login. */
  open: 'nas.test:5001',
  /** Plain HTTP for the user ann. */
  plain: 'nas.test:5002',
  /** A self-signed certificate, and the user ann. */
  tls: 'nas.test:5003',
  /** Requires a client certificate. */
  mutual: 'nas.test:5004',
  /** Has the user hub. The proxy connects to it instead of Docker Hub. */
  hub: 'nas.test:5005',
  /** Requires the identity token. */
  token: 'nas.test:5006',
  /** Asks for a login, records it, and accepts none. */
  recorder: 'nas.test:5007',
};
export const proxyUrl = 'http://127.0.0.1:3128';
export const password = 'correct-horse';
export const identityToken = 'battery-staple';
const passwordHash = '$2b$04$abcdefghijklmnopqrstuuPoaPXzWjiVz4HaNq2LJXksWbO79E.S6';

/** Several processes of Docker's registry that serve the same images, and an HTTP proxy. */
export class RegistryServers {
  /** Each of these files has a key and its certificate. */
  readonly pems: { readonly nas: string; readonly hub: string };
  /** The header Authorization of each request to the recorder; empty if it had none. */
  readonly recorded: string[] = [];
  readonly #folder: string;
  readonly #daemons: Daemon[] = [];
  readonly #servers: Server[] = [];

  constructor(folder: string) {
    this.#folder = folder;
    this.pems = { nas: join(folder, 'nas.pem'), hub: join(folder, 'hub.pem') };
  }

  async start(): Promise<void> {
    appendFileSync('/etc/hosts', `${anyOwnAddress()} nas.test\n`);
    await writeImageFiles(this.#folder);
    const tls = await selfSigned('nas.test', this.pems.nas);
    await this.#startRegistry(hosts.open, {});
    await this.#startRegistry(hosts.plain, { user: 'ann' });
    await this.#startRegistry(hosts.tls, { user: 'ann', tls });
    await this.#startRegistry(hosts.mutual, { tls: { ...tls, clientcas: [this.pems.nas] } });
    await this.#startRegistry(hosts.hub, { user: 'hub', tls: await selfSigned('registry-1.docker.io', this.pems.hub) });
    const recorder = createServer(({ headers }, response) => {
      this.recorded.push(headers.authorization ?? '');
      response.writeHead(401, { 'www-authenticate': 'Basic realm="test"' }).end();
    });
    this.#servers.push(
      recorder.listen(portOf(hosts.recorder)),
      createServer((incoming, response) => void serveWithToken(incoming, response)).listen(portOf(hosts.token)),
      createProxy().listen(portOf(proxyUrl), '127.0.0.1'),
    );
    await Promise.all(this.#servers.map((server) => once(server, 'listening')));
  }

  async stop(): Promise<void> {
    for (const server of this.#servers) server.close().closeAllConnections();
    await Promise.all(this.#daemons.map((daemon) => daemon.kill()));
  }

  /** Adds an image with the tag 1. Each repository gets an image of its own, so that a pull must download a blob. */
  async push(repository: string): Promise<void> {
    const base = `http://${hosts.open}/v2/${repository}`;
    const upload = async (type: string, body: Buffer<ArrayBuffer>): Promise<object> => {
      const { headers } = await send(`${base}/blobs/uploads/`, { method: 'POST' });
      await send(`${headers.get('location')}&digest=${digestOf(body)}`, { method: 'PUT', body });
      return { mediaType: `application/vnd.docker.${type}`, digest: digestOf(body), size: body.length };
    };
    const files = readFileSync(join(this.#folder, 'image.tar'));
    const image = {
      architecture: process.arch === 'x64' ? 'amd64' : process.arch,
      os: 'linux',
      config: { Env: ['PATH=/usr/bin:/bin'], Cmd: ['ls'], Labels: { repository } },
      rootfs: { type: 'layers', diff_ids: [digestOf(files)] },
    };
    const mediaType = 'application/vnd.docker.distribution.manifest.v2+json';
    const config = await upload('container.image.v1+json', Buffer.from(JSON.stringify(image)));
    const layers = [await upload('image.rootfs.diff.tar.gzip', gzipSync(files, { level: 0 }))];
    const body = JSON.stringify({ schemaVersion: 2, mediaType, config, layers });
    await send(`${base}/manifests/1`, { method: 'PUT', headers: { 'content-type': mediaType }, body });
  }

  async #startRegistry(host: string, { user, tls }: { user?: string; tls?: object }): Promise<void> {
    const port = portOf(host);
    const file = join(this.#folder, String(port));
    if (user !== undefined) writeFileSync(`${file}.htpasswd`, `${user}:${passwordHash}\n`);
    const configuration = {
      version: '0.1',
      storage: { filesystem: { rootdirectory: join(this.#folder, 'storage') } },
      http: { addr: `:${port}`, tls },
      auth: user && { htpasswd: { realm: 'test', path: `${file}.htpasswd` } },
    };
    writeFileSync(`${file}.yaml`, JSON.stringify(configuration));
    this.#daemons.push(new Daemon(`${file}.log`, ['docker-registry', 'serve', `${file}.yaml`]).start());
    await eventually('the registry listens', () => ok('bash', ['-c', `: < /dev/tcp/127.0.0.1/${port}`]));
  }
}

function createProxy(): Server {
  return createServer().on('connect', ({ url }, client) => {
    if (url !== 'registry-1.docker.io:443') return void client.destroy();
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    // A runtime may reset its connection at any time.
    pipeline(client, connect(portOf(hosts.hub), '127.0.0.1'), client, () => client.destroy());
  });
}

/** Exchanges the identity token for an access token, and passes requests with that one to the open registry. */
async function serveWithToken(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
  const { method, url, headers } = incoming;
  if (new URLSearchParams(await text(incoming)).get('refresh_token') === identityToken) {
    response.end('{"access_token": "granted"}');
  } else if (headers.authorization === 'Bearer granted') {
    request(`http://${hosts.open}${url}`, { method, headers }, (answer) => {
      answer.pipe(response.writeHead(answer.statusCode!, answer.headers));
    }).end();
  } else {
    response.writeHead(401, { 'www-authenticate': `Bearer realm="http://${hosts.token}/token",service="test"` }).end();
  }
}

async function selfSigned(name: string, pem: string): Promise<object> {
  const subject = ['-subj', `/CN=${name}`, '-addext', `subjectAltName=DNS:${name}`];
  await ok('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', pem, '-out', pem, ...subject]);
  return { certificate: pem, key: pem };
}

async function send(url: string, options: RequestInit): Promise<Response> {
  const response = await fetch(url, options);
  if (!response.ok) throw new Error(`${url}: ${await response.text()}`);
  return response;
}

function digestOf(content: Buffer): string {
  return `sha256:${createHash('sha256').update(content).digest('hex')}`;
}

function portOf(address: string): number {
  return Number(address.split(':').at(-1));
}
