import { fileURLToPath } from 'node:url';
import { installationFolder, programPath } from '@wherry/bundle/program-path';
import { expect, test } from 'vitest';
import { importsOf, findReachableSources } from './reachable-sources.ts';

test('static and dynamic imports of local sources are found, but no type imports', () => {
  const source = `
    import { readFile } from 'node:fs/promises';
import { pino } from 'pino';
import {
  one,
  two,
} from './one.ts';
import type { Three } from './three.ts';
export { four, type Five } from '@wherry/api';
export type { Six } from './six.ts';
import './seven.ts';
async function later() {
  const { parse } = await import('yaml');
  return import('./deep/eight.ts');
}
`;
  expect(importsOf(source)).toEqual(['./one.ts', '@wherry/api', './seven.ts', './deep/eight.ts']);
});

test('sources that a daemon imports dynamically are found too', () => {
  const main = fileURLToPath(new URL('../../../apiserver/src/main.ts', import.meta.url));
  const found = [...findReachableSources(main)].map((path) => path.replace(/^.*\/(apps|packages)\//, '$1/'));
  expect(found).toContain('apps/apiserver/src/encoding/views/protobuf-view.ts');
  expect(found).toContain('packages/daemon/src/metrics/metrics.ts');
  expect(found).not.toContain('apps/apiserver/src/main.ts');
  expect(found.filter((path) => path.includes('.test.'))).toEqual([]);
});

test.each(['supervise', 'maintain-if-due'])('%s loads neither the command line nor the API client', (program) => {
  const isLarge = (path: string): boolean =>
    /\/(commands|kubectl|client|api|command-line(?!\/src\/(system-)?errors))\//.test(
      path.slice(installationFolder().length),
    );
  expect([...findReachableSources(programPath(program))].filter(isLarge)).toEqual([]);
});
