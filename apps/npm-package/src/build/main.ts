import { chmodSync, cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundlePrograms, copyDeployFiles } from '@wherry/bundle';
import { programPath } from '@wherry/bundle/program-path';
import { buildPlayground } from '@wherry/playground/build';
import { zipSync } from 'fflate';
import { writeDeclarations } from './declarations.ts';
import { writeEntryPoints } from './entry-points.ts';

/**
 * This program writes dist/, the contents of the npm package:
 * - lib: all programs and the modules index, api and client, bundled, because Node runs no TypeScript in node_modules
 * - deploy: files that the programs read
 * - playground.zip: the files of the playground, for `wherry lesson`
 * - index.cjs, api.cjs, client.cjs: the entry points of the modules
 * - types: TypeScript declarations of the modules
 * - bin/wherry.cjs: the `wherry` command
 */
const root = fileURLToPath(new URL('../../../../', import.meta.url));
const sources = join(root, 'apps/npm-package/src');
const dist = join(root, 'dist');
const modules = { index: join(sources, 'index.ts'), api: join(sources, 'api.ts'), client: join(sources, 'client.ts') };

rmSync(dist, { recursive: true, force: true });
mkdirSync(dist);
await Promise.all([
  // classic-level has prebuilt binaries for every platform, so npm installs it as a dependency.
  bundlePrograms(join(dist, 'lib'), {
    modules: { ...modules, lesson: programPath('lesson') },
    external: ['classic-level'],
  }),
  writeDeclarations({ root, modules: Object.values(modules), folder: join(dist, 'types') }),
]);
const playground = Array.from(await buildPlayground(), ([path, content]) => [path, Buffer.from(content)] as const);
// With a fixed time, the same sources give the same bytes.
writeFileSync(
  join(dist, 'playground.zip'),
  zipSync(Object.fromEntries(playground), { level: 9, mtime: '2000-01-01T12:00' }),
);
copyDeployFiles(join(dist, 'deploy'));
cpSync(join(sources, 'runtime'), dist, { recursive: true, filter: (path) => !path.endsWith('.test.ts') });
chmodSync(join(dist, 'bin/wherry.cjs'), 0o755);
await writeEntryPoints(dist, Object.keys(modules));
