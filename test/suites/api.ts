import { etcd, kubectls, pythonModule } from './presets.ts';
import type { Suite } from './suite.ts';

/** The suites of test/api. */
export const apiSuites: readonly Suite[] = [
  {
    name: 'wire',
    level: 'all',
    minutes: 10,
    files: 'test/api/wire/!(*etcd*).test.ts',
    covers: ['apps/apiserver', 'packages/{api,apimachinery}'],
    withoutRoot: true,
    programs: [...kubectls, pythonModule('kubernetes', 'kubernetes')],
  },
  {
    name: 'kubectl',
    level: 'all',
    minutes: 9,
    files: 'test/api/kubectl/{lines,tree}.test.ts',
    covers: ['packages/{kubectl,command-line}'],
    withoutRoot: true,
    programs: ['kubectl-1.36'],
  },
  {
    name: 'etcd',
    level: 'all',
    minutes: 2,
    files: 'test/api/wire/*etcd*.test.ts',
    covers: ['packages/store', 'apps/wherry/src/{store,commands/etcd}'],
    withoutRoot: true,
    programs: [...kubectls, ...etcd],
  },
  {
    name: 'schemas',
    level: 'all',
    minutes: 1,
    files: 'test/api/schemas/*.test.ts',
    covers: ['apps/apiserver/src/encoding', 'packages/{api,apimachinery}'],
    withoutRoot: true,
    programs: ['k8s-modules-0.37.2', 'kube-apiserver'],
  },
  {
    name: 'cost',
    level: 'all',
    minutes: 2,
    files: 'test/api/cost/*.test.ts',
    covers: ['apps/apiserver', 'packages/{api,apimachinery,cel}'],
    withoutRoot: true,
  },
  {
    name: 'validation',
    level: 'soak',
    minutes: 10,
    files: ['test/api/validation/main.ts', '--share=0.25'],
    covers: [],
    withoutRoot: true,
    programs: ['kube-apiserver'],
  },
  {
    name: 'validation-ip-families',
    level: 'soak',
    minutes: 2,
    files: ['test/api/validation/main.ts', '--ip-families'],
    covers: [],
    withoutRoot: true,
    programs: ['kube-apiserver'],
  },
];
