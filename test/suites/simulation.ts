import type { Suite } from './suite.ts';

const controlPlane = 'apps/{controller-manager,scheduler,standalone}';
const store = 'packages/{raft,store}';

/** The suites of test/sim and test/store. */
export const simulationSuites: readonly Suite[] = [
  {
    name: 'sim',
    level: 'all',
    minutes: 1,
    files: 'test/sim/*.test.ts',
    covers: [store],
    withoutRoot: true,
  },
  {
    name: 'control-plane',
    level: 'ci',
    minutes: 1,
    files: ['test/sim/control-plane/main.ts', '--seeds=6'],
    covers: [controlPlane, 'packages/scheduling'],
    withoutRoot: true,
  },
  {
    name: 'control-plane-seeds',
    level: 'all',
    minutes: 2,
    files: 'test/sim/control-plane/*.test.ts',
    covers: [controlPlane, 'packages/scheduling'],
    withoutRoot: true,
  },
  {
    name: 'control-plane-fresh',
    level: 'soak',
    minutes: 30,
    files: ['test/sim/control-plane/main.ts', '--minutes=28'],
    covers: [],
    withoutRoot: true,
  },
  {
    name: 'control-plane-mutations',
    level: 'soak',
    minutes: 20,
    files: ['test/sim/control-plane/mutate.ts'],
    covers: [],
    withoutRoot: true,
  },
  {
    name: 'mutations',
    level: 'soak',
    minutes: 30,
    files: ['test/sim/mutate.ts'],
    covers: [],
    withoutRoot: true,
    alone: true,
  },
  {
    name: 'store',
    level: 'all',
    minutes: 3,
    files: 'test/store/*.test.ts',
    covers: [store, 'apps/apiserver/src/{storage,cache}', 'packages/client'],
    isBundled: true,
  },
];
