import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Page } from 'playwright-core';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { openWindow, startBrowser } from '../harness/open-page.ts';
import { anchorsOf } from '../harness/pages/elements.ts';
import { parsePage } from '../harness/pages/markdown.ts';
import { checkoutRoot } from '../harness/programs.ts';
import { servePlayground } from '../harness/serve-playground.ts';
import { search, visit } from './visit.ts';

const browser = await startBrowser();
afterAll(() => browser.close());
const site = await servePlayground('site');
afterAll(() => site[Symbol.dispose]());

const pages = [
  { source: 'apps/site/home.md', path: 'index.html' },
  { source: 'docs/README.md', path: 'docs/index.html' },
  ...globSync('{,docs/}!(README).md', { cwd: checkoutRoot }).map((source) => ({
    source,
    path: source.replace(/md$/, 'html'),
  })),
];

/** Opens a window. Its test fails after an error in the console, a failed request or one outside the site's folder. */
async function openTab(width = 1440): Promise<Page> {
  const { page, errors } = await openWindow(browser, 'about:blank', { viewport: { width, height: 850 } });
  page.context().on('request', (request) => {
    if (![site.url, 'blob:', 'data:'].some((own) => request.url().startsWith(own))) errors.push(request.url());
  });
  page.context().on('response', (response) => {
    if (response.status() >= 400) errors.push(`${response.status()} ${response.url()}`);
  });
  onTestFinished(async () => {
    await page.context().close();
    expect(errors).toEqual([]);
  });
  return page;
}

test("each page fits a phone, and has all its code, its diagrams, GitHub's anchors and no dead link", async () => {
  const page = await openTab(390);
  const targets = new Set([`${site.url}playground.html`]);
  const links = new Set<string>();
  for (const { source, path } of pages) {
    await visit(page, site.url + path);
    const shown = await page.evaluate<{
      width: number;
      text: string;
      diagrams: number;
      ids: string[];
      links: string[];
    }>(`({
      width: document.documentElement.scrollWidth,
      text: document.querySelector('main').textContent,
      diagrams: document.querySelectorAll('.diagram svg').length,
      ids: [...document.querySelectorAll('[id]')].map(({ id }) => id),
      links: [...document.links].map(({ href }) => href),
    })`);
    const { titles, blocks, prose } = parsePage(readFileSync(join(checkoutRoot, source), 'utf8'));
    const diagrams = blocks.filter(({ language }) => language === 'mermaid');
    const code = blocks.filter((block) => !diagrams.includes(block)).map(({ text }) => text.trim());
    const placeholders = prose.flatMap(({ text }) => text.match(/\{\{.*?\}\}|(?<!^)<\w+>/gm) ?? []);
    expect.soft(shown.width, path).toBeLessThanOrEqual(390);
    expect
      .soft(
        [...code, ...placeholders].filter((text) => !shown.text.includes(text)),
        path,
      )
      .toEqual([]);
    expect.soft(shown.diagrams, path).toBe(diagrams.length);
    expect.soft(shown.ids, path).toEqual(expect.arrayContaining([...anchorsOf(titles)]));
    targets.add(site.url + path);
    for (const id of shown.ids) targets.add(`${site.url}${path}#${id}`);
    for (const link of shown.links) links.add(link.replace(/\/$/, '/index.html'));
  }
  const { origin } = new URL(site.url);
  expect(pages.length).toBeGreaterThan(50);
  expect([...links.difference(targets)].filter((link) => link.startsWith(origin))).toEqual([]);
});

test('the first page leads to the installation and to the playground, which links to the manual', async () => {
  const page = await openTab();
  await visit(page, site.url);
  await page.getByRole('link', { name: 'Install Wherry' }).click();
  await page.getByRole('heading', { level: 1, name: /^Install/ }).waitFor();
  await page.goBack();
  await page.getByRole('link', { name: 'Open the playground' }).click();
  await page.getByRole('button', { name: 'Open the terminal' }).click();
  await page.frameLocator('iframe').getByText('node-2').first().waitFor();
  await page.getByRole('button', { name: 'More' }).click();
  const [manual] = await Promise.all([page.waitForEvent('popup'), page.getByText('Read the manual').click()]);
  await manual.waitForURL(`${site.url}docs/index.html`);
  await manual.locator('.VPNavBar').getByRole('link', { name: 'Playground' }).click();
  await manual.getByRole('button', { name: 'Open the terminal' }).waitFor();
});

const manifest = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: from-a-link\n';

test.each([
  [`#yaml=${gzipSync(manifest).toString('base64url')}`, 'dialog:has-text("from-a-link")'],
  ['#exercise=crash', 'dialog:has-text("a lesson")'],
  ['#lesson=crash', 'dialog:has-text("a lesson")'],
  ['#/tour', 'iframe'],
])('a link to the first page with %s opens the playground', async (fragment, shown) => {
  const page = await openTab();
  const forwarded = page.waitForURL(`${site.url}playground.html${fragment}`, { waitUntil: 'commit' });
  await page.goto(site.url + fragment, { waitUntil: 'commit' });
  await forwarded;
  await page.locator(shown).waitFor();
});

test.each([
  ['revoke', 'users'],
  ['CA rotation', 'ca-rotation'],
  ['virtual IP', 'high-availability'],
  ['backup', 'backup-and-restore'],
  ['CrashLoopBackOff', 'troubleshooting'],
  ['how to upgrade', 'versions'],
  ['rotati', 'ca-rotation'],
  ['--max-pods', 'daemon-flags'],
  ['firewall ports', 'several-hosts'],
  ['HPA', 'add-ons'],
  ['GPU', 'devices'],
  ['wiregard', 'wireguard'],
])('a search for "%s" finds %s.md first', async (query, name) => {
  const page = await openTab();
  await visit(page, site.url);
  const results = await search(page, query);
  await results.first().click();
  await page.locator('.VPDoc h1').waitFor();
  expect(page.url()).toContain(`${site.url}docs/${name}.html`);
});
