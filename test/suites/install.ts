import { pythonModule } from './presets.ts';
import type { Suite } from './suite.ts';

const bundle = ['packages/bundle', 'scripts/{bundle,tarball}'];

/** The suites of test/install. */
export const installSuites: readonly Suite[] = [
  {
    name: 'package',
    level: 'ci',
    minutes: 2,
    files: ['scripts/package-test', '--short'],
    covers: ['apps/{npm-package,standalone}', 'package*.json'],
    withoutRoot: true,
  },
  {
    name: 'package-full',
    level: 'all',
    minutes: 2,
    files: ['scripts/package-test'],
    covers: ['apps/{check-operator,npm-package,standalone}', 'package*.json'],
    withoutRoot: true,
  },
  {
    name: 'own-images',
    level: 'all',
    minutes: 1,
    files: 'test/install/own-images.test.ts',
    covers: ['docker-compose.yml', 'deploy/docker', 'apps/kubelet/src/images', 'apps/wherry/src/add-ons/images'],
    // Compose 1.29 imports distutils, which only setuptools provides since Python 3.12.
    programs: ['docker-compose', pythonModule('setuptools', 'setuptools'), 'compose-2', 'busybox'],
  },
  {
    name: 'apt',
    level: 'all',
    minutes: 1,
    files: 'test/install/apt/*.test.ts',
    covers: ['scripts/programs', 'test/runner', 'deploy/{debian,*.sh}', 'apps/wherry/src/host/*packages.ts'],
    programs: ['python3'],
  },
  {
    name: 'tarball',
    level: 'all',
    minutes: 4,
    files: ['test/install/tarball/trial'],
    covers: [...bundle, 'deploy/install.sh', 'apps/wherry/src/daemons'],
    programs: ['debootstrap'],
  },
  {
    name: 'debian',
    level: 'all',
    minutes: 6,
    files: ['test/install/tarball/debian'],
    covers: [...bundle, 'deploy/{debian,systemd,install.sh}'],
    programs: ['debootstrap'],
  },
  {
    name: 'installer',
    level: 'all',
    minutes: 4,
    files: ['test/install/tarball/installer'],
    covers: ['scripts/installer', 'deploy/{debian,*.sh}', 'apps/wherry/src/life-cycle/steps/install-missing.ts'],
    programs: ['debootstrap'],
  },
  {
    name: 'clone',
    level: 'all',
    minutes: 6,
    files: ['test/install/tarball/clone'],
    covers: ['scripts/{install,hand-over,up,down,test,release}', 'apps/wherry/bin'],
    programs: ['debootstrap'],
  },
  {
    name: 'arm64',
    level: 'all',
    minutes: 2,
    files: ['test/install/tarball/arm64'],
    covers: bundle,
  },
  ...['01', '02', '03', '04', '05', '06', '07', '08', '09', '1'].map(
    (part): Suite => ({
      name: `vm-${part}`,
      level: 'soak',
      minutes: part === '08' ? 60 : 25,
      files: ['test/install/vm/trial', part],
      covers: [],
      alone: true,
    }),
  ),
];
