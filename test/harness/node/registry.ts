import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { gzipSync } from 'node:zlib';

// A registry for tests: `registry.ts ARCHIVE PORT [USER:PASSWORD]`. Each name stands for an image of its own with the
// files of the archive. $REGISTRY_PEM can name a file with a key and a certificate for TLS. With
// $REGISTRY_LOG set, it prints the path of each request.
const [, , archive = '', port = '', login] = process.argv;
const files = readFileSync(archive);
const blobs = new Map<string, Buffer>();

function store(content: Buffer): { digest: string; size: number } {
  const digest = digestOf(content);
  blobs.set(digest, content);
  return { digest, size: content.length };
}

function digestOf(content: Buffer): string {
  return `sha256:${createHash('sha256').update(content).digest('hex')}`;
}

const types = {
  manifest: 'application/vnd.docker.distribution.manifest.v2+json',
  config: 'application/vnd.docker.container.image.v1+json',
  layer: 'application/vnd.docker.image.rootfs.diff.tar.gzip',
};
const layer = { mediaType: types.layer, ...store(gzipSync(files, { level: 1 })) };

function manifestOf(name: string): Buffer {
  const config = {
    architecture: process.arch === 'x64' ? 'amd64' : process.arch,
    os: 'linux',
    config: { Env: ['PATH=/usr/bin:/bin'], Labels: { name } },
    rootfs: { type: 'layers', diff_ids: [digestOf(files)] },
  };
  const stored = { mediaType: types.config, ...store(Buffer.from(JSON.stringify(config))) };
  return Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType: types.manifest, config: stored, layers: [layer] }));
}

const answer: RequestListener = (request, response) => {
  if (process.env['REGISTRY_LOG']) console.log(request.url);
  if (login !== undefined && request.headers.authorization !== `Basic ${btoa(login)}`) {
    response.writeHead(401, { 'www-authenticate': 'Basic realm="test"' }).end();
    return;
  }
  const [, name = '', kind, reference = ''] = /^\/v2\/(.+)\/(manifests|blobs)\/([^?]+)/.exec(request.url ?? '') ?? [];
  const isManifest = kind === 'manifests';
  const content = isManifest ? manifestOf(name) : blobs.get(reference);
  const body = content ?? Buffer.from('{}');
  response.writeHead(request.url === '/v2/' || content !== undefined ? 200 : 404, {
    'content-type': isManifest ? types.manifest : 'application/octet-stream',
    'content-length': body.length,
    'docker-distribution-api-version': 'registry/2.0',
    'docker-content-digest': digestOf(body),
  });
  response.end(request.method === 'HEAD' ? undefined : body);
};

const pem = process.env['REGISTRY_PEM'] && readFileSync(process.env['REGISTRY_PEM']);
(pem ? createTlsServer({ key: pem, cert: pem }, answer) : createServer(answer)).listen(Number(port), '0.0.0.0');
