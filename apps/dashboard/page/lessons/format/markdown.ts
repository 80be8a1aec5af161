import MarkdownIt, { type Token } from 'markdown-it';
import { element, plainTextOf, type Content } from './lesson.ts';

/** The blocks from one heading up to the next. The first section has no heading, and the level 0. */
export interface Section {
  readonly level: number;
  readonly title: string;
  readonly line: number;
  readonly content: Content[];
}

/** Without the option `html`, tags are text. */
const markdown = new MarkdownIt({ html: false, maxNesting: 20 });
/** Deeper headings are ordinary text of their section. */
const maxSectionLevel = 3;
/** The library limits only the depth of blocks and links, but not that of emphasis. */
const maxDepth = 40;

/** Splits a text at its headings. */
export function readSections(text: string): Section[] {
  const sections: Section[] = [{ level: 0, title: '', line: 1, content: [] }];
  const tokens = markdown.parse(text, {});
  while (tokens.length > 0) {
    const block = tokens.splice(0, tokens.findIndex(({ level, nesting }) => level === 0 && nesting <= 0) + 1);
    const { type, tag, map } = block[0]!;
    const level = Number(tag.slice(1));
    const content = toContent(block);
    if (type === 'heading_open' && level <= maxSectionLevel)
      sections.push({ level, title: plainTextOf(content), line: map![0] + 1, content: [] });
    else sections.at(-1)!.content.push(...content);
  }
  return sections;
}

/** Turns the library's list of opening and closing tokens into a tree. */
function toContent(tokens: readonly Token[]): Content[] {
  const root: Content[] = [];
  const open = [root];
  for (const token of tokens) {
    const siblings = open.at(-1)!;
    if (token.nesting < 0) {
      open.pop();
    } else if (token.nesting === 0) {
      for (const leaf of toLeaves(token)) siblings.push(leaf);
    } else if (token.hidden || open.length > maxDepth) {
      open.push(siblings);
    } else {
      const children: Content[] = [];
      siblings.push(toParent(token, children));
      open.push(children);
    }
  }
  return root;
}

function toParent(token: Token, children: readonly Content[]): Content {
  if (token.type !== 'link_open') {
    return { type: 'element', tag: token.type === 'heading_open' ? 'h4' : token.tag, children };
  }
  const target = String(token.attrGet('href'));
  if (/^https?:\/\//i.test(target)) return { type: 'link', url: target, children };
  // A source is a file of the repository, so the link also works where the repository is published.
  const path = /^\/((?:apps|packages)(?:\/[\w-]+)+\.ts)$/.exec(target)?.[1];
  return path === undefined ? { type: 'element', tag: 'span', children } : { type: 'source', path, children };
}

function toLeaves({ type, content, children, info, map }: Token): Content[] {
  switch (type) {
    case 'inline':
      return toContent(children ?? []);
    case 'fence':
    case 'code_block': {
      const [language = ''] = info.trim().toLowerCase().split(/\s/);
      const line = map![0] + (type === 'fence' ? 2 : 1);
      return [{ type: 'code', language, text: content.trimEnd(), line }];
    }
    case 'code_inline':
      return [element('code', content)];
    case 'softbreak':
      return [' '];
    case 'hardbreak':
      return [element('br')];
    case 'hr':
      return [element('hr')];
    case 'image':
      return [`[Image, not loaded: ${content}]`];
    default:
      return [content];
  }
}
