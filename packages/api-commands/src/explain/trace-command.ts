import { setTimeout as sleep } from 'node:timers/promises';
import type { Resource } from '@wherry/api';
import { humanDuration } from '@wherry/basics';
import { customResource } from '@wherry/client';
import { OwnerTree, RequestLog } from '@wherry/client/trace';
import {
  bool,
  type CommandSpec,
  defineCommand,
  duration,
  string,
  UsageError,
  type Invocation,
} from '@wherry/command-line';
import { getObjectIfExists, getObject, resolveTargets, type ResourceInfo } from '@wherry/kubectl/resources';
import { CausePrinter } from './cause-printer.ts';
import { lineWidthOf, StoryPrinter } from './format-step.ts';
import { observeFamily, ownedResourcesOf } from './observe-family.ts';
import { readTraces } from './read-trace.ts';
import { isSettled } from './settled.ts';

const flags = {
  watch: bool('Continue until the object is ready, complete or has failed', true, { short: 'w' }),
  wait: bool('Wait for the object if it does not exist yet'),
  since: duration('Only show newer steps than a relative duration like 5s, 2m, or 3h. Default: all steps', 0),
  output: string('Output format. One of: (json). Prints one JSON object for each step.', '', { short: 'o' }),
};

const oneObjectMessage = 'name exactly one object as TYPE/NAME, such as deployment/web';

export const traceCommand: CommandSpec = defineCommand({
  name: 'trace',
  summary: 'Show who created or changed an object, which components reacted, and how long each step took',
  usage: '(TYPE/NAME | TYPE NAME) [flags]',
  description: `Show what happened to an object and to all that it owns, such as the pods of a Deployment: who created it, which controller
reacted, when pods were assigned, started and ready, and how long each step took.

The command reads what the objects and their Events still show, and then continues until the object is ready, complete or has
failed. If it does not work, the cause is shown as by "wherry why".

While the command runs, the trace of Wherry's apiserver gives exact times and the time that components needed to react.
With other apiservers, or without permission for it, times have no fractions of a second.`,
  examples: `# Show the history of a Deployment, and follow it until its rollout is complete
wherry trace deployment/web

# Show what is known now, and exit
wherry trace deployment/web --watch=false

# Wait for an object that somebody is going to create
wherry trace job/report --wait`,
  flags,
  checkArguments: ({ args, flags: given }) => {
    if (args.length === 0) throw new UsageError(oneObjectMessage);
    if (given.output !== '' && given.output !== 'json')
      throw new UsageError(`unable to match a printer suitable for the output format ${given.output}`);
    if (given.wait && !given.watch) throw new UsageError('--wait needs --watch');
  },
  run: async (invocation) => {
    const { io, session, args, flags: given, err } = invocation;
    const target = await findTarget(invocation, args);
    // The apiserver's message for a missing object.
    if (!given.wait || (await getObjectIfExists(session, target)) !== undefined) await getObject(session, target);
    else err(`Waiting until ${target.resource.singular} ${target.name} is created. Press Ctrl+C to stop.\n`);
    const stop = new AbortController();
    const signal = AbortSignal.any([stop.signal, io.signal]);
    try {
      await traceObject(invocation, target, signal);
    } catch (error) {
      if (!io.signal.aborted) throw error;
    } finally {
      stop.abort();
    }
  },
});

async function findTarget({ session, io }: Invocation, args: readonly string[]): Promise<ResourceInfo> {
  const targets = await resolveTargets(session, io, { args, verb: 'trace' });
  const [target, ...others] = targets.kind === 'objects' ? targets.infos : [];
  if (target === undefined || others.length > 0) throw new UsageError(oneObjectMessage);
  return target;
}

/** Delay before a step is printed, so that late messages of the trace can still be sorted in. */
const holdMs = 400;
const tickMs = 100;

async function traceObject(
  { io, session, flags: given, out, err }: Invocation<typeof flags>,
  { resource: found, namespace, name }: ResourceInfo,
  signal: AbortSignal,
): Promise<void> {
  const client = await session.client();
  const resource = customResource(found) as Resource;
  const now = (): number => io.now().getTime();
  const family = new OwnerTree(resource.kind, name);
  const log = new RequestLog();
  const problems = [] as string[];
  const from = given.since === 0 ? 0 : now() - given.since;
  const width = lineWidthOf(io.stdout);
  const printer = new StoryPrinter({ out, width, isJson: given.output === 'json', from, now: now() });
  if (given.watch) {
    const kinds = [resource.kind, 'Event', ...ownedResourcesOf(resource).map(({ kind }) => kind)];
    await readTraces(client, log, { namespace, kinds, signal, onProblem: (problem) => problems.push(problem) });
  }
  await observeFamily(client, family, { resource, name, namespace, now, signal });
  const isOver = (): boolean => family.isGone || (family.root !== undefined && isSettled(family.root, family.below));
  const ref = { kind: resource.kind, name, namespace };
  const causes = given.output === 'json' ? undefined : new CausePrinter({ io, session, out }, ref);
  printer.print(family.steps(log, now()));
  if (given.watch && !isOver()) {
    for (let overSince: number | undefined; !signal.aborted; ) {
      for (const problem of problems.splice(0)) err(`Warning: ${problem}\n`);
      printer.print(family.steps(log, now() - holdMs));
      overSince = isOver() ? (overSince ?? now()) : undefined;
      if (overSince !== undefined && now() - overSince > holdMs) break;
      if (overSince === undefined) await causes?.update();
      await sleep(tickMs);
    }
    printer.print(family.steps(log, now()));
  }
  if (printer.count === 0 && !signal.aborted)
    err(`Nothing happened to ${found.singular} ${name} in the last ${humanDuration(given.since)}.\n`);
  await causes?.end(isOver());
}
