import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { flagsOf } from './command-flags.ts';
import { lintBlock } from './lint.ts';
import { anchorsOf, isMark, parsePage } from '../harness/pages/markdown.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const pages = globSync('**/*.md', { cwd: root, exclude: (name) => /(^|\/)(node_modules|\.\w+)$/.test(name) });
const manual = pages.filter((path) => /^docs\/[^/]+$|^README\.md$/.test(path));

test('documents are found', () => {
  expect(pages.length).toBeGreaterThan(25);
  expect(manual).toContain('docs/how-a-pod-is-born.md');
});

test.each(pages)('%s: all links have a target', (path) => {
  const broken: string[] = [];
  for (const { line, text } of parsePage(read(path)).prose) {
    for (const [, target = ''] of text.matchAll(/\]\(([^)\s]+)\)/g)) {
      if (/^[a-z]+:/.test(target)) continue;
      const [file = '', anchor] = target.split('#');
      const found = file === '' ? path : normalize(join(dirname(path), file));
      if (!existsSync(join(root, found))) broken.push(`${line}: ${target}`);
      else if (anchor !== undefined && !anchorsOf(parsePage(read(found)).titles).has(anchor))
        broken.push(`${line}: ${target} has no such title`);
    }
  }
  expect(broken).toEqual([]);
});

test.each(pages)('%s: all files and folders of the repository that it names exist', (path) => {
  const absent: string[] = [];
  for (const { line, text } of parsePage(read(path)).prose) {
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
  for (const { line, text } of itemsOf(read(path))) {
    const files = [...text.matchAll(/\]\(([^)\s]+\.ts)\)/g)].map(([, file = '']) => join(dirname(path), file));
    if (files.length === 0) continue;
    const sources = files.map((file) => (statSync(join(root, file), { throwIfNoEntry: false }) ? read(file) : ''));
    for (const [, name = ''] of text.matchAll(/`([\w.#]+)\(\)`/g)) {
      const last = name.split('.').at(-1) ?? '';
      if (!sources.some((source) => declares(source, last))) absent.push(`${line}: ${name}()`);
    }
  }
  expect(absent).toEqual([]);
});

/** Returns paragraphs and list items, each as one line. */
function itemsOf(source: string): { line: number; text: string }[] {
  const items: { line: number; text: string }[] = [];
  let open = false;
  for (const { line, text } of parsePage(source).prose) {
    const last = items.at(-1);
    if (text.trim() === '') open = false;
    else if (open && last !== undefined && !/^\s*([-*|]|\d+\.) /.test(text)) last.text += ` ${text.trim()}`;
    else {
      items.push({ line, text });
      open = true;
    }
  }
  return items;
}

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
  for (const block of parsePage(read(path)).blocks) {
    if (block.language !== 'sh') continue;
    for (const problem of await lintBlock(block, root, flagsOf)) problems.push(`${block.line}: ${problem}`);
  }
  expect(problems).toEqual([]);
});

test.each(manual)('%s: its commands do not poll, sleep or discard their results', (path) => {
  const scaffolding = /\/dev\/null|\b(until|while) .*; do|^sleep |[;&] sleep |--retry|\|\| true/m;
  const blocks = parsePage(read(path)).blocks.filter(
    ({ language, text }) => language === 'sh' && scaffolding.test(text),
  );
  expect(blocks.map(({ text }) => text)).toEqual([]);
});

const shownSources = manual.flatMap((path) =>
  [...read(path).matchAll(/```\w+\n\/\/ (docs\/\S+)\n([^]*?)```/g)].map(([, file = '', text = '']) => ({
    path,
    file,
    text,
  })),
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
    parsePage(read(path)).prose.flatMap(({ line, text }) =>
      /^\s*<!--/.test(text) && !isMark(text.trim()) ? [`${path}:${line}: ${text}`] : [],
    ),
  );
  expect(unknown).toEqual([]);
});

test('a test runs every page with commands', () => {
  const tests = globSync(
    'test/{manual/run,manual/gitops,manual/first-week,hosts/named,cluster/tracing,cluster/check-operator,cluster/rehearse}/*.test.ts',
    { cwd: root },
  )
    .map(read)
    .join('');
  const forgotten = manual.filter((path) => {
    const commands = parsePage(read(path)).blocks.filter(
      ({ language, mark }) => language === 'sh' && mark.kind !== 'not-run',
    );
    return commands.length > 0 && !tests.includes(`'${path}'`);
  });
  expect(forgotten).toEqual([]);
});

test('the index lists all pages', () => {
  const index = read('docs/README.md');
  const missing = manual.filter((path) => /^docs\/(?!README)/.test(path) && !index.includes(`](${basename(path)})`));
  expect(missing).toEqual([]);
});

test('the table of versions has the current version and all released commits', () => {
  const page = read('docs/versions.md');
  const commits = [...page.matchAll(/^\| [\d.]+ \| `(\w+)` \|/gm)].map(([, commit]) => commit);
  expect(commits.toReversed()).toEqual(read('test/harness/versions.txt').trim().split('\n'));
  expect(page).toContain(`| ${(JSON.parse(read('package.json')) as { version: string }).version} |`);
});

test('the pictures are small, and pages show all of them', () => {
  const pictures = globSync('docs/pictures/*', { cwd: root });
  const bytes = pictures.map((path) => statSync(join(root, path)).size).reduce((sum, size) => sum + size, 0);
  expect(bytes).toBeLessThan(300_000);
  const text = manual.map(read).join('');
  expect(pictures.filter((path) => !text.includes(path.slice('docs/'.length)))).toEqual([]);
});
