import { posix } from 'node:path';
import { indexPage, isPage, projectPages } from './pages.ts';

export interface Group {
  readonly title: string;
  readonly entries: Entry[];
}

export interface Entry {
  readonly title: string;
  /** The path in the repository. */
  readonly file: string;
  readonly description: string;
}

/**
 * Reads the manual's index: `## Group` headings, with a line `- [Title](page.md): description` for each page.
 * The documents of the project that it does not list become a last group.
 */
export function parseContents(index: string): Group[] {
  const groups: Group[] = [];
  for (const line of index.split('\n')) {
    if (line.startsWith('## ')) groups.push({ title: line.slice('## '.length), entries: [] });
    else if (line.startsWith('- ')) groups.at(-1)?.entries.push(parseEntry(line));
  }
  const listed = new Set(groups.flatMap(({ entries }) => entries.map(({ file }) => file)));
  const others = Object.entries(projectPages)
    .filter(([file]) => !listed.has(file))
    .map(([file, title]) => ({ title, file, description: '' }));
  if (others.length > 0) groups.push({ title: 'Project', entries: others });
  return groups;
}

function parseEntry(line: string): Entry {
  const [, title = '', target = '', description = ''] = /^- \[(.+?)\]\((.+?)\):? ?(.*)$/.exec(line) ?? [];
  const file = posix.join(posix.dirname(indexPage), target);
  if (!isPage(file)) throw new Error(`${indexPage}: expected "- [Title](page.md): description", found "${line}"`);
  return { title: plainText(title), file, description: plainText(description) };
}

function plainText(markdown: string): string {
  return markdown.replaceAll(/\[(.+?)\]\(.+?\)/g, '$1').replaceAll('`', '');
}
