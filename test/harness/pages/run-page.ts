import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { retry } from '@wherry/basics';
import { type Block, parsePage } from './markdown.ts';
import { PageShell, type Reader } from './shell.ts';
import { missingLine } from './shown-output.ts';

/** Images may take long to build on a busy machine. */
const blockTimeoutMs = 420_000;
const defaultWaitMs = 90_000;
const pollMs = 250;

export interface PageOptions {
  /** Returns the user who types the commands, for the host that a block names or for blocks without a host. */
  reader: (host: string | undefined) => Reader;
  /** Whether to run a block; by default, all are run. */
  includes?: (block: Block) => boolean;
  /** The time in which a repeated block, or another terminal, must show the text of the page. */
  waitMs?: number;
}

/** Runs the commands of a page, block by block. Throws at the first block without the expected result. */
export async function runPage(file: string, options: PageOptions): Promise<void> {
  const { blocks } = parsePage(readFileSync(file, 'utf8'));
  const dir = mkdtempSync(join(tmpdir(), 'wherry-docs-'));
  const shells = new Map<string, PageShell>();
  const shellOf = ({ mark }: Block): PageShell => {
    const host = mark.kind === 'on' ? mark.host : undefined;
    const name = host ?? 'here';
    const shell = shells.get(name) ?? new PageShell(join(dir, name), options.reader(host));
    shells.set(name, shell);
    return shell;
  };
  try {
    for (const block of blocks) {
      if (block.language !== 'sh' || block.mark.kind === 'not-run') continue;
      if (options.includes?.(block) === false) continue;
      await runBlock(`${file}:${block.line}`, block, shellOf(block), options.waitMs ?? defaultWaitMs);
    }
  } finally {
    for (const shell of shells.values()) shell.end();
    rmSync(dir, { recursive: true, force: true });
  }
}

async function runBlock(where: string, block: Block, shell: PageShell, waitMs: number): Promise<void> {
  const check = (findProblem: () => Promise<string | undefined>, timeoutMs: number): Promise<void> => {
    const attempt = async (): Promise<void> => {
      const problem = await findProblem();
      if (problem !== undefined) throw new Error(`${where}:\n${block.text}\n--- ${problem}`);
    };
    return retry(attempt, { timeoutMs, intervalMs: pollMs });
  };
  await sleep(block.delayMs ?? 0);
  if (block.mark.kind === 'other-terminal') shell.start(block.text);
  else await check(() => problemOfCommands(block, shell), block.repeats ? waitMs : 0);
  for (const shown of block.shownElsewhere ?? [])
    await check(async () => problemOfOtherTerminals(shown, shell), waitMs);
}

/** Runs the commands once. Returns how their result differs from the page. */
async function problemOfCommands(
  { mark, text, output, repeats }: Block,
  shell: PageShell,
): Promise<string | undefined> {
  const wanted = mark.kind === 'exits' ? mark.code : 0;
  const { code, printed } = await shell.run(text, wanted !== 0 || repeats === true, blockTimeoutMs);
  if (code !== wanted) return `ended with ${code}, not ${wanted}\n--- printed\n${printed}`;
  const missing = output === undefined ? undefined : missingLine(output, printed);
  return missing === undefined ? undefined : `the output lacks a text of the page: ${missing}\n--- printed\n${printed}`;
}

function problemOfOtherTerminals(shown: string, shell: PageShell): string | undefined {
  const printed = shell.printedElsewhere();
  const missing = printed.map((one) => missingLine(shown, one));
  if (missing.includes(undefined)) return undefined;
  return `the other terminals lack a text of the page: ${missing.join(' | ')}\n--- printed\n${printed.join('\n---\n')}`;
}
