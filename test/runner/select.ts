import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, matchesGlob, normalize } from 'node:path';
import { checkoutRoot } from '../harness/programs.ts';
import { type Suite, suites } from '../suites.ts';

/** A suite, or the part of it below a path. */
export interface Selection extends Suite {
  readonly only?: string;
}

const levels = ['quick', 'ci', 'all', 'soak'];

export function filesOf({ files }: Suite): string[] {
  return typeof files === 'string' ? find(files) : [files[0]];
}

export function ofLevel(level: Suite['level']): Suite[] {
  return suites.filter((suite) => suite.level === level);
}

export function upTo(level: Suite['level']): Suite[] {
  return suites.filter((suite) => levels.indexOf(suite.level) <= levels.indexOf(level));
}

/** Selects by `SUITE`, `PATH` or `SUITE:PATH`. For `PATH`, each file runs in the first suite that has it. */
export function named(word: string): Selection[] {
  const [name, only] = word.split(':');
  const suite = suites.find((one) => one.name === name);
  if (suite !== undefined) return [{ ...suite, ...(only && { only }) }];
  const path = normalize(word);
  const seen = new Set<string>();
  const selected: Selection[] = [];
  for (const candidate of suites) {
    const files = filesOf(candidate).filter((file) => file.startsWith(path) && !seen.has(file));
    for (const file of files) seen.add(file);
    if (files.length > 0) selected.push({ ...candidate, only: path });
  }
  return selected;
}

/** Returns the suites that cover changed files: the nearest first, and of these the shortest. */
export function covering(changed: readonly string[]): Suite[] {
  return upTo('all')
    .map((suite) => ({ suite, distance: distanceOf(suite, changed) }))
    .filter(({ distance }) => distance >= 0)
    .sort((a, b) => a.distance - b.distance || a.suite.minutes - b.suite.minutes)
    .map(({ suite }) => suite);
}

/** Returns the suites that fit into the minutes, in their order. */
export function fitting(wanted: readonly Suite[], minutes: number): Suite[] {
  const chosen: Suite[] = [];
  let minutesLeft = minutes;
  for (const suite of wanted) {
    if (suite.minutes > minutesLeft) continue;
    chosen.push(suite);
    minutesLeft -= suite.minutes;
  }
  return chosen;
}

/** Returns a rank that is lower for a suite that tests the files more directly, or -1 if it does not test them. */
function distanceOf(suite: Suite, changed: readonly string[]): number {
  if (suite.covers.includes('**')) return changed.length > 0 ? 0 : -1;
  const own = filesOf(suite);
  if (own.some((file) => changed.includes(file))) return 1;
  const sources = changed.filter((file) => !matchesGlob(file, '{**/*.test.ts,{apps,packages,test}/**/README.md}'));
  const covered = suite.covers.flatMap(find);
  const workspaces = covered.flatMap((path) => /^(apps|packages)\/[^/]+/.exec(path)?.[0] ?? []);
  // Many suites cover a whole app, so those that name a part of it are nearer.
  const coveredParts = covered.filter((path) => !/^apps\/[^/]+$/.test(path));
  const ownFolders = own.filter((file) => file.startsWith('test/')).map(dirname);
  const fixtures = closure(own.concat(suite.setup ?? []), importedTestFiles);
  const dependencies = closure(workspaces, dependenciesOf);
  const rings = [coveredParts, [...covered, ...ownFolders], fixtures, dependencies];
  const ring = rings.findIndex((paths) =>
    paths.some((path) => sources.some((file) => `${file}/`.startsWith(`${path}/`))),
  );
  return ring < 0 ? -1 : ring + 2;
}

/** Returns all paths that `next` leads to, in any number of steps. The loop also visits the paths that it adds. */
function closure(first: readonly string[], next: (path: string) => string[]): string[] {
  const found = new Set(first);
  for (const path of found) for (const other of next(path)) found.add(other);
  return [...found];
}

/** Includes the programs that a file starts by their relative URL. */
function importedTestFiles(file: string): string[] {
  const source = read(file);
  const byPath = source.match(/(?<=')[\w./-]+\.ts(?=')/g) ?? [];
  const byName = source.match(/(?<='@wherry\/)harness\/[\w/-]+/g) ?? [];
  const paths = [...byPath.map((path) => join(dirname(file), path)), ...byName.map((name) => `test/${name}.ts`)];
  return paths.filter((path) => path.startsWith('test/') && existsSync(join(checkoutRoot, path)));
}

function dependenciesOf(workspace: string): string[] {
  const manifest = JSON.parse(read(`${workspace}/package.json`)) as { dependencies?: object; devDependencies?: object };
  // The playground has only devDependencies, because hosts do not install it.
  const dependencies = manifest.dependencies ?? manifest.devDependencies ?? {};
  const own = Object.keys(dependencies).filter((name) => name.startsWith('@wherry/'));
  return own.flatMap((name) => find(name.replace('@wherry', '{apps,packages}')));
}

const read = remembered((path) => readFileSync(join(checkoutRoot, path), 'utf8'));
const find = remembered((pattern) => globSync(pattern, { cwd: checkoutRoot }));

/** Most suites share their patterns and fixtures with others. */
function remembered<T>(compute: (key: string) => T): (key: string) => T {
  const results = new Map<string, T>();
  return (key) => {
    const result = results.get(key) ?? compute(key);
    results.set(key, result);
    return result;
  };
}
