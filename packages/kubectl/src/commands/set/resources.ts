import { CliError, defineCommand, string } from '@wherry/command-line';
import { readResourceList } from '../create/namespace.ts';
import { applyObjectChange, readObjectsToSet, setFlags } from './object-changes.ts';
import { matchingContainers, requirePodSpec } from './pod-spec.ts';

export const setResources = defineCommand({
  name: 'resources',
  summary: 'Update resource requests/limits on objects with pod templates',
  usage: '(-f FILENAME | TYPE NAME)  ([--limits=LIMITS & --requests=REQUESTS]',
  examples: `# Set the CPU and memory limits of all containers in a deployment
wherry set resources deployment web --limits=cpu=200m,memory=512Mi`,
  flags: {
    ...setFlags,
    containers: string('The names of containers in the selected pod templates to change, may use wildcards.', '*', {
      short: 'c',
    }),
    limits: string('The resource requirement limits for this container, such as cpu=100m,memory=256Mi.'),
    requests: string('The resource requirement requests for this container, such as cpu=100m,memory=256Mi.'),
  },
  run: async (invocation) => {
    const { flags, args } = invocation;
    if (flags.all && flags.selector) throw new CliError('cannot set --all and --selector at the same time');
    if (!flags.limits && !flags.requests) {
      throw new CliError('you must specify an update to requests or limits (in the form of --requests/--limits)');
    }
    const limits = flags.limits ? readResourceList(flags.limits) : undefined;
    const requests = flags.requests ? readResourceList(flags.requests) : undefined;
    await applyObjectChange(invocation, await readObjectsToSet(invocation, args), {
      property: 'resources update to pod template',
      resultText: 'resource requirements updated',
      mutate: (object) => {
        const spec = requirePodSpec(object);
        const containers = matchingContainers(spec.containers ?? [], flags.containers);
        const init = matchingContainers(spec.initContainers ?? [], flags.containers);
        if (containers.length + init.length === 0) {
          throw new CliError(`unable to find container named ${flags.containers}`);
        }
        for (const container of [...containers, ...init]) {
          container.resources ??= {};
          if (limits) container.resources.limits = { ...container.resources.limits, ...limits };
          if (requests) container.resources.requests = { ...container.resources.requests, ...requests };
        }
      },
    });
  },
});
