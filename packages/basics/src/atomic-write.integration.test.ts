import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { runProgram } from './run-program.ts';
import { writeFileAtomically, writeFileAtomicallySync } from './atomic-write.ts';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'atomic-write-'))));
afterEach(() => rmSync(folder, { recursive: true }));

describe.each([writeFileAtomically, writeFileAtomicallySync].map((write) => ({ name: write.name, write })))(
  '$name',
  ({ name, write: writeFile }) => {
    const write = async (...args: Parameters<typeof writeFileAtomicallySync>): Promise<void> => writeFile(...args);

    test('replaces a file, which is private by default', async () => {
      const path = join(folder, 'file');
      await write(path, 'old', { mode: 0o666 });
      expect(statSync(path).mode & 0o777).toBe(0o666);
      await write(path, 'new');
      expect([readFileSync(path, 'utf8'), statSync(path).mode & 0o777]).toEqual(['new', 0o600]);
      expect(readdirSync(folder)).toEqual(['file']);
    });

    test('an error names the file, and not the temporary one', async () => {
      const path = join(folder, 'missing/file');
      await expect(write(path, 'text')).rejects.toThrow(`ENOENT: no such file or directory, open '${path}'`);
    });

    test('leaves no temporary file after a failure', async () => {
      mkdirSync(join(folder, 'folder'));
      await expect(write(join(folder, 'folder'), 'text')).rejects.toThrow('EISDIR');
      expect(readdirSync(folder)).toEqual(['folder']);
    });

    test('flushes the file before the rename, and the folder after it', async () => {
      const module = JSON.stringify(new URL('./atomic-write.ts', import.meta.url));
      const script = `await (await import(${module})).${name}('file', 'text')`;
      const tracing = ['--trace-event-categories=node.fs.sync,node.fs.async', '--trace-event-file-pattern=trace'];
      await runProgram(process.execPath, [...tracing, '--input-type=module', '-e', script], {
        cwd: folder,
        env: { NODE_COMPILE_CACHE: undefined },
      });
      const { traceEvents } = JSON.parse(readFileSync(join(folder, 'trace'), 'utf8'));
      const calls = (traceEvents as { name: string; ph: string }[])
        .filter(({ ph }) => ph.toLowerCase() === 'b')
        .flatMap((event) => /(fsync|rename)$/.exec(event.name)?.[0] ?? []);
      expect(calls).toEqual(['fsync', 'rename', 'fsync']);
    });
  },
);

test('the old file stays if the content fails halfway', async () => {
  const path = join(folder, 'file');
  await writeFileAtomically(path, 'old');
  async function* broken() {
    yield Buffer.from('new');
    throw new Error('connection lost');
  }
  await expect(writeFileAtomically(path, broken())).rejects.toThrow('connection lost');
  expect([readFileSync(path, 'utf8'), readdirSync(folder)]).toEqual(['old', ['file']]);
});
