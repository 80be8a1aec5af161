import { bool, type CommandEntry, type CommandSpec, globalFlags, string } from '@wherry/command-line';
import { type FlagTable, integerFlag, stringFlag } from '@wherry/daemon';
import { kubectlCommands } from '@wherry/kubectl';
import { globSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { clusterCommands } from '../../../apps/wherry/src/command-list.ts';
import { checkoutRoot } from '../../harness/programs.ts';
import { flagsOf } from '../command-flags.ts';
import { lintBlock } from '../lint.ts';
import { parsePage } from '../../harness/pages/markdown.ts';
import { refusedDaemonFlags, refusedFlags, subcommand } from './accepts.ts';
import { type DaemonFlags, daemons } from './daemons.ts';
import { describeReleased, isFirstVersion, ReleasedFiles } from './released-files.ts';

/** Loads the modules of all commands, in both versions. */
const timeoutMs = 300_000;
const present = [...kubectlCommands, ...clusterCommands];
/** The modules with the cluster commands, kubectl's commands and the global flags. */
const firstModules = [
  'apps/wherry/src/cluster/command-list.ts',
  'apps/wherry/src/commands/command-list.ts',
  'apps/wherry/src/cli/global-flags.ts',
] as const;
const laterModules = [
  'apps/wherry/src/command-list.ts',
  'packages/kubectl/src/command-list.ts',
  'packages/command-line/src/global-flags.ts',
] as const;

describeReleased('command lines written for a released version', (commit) => {
  let sources: ReleasedFiles;
  let documents: ReleasedFiles;
  beforeAll(() => {
    sources = ReleasedFiles.sources(commit);
    documents = ReleasedFiles.ofUser(commit);
  });
  afterAll(() => [sources, documents].forEach((files) => files[Symbol.dispose]()));

  test('wherry accepts all commands, flags and values that its help named', { timeout: timeoutMs }, async () => {
    const [cluster, kubectl, global] = isFirstVersion(commit) ? firstModules : laterModules;
    const released = await Promise.all([
      sources.load<CommandEntry[]>(cluster, 'clusterCommands'),
      sources.load<CommandEntry[]>(kubectl, 'kubectlCommands'),
    ]);
    const globals = await sources.load<typeof globalFlags>(global, 'globalFlags');
    const refused = refusedFlags(globals, globalFlags);
    let count = 0;
    const compare = (before: CommandSpec, now: CommandSpec | undefined, path: string): void => {
      count++;
      if (now === undefined) {
        refused.push(`there is no command: ${path}`);
        return;
      }
      refused.push(...refusedFlags(before.flags, now.flags).map((problem) => `${path} ${problem}`));
      for (const sub of before.subcommands ?? [])
        for (const word of [sub.name, ...(sub.aliases ?? [])]) compare(sub, subcommand(now, [word]), `${path} ${word}`);
    };
    for (const entry of released.flat()) {
      const now = present.find(({ name }) => name === entry.name);
      compare(await entry.load(), await now?.load(), entry.name);
    }
    expect(count).toBeGreaterThan(100);
    expect(refused).toEqual([]);
  });

  const tables = Object.entries<DaemonFlags>(daemons).flatMap(([daemon, { present: now, released }]) => {
    const [module, firstName, laterName = firstName] = released;
    const name = isFirstVersion(commit) ? firstName : laterName;
    return name === undefined ? [] : [{ daemon, now, module, name }];
  });
  test.each(tables)('$daemon accepts all flags, on its command line and in its file', async ({ now, module, name }) => {
    const released = await sources.load<FlagTable>(module, name);
    const common = await sources.load<FlagTable>('packages/daemon/src/parse-flags.ts', 'commonFlags');
    expect(Object.keys(released).length).toBeGreaterThan(3);
    expect(await refusedDaemonFlags({ ...released, ...common }, now)).toEqual([]);
  });

  test('the documents name only commands, flags and files that exist', { timeout: timeoutMs }, async () => {
    const pages = globSync(['README.md', 'docs/*.md'], { cwd: documents.folder });
    const problems: string[] = [];
    for (const page of pages)
      for (const block of parsePage(readFileSync(documents.path(page), 'utf8')).blocks)
        if (block.language === 'sh')
          for (const problem of await lintBlock(block, checkoutRoot, flagsOf))
            problems.push(`${page}:${block.line}: ${problem}`);
    expect(pages.length).toBeGreaterThan(10);
    // The paths of Wherry's own tests may change.
    expect(problems.filter((problem) => !/: test\/\S+\.test\.ts does not exist$/.test(problem))).toEqual([]);
  });
});

test('a removed flag, or one that takes its value differently, is found', async () => {
  const [watch, output] = [bool('', false, { short: 'w' }), string('', '', { short: 'o' })];
  expect(refusedFlags({ watch, output }, { watch, output, more: watch })).toEqual([]);
  expect(refusedFlags({ watch, output }, { watch })).toContain('--output=a word: unknown flag: --output');
  expect(refusedFlags({ output }, { output: watch })).toContain("-o a word: unknown shorthand flag: 'o' in -o");
  const [port, mode] = [integerFlag('', 1), stringFlag('', 'a', { choices: ['a', 'b'] })];
  expect(await refusedDaemonFlags({ port, mode }, { port, mode })).toEqual([]);
  const refused = await refusedDaemonFlags({ port, mode }, { mode: { ...mode, choices: ['a'] } });
  expect(refused.map((problem) => problem.split(': ')[0])).toEqual(['--port=1', 'port', '--mode=b', 'mode']);
});
