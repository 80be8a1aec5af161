import { formatQuantity, parseQuantity } from '@wherry/apimachinery';
import { CliError, defineCommand, string } from '@wherry/command-line';
import { builtInResource, createFromFlags, createFlags, requireName } from './create-from-flags.ts';

export const createNamespace = defineCommand({
  name: 'namespace',
  aliases: ['ns'],
  summary: 'Create a namespace with the specified name',
  usage: 'NAME',
  flags: createFlags,
  run: async (invocation) => {
    const name = requireName(invocation);
    await createFromFlags(
      invocation,
      builtInResource('', 'Namespace', 'namespaces', false),
      name,
      { spec: {}, status: {} },
      { failureSubject: '' },
    );
  },
});

export const createQuota = defineCommand({
  name: 'quota',
  aliases: ['resourcequota'],
  summary: 'Create a quota with the specified name',
  usage: 'NAME [--hard=key1=value1,key2=value2] [--scopes=Scope1,Scope2]',
  examples: `# Limit the CPU, memory and number of pods in a namespace
wherry create quota small --hard=cpu=1,memory=1Gi,pods=2`,
  flags: {
    ...createFlags,
    hard: string('A comma-delimited set of resource=quantity pairs that define a hard limit.'),
    scopes: string('A comma-delimited set of quota scopes that must all match each object tracked by the quota.'),
  },
  run: async (invocation) => {
    const { flags } = invocation;
    if (flags.scopes && flags.scopes.split(',').includes('')) throw new CliError('invalid resource quota scope ""');
    const name = requireName(invocation);
    await createFromFlags(
      invocation,
      builtInResource('', 'ResourceQuota', 'resourcequotas'),
      name,
      {
        spec: {
          ...(flags.hard ? { hard: readResourceList(flags.hard, 'Invalid argument syntax') } : {}),
          ...(flags.scopes ? { scopes: flags.scopes.split(',') } : {}),
        },
        status: {},
      },
      { failureSubject: 'quota:' },
    );
  },
});

/** Parses quantities such as `cpu=1,memory=2Gi`. kubectl's commands spell the error differently. */
export function readResourceList(text: string, syntaxError = 'invalid argument syntax'): Record<string, string> {
  const list: Record<string, string> = {};
  for (const pair of text.split(',')) {
    const [resource, quantity, ...rest] = pair.split('=');
    if (!resource || quantity === undefined || rest.length > 0) {
      throw new CliError(`${syntaxError} ${pair}, expected <resource>=<value>`);
    }
    try {
      list[resource] = formatQuantity(parseQuantity(quantity));
    } catch (error) {
      throw new CliError((error as Error).message);
    }
  }
  return list;
}
