import type { DaemonSet, Deployment, StatefulSet } from '@wherry/api';
import { bool, CliError, type CommandSpec, defineCommand, duration, int, string } from '@wherry/command-line';
import { ResultPrinter, outputFlags } from '../../printing/result-printer.ts';
import { qualifiedName, resourcePath } from '../../resources/api-resource.ts';
import { getObject } from '../../resources/read-objects.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { watchObjectUntil } from '../../resources/watch.ts';
import { history, undo } from './revision-commands.ts';
import {
  daemonSetRolloutStatus,
  deploymentRolloutStatus,
  type RolloutStatus,
  statefulSetRolloutStatus,
} from './status.ts';
import {
  forEachRolloutTarget,
  notSupportedMessage,
  patchWorkload,
  strategicPatchType,
  rolloutTargetFlags,
  rolloutTargets,
  rolloutKinds,
} from './rollout-targets.ts';

const changeFlags = {
  ...outputFlags,
  ...rolloutTargetFlags,
  'field-manager': string('Name of the manager used to track field ownership.', 'kubectl-rollout'),
};

const status = defineCommand({
  name: 'status',
  summary: 'Show the status of the rollout',
  usage: '(TYPE NAME | TYPE/NAME) [flags]',
  flags: {
    ...rolloutTargetFlags,
    revision: int('Pin to a specific revision for showing its status. Defaults to 0 (last revision).', 0),
    timeout: duration('The length of time to wait before ending watch, zero means never.', 0),
    watch: bool("Watch the status of the rollout until it's done.", true, { short: 'w' }),
  },
  run: async (invocation) => {
    const { flags, session, io } = invocation;
    await forEachRolloutTarget(
      await rolloutTargets(
        invocation,
        'status',
        rolloutKinds,
        ({ resource }) =>
          `no status viewer has been implemented for ${resource.kind}${resource.group && '.'}${resource.group}`,
      ),
      async (info) => {
        const isComplete = (object: Unstructured | undefined): boolean => {
          if (!object) throw new CliError('object has been deleted');
          const { message, done, error } = rolloutStatusOf(object, flags.revision);
          if (error) throw new CliError(error);
          invocation.out(message);
          return done;
        };
        if (!flags.watch) return void isComplete(await getObject(session, info));
        await getObject(session, info);
        const listPath = resourcePath(info.resource, info.namespace);
        const limit = flags.timeout > 0 ? flags.timeout : Number.POSITIVE_INFINITY;
        const finished = await watchObjectUntil(session, { listPath, name: info.name }, isComplete, limit, io.signal);
        if (!finished) throw new CliError('timed out waiting for the condition');
      },
    );
  },
});

function rolloutStatusOf(object: Unstructured, revision: number): RolloutStatus {
  if (object.kind === 'DaemonSet') return daemonSetRolloutStatus(object as unknown as DaemonSet);
  if (object.kind === 'StatefulSet') return statefulSetRolloutStatus(object as unknown as StatefulSet);
  return deploymentRolloutStatus(object as unknown as Deployment, revision);
}

const restart = defineCommand({
  name: 'restart',
  summary: 'Restart a resource',
  usage: '(TYPE NAME | TYPE/NAME) [flags]',
  flags: changeFlags,
  run: async (invocation) => {
    const resultPrinter = await ResultPrinter.create(invocation);
    await forEachRolloutTarget(
      await rolloutTargets(invocation, 'restart', rolloutKinds, notSupportedMessage('restarting')),
      async (info) => {
        const before = (await getObject(invocation.session, info)) as unknown as Deployment;
        if (before.spec.paused)
          throw new CliError(
            `${qualifiedName(info.resource)} ${JSON.stringify(info.name)} can't restart paused deployment (run rollout resume first)`,
          );
        const restartedAt = `${invocation.io.now().toISOString().slice(0, 19)}Z`;
        const annotations = { 'kubectl.kubernetes.io/restartedAt': restartedAt };
        const patch = { spec: { template: { metadata: { annotations } } } };
        resultPrinter.print(
          info.resource,
          await patchWorkload(invocation, info, strategicPatchType, patch),
          'restarted',
        );
      },
    );
  },
});

function pauseCommand(name: 'pause' | 'resume', paused: boolean): CommandSpec {
  return defineCommand({
    name,
    summary: paused ? 'Mark the provided resource as paused' : 'Resume a paused resource',
    usage: '(TYPE NAME | TYPE/NAME) [flags]',
    flags: changeFlags,
    run: async (invocation) => {
      const resultPrinter = await ResultPrinter.create(invocation);
      await forEachRolloutTarget(
        await rolloutTargets(invocation, name, ['Deployment'], notSupportedMessage(paused ? 'pausing' : 'resuming')),
        async (info) => {
          const before = (await getObject(invocation.session, info)) as unknown as Deployment;
          if ((before.spec.paused ?? false) === paused) {
            throw new CliError(
              `${qualifiedName(info.resource)} ${JSON.stringify(info.name)} is ${paused ? 'already' : 'not'} paused`,
            );
          }
          const after = await patchWorkload(invocation, info, strategicPatchType, {
            spec: { paused: paused ? true : null },
          });
          resultPrinter.print(info.resource, after, `${name}d`);
        },
      );
    },
  });
}

export const rollout: CommandSpec = {
  name: 'rollout',
  summary: 'Manage the rollout of a resource',
  usage: 'SUBCOMMAND',
  examples: `# Wait until a rollout has finished
wherry rollout status deployment/web
# Roll back to the previous revision
wherry rollout undo deployment/web`,
  flags: {},
  subcommands: [history, pauseCommand('pause', true), restart, pauseCommand('resume', false), status, undo],
};
