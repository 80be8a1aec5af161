import { globSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { createMarkdownRenderer, disposeMdItInstance } from 'vitepress';
import { afterEach, expect, test } from 'vitest';
import { type Repository, repositoryOf } from './links.ts';
import { markdownOptions } from './markdown.ts';
import { checkoutRoot, homePage, isPage, playgroundPage, routeOf } from './pages.ts';

// VitePress keeps the first renderer that it creates.
afterEach(() => disposeMdItInstance());

async function render(text: string, file = 'docs/users.md', repository?: Repository): Promise<string> {
  const markdown = await createMarkdownRenderer(checkoutRoot, { ...markdownOptions(repository), highlight: () => '' });
  return markdown.renderAsync(text, { path: join(checkoutRoot, file), relativePath: file });
}

test('each link between pages leads to a page and an anchor of the site', async () => {
  const targets = new Set([`/${playgroundPage}`]);
  const links: { file: string; target: string }[] = [];
  for (const file of globSync(['*.md', 'docs/*.md', homePage], { cwd: checkoutRoot }).filter(isPage)) {
    const html = await render(readFileSync(join(checkoutRoot, file), 'utf8'), file);
    const route = routeOf(file);
    targets.add(route);
    for (const [, id] of html.matchAll(/<h\d id="(.+?)"/g)) targets.add(`${route}#${id}`);
    for (const [, href = ''] of html.matchAll(/<a href="(?!\w+:)(.+?)"/g))
      links.push({ file, target: href.startsWith('#') ? route + href : posix.resolve(route, '..', href) });
  }
  expect(links.length).toBeGreaterThan(200);
  expect(links.filter(({ target }) => !targets.has(target))).toEqual([]);
});

test.each([
  ['{{ .name }} and `{{end}}`', '&#123;&#123; .name }} and <code class="short">&#123;&#123;end}}</code>'],
  ['<name> is a pod/<name>', '<p>&lt;name&gt; is a pod/&lt;name&gt;</p>'],
  ['fd00:100::1 in apps/{a,b}', '<p>fd00:100::1 in apps/{a,b}</p>'],
  ['a<!-- not run -->b', '<p>ab</p>'],
  ["## 1. Go's `--dry_run`", 'id="1-gos---dry_run"'],
  ['## Limits\n## Limits', 'id="limits-1"'],
  ['[a](README.md#install)', '<a href="/docs/index.html#install">'],
  ['[a](../scripts/up)', '<span class="source-file" title="scripts/up in the repository">a</span>'],
  ['| a | `b` |\n|-|-|\n| 1 | 2 |\n| 3 | 4 |', '<td data-column="b">4</td>'],
])('%j becomes %s', async (text, html) => {
  expect(await render(text)).toContain(html);
});

test('in a workflow, source files and folders link to its commit', async () => {
  const env = { GITHUB_SERVER_URL: 'https://git.example', GITHUB_REPOSITORY: 'a/b', GITHUB_SHA: 'c0ffee' };
  const html = await render('[a](../README.md#limits) [b](why)', 'docs/users.md', repositoryOf(env));
  expect(html).toContain('href="https://git.example/a/b/blob/c0ffee/README.md#limits"');
  expect(html).toContain('href="https://git.example/a/b/tree/c0ffee/docs/why"');
});

test('a diagram becomes a picture that loads nothing', async () => {
  const html = await render('```mermaid\nflowchart TD\n  kubelet --> apiserver\n```');
  expect(html).toMatch(/<svg.*>kubelet<\/text>/s);
  expect(html).not.toContain('https:');
});

test.each([
  ['[a][b]\n\n[b]: ../absent.ts', 'docs/users.md links to ../absent.ts, which does not exist'],
  ['```mermaid\nflowchart TD\n  a-->b\n```', 'a diagram has "a-->b"'],
  ['```mermaid\nflowchart TD\n  a <---> b\n```', 'a diagram has "<--->"'],
  ['```mermaid\nflowchart TD\n  a --> b\n  b["Pod"]\n```', 'uses "b" before the line with its label'],
])('%j fails the build', async (text, message) => {
  await expect(render(text)).rejects.toThrow(message);
});
