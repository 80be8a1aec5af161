import { daemons } from './presets.ts';
import type { Suite } from './suite.ts';

const integration = {
  // The tests that copy volumes run only as root.
  programs: process.getuid?.() === 0 ? ['rsync', 'getfattr:attr', 'setfacl:acl', 'python3', 'ps:procps'] : [],
  withoutRoot: true,
  workers: 2,
} as const;
/** Files of integration tests that take more than about five seconds. Many wait for timeouts, hence the third worker. */
const slow = { ...integration, level: 'ci', isBundled: true, workers: 3 } as const;

/** The static checks, and the tests that stand beside the source. */
export const sourceSuites: readonly Suite[] = [
  {
    name: 'check',
    level: 'ci',
    minutes: 2,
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
    minutes: 2,
    files:
      '{apps/*/{src,page}/**,packages/*/src/**,test/{bench,commands/rules,harness,manual,repository,runner}}/!(*.integration|*.slow|*.heap).test.ts',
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
  {
    name: 'integration',
    level: 'quick',
    minutes: 5,
    files: '{{apps/*/src,packages/*/src,test}/**/*.integration,docs/**/*}.test.ts',
    covers: ['**'],
    ...integration,
  },
  {
    name: 'slow-daemons',
    minutes: 3,
    files: '{apps/!(wherry|compose|standalone|playground)/src,test/api}/**/*.slow.test.ts',
    covers: [daemons, 'apps/{cloud-controller-manager,ingress-certificates}', 'packages/kubectl'],
    ...slow,
  },
  {
    name: 'slow-packages',
    minutes: 3,
    files: 'packages/*/src/**/*.slow.test.ts',
    covers: ['packages/{api-commands,bundle,client,daemon,kubectl,raft,store}'],
    ...slow,
  },
  {
    name: 'slow-command-line',
    minutes: 5,
    files: 'apps/{wherry,compose}/src/**/*.slow.test.ts',
    covers: ['apps/{wherry,compose}', 'deploy'],
    ...slow,
  },
  {
    name: 'slow-tools',
    minutes: 5,
    files: '{apps/{standalone,playground}/src,test/{cluster,manual,repository}}/**/*.slow.test.ts',
    covers: ['apps/{standalone,playground,rehearse,check-operator}', 'packages/diagnosis', 'docs', '*.md'],
    ...slow,
  },
];
