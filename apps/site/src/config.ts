import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DefaultTheme, UserConfig } from 'vitepress';
import { type Group, parseContents } from './contents.ts';
import { type Repository, repositoryOf } from './links.ts';
import { markdownOptions } from './markdown.ts';
import { checkoutRoot, indexPage, isPage, movedPages, playgroundPage, routeOf } from './pages.ts';
import { searchOptions } from './search.ts';

const icon = `data:image/svg+xml;base64,${readFileSync(join(checkoutRoot, 'apps/dashboard/page/icon.svg'), 'base64')}`;

/** A playground without the manual is the first page of its folder. This script keeps its shared links working. */
const forwardSharedLinks = `{
  const forward = () => {
    if (/^#(\\/|\\w+=)/.test(location.hash)) location.replace('${playgroundPage}' + location.hash);
  };
  forward();
  addEventListener('hashchange', forward);
}`;

/** Returns the configuration of VitePress, which reads the documents where they are in the repository. */
export function createConfig(): UserConfig<DefaultTheme.Config> {
  const groups = parseContents(readFileSync(join(checkoutRoot, indexPage), 'utf8'));
  const repository = repositoryOf(process.env);
  const documents = globSync('**/*.md', { cwd: checkoutRoot, exclude: ['**/node_modules'] });
  return {
    title: 'Wherry',
    description: 'A real Kubernetes for small clusters, in TypeScript',
    // All links are relative, so one build works under any path.
    base: './',
    srcDir: checkoutRoot,
    srcExclude: documents.filter((file) => !isPage(file)),
    rewrites: movedPages,
    // By default, VitePress runs each file named config.ts below srcDir.
    additionalConfig: {},
    cacheDir: join(checkoutRoot, 'node_modules/.cache/vitepress'),
    ignoreDeadLinks: 'localhostLinks',
    router: { prefetchLinks: false },
    markdown: markdownOptions(repository),
    themeConfig: themeOptions(groups, repository),
    head: [['link', { rel: 'icon', href: icon }]],
    transformHead: ({ page }) => (page === 'index.md' ? [['script', {}, forwardSharedLinks]] : []),
    // The largest file is the index of the search, which is loaded on demand.
    vite: { build: { chunkSizeWarningLimit: 1_500, license: { fileName: 'assets/licenses.txt' } } },
  };
}

function themeOptions(groups: readonly Group[], repository: Repository | undefined): DefaultTheme.Config {
  return {
    logo: icon,
    nav: [
      { text: 'Manual', link: routeOf(indexPage), activeMatch: '^/docs/' },
      // With a target, the browser loads the page instead of VitePress's router.
      { text: 'Playground', link: `/${playgroundPage}`, target: '_self' },
      { text: 'Changelog', link: routeOf('CHANGELOG.md') },
      ...(repository ? [{ text: 'Source', link: repository.url }] : []),
    ],
    sidebar: groups.map(({ title, entries }) => ({
      text: title,
      collapsed: true,
      items: entries.map((entry) => ({ text: entry.title, link: routeOf(entry.file) })),
    })),
    outline: [2, 3],
    search: { provider: 'local', options: searchOptions(groups) },
  };
}
