import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { checkoutRoot } from './programs.ts';
import { ok } from './run.ts';

/** Builds the playground, alone or with the rest of the site, into a subfolder of a plain file server. */
export async function servePlayground(
  script: 'playground' | 'site' = 'playground',
): Promise<Disposable & { readonly url: string; readonly folder: string }> {
  using resources = new DisposableStack();
  const { path: cwd } = resources.use(mkdtempDisposableSync(`${tmpdir()}/playground-`));
  const folder = `${cwd}/course/wherry`;
  await ok(`${checkoutRoot}scripts/${script}`, ['--no-serve', folder], { timeoutMs: 600_000 });
  const args = ['-um', 'http.server', '--bind=127.0.0.1', '0'];
  const server = resources.use(spawn('python3', args, { cwd, stdio: ['ignore', 'pipe', 'ignore'] }));
  const [, port] = /port (\d+)/.exec(String(await once(server.stdout, 'data')))!;
  return Object.assign(resources.move(), { folder, url: `http://127.0.0.1:${port}/course/wherry/` });
}
