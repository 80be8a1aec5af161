import { CliError, defineCommand, string } from '@wherry/command-line';
import { parseLabelSelectorObject } from '../../resources/labels.ts';
import { builtInResource, createFromFlags, createFlags, requireName } from './create-from-flags.ts';

export const createPodDisruptionBudget = defineCommand({
  name: 'poddisruptionbudget',
  aliases: ['pdb'],
  summary: 'Create a pod disruption budget with the specified name',
  usage: 'NAME --selector=SELECTOR --min-available=N',
  examples: `# Keep at least two pods of an application available during evictions
wherry create pdb web --selector=app=web --min-available=2`,
  flags: {
    ...createFlags,
    'max-unavailable': string('The maximum number or percentage of unavailable pods this budget requires.'),
    'min-available': string('The minimum number or percentage of available pods this budget requires.'),
    selector: string('A label selector to use for this budget. Only equality-based selectors are supported.'),
  },
  run: async (invocation) => {
    const { flags } = invocation;
    const name = requireName(invocation);
    const min = flags['min-available'];
    const max = flags['max-unavailable'];
    if (!flags.selector) throw new CliError('a selector must be specified');
    if (!min && !max) throw new CliError('one of min-available or max-unavailable must be specified');
    if (min && max) throw new CliError('min-available and max-unavailable cannot be both specified');
    if (!/^\d+%?$/.test(min || max))
      throw new CliError(`invalid format specified for ${min ? 'min-available' : 'max-unavailable'}`);
    await createFromFlags(
      invocation,
      builtInResource('policy', 'PodDisruptionBudget', 'poddisruptionbudgets'),
      name,
      {
        spec: {
          ...(max ? { maxUnavailable: parseIntOrString(max) } : {}),
          ...(min ? { minAvailable: parseIntOrString(min) } : {}),
          selector: parseLabelSelectorObject(flags.selector),
        },
        status: { currentHealthy: 0, desiredHealthy: 0, disruptionsAllowed: 0, expectedPods: 0 },
      },
      { failureSubject: 'poddisruptionbudgets:' },
    );
  },
});

function parseIntOrString(text: string): number | string {
  return /^-?\d+$/.test(text) ? Number(text) : text;
}
