// npm links every workspace into node_modules, so an undeclared import works in a checkout. But it breaks an
// installation of single workspaces, and hides a change from `scripts/test --changed`.
import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { checkoutRoot } from '../harness/programs.ts';

const lists = ['dependencies', 'devDependencies', 'optionalDependencies', 'peerDependencies'] as const;

interface Manifest extends Partial<Record<(typeof lists)[number], Record<string, string>>> {
  readonly name: string;
  readonly version?: string;
  readonly private?: boolean;
  readonly workspaces?: readonly string[];
}

/** Code that no host runs. The playground and the site are built in a full installation. */
const developmentCode = /\.(test|test-support)\.ts$|\/testing\/|^apps\/(playground|site)\//;
const workspaceImport = /(?:from |import |import\(|resolve\(|require\()['`](@wherry\/[\w-]+)/g;

const harness = 'test/harness';
const root = manifestOf('');
const patterns = (root.workspaces ?? []).map((pattern) => `${pattern}/package.json`);
const folders = globSync(patterns, { cwd: checkoutRoot }).map(dirname);
const names = folders.map((folder) => manifestOf(folder).name);
const lock = JSON.parse(read('package-lock.json')) as { packages: Record<string, Manifest> };

const appsAndPackages = folders.filter((folder) => folder !== harness);

test.each(appsAndPackages)('%s declares the workspaces that it imports', (folder) => {
  const manifest = manifestOf(folder);
  const undeclared = sourcesOf(folder).flatMap((file) => {
    const declared = [manifest.name, ...Object.keys(manifest.dependencies ?? {})];
    if (developmentCode.test(file)) declared.push(...Object.keys(manifest.devDependencies ?? {}));
    const imported = [...read(file).matchAll(workspaceImport)].flatMap((match) => match.slice(1));
    return imported.filter((name) => !declared.includes(name)).map((name) => `${file} imports ${name}`);
  });
  expect(undeclared).toEqual([]);
});

describe.each(folders)('%s', (folder) => {
  const manifest = manifestOf(folder);

  test('is private, and leaves the version to the package.json of the root', () => {
    expect(manifest.private).toBe(true);
    expect(manifest.version).toBeUndefined();
  });

  test('names only workspaces that exist, with *, because npm would search a registry for others', () => {
    expect(workspacesIn(manifest).filter(([name, range]) => !names.includes(name) || range !== '*')).toEqual([]);
  });
});

test('the published package.json names no workspace as a dependency', () => {
  expect(workspacesIn(root)).toEqual([]);
});

// `npm ci --omit=dev --workspace=NAME` follows even the devDependencies between workspaces. Through the harness, the
// image of examples/csi-loop would get the packages of all daemons.
test('the harness declares no dependencies', () => {
  expect(folders).toContain(harness);
  expect(lists.filter((list) => list in manifestOf(harness))).toEqual([]);
});

// `npm ci` accepts a lock file that lacks a dependency, if another workspace has the same one.
test('package-lock.json agrees with each package.json', () => {
  for (const folder of ['', ...folders]) {
    const manifest = manifestOf(folder);
    const locked = lock.packages[folder];
    const remedy = `${join(folder, 'package.json')} has changed. Run npm install --package-lock-only`;
    expect(locked?.version, remedy).toBe(manifest.version);
    for (const list of lists) expect(locked?.[list] ?? {}, remedy).toEqual(manifest[list] ?? {});
  }
});

function workspacesIn(manifest: Manifest): [name: string, range: string][] {
  return lists.flatMap((list) => Object.entries(manifest[list] ?? {})).filter(([name]) => name.startsWith('@wherry/'));
}

function sourcesOf(folder: string): string[] {
  const exclude = (path: string): boolean => basename(path) === 'node_modules';
  return globSync(`${folder}/**/*.{ts,js,mjs,cjs}`, { cwd: checkoutRoot, exclude });
}

function manifestOf(folder: string): Manifest {
  return JSON.parse(read(join(folder, 'package.json'))) as Manifest;
}

function read(path: string): string {
  return readFileSync(join(checkoutRoot, path), 'utf8');
}
