import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { open, rm } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { explainOwnError } from '@wherry/command-line/explain-error';
import { checkOperator } from './check-operator.ts';
import type { CheckOperatorOptions } from './options.ts';
import { formatJunit } from './report.ts';

// `wherry check-operator` starts this program, and sends its options as one line of JSON. The program stops when its
// input is closed, so it never outlives the command.
const exitCodes = { passed: 0, error: 1, finding: 2, undecided: 3, interrupted: 130 };
const stop = new AbortController();
const input = createInterface({ input: process.stdin }).once('close', () => stop.abort());
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stop.abort());
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => stop.abort());
let newReportFile: string | undefined;
try {
  const [line] = (await once(input, 'line', { signal: stop.signal })) as [string];
  const { json, junit, ...options } = JSON.parse(line) as CheckOperatorOptions & { json: boolean; junit: string };
  const isNew = !existsSync(junit);
  // A wrong path must fail before the check, which takes minutes.
  await using junitFile = junit === '' ? undefined : await open(junit, 'w').catch(throwJunitError);
  if (junitFile !== undefined && isNew) newReportFile = junit;
  const report = await checkOperator({
    ...options,
    signal: stop.signal,
    onProgress: (text) => process.stderr.write(`${text}\n`),
  });
  process.stdout.write(json ? `${JSON.stringify(report, undefined, 2)}\n` : `\n${report.text}`);
  await junitFile?.writeFile(formatJunit(report)).catch(throwJunitError);
  process.exitCode = exitCodes[report.outcome];
} catch (error) {
  if (newReportFile !== undefined) await rm(newReportFile, { force: true });
  if (!stop.signal.aborted) process.stderr.write(explainOwnError(error));
  process.exitCode = stop.signal.aborted ? exitCodes.interrupted : exitCodes.error;
}
process.stdin.destroy();

function throwJunitError(error: Error): never {
  throw new Error(`cannot write the JUnit report: ${error.message}`, { cause: error });
}
