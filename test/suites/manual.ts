import { compose, etcd } from './presets.ts';
import type { Suite } from './suite.ts';

/** The suites of test/manual. */
export const manualSuites: readonly Suite[] = [
  {
    name: 'released',
    level: 'all',
    minutes: 4,
    files: 'test/manual/released/*.test.ts',
    covers: [
      'apps/wherry/src/{commands,config}',
      'apps/*/src/{flags,options}.ts',
      'apps/apiserver/src/discovery/older-collector.ts',
      'apps/{standalone,npm-package}',
      'packages/kubectl',
    ],
    withoutRoot: true,
  },
  {
    name: 'manual',
    level: 'all',
    minutes: 10,
    files: 'test/manual/run/one-machine.test.ts',
    covers: ['README.md', 'docs', 'examples', 'apps/wherry/src/commands'],
    programs: [...etcd, 'prometheus', 'traefik'],
  },
  {
    name: 'manual-hosts',
    level: 'all',
    minutes: 6,
    files: 'test/manual/run/!(one-machine).test.ts',
    covers: ['docs', 'deploy/docker'],
    isBundled: true,
    programs: compose,
  },
  {
    name: 'first-week',
    level: 'all',
    minutes: 8,
    files: 'test/manual/first-week/*.test.ts',
    covers: ['docs/first-week.md', 'docs/{first-week,monitoring}', 'apps/wherry/src/life-cycle/remote-hosts'],
    isBundled: true,
    programs: [
      'ssh:openssh-client',
      'sshd',
      'sudo',
      'openssl',
      'restic',
      'postgres',
      'miniflux',
      'prometheus',
      'traefik',
      'pebble',
      'bind',
    ],
  },
  {
    name: 'manual-store',
    level: 'all',
    minutes: 1,
    files: 'test/manual/store/*.test.ts',
    covers: ['docs', 'apps/apiserver/src/storage'],
    withoutRoot: true,
  },
  {
    name: 'gitops',
    level: 'all',
    minutes: 2,
    files: 'test/manual/gitops/*.test.ts',
    covers: ['docs/gitops.md'],
    programs: ['argocd'],
  },
];
