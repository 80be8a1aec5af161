import { execFile } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parsePage } from '../../harness/pages/markdown.ts';
import { checkoutRoot } from '../../harness/programs.ts';
import { describeReleased, ReleasedFiles } from './released-files.ts';

/** The whole program is compiled, and loaded. */
const timeoutMs = 300_000;

describeReleased('programs from the documents of a released version', (commit) => {
  let files: ReleasedFiles;
  let examples: string[];
  beforeAll(() => {
    files = ReleasedFiles.ofUser(commit);
    examples = globSync(['README.md', 'docs/*.md'], { cwd: files.folder }).flatMap((page) =>
      writeExamples(files, page),
    );
  });
  afterAll(() => files[Symbol.dispose]());

  test('their types are right', { timeout: timeoutMs }, async () => {
    const config = {
      extends: join(checkoutRoot, 'tsconfig.json'),
      include: ['docs'],
    };
    files.write('tsconfig.json', JSON.stringify(config));
    const compiler = join(checkoutRoot, 'node_modules/typescript-7/bin/tsc');
    const { stdout } = await promisify(execFile)(process.execPath, [compiler, '--project', files.folder]).catch(
      (error: { stdout: string }) => error,
    );
    expect(stdout).toBe('');
  });

  test('the examples within the pages run', { timeout: timeoutMs }, async () => {
    expect(examples.length).toBeGreaterThan(1);
    // This excerpt needs the reader's own operator and scenario, so only its types are checked.
    for (const path of examples) if (!readFileSync(path, 'utf8').includes('checkOperator(')) await import(path);
  });
});

describeReleased('tests from the documents of a released version', (commit) => {
  const files = ReleasedFiles.ofUser(commit);
  const names = globSync('docs/*/*.test.ts', { cwd: files.folder }).toSorted();
  // Some tests read files while they run, so the files are written again.
  beforeAll(() => void ReleasedFiles.ofUser(commit, files.folder));
  afterAll(() => files[Symbol.dispose]());
  for (const name of names)
    describe(name, async () => {
      // The module defines its tests.
      await import(files.path(name));
      // All are loaded. afterAll() alone would leave the files behind if none of the tests is selected.
      if (name === names.at(-1)) files[Symbol.dispose]();
    });
});

/**
 * Writes the examples of a page that are not files of the repository as modules, each with the imports of those before
 * it. Excerpts that use a cluster without starting it are left out.
 */
function writeExamples(files: ReleasedFiles, page: string): string[] {
  const imports: string[] = [];
  return parsePage(readFileSync(files.path(page), 'utf8'))
    .blocks.filter(({ language, text }) => language === 'ts' && !/^\/\/ (docs|examples)\//.test(text))
    .filter(({ text }) => !/\bcluster\./.test(text) || text.includes('startCluster('))
    .map(({ line, text }) => {
      const file = `docs/examples/${page.replaceAll('/', '-')}-${line}.ts`;
      const path = files.write(file, withImpliedImports([...imports, text, ''].join('\n')));
      imports.push(...text.split('\n').filter((one) => one.startsWith('import ')));
      return path;
    });
}

/** Excerpts of tests leave out the imports that the complete tests of the manual show. */
function withImpliedImports(code: string): string {
  const missing = Object.entries({ startCluster: 'wherry', expect: 'vitest' })
    .filter(([name]) => code.includes(`${name}(`) && !new RegExp(`^import .*\\b${name}\\b`, 'm').test(code))
    .map(([name, module]) => `import { ${name} } from '${module}';\n`);
  return missing.join('') + code;
}
