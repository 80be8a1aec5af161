/** Traefik runs as a process, with the entry points of the add-on. Ingresses and Gateways share them. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Daemon } from '../../harness/daemon.ts';
import { checkoutRoot, condaProgram } from '../../harness/programs.ts';
import { run } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const address = `127.81.${randomInt(256)}.${randomInt(1, 255)}`;
const clients = [`http://${address}:8000`, `--http1.1 https://${address}:8443`, `--http2 https://${address}:8443`];

test("an upload outlasts Traefik's default limit of 60 seconds, over HTTP, HTTPS and HTTP/2", async () => {
  await using parts = new AsyncDisposableStack();
  const folder = parts.use(await mkdtempDisposable(join(tmpdir(), 'wherry-uploads-'))).path;
  const backend = parts.use(http.createServer((body, answer) => body.resume().on('end', () => answer.end('stored'))));
  await once(backend.listen(0, '127.0.0.1'), 'listening');
  const servers = [{ url: `http://127.0.0.1:${(backend.address() as AddressInfo).port}` }];
  const routers = { all: { rule: 'PathPrefix(`/`)', service: 'backend' } };
  const routes = join(folder, 'routes.yaml');
  await writeFile(routes, JSON.stringify({ http: { routers, services: { backend: { loadBalancer: { servers } } } } }));
  const manifest = await readFile(join(checkoutRoot, 'deploy/addons/ingress.yaml'), 'utf8');
  const args = manifest.replaceAll('address=:', `address=${address}:`).match(/--(entrypoints|global)\.\S+/g)!;
  const command = [condaProgram('traefik'), ...args, `--providers.file.filename=${routes}`];
  const traefik = new Daemon(join(folder, 'traefik.log'), command, {}).start();
  parts.defer(() => traefik.kill());

  const stored = clients.map(() => 'stored');
  await eventually(async () => expect(await uploadFor(0)).toEqual(stored));
  expect(await uploadFor(65)).toEqual(stored);
});

/** Each client sends a line every second. Returns the responses. */
function uploadFor(seconds: number): Promise<string[]> {
  const upload = async (client: string): Promise<string> => {
    const script = `for n in $(seq ${seconds}); do echo $n; sleep 1; done | curl -ksS --noproxy '*' -T - ${client}/video`;
    const { stdout, stderr } = await run('sh', ['-c', script], { timeoutMs: 300_000 });
    return stdout + stderr;
  };
  return Promise.all(clients.map(upload));
}
