import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { flagsOf } from './command-flags.ts';
import { lintBlock } from './lint.ts';
import { anchorsOf } from '../harness/pages/elements.ts';
import { isMark, type Page, readPage } from '../harness/pages/markdown.ts';
import { situationOf, situations } from '../harness/pages/situations.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const pages = globSync('**/*.md', { cwd: root, exclude: (name) => /(^|\/)(node_modules|\.\w+)$/.test(name) });
const manual = pages.filter((path) => /^docs\/[^/]+$|^README\.md$/.test(path));
const parsed = new Map(pages.map((path) => [path, readPage(path)]));
const pageAt = (path: string): Page => parsed.get(path)!;
const anchors = new Map(pages.map((path) => [path, anchorsOf(pageAt(path).titles)]));

test('documents are found', () => {
  expect(pages.length).toBeGreaterThan(25);
  expect(manual).toContain('docs/how-a-pod-is-born.md');
});

test.each(pages)('%s: all links have a target', (path) => {
  const broken: string[] = [];
  for (const { line, links } of pageAt(path).prose) {
    for (const target of links) {
      if (/^[a-z]+:/.test(target)) continue;
      const [file = '', anchor] = target.split('#');
      // Lessons link to sources from the root of the repository.
      const base = file.startsWith('/') && path.includes('/lessons/content/') ? '.' : dirname(path);
      const found = file === '' ? path : normalize(join(base, file));
      if (!existsSync(join(root, found))) broken.push(`${line}: ${target}`);
      else if (anchor !== undefined && !anchors.get(found)?.has(anchor))
        broken.push(`${line}: ${target} has no such title`);
    }
  }
  expect(broken).toEqual([]);
});

test.each(pages)('%s: all files and folders of the repository that it names exist', (path) => {
  const absent: string[] = [];
  for (const { line, text } of pageAt(path).prose) {
    for (const [, named = ''] of text.matchAll(/(?<![\w./-])((?:apps|docs|deploy|packages|scripts|test)\/[\w./-]*\w)/g))
      if (![named, join(dirname(path), named)].some(isThere)) absent.push(`${line}: ${named}`);
  }
  expect(absent).toEqual([]);
});

/** Whether a path exists, or is the beginning of existing ones, as in the arguments of vitest. */
function isThere(path: string): boolean {
  return existsSync(join(root, path)) || globSync(`${path}*`, { cwd: root }).length > 0;
}

test.each(manual)('%s: a function that it names together with a file is in that file', (path) => {
  const absent: string[] = [];
  for (const { line, text, links } of pageAt(path).prose) {
    const files = links.filter((link) => link.endsWith('.ts')).map((file) => join(dirname(path), file));
    if (files.length === 0) continue;
    const sources = files.map((file) => (statSync(join(root, file), { throwIfNoEntry: false }) ? read(file) : ''));
    for (const [, name = ''] of text.matchAll(/`([\w.#]+)\(\)`/g)) {
      const last = name.split('.').at(-1) ?? '';
      if (!sources.some((source) => declares(source, last))) absent.push(`${line}: ${name}()`);
    }
  }
  expect(absent).toEqual([]);
});

/** Whether the source declares a function, a method or a variable with a function. Calls do not count. */
function declares(source: string, name: string): boolean {
  const word = name.replace('#', '\\#');
  return new RegExp(
    `\\bfunction ${word}\\b|\\bconst ${word} =|^ {2}(?:static )?(?:async )?${word}\\(.*(?:\\{|,|\\()$|^ {2}(?:static )?(?:async )?${word}\\($`,
    'm',
  ).test(source);
}

test.each(manual)('%s: its commands have no errors that can be found without running them', async (path) => {
  const problems: string[] = [];
  for (const block of pageAt(path).blocks) {
    if (block.language !== 'sh') continue;
    for (const problem of await lintBlock(block, root, flagsOf)) problems.push(`${block.line}: ${problem}`);
  }
  expect(problems).toEqual([]);
});

test.each(manual)('%s: its commands do not poll, sleep or discard their results', (path) => {
  const scaffolding = /\/dev\/null|\b(until|while) .*; do|^sleep |[;&] sleep |--retry|\|\| true/m;
  const blocks = pageAt(path).blocks.filter(({ language, text }) => language === 'sh' && scaffolding.test(text));
  expect(blocks.map(({ text }) => text)).toEqual([]);
});

const shownSources = manual.flatMap((path) =>
  pageAt(path).blocks.flatMap((block) => {
    const [, file, text = ''] = /^\/\/ (docs\/\S+)\n(.*)/s.exec(`${block.text}\n`) ?? [];
    return file === undefined ? [] : { path, file, text };
  }),
);
test('the pages show or link all programs in docs/', () => {
  const text = manual.map(read).join('');
  const sources = globSync('*/*.ts', { cwd: join(root, 'docs') });
  expect(sources.filter((path) => !text.includes(path))).toEqual([]);
});
/** A line `// ...` in a page stands for omitted lines of the file. */
test.each(shownSources)('$path shows the current content of $file', ({ file, text }) => {
  const parts = text.split(/^ *\/\/ \.\.\.\n/m).map((part) => part.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
  expect(read(file)).toMatch(new RegExp(`^${parts.join('(?:.*\\n)+?')}$`));
});

test('all comments about running blocks are valid', () => {
  const unknown = manual.flatMap((path) =>
    pageAt(path).prose.flatMap(({ kind, line, text }) =>
      kind === 'comment' && !isMark(text) ? [`${path}:${line}: ${text}`] : [],
    ),
  );
  expect(unknown).toEqual([]);
});

test('a test runs every page with commands', () => {
  const tests = globSync(
    'test/{examples,manual/run,manual/gitops,manual/first-week,manual/migration,manual/store,hosts/named,cluster/tracing,cluster/check-operator,cluster/rehearse}/*.test.ts',
    { cwd: root },
  )
    .map(read)
    .join('');
  const forgotten = manual.filter((path) => {
    const commands = pageAt(path).blocks.filter(({ language, mark }) => language === 'sh' && mark.kind !== 'not-run');
    const withPage = commands.filter((block) => situationOf(join(root, path), block) === undefined);
    return withPage.length > 0 && !tests.includes(`'${path}'`);
  });
  expect(forgotten).toEqual([]);
});

test.each(Object.entries(situations))('a test runs the situation %s, whose texts all select blocks', (name, texts) => {
  expect(read(`test/manual/situations/${name}.test.ts`)).toContain('expect(story.leftOut()).toEqual([])');
  const unused = Object.entries<readonly string[]>(texts).flatMap(([path, parts]) => {
    const commands = pageAt(path).blocks.filter(({ language, mark }) => language === 'sh' && mark.kind !== 'not-run');
    return parts.filter((part) => !commands.some(({ text }) => text.includes(part))).map((part) => `${path}: ${part}`);
  });
  expect(unused).toEqual([]);
});

test('the table of versions has the commits that the tests upgrade from', () => {
  const rows = readPage('docs/versions.md').rows.filter(([version = '']) => /^[\d.]+$/.test(version));
  const commits = rows.flatMap(([, commit = '']) => /^`(\w+)`$/.exec(commit)?.[1] ?? []);
  expect(commits.toReversed()).toEqual(read('test/harness/versions.txt').trim().split('\n'));
});

test('the pictures are small, and pages show all of them', () => {
  const pictures = globSync('docs/pictures/*', { cwd: root });
  const bytes = pictures.map((path) => statSync(join(root, path)).size).reduce((sum, size) => sum + size, 0);
  expect(bytes).toBeLessThan(300_000);
  const text = manual.map(read).join('');
  expect(pictures.filter((path) => !text.includes(path.slice('docs/'.length)))).toEqual([]);
});
