import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { KeyPair } from '@wherry/pki';
import { CheckInputError } from './options.ts';

export interface Launch {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly kubeconfig: string;
  readonly certificate: KeyPair;
}

const maxOutputLength = 8_192;
const shownLines = 10;

/**
 * The guard cleans up when its input is closed, so also after a crash of the checker. On Linux, the variable
 * WHERRY_CHECK identifies the processes that have left the operator's process group.
 */
const guardScript = `
PATH=/usr/bin:/bin:$PATH
read -r group && { read -r _; kill -s KILL -- "-$group"; }
for _ in 1 2 3 4 5 6 7 8 9 10; do
  left=$(grep -lsF "WHERRY_CHECK=$1" /proc/[0-9]*/environ | cut -d/ -f3)
  [ -n "$left" ] || break
  kill -s KILL $left
done
chmod -R u+w "$1"
rm -rf "$1"`;

/** One start of the operator. Like a new container, it has no files of earlier starts. */
export class OperatorProcess {
  /** The way in which the program has ended by itself, such as "with code 1". */
  exit: string | undefined;
  /** Rejects if the program cannot be started. */
  readonly started: Promise<unknown>;
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  #output = '';

  constructor(launch: Launch) {
    const folder = mkdtempSync(join(tmpdir(), 'wherry-check-'));
    const guard = spawn('/bin/sh', ['-c', guardScript, 'wherry-check-guard', folder], {
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    this.#ended = once(guard, 'close');
    try {
      this.#child = spawnIn(folder, launch);
    } catch (error) {
      guard.stdin.end();
      throw error;
    }
    const child = this.#child;
    if (child.pid !== undefined) guard.stdin.write(`${child.pid}\n`);
    const keepOutput = (text: string): void => {
      this.#output = (this.#output + text).slice(-maxOutputLength);
    };
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', keepOutput);
    child.once('exit', (code, signal) => {
      if (!child.killed) this.exit = signal === null ? `with code ${code}` : `with ${signal}`;
      guard.stdin.end();
    });
    this.started = once(child, 'spawn').catch((error: NodeJS.ErrnoException) => {
      guard.stdin.end();
      throw new CheckInputError(`the command "${launch.command[0]}" ${describeStartFailure(error)}`);
    });
  }

  get lastLines(): string[] {
    const lines = stripVTControlCharacters(this.#output)
      .split('\n')
      .filter((line) => line.trim() !== '');
    return lines.slice(-shownLines).map((line) => line.slice(0, 400));
  }

  get hasPortConflict(): boolean {
    return /already in use|EADDRINUSE/i.test(this.#output);
  }

  /** Whether a thread computes, or waits for a core or a disk. Only Linux reports this. */
  get isWorking(): boolean {
    return process.platform === 'linux' && isWorking(String(this.#child.pid));
  }

  /** Kills the program at once. Resolves when its children and files are gone too. */
  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#ended;
    this.#child.stdout?.destroy();
    this.#child.stderr?.destroy();
  }
}

function describeStartFailure({ code, message }: NodeJS.ErrnoException): string {
  if (code === 'ENOENT') return 'was not found';
  if (code === 'EACCES') return 'is not executable';
  return `cannot be started: ${message}`;
}

function spawnIn(folder: string, launch: Launch): ChildProcess {
  const own = {
    HOME: join(folder, 'home'),
    TMPDIR: join(folder, 'tmp'),
    KUBECONFIG: join(folder, 'kubeconfig'),
    WHERRY_CHECK: folder,
  };
  // This is the default folder of controller-runtime.
  const certificates = join(own.TMPDIR, 'k8s-webhook-server/serving-certs');
  for (const path of [own.HOME, certificates]) mkdirSync(path, { recursive: true });
  writeFileSync(own.KUBECONFIG, launch.kubeconfig, { mode: 0o600 });
  writeFileSync(join(certificates, 'tls.crt'), launch.certificate.cert);
  writeFileSync(join(certificates, 'tls.key'), launch.certificate.key, { mode: 0o600 });
  const fill = (text: string): string =>
    text.replaceAll('{kubeconfig}', own.KUBECONFIG).replaceAll('{cert-dir}', certificates);
  const given = Object.fromEntries(Object.entries(launch.env).map(([name, value]) => [name, fill(value)]));
  const { PATH, LANG, TZ } = process.env;
  const [program = '', ...args] = launch.command.map(fill);
  return spawn(program, args, {
    env: { PATH, LANG, TZ, ...given, ...own },
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}

function isWorking(pid: string): boolean {
  const read = (thread: string, file: string): string =>
    ifPresent(() => readFileSync(`/proc/${pid}/task/${thread}/${file}`, 'latin1')) ?? '';
  const threads = ifPresent(() => readdirSync(`/proc/${pid}/task`)) ?? [];
  return threads.some((thread) => {
    // The state follows the name in parentheses: R is running, D waits for a disk, and T is stopped.
    if (/\) [RDT] [^)]*$/.test(read(thread, 'stat'))) return true;
    const children = read(thread, 'children').match(/\d+/g) ?? [];
    return children.some(isWorking);
  });
}

/** A thread can end at any moment, and its files in /proc with it. */
function ifPresent<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}
