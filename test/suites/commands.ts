import type { Suite } from './suite.ts';

const installed = {
  covers: ['apps/{wherry,npm-package}', 'packages/{api-commands,command-line}'],
  programs: ['sudo', 'useradd:passwd'],
  setup: 'test/commands/setup.ts',
};

/** The suites of test/commands. */
export const commandSuites: readonly Suite[] = [
  { name: 'commands', level: 'ci', minutes: 2, files: 'test/commands/*.test.ts', ...installed },
  { name: 'commands-on-clusters', level: 'all', minutes: 10, files: 'test/commands/clusters/*.test.ts', ...installed },
];
