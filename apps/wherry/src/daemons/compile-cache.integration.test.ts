import { existsSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { expect, onTestFinished, test } from 'vitest';
import { daemonEnvironment } from '../host/processes/processes.ts';
import { warmCompileCache } from './compile-cache.ts';

function checkout() {
  const folder = mkdtempSync(join(tmpdir(), 'wherry-compile-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [main, cache, mark] = [join(folder, 'main.ts'), join(folder, 'cache'), join(folder, 'has-run')];
  const setAnswer = (answer: string) =>
    writeFileSync(join(folder, 'answer.ts'), `export const answer: string = '${answer}';`);
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  writeFileSync(
    main,
    `process.getBuiltinModule('fs').writeFileSync(${JSON.stringify(mark)}, '');
    const { answer } = await import('./answer.ts');
    const hasCompiler = process.moduleLoadList.some((name) => name.includes('amaro'));
    process.stdout.write(JSON.stringify({ answer, hasCompiler }));`,
  );
  setAnswer('old');
  const env = { ...daemonEnvironment([]), NODE_COMPILE_CACHE: cache };
  return {
    mark,
    setAnswer,
    recordFile: () => join(cache, readdirSync(cache).find((name) => name.endsWith('.json'))!),
    warm: () => warmCompileCache([main], cache),
    run: async () => JSON.parse(await runProgram(process.execPath, [main], { env })),
  };
}

test('filling the cache runs no program, and afterwards a program needs no compiler', async () => {
  const { warm, run, mark } = checkout();
  await warm();
  expect(existsSync(mark)).toBe(false);
  expect(await run()).toEqual({ answer: 'old', hasCompiler: false });
});

test('a changed source takes effect at the next start, whether or not the cache was filled again', async () => {
  const { warm, run, setAnswer } = checkout();
  await warm();
  setAnswer('new');
  expect(await run()).toEqual({ answer: 'new', hasCompiler: true });
  setAnswer('newest');
  await warm();
  expect(await run()).toEqual({ answer: 'newest', hasCompiler: false });
});

test('the cache is not filled again for the same sources, unless its record is damaged', async () => {
  const { warm, recordFile } = checkout();
  await warm();
  const { mtimeMs, size } = statSync(recordFile());
  await warm();
  expect(statSync(recordFile()).mtimeMs).toBe(mtimeMs);
  writeFileSync(recordFile(), '{"version":');
  await warm();
  expect(statSync(recordFile()).size).toBe(size);
});
