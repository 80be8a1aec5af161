import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { runProgram } from '@wherry/basics';

/** Commands that change the network wait for a lock of the kernel, which takes long on a busy machine. */
const timeoutMs = 120_000;

/** The fields of `ip -json -details link`. */
export interface Link {
  ifname: string;
  master?: string;
  linkinfo?: { info_kind?: string };
}

export function run([program = '', ...args]: readonly string[], input = ''): Promise<string> {
  return runProgram(program, args, { input, timeoutMs });
}

/** @param enter prefix that selects the network namespace */
export async function ip(enter: readonly string[], lines: readonly string[]): Promise<void> {
  await run([...enter, 'ip', '-batch', '-'], `${lines.join('\n')}\n`);
}

export async function listLinks(enter: readonly string[] = []): Promise<Map<string, Link>> {
  const links = JSON.parse(await run([...enter, 'ip', '-json', '-details', 'link', 'show'])) as Link[];
  return new Map(links.map((link) => [link.ifname, link]));
}

/**
 * Starts a program that keeps running after this process exits, and appends its output to a file.
 * @returns a function that reports whether the program has ended
 */
export function startInBackground(
  [program = '', ...args]: readonly string[],
  logFile: string,
  env: NodeJS.ProcessEnv = process.env,
): () => boolean {
  const log = openSync(logFile, 'a');
  const child = spawn(program, args, { detached: true, stdio: ['ignore', log, log], cwd: '/', env });
  closeSync(log);
  let hasEnded = false;
  for (const event of ['error', 'exit']) child.once(event, () => (hasEnded = true));
  child.unref();
  return () => hasEnded;
}

/** Returns the last lines of a log, for error messages. */
export function lastLinesOf(logFile: string): string {
  return readFileSync(logFile, 'utf8').trimEnd().split('\n').slice(-10).join('\n');
}
