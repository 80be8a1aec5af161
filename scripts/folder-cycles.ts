// Reads the imports that `depcruise --output-type text` prints, and fails if sibling folders of an app or package form a
// cycle. A folder includes its subfolders. The folder scope of dependency-cruiser misses imports of files in subfolders.
import { text } from 'node:stream/consumers';

const exempt = /\.(test|test-support)\.ts$|\/testing\//;
/** For each folder, the siblings that it imports, each with one import as an example. */
const imports = new Map<string, Map<string, string>>();
for (const [line, from = '', to = ''] of (await text(process.stdin)).matchAll(/^((?:apps|packages)\/\S+) → (\S+)$/gm)) {
  const source = from.split('/');
  const target = to.split('/');
  const depth = source.findIndex((name, index) => name !== target[index]) + 1;
  if (exempt.test(from) || depth <= 2 || depth === source.length || depth === target.length) continue;
  const folder = source.slice(0, depth).join('/');
  imports.set(folder, (imports.get(folder) ?? new Map<string, string>()).set(target.slice(0, depth).join('/'), line));
}
if (imports.size === 0) throw new Error('the input has no imports between folders');

for (const start of imports.keys()) {
  // The loop also visits the entries that it adds, so this is a breadth-first search for the shortest cycle.
  const paths = new Map([...imports.get(start)!].map(([folder, line]) => [folder, [line]]));
  for (const [folder, path] of paths)
    for (const [next, line] of imports.get(folder) ?? []) if (!paths.has(next)) paths.set(next, [...path, line]);
  const cycle = paths.get(start);
  if (cycle === undefined) continue;
  console.error([`${start} is in a cycle of folders:`, ...cycle].join('\n  '));
  process.exitCode = 1;
}
