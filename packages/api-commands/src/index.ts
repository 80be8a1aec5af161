import type { CommandEntry } from '@wherry/command-line';
import { kubectlCommands } from '@wherry/kubectl';
import { withHistory } from './history/with-history.ts';

export { withHistory };

export const diagnosisGroup = 'Diagnosis Commands';

export const explainCommands: readonly CommandEntry[] = [
  {
    name: 'why',
    summary: 'Find the root cause of a problem, and show a command that would repair it',
    load: async () => (await import('./explain/why-command.ts')).whyCommand,
  },
  {
    name: 'trace',
    summary: 'Show who created or changed an object, which components reacted, and how long each step took',
    load: async () => (await import('./explain/trace-command.ts')).traceCommand,
  },
].map((entry) => ({ ...entry, group: diagnosisGroup }));

export const simulateEntry: CommandEntry = {
  name: 'simulate',
  group: 'Simulation Commands',
  summary: 'Stop and start the scheduler, the controllers or a node of a simulated cluster',
  load: async () => (await import('./simulate/simulate-command.ts')).simulateCommand,
};

/** The commands that need only an apiserver, and no host. */
export const apiCommands: readonly CommandEntry[] = [
  ...explainCommands,
  simulateEntry,
  ...withHistory(kubectlCommands),
];
