import { controlPlaneParts } from '@wherry/api/stopped-parts';
import { defineCommand, UsageError, type CommandSpec } from '@wherry/command-line';
import { switchParts, type Verb } from './switch-parts.ts';

const summaries = {
  stop: 'Stop the scheduler, the controllers or a node of a simulated cluster',
  start: 'Start a stopped part of a simulated cluster again',
};
const results = { stop: 'stopped', start: 'started' };

export const simulateCommand: CommandSpec = {
  name: 'simulate',
  summary: 'Stop and start the scheduler, the controllers or a node of a simulated cluster',
  usage: 'SUBCOMMAND',
  description: `Stop and start parts of the cluster of "wherry play" or of the playground, to see what each part does.

A node stops as in a power failure. The cluster notices after 40 seconds, and replaces its pods 5 minutes later.
Each command returns when the part has stopped or started.`,
  examples: `# Let new pods stay Pending
wherry simulate stop scheduler

# Turn a node off, and on again
wherry simulate stop node-1
wherry simulate start node-1`,
  flags: {},
  subcommands: [switchCommand('stop'), switchCommand('start')],
};

function switchCommand(verb: Verb): CommandSpec {
  return defineCommand({
    name: verb,
    summary: summaries[verb],
    usage: '(scheduler | controllers | NODE)...',
    flags: {},
    argumentChoices: controlPlaneParts,
    checkArguments: ({ args }) => {
      if (args.length === 0) throw new UsageError(`name the part to ${verb}: scheduler, controllers, or a node`);
    },
    run: async ({ args, session, io, out }) => {
      const parts = args.map((arg) => arg.replace(/^nodes?\//, ''));
      await switchParts(await session.client(), verb, parts, io.signal);
      for (const part of parts) {
        const title = controlPlaneParts.some((one) => one === part) ? part : `node/${part}`;
        out(`${title} ${results[verb]}\n`);
      }
    },
  });
}
