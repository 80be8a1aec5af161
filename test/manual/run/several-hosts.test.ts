import { join } from 'node:path';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { runPage } from '../../harness/pages/run-page.ts';
import type { Reader } from '../../harness/pages/shell.ts';
import { readerOn } from '../../harness/pages/readers.ts';
import { checkoutRoot } from '../../harness/programs.ts';

describe('docs/several-hosts.md', () => {
  let hosts: Hosts;
  beforeAll(async () => {
    hosts = await startHosts(4);
  });
  afterAll(() => hosts?.[Symbol.asyncDispose]());

  test('the commands have the documented results', async () => {
    const readers = new Map<string, Reader>(
      hosts.all.map((host) => [host.name, readerOn(host, join(hosts.folder, 'bin', host.name))]),
    );
    const reader = (name: string | undefined): Reader => {
      const found = readers.get(name ?? 'host1');
      if (found === undefined) throw new Error(`there is no ${name}`);
      return found;
    };
    await runPage(join(checkoutRoot, 'docs/several-hosts.md'), { reader });
  });
});
