import { copyFileSync, cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { unlessFailing } from '../../apps/wherry/src/host/expected-errors.ts';
import { checkoutRoot } from '../harness/programs.ts';
import { ok, type Result, run } from '../harness/run.ts';

const isRoot = process.getuid?.() === 0;
const nobody = 65_534;
/** The first run downloads and compiles all dependencies. */
const timeoutMs = 1_500_000;

/** An ordinary user who has installed the npm package and copied an example. Under root, this user is `nobody`. */
export class User {
  readonly #folder = mkdtempSync(join(tmpdir(), 'wherry-example-'));
  /** The copy of the example. */
  readonly #project = join(this.#folder, 'project');

  async install(example: string, programs: readonly string[]): Promise<void> {
    const folder = this.#folder;
    await ok('npm', ['pack', `--pack-destination=${folder}`], { timeoutMs });
    await ok('npm', ['install', '--global', `--prefix=${folder}`, ...globSync(`${folder}/*.tgz`)], { timeoutMs });
    for (const path of [process.execPath, ...programs]) copyFileSync(path, join(folder, 'bin', basename(path)));
    const files = await ok('git', ['ls-files', '--cached', '--others', '--exclude-standard', example]);
    for (const file of files.trim().split('\n'))
      cpSync(join(checkoutRoot, file), join(this.#project, relative(example, file)));
    mkdirSync(join(folder, 'tmp'));
    if (isRoot) await ok('chown', ['-R', `${nobody}:${nobody}`, folder]);
  }

  /** Changes a file of the project until the end of the current test. */
  replace(file: string, from: string, to: string): void {
    const path = join(this.#project, file);
    const source = readFileSync(path, 'utf8');
    expect(source).toContain(from);
    writeFileSync(path, source.replace(from, to));
    onTestFinished(() => writeFileSync(path, source));
  }

  /** Runs shell commands in the project, until one fails. */
  run(commands: string): Promise<Result> {
    const folder = this.#folder;
    const path = process.env['PATH']!.split(':').filter((entry) => !entry.startsWith(checkoutRoot));
    const env = {
      PATH: [join(folder, 'bin'), ...path].join(':'),
      TMPDIR: join(folder, 'tmp'),
      XDG_CACHE_HOME: join(folder, 'cache'),
      // Java reads the home folder from /etc/passwd.
      ...(isRoot && { HOME: folder, MAVEN_OPTS: `-Duser.home=${folder}` }),
    };
    const identity = isRoot ? [`--reuid=${nobody}`, `--regid=${nobody}`, '--clear-groups'] : [];
    // Without `exit`, the shell would replace itself with the last command.
    return run('setpriv', [...identity, 'bash', '-ec', `${commands}\nexit`], { cwd: this.#project, env, timeoutMs });
  }

  /** Returns all processes that `run` has started, directly or not. They inherit its PATH. */
  processes(): { pid: number; command: string }[] {
    const read = (pid: string, file: string): string =>
      unlessFailing(['ENOENT', 'ESRCH', 'EACCES'], () => readFileSync(`/proc/${pid}/${file}`, 'utf8')) ?? '';
    return globSync('[0-9]*', { cwd: '/proc' })
      .filter((pid) => read(pid, 'environ').includes(this.#folder))
      .map((pid) => ({ pid: Number(pid), command: read(pid, 'cmdline').replaceAll('\0', ' ') }));
  }

  async remove(): Promise<void> {
    for (const { pid } of this.processes()) unlessFailing(['ESRCH'], () => process.kill(pid, 'SIGKILL'));
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
