import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { programPath } from './test/harness/programs.ts';
import groups from './test/repository/groups.json' with { type: 'json' };
import { filesOf } from './test/runner/select.ts';
import { type Suite, suites } from './test/suites.ts';

/**
 * Files run in the same order each time. vitest would order them by the results of the last run. The files of a project
 * stay together, because each change of the project starts a new worker.
 */
class ByName extends BaseSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return Promise.resolve(
      files.toSorted((a, b) => a.project.name.localeCompare(b.project.name) || a.moduleId.localeCompare(b.moduleId)),
    );
  }
}

const named = suites.filter(({ name }) => `${process.argv.join('=')}=`.includes(`--project=${name}=`));
const unsafe = named.find(({ withoutRoot }) => !withoutRoot && process.env['WHERRY_SANDBOX'] !== '1');
if (unsafe) throw new Error(`these tests would change this host. Run them in a sandbox: scripts/test ${unsafe.name}`);
const chosen = named.length > 0 ? named : suites.filter(({ workers }) => workers !== undefined);

function project(suite: Suite): TestProjectInlineConfiguration {
  const isSmall = suite.workers !== undefined;
  // Each wait and each command has a shorter limit, with a better message.
  const timeoutMs = isSmall ? 180_000 : 1_800_000;
  return {
    test: {
      name: suite.name,
      include: filesOf(suite),
      setupFiles: ['test/harness/seed.ts', isSmall ? 'test/runner/compile-cache.ts' : 'test/runner/last-log-lines.ts'],
      globalSetup: [suite.isBundled ? 'test/runner/bundle.ts' : [], suite.setup ?? []].flat(),
      env: { WHERRY_CLIENTS: programPath('') },
      isolate: !isSmall,
      testTimeout: timeoutMs,
      hookTimeout: timeoutMs,
    },
  };
}

export default defineConfig({
  test: {
    maxWorkers: chosen.at(-1)?.workers ?? 1,
    // Node runs the sources itself, as it does in production. Files of one worker share the modules that they import.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    sequence: { sequencer: ByName },
    coverage: {
      include: groups.core.map((folder) => `${folder}/src/**/*.ts`),
      exclude: ['**/testing/**', '**/*.test.ts'],
      reporter: ['text-summary', 'json-summary', 'html'],
      reportOnFailure: true,
    },
    projects: chosen.map(project),
  },
});
