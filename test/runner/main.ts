import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { program } from 'commander';
import { checkoutRoot, programPath } from '../harness/programs.ts';
import { optionalPrograms } from '../suites.ts';
import { progressOf } from './progress.ts';
import { bundleFor, install, logOf, prepare, reportOf, reportsFolder, runSuite } from './run-suite.ts';
import { canStart, longestFirst } from './schedule.ts';
import { covering, fitting, named, ofLevel, type Selection, upTo } from './select.ts';

interface Options {
  readonly ci?: true;
  readonly all?: true;
  readonly soak?: true;
  readonly continue?: true;
  readonly list?: true;
  /** The base commit, or `true` for the flag without a value. */
  readonly changed?: string | true;
  readonly jobs: number;
  readonly test?: string;
}

const changedMinutes = 30;
const progressIntervalMs = 20_000;

const options = program
  .name('scripts/test')
  .description('Run suites of test/suites.ts. Without arguments, run the quick suites.')
  .argument('[name...]', 'A suite, the path of a file or folder in the checkout, or SUITE:PATH')
  .option(
    '--changed [base]',
    `Run the nearest suites for the changes since a commit (HEAD), for ${changedMinutes} minutes`,
  )
  .option('--ci', 'Run the suites that .ci/run adds to the quick ones')
  .option('--all', 'Run every suite once, with fixed seeds')
  .option('--soak', 'Use fresh seeds and many rounds. Without names, also run mutations, upstream and the VM')
  .option('--continue', 'Leave out the suites that have passed since the last start of --all or --soak')
  .option('--list', 'Print the selected suites with their minutes, and run nothing')
  .option('-j, --jobs <count>', 'The number of busy suites that run at once', Number, 2)
  .option('-t, --test <pattern>', 'Run only the tests whose names match')
  .parse()
  .opts<Options>();
const hasNames = program.args.length > 0;
const isFull = !hasNames && (options.all || options.soak);
const isQuick = !hasNames && !isFull && !options.ci && options.changed === undefined;
/** The suites that were left out, each with its reason. */
const notRun: string[] = [];
/** The commands that repeat the failed tests. */
const repeats: string[] = [];
let totalCpuSeconds = 0;

if (!(options.jobs >= 1)) program.error('error: --jobs must be 1 or more');
if ([hasNames, options.changed, options.ci, options.all].filter(Boolean).length > 1)
  program.error('error: give only one of names, --changed, --ci and --all');
process.chdir(checkoutRoot);
process.env['WHERRY_CLIENTS'] = programPath('');
if (options.soak) {
  process.env['WHERRY_SOAK'] = '1';
  process.env['FUZZ_SEED'] ??= String(randomInt(2 ** 31));
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
process.once('exit', () => spawnSync(`${checkoutRoot}scripts/hand-over`, { stdio: 'inherit' }));

const selected = select().filter((suite) => !(options.continue && hasPassedInFull(suite)));
if (options.list) {
  for (const { name, minutes } of selected) console.log(line(name, minutes));
} else {
  if (isFull && !options.continue) rmSync(reportsFolder, { recursive: true, force: true });
  mkdirSync(reportsFolder, { recursive: true });
  await runAll(prepareAll(selected));
  const minutes = (performance.now() / 60_000).toFixed(1);
  console.log(`\nDone in ${minutes} min${describeCpu(totalCpuSeconds)}. Logs and durations are in ${reportsFolder}.`);
  if (isQuick) notRun.push(...describeHigherLevels());
}
if (notRun.length > 0) console.log(['\nNot run:', ...notRun].join('\n  '));
if (repeats.length > 0) program.error(['\nFailed. To repeat:', ...repeats].join('\n  '));

function select(): Selection[] {
  if (hasNames) return program.args.flatMap(selectByName);
  if (options.changed !== undefined) return selectChanged(options.changed === true ? 'HEAD' : options.changed);
  if (options.ci) return longestFirst(ofLevel('ci'));
  if (options.soak) return longestFirst(upTo('soak'));
  return longestFirst(upTo(options.all ? 'all' : 'quick'));
}

function describeHigherLevels(): string[] {
  const names = ofLevel('ci').map(({ name }) => name);
  return [
    `scripts/test --ci     ${names.join(', ')}`,
    `scripts/test --all    those, and ${ofLevel('all').length} more suites, which take hours. --list names them`,
    'scripts/test --soak   full sizes, fresh seeds, mutations, upstream and a virtual machine',
  ];
}

function selectByName(name: string): Selection[] {
  const found = named(name);
  if (found.length === 0) program.error(`error: no suite or test matches ${name}. See scripts/test --soak --list`);
  return found;
}

function selectChanged(base: string): Selection[] {
  const changed = git('diff', '--name-only', '--no-renames', '--merge-base', base, '--');
  const wanted = covering([...changed, ...git('ls-files', '--others', '--exclude-standard')]);
  if (wanted.length === 0) console.log(`Nothing has changed since ${base}.`);
  const chosen = fitting(wanted, changedMinutes * options.jobs);
  const rest = wanted.filter((suite) => !chosen.includes(suite)).map(({ name }) => name);
  if (rest.length > 0) notRun.push(`These did not fit into ${changedMinutes} minutes: scripts/test ${rest.join(' ')}`);
  return chosen;
}

function git(command: string, ...args: string[]): string[] {
  const { status, stdout, stderr } = spawnSync('git', [command, '-z', ...args], { encoding: 'utf8' });
  return status === 0 ? stdout.split('\0').filter(Boolean) : program.error(stderr);
}

function hasPassedInFull(suite: Selection): boolean {
  const report = reportOf(suite);
  return report !== undefined && report.passed && !report.isPart;
}

/** Installs the programs of the suites, and returns the suites that can run on this host. */
function prepareAll(wanted: readonly Selection[]): Selection[] {
  const ready: Selection[] = [];
  const hasIntegrationTests = wanted.some(({ name }) => /^(integration|slow-)/.test(name));
  const lacking = hasIntegrationTests ? install(optionalPrograms) : undefined;
  if (lacking !== undefined) notRun.push(`a small part of the integration tests ${lacking}`);
  for (const suite of wanted) {
    const reason = prepare(suite);
    if (reason === undefined) ready.push(suite);
    else if (hasNames) program.error(`error: the suite ${suite.name} ${reason}`);
    else notRun.push(`${suite.name} ${reason}`);
  }
  // The build blocks this process, which must read the output of running suites.
  for (const suite of ready) bundleFor(suite);
  return ready;
}

async function runAll(ready: readonly Selection[]): Promise<void> {
  const queue = new Set(ready);
  const running = new Map<Selection, Promise<unknown>>();
  const isShown = ready.length === 1;
  const timer = isShown ? undefined : setInterval(() => printProgress([...running.keys()]), progressIntervalMs);
  for (;;) {
    const isStopping = repeats.length > 0 && !isFull && !hasNames;
    for (const suite of queue) {
      if (isStopping || !canStart(suite, [...running.keys()], options.jobs)) continue;
      queue.delete(suite);
      const done = runOne(suite, isShown).then(() => running.delete(suite));
      running.set(suite, done);
    }
    if (running.size === 0) break;
    await Promise.race(running.values());
  }
  clearInterval(timer);
  for (const { name } of queue) notRun.push(`${name} comes after a failure`);
}

function printProgress(running: readonly Selection[]): void {
  console.log(`      after ${(performance.now() / 60_000).toFixed(1)} min: ${running.map(progressOf).join(', ')}`);
}

async function runOne(suite: Selection, isShown: boolean): Promise<void> {
  console.log(`...   ${suite.name}`);
  const vitestFlags = options.test ? ['-t', options.test] : [];
  const { passed, seconds, cpuSeconds = 0, files } = await runSuite(suite, vitestFlags, isShown);
  totalCpuSeconds += cpuSeconds;
  if (!passed && !isShown) console.log(readFileSync(logOf(suite), 'utf8').replaceAll(/^ +✓ .*\n/gm, ''));
  const isSlow = !options.soak && seconds / 60 > 1.5 * suite.minutes + 1;
  const warning = isSlow ? `  warning: test/suites expects ${suite.minutes}` : '';
  console.log(`${passed ? 'ok  ' : 'FAIL'}  ${line(suite.name, seconds / 60)}${describeCpu(cpuSeconds)}${warning}`);
  if (passed) return;
  const command = options.soak ? `FUZZ_SEED=${process.env['FUZZ_SEED']} scripts/test --soak` : 'scripts/test';
  const failed = files.filter((file) => !file.passed).map(({ path }) => `${suite.name}:${path}`);
  repeats.push(...(failed.length > 0 ? failed : [suite.name]).map((word) => `${command} ${word}`));
}

function line(name: string, minutes: number): string {
  return `${name.padEnd(24)}${minutes.toFixed(1).padStart(5)} min`;
}

function describeCpu(seconds: number): string {
  return seconds > 0 ? `, with ${(seconds / 60).toFixed(1)} min of CPU time` : '';
}
