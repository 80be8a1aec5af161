import { slug } from 'github-slugger';
import type { MarkdownOptions, MarkdownRenderer } from 'vitepress';
import { drawDiagrams } from './diagrams.ts';
import { type Repository, rewriteLinks, sourceOf } from './links.ts';
import { homePage } from './pages.ts';

/** Makes VitePress read Markdown that was written for GitHub. */
export function markdownOptions(repository: Repository | undefined): MarkdownOptions {
  return {
    anchor: { slugify: (title) => slug(title) },
    theme: { light: 'github-light-default', dark: 'github-dark-default' },
    // These extensions would change ordinary text, such as `{a,b}` at the end of a line, or `:100:` in an address.
    attrs: false,
    component: false,
    emoji: false,
    // Addresses without the syntax of a link are examples.
    linkify: false,
    config(markdown) {
      keepBraces(markdown);
      keepAngleBrackets(markdown);
      rewriteLinks(markdown, repository);
      drawDiagrams(markdown);
      labelCells(markdown);
      markShortCode(markdown);
    },
  };
}

/** Each page becomes a template of Vue, which would evaluate `{{ }}`. VitePress protects only fenced blocks. */
function keepBraces({ renderer: { rules } }: MarkdownRenderer): void {
  for (const name of ['text', 'code_inline', 'code_block']) {
    const render = rules[name]!;
    rules[name] = (...args) => escapeBraces(render(...args));
  }
}

/** Shows `<name>` as text, and drops comments. Only the first page may use HTML other than `<br>`. */
function keepAngleBrackets({ renderer: { rules }, utils }: MarkdownRenderer): void {
  for (const name of ['html_inline', 'html_block']) {
    rules[name] = (tokens, index, _options, env) => {
      const { content, meta } = tokens[index]!;
      if (meta?.isPermalinkSymbol || content === '<br>' || sourceOf(env) === homePage) return content;
      return escapeBraces(utils.escapeHtml(content.replaceAll(/<!--.*?-->/gs, '')));
    };
  }
}

/** Gives each cell of a table the heading of its column, which the theme shows on a phone. */
function labelCells(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push('label-cells', ({ tokens }) => {
    let headings: string[] = [];
    let column = 0;
    for (const [index, token] of tokens.entries()) {
      if (token.type === 'table_open') {
        headings = [];
      } else if (token.type === 'th_open') {
        const parts = tokens[index + 1]?.children ?? [];
        headings.push(parts.map(({ content }) => content).join(''));
      } else if (token.type === 'td_open') {
        const heading = headings[column];
        if (heading) token.attrSet('data-column', heading);
        column = (column + 1) % headings.length;
      }
    }
  });
}

/** The theme keeps short code on one line, because a browser would break `--name` after its hyphens. */
function markShortCode(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push('short-code', ({ tokens }) => {
    for (const token of tokens.flatMap(({ children }) => children ?? []))
      if (token.type === 'code_inline' && token.content.length <= 18) token.attrSet('class', 'short');
  });
}

function escapeBraces(html: string): string {
  return html.replaceAll('{{', '&#123;&#123;');
}
