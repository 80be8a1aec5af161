import { appendFileSync, closeSync, existsSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { rotateLog } from './rotate-log.ts';

const folder = temporaryFolder(afterAll);

describe('rotating a log', () => {
  test('renames a log that is too long, and the daemon continues in an empty one', () => {
    const path = join(folder, 'a.log');
    const writer = openSync(path, 'a');
    writeSync(writer, 'one\n');
    expect(rotateLog(path, 4)).toBe(false);
    writeSync(writer, 'two\n');
    expect(rotateLog(path, 4)).toBe(true);
    writeSync(writer, 'three\n');
    closeSync(writer);
    expect(readFileSync(`${path}.1`, 'utf8')).toBe('one\ntwo\n');
    expect(readFileSync(path, 'utf8')).toBe('three\n');
  });

  test('keeps the three latest logs', () => {
    const path = join(folder, 'b.log');
    for (const text of ['1', '2', '3', '4', '5']) {
      appendFileSync(path, text);
      rotateLog(path, 0);
    }
    expect([1, 2, 3].map((age) => readFileSync(`${path}.${age}`, 'utf8'))).toEqual(['5', '4', '3']);
    expect(existsSync(`${path}.4`)).toBe(false);
  });

  test('ignores a missing log', () => {
    expect(rotateLog(join(folder, 'none.log'), 0)).toBe(false);
  });
});
