import { CliError, defineCommand } from '@wherry/command-line';
import { applyObjectChange, readObjectsToSet, setFlags } from './object-changes.ts';
import { requirePodSpec } from './pod-spec.ts';

export const setServiceAccount = defineCommand({
  name: 'serviceaccount',
  aliases: ['sa'],
  summary: 'Update the service account of a resource',
  usage: '(-f FILENAME | TYPE NAME) SERVICE_ACCOUNT',
  examples: `# Change the service account of a deployment
wherry set serviceaccount deployment web builder`,
  flags: setFlags,
  run: async (invocation) => {
    const name = invocation.args.at(-1);
    if (name === undefined) throw new CliError('serviceaccount is required');
    await applyObjectChange(invocation, await readObjectsToSet(invocation, invocation.args.slice(0, -1)), {
      property: 'ServiceAccountName',
      resultText: 'serviceaccount updated',
      alwaysPrint: true,
      mutate: (object) => {
        const spec = requirePodSpec(object);
        spec.serviceAccountName = name;
        // `serviceAccount` is the deprecated name of `serviceAccountName`. The server keeps both equal.
        if (spec.serviceAccount !== undefined) spec.serviceAccount = name;
      },
    });
  },
});
