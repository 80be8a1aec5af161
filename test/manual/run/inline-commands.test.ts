// Runs each code span in the prose and the tables of the README, on the cluster that the README starts.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { codeSpansOf } from '../../harness/pages/elements.ts';
import { readPage } from '../../harness/pages/markdown.ts';
import { readerHere } from '../../harness/pages/readers.ts';
import { PageShell } from '../../harness/pages/shell.ts';
import { checkoutRoot, kubectl, wherry } from '../../harness/programs.ts';
import { ok, run } from '../../harness/run.ts';
import { eventually, waitMs } from '../../harness/wait.ts';

/** The spans that do not run here, each with its reason. */
const notRun: Readonly<Record<string, string>> = {
  'docker compose up -d': 'its base image comes from Docker Hub',
  'docker run': 'it names the reference of a benchmark, and is not a command of Wherry',
  play: 'it is short for `wherry play`, which a block of the README runs',
  'startCluster()': 'it is a function',
};
/** These only name a command that needs arguments. */
const needArguments = ['wherry hosts apply', 'wherry check-operator', 'wherry image load'];
/** The exit codes of the commands that report findings with them. The demo has a single node. */
const exitCodes: Readonly<Record<string, number>> = { 'wherry rehearse': 2 };
/** A command that runs until Ctrl+C announces that. */
const announcement = /Ctrl[+-]C/;
const timeoutMs = 600_000;

const prose = readPage('README.md').prose.filter(({ kind }) => kind !== 'comment');
const spans = [...new Set(prose.flatMap(({ text }) => codeSpansOf(text)))];
const folder = mkdtempSync(join(tmpdir(), 'wherry-docs-reader-'));
const reader = readerHere(join(folder, 'bin'));

beforeAll(() => ok(join(checkoutRoot, 'scripts/up'), [], { timeoutMs }));
afterAll(async () => {
  await run(join(checkoutRoot, 'scripts/down'), []);
  rmSync(folder, { recursive: true });
});

test('the lists of exceptions name only spans of the README', () => {
  expect(spans).toEqual(expect.arrayContaining([...Object.keys({ ...notRun, ...exitCodes }), ...needArguments]));
});

test.for(spans.filter((span) => !(span in notRun)))('`%s` works as the README prints it', async (command) => {
  const shell = new PageShell(mkdtempSync(join(folder, 'shell-')), reader);
  onTestFinished(async () => {
    shell.end();
    await removeNamedCluster(command);
  });
  const terminal = shell.start(command);
  await eventually(() => terminal.end !== undefined || announcement.test(terminal.printed), timeoutMs);
  if (announcement.test(terminal.printed)) {
    expect(await terminal.interrupt(waitMs), terminal.printed).toBeUndefined();
  } else if (needArguments.includes(command)) {
    expect(terminal.printed).toMatch(new RegExp(`^error: .+\\nSee '${command} --help' for usage\\.\\n$`));
  } else {
    expect(terminal.printed).not.toMatch(/^error\b|^\s+at .+:\d+:\d+/im);
    expect(terminal.end, terminal.printed).toBe(exitCodes[command] ?? 0);
  }
});

/** A named cluster would slow down the other commands, and receive their requests. */
async function removeNamedCluster(command: string): Promise<void> {
  const name = /^wherry up .*--name[ =](\S+)/.exec(command)?.[1];
  if (name === undefined) return;
  await ok(wherry, ['down', `--name=${name}`], { timeoutMs });
  await ok(kubectl, ['config', 'use-context', 'wherry']);
}
