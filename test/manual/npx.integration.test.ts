import { once } from 'node:events';
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { throughNpx } from '@wherry/bundle/typed-command';
import { expect, onTestFinished, test } from 'vitest';
import { checkoutRoot } from '../harness/programs.ts';
import { run } from '../harness/run.ts';

test('no page has a command that takes the name wherry from the registry of npm', () => {
  const pages = globSync(['*.md', '{docs,examples}/**/*.md', '{apps,packages}/*/*.md'], { cwd: checkoutRoot });
  const fetching = /\b(npx|npm (i|install|add|exec))( (?!--offline)-\S+)* @?wherry\b/;
  expect(pages.filter((page) => fetching.test(readFileSync(checkoutRoot + page, 'utf8')))).toEqual([]);
});

test('the printed command runs the installed package, and asks no registry for a missing one', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'npx-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const requested: unknown[] = [];
  await using registry = createServer((request, response) => {
    requested.push(request.url);
    response.writeHead(404).end();
  });
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  const env = {
    npm_config_registry: `http://127.0.0.1:${(registry.address() as AddressInfo).port}`,
    npm_config_cache: join(cwd, 'cache'),
    npm_config_update_notifier: 'false',
  };
  const command = `${throughNpx} version --client`;
  mkdirSync(join(cwd, 'node_modules/.bin'), { recursive: true });
  await run('sh', ['-c', command], { cwd, env });
  expect(requested).toEqual([]);
  writeFileSync(join(cwd, 'node_modules/.bin/wherry'), '#!/bin/sh\necho "$@"', { mode: 0o755 });
  expect((await run('sh', ['-c', command], { cwd, env })).stdout).toBe('version --client\n');
});
