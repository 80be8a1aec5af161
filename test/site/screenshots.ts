// Builds the site, and writes pictures of it in two widths and both themes: node test/site/screenshots.ts FOLDER
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Page } from 'playwright-core';
import { startBrowser } from '../harness/open-page.ts';
import { servePlayground } from '../harness/serve-playground.ts';
import { search, visit } from './visit.ts';

interface Scene {
  readonly name: string;
  readonly path: string;
  readonly fullPage?: true;
  readonly onlyWidth?: number;
  readonly prepare?: (page: Page) => Promise<unknown>;
}

const folder = process.argv[2];
if (folder === undefined) throw new Error('name a folder for the pictures');

using site = await servePlayground('site');
await using browser = await startBrowser();

const scrollTo = (selector: string) => (page: Page) =>
  page.evaluate(`scrollBy(0, document.querySelector('${selector}').getBoundingClientRect().top - 130)`);
const diagrams = globSync('docs/*.html', { cwd: site.folder })
  .filter((path) => readFileSync(join(site.folder, path), 'utf8').includes('class="diagram"'))
  .map((path) => ({ name: `diagram-${basename(path, '.html')}`, path, prepare: scrollTo('.diagram') }));
const scenes: Scene[] = [
  { name: 'home', path: '', fullPage: true },
  { name: 'guide', path: 'docs/getting-started.html' },
  { name: 'table', path: 'docs/install.html', prepare: scrollTo('table') },
  { name: 'flags', path: 'docs/daemon-flags.html', prepare: scrollTo('table') },
  { name: 'search', path: 'docs/index.html', prepare: (page) => search(page, 'backup') },
  { name: 'menu', path: 'docs/users.html', onlyWidth: 390, prepare: (page) => page.click('.VPLocalNav .menu') },
  ...diagrams,
];

for (const width of [1440, 390]) {
  for (const colorScheme of ['light', 'dark'] as const) {
    await using page = await browser.newPage({ viewport: { width, height: 900 }, colorScheme });
    for (const { name, path, fullPage = false, onlyWidth = width, prepare } of scenes) {
      if (onlyWidth !== width) continue;
      await visit(page, site.url + path);
      await prepare?.(page);
      const file = join(folder, `${name}-${width}-${colorScheme}.png`);
      await page.screenshot({ path: file, fullPage, animations: 'disabled' });
    }
  }
}
