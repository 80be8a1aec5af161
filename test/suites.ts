import { apiSuites } from './suites/api.ts';
import { clusterSuites } from './suites/cluster.ts';
import { commandSuites } from './suites/commands.ts';
import { exampleSuites } from './suites/examples.ts';
import { hostsSuites } from './suites/hosts.ts';
import { installSuites } from './suites/install.ts';
import { manualSuites } from './suites/manual.ts';
import { networkSuites } from './suites/network.ts';
import { nodeSuites } from './suites/node.ts';
import { simulationSuites } from './suites/simulation.ts';
import { sourceSuites } from './suites/source.ts';
import type { Suite } from './suites/suite.ts';

export type { Suite };

/** The table of all suites. test/suites has a file for each area. */
export const suites: readonly Suite[] = [
  ...sourceSuites,
  ...apiSuites,
  ...nodeSuites,
  ...networkSuites,
  ...simulationSuites,
  ...clusterSuites,
  ...commandSuites,
  ...hostsSuites,
  ...manualSuites,
  ...installSuites,
  ...exampleSuites,
];

/** Some integration tests use these programs, and are skipped on a host that cannot get them. */
export const optionalPrograms: readonly string[] = ['kubectl-1.36', 'etcd-3.4', 'dash', 'zsh', 'openssl', 'docker'];
