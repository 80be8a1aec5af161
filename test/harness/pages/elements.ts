// Reads Markdown with markdown-it, which also renders the site.
import GithubSlugger from 'github-slugger';
import MarkdownIt, { type Token } from 'markdown-it';

/** A part of a page. Lists and quotes are replaced by their content. */
export type Element = Fence | Prose;

interface Source {
  /** The first and the last line, counted from 1. */
  readonly line: number;
  readonly lastLine: number;
  readonly text: string;
}

export interface Fence extends Source {
  readonly kind: 'fence';
  readonly language: string;
}

export interface Prose extends Source {
  readonly kind: 'heading' | 'paragraph' | 'row' | 'comment';
  /** The targets of links and pictures. */
  readonly links: readonly string[];
  /** The cells of a table's row. */
  readonly cells?: readonly string[];
}

// Headings with an underline are off, because the end of front matter would count as one.
const markdown = new MarkdownIt({ html: true }).disable('lheading');

/** @throws {Error} if a fence or a comment is never closed */
export function elementsOf(source: string): Element[] {
  const tokens = markdown.parse(`${source.trimEnd()}\n`, {});
  return tokens.flatMap((token, index): Element | Element[] => {
    switch (token.type) {
      case 'fence':
        return readFence(token);
      case 'html_block':
      case 'code_block':
        return readVerbatim(token);
      case 'heading_open':
        return readProse('heading', token, inlinesAfter(tokens, index));
      case 'paragraph_open':
        return readProse('paragraph', token, inlinesAfter(tokens, index));
      case 'tr_open':
        return readProse('row', token, inlinesAfter(tokens, index));
      default:
        return [];
    }
  });
}

/** Returns the anchors that GitHub creates for headings. */
export function anchorsOf(titles: readonly string[]): Set<string> {
  const slugger = new GithubSlugger();
  const plainTitles = titles.map((title) =>
    spansOf(title)
      .map(({ content }) => content)
      .join(''),
  );
  return new Set(plainTitles.map((title) => slugger.slug(title)));
}

/** Returns the parts of a text that are in backticks. */
export function codeSpansOf(text: string): string[] {
  return spansOf(text).flatMap(({ type, content }) => (type === 'code_inline' ? content : []));
}

function spansOf(text: string): Token[] {
  return markdown.parseInline(text, {}).flatMap(({ children }) => children ?? []);
}

function readFence(token: Token): Fence {
  const source = sourceOf(token);
  const contentLines = token.content.split('\n').length - 1;
  if (source.line + contentLines === source.lastLine) throw new Error(`line ${source.line}: the fence is never closed`);
  return { ...source, kind: 'fence', language: token.info.trim() };
}

function readVerbatim(token: Token): Prose {
  const source = sourceOf(token);
  const text = source.text.trim();
  const isComment = text.startsWith('<!--');
  if (isComment && !text.includes('-->')) throw new Error(`line ${source.line}: the comment is never closed`);
  return { ...source, kind: isComment ? 'comment' : 'paragraph', text, links: [] };
}

function readProse(kind: Prose['kind'], opening: Token, inlines: readonly Token[]): Prose {
  const texts = inlines.map(({ content }) => content);
  const spans = inlines.flatMap(({ children }) => children ?? []);
  const links = spans
    .flatMap((span) => span.attrGet('href') ?? span.attrGet('src') ?? [])
    .map((target) => decodeURI(String(target)));
  return { ...sourceOf(opening), kind, text: texts.join(' | '), links, ...(kind === 'row' && { cells: texts }) };
}

/** Returns the texts between an opening token and its closing one. */
function inlinesAfter(tokens: readonly Token[], opening: number): Token[] {
  const closing = tokens.findIndex(({ level }, index) => index > opening && level === tokens[opening]!.level);
  return tokens.slice(opening, closing).filter(({ type }) => type === 'inline');
}

function sourceOf({ map, content }: Token): Source {
  const [start, end] = map!;
  return { line: start + 1, lastLine: end, text: content.replace(/\n$/, '') };
}
