import type { Suite } from './suite.ts';

/** The static checks, and the tests that stand beside the source. */
export const sourceSuites: readonly Suite[] = [
  {
    name: 'check',
    level: 'ci',
    minutes: 1,
    files: ['scripts/check'],
    covers: ['**'],
    withoutRoot: true,
    alone: true,
  },
  {
    name: 'scripts',
    level: 'ci',
    minutes: 1,
    files: ['scripts/lint-scripts'],
    covers: ['.github', '.shellcheckrc', 'scripts', 'deploy', 'test/install'],
    programs: ['actionlint', 'shellcheck'],
    withoutRoot: true,
  },
  {
    name: 'fast',
    level: 'quick',
    minutes: 1,
    files:
      '{apps/*/{src,page}/**,packages/*/src/**,test/{bench,harness,manual,repository,runner}}/!(*.integration|*.heap).test.ts',
    covers: ['**'],
    withoutRoot: true,
    workers: '100%',
  },
  // Each file has its own process. A snapshot of a shared worker includes what earlier files left, and takes minutes.
  {
    name: 'heap',
    level: 'ci',
    minutes: 1,
    files: '{apps,packages}/*/src/**/*.heap.test.ts',
    covers: ['apps/apiserver', 'packages/store'],
    withoutRoot: true,
  },
  // These tests mostly wait, so more of them run at once than there are cores.
  {
    name: 'integration',
    level: 'quick',
    minutes: 9,
    files: '{{apps/*/src,packages/*/src,test}/**/*.integration,docs/**/*}.test.ts',
    covers: ['**'],
    // The tests that copy volumes run only as root.
    programs: process.getuid?.() === 0 ? ['rsync', 'getfattr:attr', 'setfacl:acl', 'python3', 'ps:procps'] : [],
    withoutRoot: true,
    workers: 3,
  },
];
