import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream, existsSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { finished } from 'node:stream/promises';
import { program } from 'commander';
import { checkoutRoot } from '../harness/programs.ts';
import type { Suite } from '../suites.ts';
import { bundleOfThisRun } from './bundle.ts';
import { takeCpuSeconds } from './cpu-time.ts';
import type { Selection } from './select.ts';

/** The content of .reports/SUITE.json. */
export interface Report {
  readonly passed: boolean;
  /** Whether only some of the tests ran. */
  readonly isPart: boolean;
  readonly seconds: number;
  /** The time of all its processes and containers. It is measured only on Linux. */
  readonly cpuSeconds: number | undefined;
  readonly files: readonly { path: string; passed: boolean; seconds: number }[];
}

type Command = readonly [program: string, ...args: string[]];

interface VitestReport {
  testResults: { name: string; status: string; startTime: number; endTime: number }[];
}

export const reportsFolder = '.reports';
const isRoot = process.getuid?.() === 0;
/** scripts/programs ends with this code if the host cannot get a program. Its last line is the reason. */
const unavailableExitCode = 3;
const timeoutMs = 3 * 3_600_000;

export const logOf = ({ name }: Suite): string => `${reportsFolder}/${name}.log`;
export const reportOf = ({ name }: Suite): Report | undefined => readJson(`${reportsFolder}/${name}.json`) as Report;

/** Installs the programs of a suite. Returns the reason if the suite cannot run on this host. */
export function prepare({ withoutRoot, programs = [] }: Suite): string | undefined {
  if (withoutRoot) return install(programs);
  return isRoot ? install(['docker', 'systemd', 'kubectl-1.36', ...programs]) : 'needs root';
}

/** Returns the reason if this host cannot get one of the programs. */
export function install(programs: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync(`${checkoutRoot}scripts/programs`, programs, {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (status === unavailableExitCode) return stdout.toString().trim().split('\n').at(-1);
  if (status !== 0) program.error(`${stdout.toString()}No test has run, because scripts/programs has failed.`);
  return undefined;
}

/** Builds the bundle if the suite uses it. Only a sandbox has a place for it, and that needs root. */
export function bundleFor({ isBundled }: Suite): string | undefined {
  return isBundled && isRoot ? bundleOfThisRun(reportsFolder) : undefined;
}

/** Runs a suite, and writes its log and its report. @param isShown whether to print the log too */
export async function runSuite(suite: Selection, vitestFlags: readonly string[], isShown: boolean): Promise<Report> {
  const details = `${reportsFolder}/${suite.name}.tests.json`;
  const cpuFile = `${reportsFolder}/${suite.name}.cpu`;
  for (const file of [details, cpuFile]) rmSync(file, { force: true });
  const [command, ...args] = commandOf(suite, [...vitestFlags, `--outputFile=${details}`]);
  const startedMs = performance.now();
  const bundle = bundleFor(suite);
  const env = { ...process.env, ...suite.env, WHERRY_BUNDLE: bundle, WHERRY_CPU_FILE: resolve(cpuFile) };
  // The progress may be read before the stream would have opened the file.
  const log = createWriteStream('', { fd: openSync(logOf(suite), 'w') });
  // Installations and the bundle count for no suite.
  await takeCpuSeconds();
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'], env, timeout: timeoutMs });
  const stop = (): void => void child.kill();
  process.once('exit', stop);
  for (const output of [child.stdout, child.stderr])
    for (const target of isShown ? [log, process.stdout] : [log]) output.pipe(target, { end: false });
  await once(child, 'close');
  const cpuSeconds = await takeCpuSeconds();
  process.off('exit', stop);
  await finished(log.end());
  const report: Report = {
    passed: child.exitCode === 0,
    isPart: suite.only !== undefined || vitestFlags.length > 0,
    seconds: Math.round((performance.now() - startedMs) / 1000),
    cpuSeconds: cpuSecondsOfSandboxes(cpuFile) ?? cpuSeconds,
    files: ((readJson(details) as VitestReport | undefined)?.testResults ?? []).map((file) => ({
      path: relative('.', file.name),
      passed: file.status === 'passed',
      seconds: Math.round((file.endTime - file.startTime) / 1000),
    })),
  };
  writeFileSync(`${reportsFolder}/${suite.name}.json`, JSON.stringify(report, undefined, 2));
  return report;
}

function commandOf({ name, files, only, needsNetwork }: Selection, flags: readonly string[]): Command {
  // A program may need the network, so it isolates its own clusters.
  if (typeof files !== 'string') return files[0].endsWith('.ts') ? ['node', ...files] : files;
  const args = ['run', `--project=${name}`, '--reporter=default', '--reporter=json'];
  if (only) args.push(only);
  args.push(...flags);
  return isRoot && !needsNetwork ? ['scripts/sandbox', 'vitest', ...args] : ['vitest', ...args];
}

function cpuSecondsOfSandboxes(file: string): number | undefined {
  if (!existsSync(file)) return undefined;
  const lines = readFileSync(file, 'utf8').split('\n');
  return lines.reduce((sum, line) => sum + Number(line), 0);
}

function readJson(path: string): unknown {
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
}
