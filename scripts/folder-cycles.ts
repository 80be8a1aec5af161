// Reads the imports that `depcruise --output-type text` prints, and fails if sibling folders of an app or package form a
// cycle. A folder includes its subfolders. The folder scope of dependency-cruiser misses imports of files in subfolders.
import { text } from 'node:stream/consumers';

/** For each folder, the siblings that it imports, each with one import as an example. */
type FolderImports = Map<string, Map<string, string>>;

const exempt = /\.(test|test-support)\.ts$|\/testing\//;
const importLine = /^((?:apps|packages)\/\S+) → (\S+)$/gm;
/** The number of parts in the path of a workspace, such as apps/kubelet. */
const workspaceDepth = 2;

const allImports = parseImports(await text(process.stdin));
if (allImports.size === 0) throw new Error('the input has no imports between folders');
for (const folder of allImports.keys()) {
  const cycle = shortestCycle(allImports, folder);
  if (cycle === undefined) continue;
  console.error([`${folder} is in a cycle of folders:`, ...cycle].join('\n  '));
  process.exitCode = 1;
}

function parseImports(lines: string): FolderImports {
  const imports: FolderImports = new Map();
  for (const [line, from = '', to = ''] of lines.matchAll(importLine)) {
    const source = from.split('/');
    const target = to.split('/');
    // The first parts in which the paths differ name the two siblings.
    const depth = source.findIndex((name, index) => name !== target[index]) + 1;
    const areFolders = depth < source.length && depth < target.length;
    if (exempt.test(from) || depth <= workspaceDepth || !areFolders) continue;
    const folder = source.slice(0, depth).join('/');
    const siblings = imports.get(folder) ?? new Map<string, string>();
    siblings.set(target.slice(0, depth).join('/'), line);
    imports.set(folder, siblings);
  }
  return imports;
}

/** Returns the imports that lead from a folder back to it. */
function shortestCycle(imports: FolderImports, start: string): string[] | undefined {
  const paths = new Map<string, string[]>([[start, []]]);
  // The loop also visits the entries that it adds, so this is a breadth-first search.
  for (const [folder, path] of paths) {
    for (const [next, line] of imports.get(folder) ?? []) {
      if (next === start) return [...path, line];
      if (!paths.has(next)) paths.set(next, [...path, line]);
    }
  }
  return undefined;
}
