// Not all browsers have `using`, so esbuild rewrites it. Its code keeps an error in a `var`, and in a loop each later
// round throws that error again. If a test here fails, move the body of the loop into a function.
import { transformSync } from 'esbuild';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { buildPlayground } from '../../apps/playground/src/build/build.ts';

const keepsError = /^catch\(([\w$]+)\)\{var [\w$]+=\1,[\w$]+=!0\}$/;

/** Returns the start of each rewritten `using` that one call of its function can reach twice. */
function findUsingInLoops(code: string): string[] {
  const found: string[] = [];
  const file = ts.createSourceFile('bundle.js', code, ts.ScriptTarget.Latest);
  const visit = (node: ts.Node, isInLoop: boolean): void => {
    if (isInLoop && ts.isTryStatement(node) && keepsError.test(node.catchClause?.getText(file) ?? ''))
      found.push(node.getText(file).slice(0, 300));
    const repeats = ts.isIterationStatement(node, false) || (isInLoop && !ts.isFunctionLike(node));
    node.forEachChild((child) => visit(child, repeats));
  };
  visit(file, false);
  return found;
}

test.for([
  { source: 'for (;;) { await using file = open(); }', count: 1 },
  { source: 'for (using file of files) read(file);', count: 1 },
  { source: 'for (;;) run(() => { using file = open(); });', count: 0 },
])('the search finds $count in $source', ({ source, count }) => {
  const { code } = transformSync(`async function main() { ${source} }`, { target: 'es2024', minify: true });
  expect(findUsingInLoops(code)).toHaveLength(count);
});

test('the playground, which includes the page of the dashboard, has no `using` in a loop', async () => {
  const scripts = [...(await buildPlayground())].filter(([path]) => path.endsWith('.js'));
  expect(scripts.length).toBeGreaterThan(0);
  expect(scripts.flatMap(([, content]) => findUsingInLoops(Buffer.from(content).toString()))).toEqual([]);
});
