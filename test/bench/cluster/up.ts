import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { runProgram } from '@wherry/basics';
import { checkoutRoot } from '../../harness/programs.ts';
import { proportionalBytes, total } from '../../harness/usage.ts';
import { medianAndRange, type Row, type Table, turns } from '../report.ts';

/** Daemons release the memory of their start within two checks. */
const restMs = 25_000;
const timeoutMs = 600_000;

/** Measures a default `wherry up` with its demo, from a checkout and from a bundle, as the tarball has it. */
export async function up(): Promise<Table> {
  using parts = new DisposableStack();
  const folder = parts.adopt(mkdtempSync(join(tmpdir(), 'wherry-bench-')), (path) => rmSync(path, { recursive: true }));
  await runProgram(`${checkoutRoot}scripts/bundle`, [join(folder, 'bundle')], { timeoutMs });
  const forms = [`${checkoutRoot}apps/wherry/bin/wherry`, join(folder, 'bundle/bin/wherry')].map((program) => ({
    program,
    firstMs: [] as number[],
    laterMs: [] as number[],
    bytes: [] as number[],
  }));
  for (let turn = 0; turn < turns; turn++) {
    for (const { program, firstMs, laterMs, bytes } of forms) {
      const env = { NODE_COMPILE_CACHE: mkdtempSync(join(folder, 'cache-')) };
      const time = async (...args: string[]): Promise<number> => {
        const startedMs = performance.now();
        await runProgram(program, args, { timeoutMs, env });
        return performance.now() - startedMs;
      };
      firstMs.push(await time('up'));
      await time('down');
      laterMs.push(await time('up'));
      await time('delete', '-f', `${checkoutRoot}deploy/demo`);
      await sleep(restMs);
      bytes.push(await total(otherNodeProcesses(), proportionalBytes));
      await time('down');
    }
  }
  const rows: Row[] = [
    ['With an empty compile cache', ...forms.map(({ firstMs }) => medianAndRange('ms', firstMs))],
    ['After `wherry down`', ...forms.map(({ laterMs }) => medianAndRange('ms', laterMs))],
    ['Memory (PSS) without Docker and the demo', ...forms.map(({ bytes }) => medianAndRange('bytes', bytes))],
  ];
  return { header: ['`wherry up`, until the demo answers', 'checkout', 'installed'], rows };
}

/** In the sandbox, these are the daemons, their supervisor and the add-ons. */
function otherNodeProcesses(): number[] {
  const isNode = (pid: number): boolean => {
    try {
      return /^([^\0]*\/)?node\0/.test(readFileSync(`/proc/${pid}/cmdline`, 'utf8'));
    } catch (error) {
      if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
      throw error;
    }
  };
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => pid > 0 && pid !== process.pid && isNode(pid));
}
