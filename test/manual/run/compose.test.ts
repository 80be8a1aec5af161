import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { composeCommand, ComposeHost } from '../../harness/hosts/compose-host.ts';
import { runPage } from '../../harness/pages/run-page.ts';
import { readerHere } from '../../harness/pages/readers.ts';
import { checkoutRoot } from '../../harness/programs.ts';

/** Twelve containers may start slowly on a busy machine. */
const waitMs = 420_000;

describe('docs/compose.md', () => {
  let host: ComposeHost;
  beforeAll(async () => {
    host = await ComposeHost.start();
  });
  afterAll(() => host?.[Symbol.asyncDispose]());

  test('the local base of the nodes has the public authorities and modprobe', async () => {
    const script = 'test -s /etc/ssl/certs/ca-certificates.crt && modprobe --version';
    expect(await host.docker('run', '--rm', '--entrypoint=sh', 'wherry/node:compose', '-c', script)).toContain('kmod');
  });

  test('the commands have the documented results', async () => {
    const here = readerHere(join(host.folder, 'bin'));
    // Variables that a separate machine would not need: the address of the Docker engine, and missing capabilities.
    const variables = (await host.run('env', [])).split('\n').filter((line) => /^(DOCKER_|COMPOSE_)/.test(line));
    const environment = {
      ...here.environment,
      ...Object.fromEntries(variables.map((line) => line.split(/=(.*)/s).slice(0, 2))),
    };
    // The suite installs Debian's program, so this reader follows the page's note for Debian 12.
    const type = (text: string): string => text.replaceAll('docker compose ', `${composeCommand} `);
    await runPage(join(checkoutRoot, 'docs/compose.md'), { reader: () => ({ ...here, environment, type }), waitMs });
    expect(await host.left()).toEqual([]);
  });
});
