import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readPage } from '../harness/pages/markdown.ts';
import { checkoutRoot } from '../harness/programs.ts';
import { type Result, run } from '../harness/run.ts';

const read = (path: string): string => readFileSync(join(checkoutRoot, path), 'utf8');
const { version } = JSON.parse(read('package.json')) as { version: string };
const heading = `## ${version} (2030-01-02)`;

/** Runs the script in a checkout whose changelog starts with `section`. */
async function notesOf(section: string, tag = `v${version}`, env: NodeJS.ProcessEnv = {}): Promise<Result> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'release-notes-'));
  const script = 'scripts/release-notes';
  for (const path of [script, 'package.json']) cpSync(join(checkoutRoot, path), join(folder.path, path));
  writeFileSync(join(folder.path, 'CHANGELOG.md'), `# Changelog\n\n${section}\n\n## 0.0.1 (2020-01-01)\n\n- Old.\n`);
  return await run(join(folder.path, script), [tag], { env: { GITHUB_REPOSITORY: '', ...env } });
}

test('the notes are the first section of the changelog', async () => {
  const notes = 'Added:\n\n- [New](docs/new.md).\n';
  expect(await notesOf(`${heading}\n\n${notes}`)).toEqual({ code: 0, stdout: notes, stderr: '' });
});

test('in a workflow, relative links lead to the files of the tag', async () => {
  const env = { GITHUB_SERVER_URL: 'https://git.example', GITHUB_REPOSITORY: 'owner/name' };
  const { stdout } = await notesOf(`${heading}\n[a](a.md#b) [c](https://c.example)`, `v${version}`, env);
  expect(stdout).toBe(`[a](https://git.example/owner/name/blob/v${version}/a.md#b) [c](https://c.example)\n`);
});

test.each([
  { fault: 'another tag', section: `${heading}\n- New.`, tag: 'v0.0.1', message: `requires v${version}` },
  { fault: 'no section', section: '', message: 'is "## 0.0.1 (2020-01-01)"' },
  { fault: 'no date', section: `## ${version} (not released yet)\n- New.`, message: 'YYYY-MM-DD' },
  { fault: 'an empty section', section: `${heading}\n `, message: 'is empty' },
])('a release with $fault is refused', async ({ section, tag, message }) => {
  expect(await notesOf(section, tag)).toEqual({ code: 1, stdout: '', stderr: expect.stringContaining(message) });
});

test('the changelog has the versions and dates of the manual, and starts with the version of package.json', () => {
  const startsWithVersion = (text = ''): boolean => /^\d+\.\d+\.\d/.test(text);
  const sections = readPage('CHANGELOG.md').titles.filter(startsWithVersion);
  const rows = readPage('docs/versions.md').rows.filter((cells) => cells.length === 3 && startsWithVersion(cells[0]));
  expect(sections).toEqual(rows.map(([number, , date]) => `${number} (${date})`));
  expect(sections[0]?.split(' ')[0]).toBe(version);
});
