import { statSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import type { MarkdownEnv, MarkdownRenderer } from 'vitepress';
import { checkoutRoot, isPage, routeOf } from './pages.ts';

type Token = ReturnType<MarkdownRenderer['parse']>[number];

export interface Repository {
  readonly url: string;
  readonly commit: string;
}

/** Returns the repository whose workflow runs the build, if there is one. */
export function repositoryOf(env: NodeJS.ProcessEnv): Repository | undefined {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name, GITHUB_SHA: commit = 'HEAD' } = env;
  return server && name ? { url: `${server}/${name}`, commit } : undefined;
}

/** Returns the path in the repository of the page that is being rendered. */
export function sourceOf(env: MarkdownEnv): string {
  return relative(checkoutRoot, env.realPath ?? env.path);
}

/**
 * Turns links between files of the repository into links of the site. A link to a file that is not a page leads to
 * the repository. Without a repository it becomes text, with the path as its tooltip.
 */
export function rewriteLinks(markdown: MarkdownRenderer, repository: Repository | undefined): void {
  markdown.core.ruler.after('inline', 'repository-links', ({ tokens, env }) => {
    let opening: Token | undefined;
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      if (token.type === 'link_open') {
        rewriteLink(token, sourceOf(env), repository);
        opening = token;
      } else if (token.type === 'link_close' && opening) {
        token.tag = opening.tag;
      }
    }
  });
}

function rewriteLink(link: Token, page: string, repository: Repository | undefined): void {
  const target = link.attrGet('href') ?? '';
  if (target.startsWith('#') || URL.canParse(target)) return;
  const path = target.replace(/#.*/, '');
  const fragment = target.slice(path.length);
  const file = posix.join(posix.dirname(page), decodeURI(path));
  const found = statSync(join(checkoutRoot, file), { throwIfNoEntry: false });
  if (!found) throw new Error(`${page} links to ${target}, which does not exist`);
  if (isPage(file)) {
    link.attrSet('href', routeOf(file) + fragment);
  } else if (repository) {
    const view = found.isDirectory() ? 'tree' : 'blob';
    link.attrSet('href', `${repository.url}/${view}/${repository.commit}/${encodeURI(file)}${fragment}`);
  } else {
    link.tag = 'span';
    link.attrs = Object.entries({ class: 'source-file', title: `${file} in the repository` });
  }
}
