import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFile, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text as readText } from 'node:stream/consumers';
import { runProgram } from '@wherry/command-line/program';
import { kubectlCommands } from '@wherry/kubectl';
import { expect } from 'vitest';
import { kubectl } from '../../harness/programs.ts';
import { type Result, run } from '../../harness/run.ts';
import type { Line, Section } from './lines.ts';
import { hideChanges, isOlderKubectl } from '../../harness/older-kubectl.ts';
import { hideRandomParts, Twin } from './twin.ts';

const sharedFiles = join(import.meta.dirname, 'files');
const timeoutMs = 120_000;

/** Runs each line with both programs, and expects the same output, exit code and changes of objects. */
export async function compare({ files, lines }: Section): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const folder = stack.adopt(mkdtempSync(join(tmpdir(), 'as-')), (path) => rmSync(path, { recursive: true }));
  const theirs = stack.use(await Twin.start());
  const ours = stack.use(await Twin.start());
  const theirHome = createHome(join(folder, 'a'), files);
  const ourHome = createHome(join(folder, 'b'), files);
  const url = await serveFiles(stack);
  symlinkSync(kubectl, join(folder, 'kubectl'));
  const isOlder = await isOlderKubectl();
  for (const line of lines) {
    const args = line.args.map((arg) => arg.replace('$FILES', url));
    const optionsFor = (cwd: string, { kubeconfig }: Twin) => {
      const env = { PATH: `${folder}:/usr/bin:/bin`, HOME: cwd, KUBECONFIG: `${cwd}/.own:${kubeconfig}`, ...line.env };
      return { cwd, env, input: line.input, timeoutMs };
    };
    const expected = await run(join(folder, 'kubectl'), args, optionsFor(theirHome, theirs));
    const changes = await theirs.changes();
    // A line that only reads gets the same cluster, so that even the order of events is the same.
    const twin = changes === '' ? theirs : ours;
    // The time of a restart is part of the template, and so of the names of ReplicaSets.
    const restarts = args.includes('restart') ? changes.match(/(?<=restartedAt: )\S+/g) : null;
    const now = () => new Date(restarts?.sort().at(-1) ?? Date.now());
    const actual = await runWherry(args, optionsFor(ourHome, twin), now);
    const report = describe(line, actual, ourHome, await twin.changes());
    const comparable = (text: string) => (isOlder ? hideChanges(line.text, text) : text);
    expect.soft(comparable(report), line.text).toBe(comparable(describe(line, expected, theirHome, changes)));
  }
}

function createHome(home: string, files: Section['files']): string {
  cpSync(sharedFiles, home, { recursive: true });
  for (const [name, text] of Object.entries({ '.own': '', ...files })) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), text, { mode: 0o755 });
  }
  return home;
}

async function serveFiles(stack: AsyncDisposableStack): Promise<string> {
  const server = createServer(({ url = '' }, response) =>
    readFile(join(sharedFiles, url), (error, data) => response.writeHead(error ? 404 : 200).end(data)),
  );
  await once(stack.use(server).listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function runWherry(
  args: readonly string[],
  { cwd, env, input }: { cwd: string; env: Line['env']; input: string },
  now: () => Date,
): Promise<Result> {
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  const texts = Promise.all([readText(stdout), readText(stderr)]);
  const stdin = Readable.from([Buffer.from(input)]);
  const signal = AbortSignal.timeout(timeoutMs);
  const before = process.cwd();
  process.chdir(cwd);
  const code = await runProgram(args, kubectlCommands, {
    stdin,
    stdout,
    stderr,
    env,
    cwd,
    signal,
    now,
  });
  process.chdir(before);
  signal.throwIfAborted();
  for (const stream of [stdout, stderr]) stream.end();
  const [out, err] = await texts;
  return { code, stdout: out, stderr: err };
}

function describe(
  { hasOwnWording, hasOwnLayout }: Line,
  { code, stdout, stderr }: Result,
  home: string,
  changes: string,
): string {
  // kubectl logs some of its warnings, and the order of its errors depends on the command.
  const errors = stderr
    .replaceAll(/^W\d{4} .*?\] /gm, 'Warning: ')
    .replaceAll('wherry', 'kubectl')
    .replaceAll(/^error: /gm, '')
    .split('\n')
    .sort();
  const output = hasOwnLayout ? withoutLayout(stdout) : stdout.replaceAll(/ +$/gm, '');
  const report = `exit code ${code}\n${output}\n== errors\n${hasOwnWording ? '' : errors.join('\n')}\n== objects\n${changes}`;
  return hideRandomParts(report.replaceAll(home, 'HOME').replaceAll('wherry', 'kubectl'));
}

/** kubectl prints some objects from Go's types, which have their own order of fields, and empty fields. */
function withoutLayout(text: string): string {
  const lines = text.split('\n').map((line) => line.trim().replaceAll(/^- |,$/g, ''));
  return lines
    .filter((line) => !/: (\{\}|null)$/.test(line))
    .sort()
    .join('\n');
}
