import { array, bool, CliError, defineCommand, type Invocation, list, readInput, string } from '@wherry/command-line';
import { serverResources } from '../../resources/discovery.ts';
import { findApiResource, resourcePath } from '../../resources/api-resource.ts';
import { requireResource } from '../../resources/select.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { applyObjectChange, ObjectError, readObjectsToSet, setFlags } from './object-changes.ts';
import { matchingContainers, requirePodSpec, type SetContainer } from './pod-spec.ts';

type EnvVar = NonNullable<SetContainer['env']>[number];

const envFlags = {
  ...setFlags,
  containers: string('The names of containers in the selected pod templates to change, may use wildcards.', '*', {
    short: 'c',
  }),
  env: array('Specify a key-value pair for an environment variable to set into each container.', { short: 'e' }),
  from: string('The name of a resource from which to inject environment variables'),
  keys: list('Comma-separated list of keys to import from specified resource'),
  list: bool('If true, display the environment and any changes in the standard format.'),
  overwrite: bool(
    'If true, allow environment to be overwritten, otherwise reject updates that overwrite existing environment.',
    true,
  ),
  prefix: string('Prefix to append to variable names'),
  resolve: bool('If true, show secret or configmap references when listing variables'),
};

export const setEnv = defineCommand({
  name: 'env',
  summary: 'Update environment variables on a pod template',
  usage: 'RESOURCE/NAME KEY_1=VAL_1 ... KEY_N=VAL_N',
  examples: `# Set one environment variable and remove another one
wherry set env deployment/web LEVEL=debug OLD-
# Set an environment variable for each key of a config map
wherry set env deployment/web --from=configmap/settings --prefix=APP_
# List the environment variables
wherry set env deployment/web --list`,
  flags: envFlags,
  run: async (invocation) => {
    const { flags, args } = invocation;
    const isChange = (arg: string): boolean => /^[^/=]+-$/.test(arg) || arg === '-' || arg.includes('=');
    const subjects = args.filter((arg) => !isChange(arg));
    const changes = [...args.filter(isChange), ...flags.env];
    if (subjects.length === 0 && flags.filename.length === 0) {
      throw new CliError('one or more resources must be specified as <resource> <name> or <resource>/<name>');
    }
    const { set, remove } = await readChanges(changes, invocation);
    const imported = flags.from ? await importedFrom(invocation, flags.from) : [];
    const objects = await readObjectsToSet(invocation, subjects);
    const change = (container: SetContainer): void => {
      if (!flags.overwrite) rejectOverwrite(container, [...imported, ...set]);
      container.env = changeVariables(container.env ?? [], [...imported, ...set], remove);
      if (container.env.length === 0) delete container.env;
    };
    if (flags.list) {
      for (const { info, object } of objects) {
        const spec = requirePodSpec(object);
        for (const container of matchingContainers(spec.containers ?? [], flags.containers)) {
          change(container);
          invocation.out(`# ${object.kind} ${info.name}, container ${container.name}\n`);
          for (const variable of container.env ?? [])
            invocation.out(await formatVariable(invocation, info.namespace, variable));
        }
      }
      return;
    }
    await applyObjectChange(invocation, objects, {
      property: 'env update to pod template',
      resultText: 'env updated',
      mutate: (object, info) => {
        const spec = requirePodSpec(object);
        const containers = matchingContainers(spec.containers ?? [], flags.containers);
        if (containers.length === 0) {
          invocation.err(
            `Warning: ${object.kind}/${info.name} does not have any containers matching ${JSON.stringify(flags.containers)}\n`,
          );
        }
        for (const container of containers) change(container);
      },
    });
  },
});

async function readChanges(
  changes: readonly string[],
  { io }: Pick<Invocation, 'io'>,
): Promise<{ set: EnvVar[]; remove: string[] }> {
  const set: EnvVar[] = [];
  const remove: string[] = [];
  const lines = changes.includes('-') ? (await readInput('-', io)).split('\n') : [];
  const all = [
    ...changes.filter((arg) => arg !== '-'),
    ...lines.filter((line) => line !== '' && !line.startsWith('#')),
  ];
  for (const arg of all) {
    const equals = arg.indexOf('=');
    if (equals > 0) set.push({ name: arg.slice(0, equals), value: arg.slice(equals + 1) });
    else if (equals < 0 && arg.endsWith('-')) remove.push(arg.slice(0, -1));
    else throw new CliError(`environment variables must be of the form key=value and is ${JSON.stringify(arg)}`);
  }
  const both = remove.find((name) => set.some((variable) => variable.name === name));
  if (both !== undefined) {
    throw new CliError(`can not both modify and remove an environment variable in the same command: ${both}`);
  }
  return { set, remove };
}

/** Returns an environment variable for each key of a ConfigMap or Secret. */
async function importedFrom(
  { session, flags, err }: Pick<Invocation<typeof envFlags>, 'session' | 'flags' | 'err'>,
  from: string,
): Promise<EnvVar[]> {
  const [type = '', name = ''] = from.split('/');
  const resource = requireResource(await serverResources(session), type);
  const path = resourcePath(resource, await session.namespace(), name);
  const object = await session.request<Unstructured>({ method: 'GET', path });
  if (resource.kind !== 'ConfigMap' && resource.kind !== 'Secret') {
    throw new CliError(`unsupported resource specified in --from`);
  }
  const reference = resource.kind === 'ConfigMap' ? 'configMapKeyRef' : 'secretKeyRef';
  return Object.keys((object['data'] ?? {}) as object)
    .toSorted()
    .filter((key) => flags.keys.length === 0 || flags.keys.includes(key))
    .map((key) => {
      const variable = key.replaceAll(/[^a-zA-Z0-9_]/g, '_').toUpperCase();
      if (variable !== key) err(`Warning: key ${key} transferred to ${variable}\n`);
      return { name: `${flags.prefix}${variable}`, valueFrom: { [reference]: { key, name } } };
    });
}

function changeVariables(old: readonly EnvVar[], set: readonly EnvVar[], remove: readonly string[]): EnvVar[] {
  const next = old.filter(({ name }) => !remove.includes(name));
  for (const variable of set) {
    const at = next.findIndex(({ name }) => name === variable.name);
    if (at < 0) next.push(variable);
    else next[at] = variable;
  }
  return next;
}

function rejectOverwrite(container: SetContainer, set: readonly EnvVar[]): void {
  const twice = set.find(({ name }) => container.env?.some((variable) => variable.name === name));
  if (twice) {
    const value = container.env?.find(({ name }) => name === twice.name)?.value ?? '';
    throw new ObjectError(`'${twice.name}' already has a value (${value}), and --overwrite is false`);
  }
}

interface Reference {
  readonly configMapKeyRef?: { readonly name: string; readonly key: string };
  readonly secretKeyRef?: { readonly name: string; readonly key: string };
  readonly fieldRef?: { readonly apiVersion?: string; readonly fieldPath: string };
  readonly resourceFieldRef?: { readonly containerName?: string; readonly resource: string };
}

async function formatVariable(
  invocation: Pick<Invocation<typeof envFlags>, 'session' | 'flags'>,
  namespace: string | undefined,
  { name, value, valueFrom }: EnvVar,
): Promise<string> {
  if (!valueFrom) return `${name}=${value ?? ''}\n`;
  const from = valueFrom as Reference;
  const keyed = from.configMapKeyRef ?? from.secretKeyRef;
  if (!keyed) {
    const text = from.fieldRef
      ? `field path ${from.fieldRef.fieldPath}`
      : `a resource field ${from.resourceFieldRef?.resource ?? ''}`;
    return `# ${name} from ${text}\n`;
  }
  const isSecret = from.secretKeyRef !== undefined;
  if (!invocation.flags.resolve) {
    return `# ${name} from ${isSecret ? 'secret' : 'configmap'} ${keyed.name}, key ${keyed.key}\n`;
  }
  const { session } = invocation;
  const resource = findApiResource(await serverResources(session), isSecret ? 'secrets' : 'configmaps');
  if (!resource) return '';
  const object = await session.request<Unstructured>({
    method: 'GET',
    path: resourcePath(resource, namespace, keyed.name),
  });
  const data = (object['data'] ?? {}) as Record<string, string>;
  const found = data[keyed.key] ?? '';
  return `${name}=${isSecret ? Buffer.from(found, 'base64').toString('utf8') : found}\n`;
}
