import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseContents } from './contents.ts';
import { checkoutRoot, indexPage, isPage } from './pages.ts';

test('headings become groups, and lines become entries without markup', () => {
  const [group] = parseContents('# Manual\n\n## Operate\n\n- [`wherry why`](why.md): causes, also of [DNS](dns.md)\n');
  expect(group).toEqual({
    title: 'Operate',
    entries: [{ title: 'wherry why', file: 'docs/why.md', description: 'causes, also of DNS' }],
  });
});

test.each(['- Routine: [status](operations.md)', '- [Tests](../test/manual/README.md)'])('"%s" is rejected', (line) => {
  expect(() => parseContents(`## Operate\n${line}`)).toThrow('expected "- [Title](page.md): description"');
});

test('the navigation has each page once', () => {
  const groups = parseContents(readFileSync(join(checkoutRoot, indexPage), 'utf8'));
  const listed = groups.flatMap(({ entries }) => entries.map(({ file }) => file));
  const pages = globSync(['*.md', 'docs/*.md'], { cwd: checkoutRoot }).filter(isPage);
  expect([indexPage, ...listed].toSorted()).toEqual(pages.toSorted());
});
