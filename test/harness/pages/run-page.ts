import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { poll, retry } from '@wherry/basics';
import { type Block, type Output, parsePage } from './markdown.ts';
import { type Recording, recordIfAsked } from './record-output.ts';
import { PageShell, type Reader } from './shell.ts';
import { missingLine } from './shown-output.ts';
import { type Situation, situationOf } from './situations.ts';
import type { Terminal } from './terminal.ts';

/** Images and upgrades of several hosts take long on a busy machine. */
const blockTimeoutMs = 900_000;
const defaultWaitMs = 90_000;
const pollMs = 250;

export interface PageOptions {
  /** Returns the user who types the commands, for the host that a block names or for blocks without a host. */
  reader: (host: string | undefined) => Reader;
  /** Whether to run a block; by default, all are run. */
  includes?: (block: Block) => boolean;
  /** Runs the blocks that need this situation (situations.ts). By default, those that need none are run. */
  situation?: Situation;
  /** The time in which a repeated block or another terminal must show the text of the page, or stop after Ctrl+C. */
  waitMs?: number;
}

/**
 * Runs the commands of a page, block by block. Throws at the first block without the expected result.
 * With UPDATE_GOLDEN=1, a page that passes gets the output of this run.
 */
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
  const waitMs = options.waitMs ?? defaultWaitMs;
  const recordings: Recording[] = [];
  const untilTheEnd: { where: string; terminal: Terminal }[] = [];
  try {
    for (const block of blocks) {
      if (block.language !== 'sh' || block.mark.kind === 'not-run') continue;
      if (situationOf(file, block) !== options.situation || options.includes?.(block) === false) continue;
      const where = `${file}:${block.line}:\n${block.text}`;
      const shell = shellOf(block);
      await sleep(block.delayMs ?? 0);
      if (block.interrupt === undefined) recordings.push(...(await runBlock(where, block, shell, waitMs)));
      else {
        const terminal = shell.start(block.text);
        recordings.push(...(await waitUntilReady(where, block, terminal, waitMs)));
        if (block.mark.kind === 'other-terminal') untilTheEnd.push({ where, terminal });
        else await pressControlC(where, terminal, waitMs);
      }
      recordings.push(...(await readOtherTerminals(where, block, shell, waitMs)));
    }
    for (const { where, terminal } of untilTheEnd.toReversed()) await pressControlC(where, terminal, waitMs);
    recordIfAsked(file, recordings);
  } finally {
    for (const shell of shells.values()) shell.end();
    rmSync(dir, { recursive: true, force: true });
  }
}

/** @param where the beginning of error messages */
async function runBlock(where: string, block: Block, shell: PageShell, waitMs: number): Promise<Recording[]> {
  if (block.mark.kind === 'other-terminal') {
    shell.start(block.text);
    return [];
  }
  const timeoutMs = block.repeats ? waitMs : 0;
  const printed = await retry(() => runCommands(where, block, shell), { timeoutMs, intervalMs: pollMs });
  return block.output === undefined ? [] : [{ output: block.output, printed }];
}

/** Waits until a block that ends with Ctrl+C has printed the text of its mark, and its output. */
async function waitUntilReady(where: string, block: Block, terminal: Terminal, waitMs: number): Promise<Recording[]> {
  const { output } = block;
  const text = block.interrupt?.after ?? '';
  if (text === '' && output === undefined) throw new Error(`${where}\n--- the page shows no output to wait for`);
  const missingText = (): string | undefined => {
    const { printed } = terminal;
    if (!printed.includes(text)) return text;
    return output === undefined ? undefined : missingLine(output.pattern, printed);
  };
  const isOver = (): true | undefined => terminal.end !== undefined || missingText() === undefined || undefined;
  await poll(isOver, { timeoutMs: waitMs, intervalMs: pollMs });
  if (terminal.end !== undefined) throw mismatch(where, `ended with ${terminal.end} before Ctrl+C`, terminal.printed);
  const missing = missingText();
  if (missing !== undefined) throw mismatch(where, `the output lacks a text of the page: ${missing}`, terminal.printed);
  return output === undefined ? [] : [{ output, printed: terminal.printed }];
}

async function pressControlC(where: string, terminal: Terminal, waitMs: number): Promise<void> {
  const problem = await terminal.interrupt(waitMs);
  if (problem !== undefined) throw mismatch(where, problem, terminal.printed);
}

async function readOtherTerminals(where: string, block: Block, shell: PageShell, waitMs: number): Promise<Recording[]> {
  const recordings: Recording[] = [];
  for (const output of block.shownElsewhere ?? []) {
    const read = (): string => readOtherTerminal(where, output, shell);
    recordings.push({ output, printed: await retry(read, { timeoutMs: waitMs, intervalMs: pollMs }) });
  }
  return recordings;
}

/** Runs the commands once, and returns their output. Throws if their result differs from the page. */
async function runCommands(where: string, { mark, text, output, repeats }: Block, shell: PageShell): Promise<string> {
  const wanted = mark.kind === 'exits' ? mark.code : 0;
  const { code, printed } = await shell.run(text, wanted !== 0 || repeats === true, blockTimeoutMs);
  if (code !== wanted) throw mismatch(where, `ended with ${code}, not ${wanted}`, printed);
  const missing = output === undefined ? undefined : missingLine(output.pattern, printed);
  if (missing !== undefined) throw mismatch(where, `the output lacks a text of the page: ${missing}`, printed);
  return printed;
}

/** Returns the output of the terminal that matches the pattern. Throws if none does. */
function readOtherTerminal(where: string, { pattern }: Output, shell: PageShell): string {
  const terminals = shell.printedElsewhere();
  const found = terminals.find((printed) => missingLine(pattern, printed) === undefined);
  if (found !== undefined) return found;
  const missing = terminals.map((printed) => missingLine(pattern, printed)).join(' | ');
  throw mismatch(where, `the other terminals lack a text of the page: ${missing}`, terminals.join('\n---\n'));
}

function mismatch(where: string, problem: string, printed: string): Error {
  return new Error(`${where}\n--- ${problem}\n--- printed\n${printed}`);
}
