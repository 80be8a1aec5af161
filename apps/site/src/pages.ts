import { fileURLToPath } from 'node:url';

export const checkoutRoot: string = fileURLToPath(new URL('../../../', import.meta.url));

export const homePage = 'apps/site/home.md';
export const indexPage = 'docs/README.md';
export const playgroundPage = 'playground.html';

/** The documents outside docs/ that are pages, with their titles in the navigation. */
export const projectPages: Readonly<Record<string, string>> = {
  'CHANGELOG.md': 'Changelog',
  'SECURITY.md': 'Security',
  'ARCHITECTURE.md': 'Architecture',
  'CONTRIBUTING.md': 'Contributing',
};

/** All other pages have the same path on the site as in the repository. */
export const movedPages: Readonly<Record<string, string>> = { [homePage]: 'index.md', [indexPage]: 'docs/index.md' };

/** Whether a file of the repository is a page of the site. */
export function isPage(file: string): boolean {
  return /^docs\/[^/]+\.md$/.test(file) || file === homePage || Object.hasOwn(projectPages, file);
}

/** Returns the path of a page within the site, such as /docs/users.html for docs/users.md. */
export function routeOf(file: string): string {
  return `/${movedPages[file] ?? file}`.replace(/\.md$/, '.html');
}
