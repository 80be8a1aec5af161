import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { checkoutRoot } from '../../harness/programs.ts';
import { run } from '../../harness/run.ts';

const script = readFileSync(`${checkoutRoot}deploy/get-wherry.sh`, 'utf8').trimEnd();
const stderr = 'error: the download of the installer was cut off. Run the command again\n';

test.each(['dash', 'bash'])('%s runs nothing of an installer whose download was cut off', async (shell) => {
  const runFirst = (length: number) => run(shell, ['-s', '--', '--help'], { input: script.slice(0, length) });
  expect(await runFirst(script.length)).toMatchObject({ code: 0, stdout: expect.stringMatching(/^usage/), stderr: '' });
  for (let length = script.length - 1; length >= script.indexOf('\n# '); length -= 23)
    expect(await runFirst(length), `${length} bytes`).toEqual({ code: 1, stdout: '', stderr });
});
