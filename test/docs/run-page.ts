import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Block, parsePage } from './markdown.ts';
import { PageShell, type Reader } from './shell.ts';
import { missingLine } from './shown-output.ts';

/** Twelve containers may start slowly on a busy machine. */
const blockTimeoutMs = 420_000;
/** The output of another terminal may appear later than its cause. */
const elsewhereTimeoutMs = 30_000;
const pollMs = 100;

export interface PageOptions {
  /** Returns the user who types the commands, for the host that a block names or for blocks without a host. */
  reader: (host: string | undefined) => Reader;
  /** Whether to run a block; by default, all are run. */
  includes?: (block: Block) => boolean;
  /** Called for each block that had the expected result, with its duration. */
  onBlock?: (block: Block, ms: number) => void;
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
      const started = performance.now();
      await runBlock(`${file}:${block.line}`, block, shellOf(block));
      options.onBlock?.(block, performance.now() - started);
    }
  } finally {
    for (const shell of shells.values()) shell.end();
    rmSync(dir, { recursive: true, force: true });
  }
}

async function runBlock(where: string, block: Block, shell: PageShell): Promise<void> {
  const { mark, text, output, shownElsewhere } = block;
  const fail = (what: string, printed: string): never => {
    throw new Error(`${where}: ${what}\n--- commands\n${text}\n--- printed\n${printed}`);
  };
  if (mark.kind === 'other-terminal') shell.start(text);
  else {
    const wanted = mark.kind === 'exits' ? mark.code : 0;
    const { code, printed } = await shell.run(text, wanted !== 0, blockTimeoutMs);
    if (code !== wanted) fail(`ended with ${code}, not ${wanted}`, printed);
    const missing = output === undefined ? undefined : missingLine(output, printed);
    if (missing !== undefined) fail(`the output lacks a text of the page: ${missing}`, printed);
  }
  for (const shown of shownElsewhere ?? []) await waitForOtherTerminal(shown, shell, fail);
}

async function waitForOtherTerminal(
  shown: string,
  shell: PageShell,
  fail: (what: string, printed: string) => never,
): Promise<void> {
  const deadline = Date.now() + elsewhereTimeoutMs;
  for (;;) {
    const printed = shell.printedElsewhere();
    const missing = printed.map((one) => missingLine(shown, one));
    if (missing.includes(undefined)) return;
    if (Date.now() > deadline)
      fail(`the other terminals do not show the text of the page: ${missing.join(' | ')}`, printed.join('\n---\n'));
    await sleep(pollMs);
  }
}
