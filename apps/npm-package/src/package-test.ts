import assert from 'node:assert/strict';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { ProgramError, runProgram } from '@wherry/basics';

/**
 * This program installs the npm package as its users do, from git and from the tarball of `npm pack`, each in an empty
 * folder. There it runs the example of the manual and the programs in ../consumer. It needs only Node, npm, git and diff.
 * `--short` leaves out the installation from git, Jest, and all type checks but one.
 */
const root = fileURLToPath(new URL('../../../', import.meta.url));
const jest = 'jest@30.5.2';
const newestNpm = 'npm@12.2.3';
const isShort = process.argv.includes('--short');
const timeoutMs = 900_000;
const quiet = ['--no-audit', '--no-fund', '--loglevel=error'];

const work = await mkdtemp(join(tmpdir(), 'wherry package-'));
try {
  const forms = await Promise.allSettled(isShort ? [testTarball()] : [testGit(), testTarball()]);
  for (const form of forms) if (form.status === 'rejected') throw form.reason;
} catch (error) {
  if (!(error instanceof ProgramError)) throw error;
  process.stderr.write(`FAIL  ${error.message}\n${error.output}\n`);
  process.exitCode = 1;
} finally {
  await rm(work, { recursive: true, force: true, maxRetries: 5 });
}

/** Installs the committed files with the newest npm, which refuses packages from git by default. */
async function testGit(): Promise<void> {
  await npm(work, 'install', '--prefix', 'npm', newestNpm);
  const program = join(work, 'npm/node_modules/npm/bin/npm-cli.js');
  await install('git', `git+${pathToFileURL(root).href}`, (cwd, ...args) => node(cwd, program, ...quiet, ...args));
}

async function testTarball(): Promise<void> {
  await npm(root, 'pack', '--pack-destination', work);
  const tarball = join(work, (await readdir(work)).find((name) => name.endsWith('.tgz')) ?? 'no tarball');
  const { size } = await stat(tarball);
  process.stdout.write(`The tarball has ${(size / 1e6).toFixed(2)} MB.\n`);
  const folder = await install('tarball', tarball);
  await cp(join(root, 'apps/npm-package/consumer'), folder, { recursive: true });
  await step('commands', () => node(folder, 'commands.mjs'));
  await step('play and kubectl', () => node(folder, 'play.mjs'));
  await step('CommonJS', () => node(folder, 'commonjs.cjs'));
  await step('types', () => checkTypes(folder));
  if (isShort) return;
  await step('Jest', async () => {
    await npm(folder, 'install', '--ignore-scripts', jest);
    await npm(folder, 'exec', '--no', '--', 'jest');
  });
}

async function install(form: string, source: string, installer = npm): Promise<string> {
  const folder = join(work, form);
  await step(`installation from ${form}`, async () => {
    await mkdir(folder);
    await writeFile(join(folder, 'package.json'), '{}');
    const read = (page: string) => readFile(join(root, page), 'utf8');
    const command = /^npm (install.*) git\+file:/m.exec(await read('docs/install.md'))?.[1];
    assert.ok(command, 'docs/install.md contains no command that installs the package');
    await installer(folder, ...command.split(' '), source);
    const example = /^```js\n(.*?)^```/ms.exec(await read('docs/testing-operators.md'))?.[1];
    assert.ok(example, 'docs/testing-operators.md contains no JavaScript example');
    await writeFile(join(folder, 'example.mjs'), example);
    assert.equal(await node(folder, 'example.mjs'), 'web: 3 pods are ready\n');
    await npm(folder, 'exec', '--no', '--', 'wherry', 'version', '--client');
    assert.match(
      await readFile(join(folder, 'node_modules/wherry/dist/lib/THIRD-PARTY-NOTICES'), 'utf8'),
      /^fastify /m,
    );
  });
  return folder;
}

/** Compiles programs with plain settings, and without skipLibCheck. */
async function checkTypes(folder: string): Promise<void> {
  await cp(join(root, 'docs/testing-operators/website-operator.ts'), join(folder, 'website-operator.mts'));
  const files = ['website-operator.mts', 'types.mts', 'types.cts'];
  const checks = [
    ['typescript-7', '--module', 'node16'],
    ['typescript', '--module', 'node16'],
    ['typescript-7', '--module', 'nodenext', '--exactOptionalPropertyTypes', '--verbatimModuleSyntax'],
    ['typescript-7', '--module', 'preserve', '--moduleResolution', 'bundler'],
  ];
  for (const [compiler, ...settings] of isShort ? checks.slice(0, 1) : checks) {
    const tsc = join(root, `node_modules/${compiler}/bin/tsc`);
    await node(folder, tsc, '--ignoreConfig', '--noEmit', '--strict', '--target', 'es2024', ...settings, ...files);
  }
}

async function step(name: string, action: () => Promise<unknown>): Promise<void> {
  const startMs = performance.now();
  await action();
  process.stdout.write(`ok    ${name} (${Math.round((performance.now() - startMs) / 1000)}s)\n`);
}

function node(cwd: string, ...args: string[]): Promise<string> {
  return runProgram(process.execPath, args, { cwd, timeoutMs });
}

/** On Windows, the command `npm` is a batch file, which only a shell can start. */
function npm(cwd: string, ...args: string[]): Promise<string> {
  const all = [...quiet, ...args];
  if (process.platform !== 'win32') return runProgram('npm', all, { cwd, timeoutMs });
  return node(cwd, join(dirname(process.execPath), 'node_modules/npm/bin/npm-cli.js'), ...all);
}
