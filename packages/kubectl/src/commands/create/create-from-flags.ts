import { createHash } from 'node:crypto';
import { bool, CliError, type FlagValues, type Invocation, statusOf, string } from '@wherry/command-line';
import { withLastApplied } from '../../resources/last-applied.ts';
import { sortKeys, toCompactJson } from '../../json.ts';
import { ResultPrinter, outputFlags } from '../../printing/result-printer.ts';
import { type ApiResource, apiVersionOf, resourcePath } from '../../resources/api-resource.ts';
import { applyOverrides, type overrideFlags } from '../../resources/local-patch.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { dryRunFlag, parseDryRun, validateFlag, writeQuery } from '../../resources/write-options.ts';

/** Common flags of the `create` subcommands. */
export const createFlags = {
  ...outputFlags,
  ...dryRunFlag,
  ...validateFlag,
  'field-manager': string('Name of the manager used to track field ownership.', 'kubectl-create'),
  'save-config': bool('If true, the configuration of current object will be saved in its annotation.'),
};

/** Flag --append-hash of `create configmap` and `create secret`. */
export const appendHashFlag = {
  'append-hash': bool('Append a hash of the object to its name.'),
};

const hashLetters: Readonly<Record<string, string>> = { 0: 'g', 1: 'h', 3: 'k', a: 'm', e: 't' };

/** Returns the name with a hash of the content as suffix. The hash is the same as that of kubectl and kustomize. */
export function nameWithHash(name: string, content: Record<string, unknown>): string {
  const digest = createHash('sha256')
    .update(toCompactJson(sortKeys({ ...content, name })))
    .digest('hex');
  return `${name}-${digest.slice(0, 10).replaceAll(/[013ae]/g, (letter) => hashLetters[letter] ?? letter)}`;
}

/** Returns the definition of a built-in resource, so that no API discovery is necessary to create it. */
export function builtInResource(group: string, kind: string, plural: string, namespaced = true): ApiResource {
  return {
    group,
    version: 'v1',
    kind,
    plural,
    singular: kind.toLowerCase(),
    shortNames: [],
    categories: [],
    namespaced,
    verbs: [],
    subresources: [],
    preferred: true,
  };
}

export function requireName({ args, path }: Pick<Invocation, 'args' | 'path'>): string {
  const [name] = args;
  if (name === undefined || args.length !== 1) {
    throw new CliError(`exactly one NAME is required, got ${args.length}\nSee '${path} -h' for help and examples`);
  }
  return name;
}

export type CreateInvocation = Pick<Invocation, 'session' | 'out' | 'args' | 'path'> & {
  readonly flags: FlagValues<typeof createFlags> & Partial<FlagValues<typeof overrideFlags>>;
};

/**
 * Creates the object that the flags describe, or only prints it with --dry-run=client.
 * @param failureSubject the object's name in error messages. If it is empty, the server's error is printed unchanged.
 */
export async function createFromFlags(
  invocation: Pick<CreateInvocation, 'session' | 'out' | 'flags'>,
  resource: ApiResource,
  name: string,
  rest: Record<string, unknown>,
  options: { readonly operation?: string; readonly failureSubject?: string; readonly printer?: ResultPrinter } = {},
): Promise<Unstructured> {
  const { session, flags } = invocation;
  const { operation = 'created' } = options;
  const dryRun = parseDryRun(flags['dry-run']);
  const resultPrinter = options.printer ?? (await ResultPrinter.create(invocation, dryRun));
  const { metadata, ...fields } = rest as { metadata?: Unstructured['metadata'] };
  const requested = session.flags.namespace;
  // A dry run shows the namespace only if --namespace is given, so that it works without a kubeconfig.
  let namespace: string | undefined;
  if (resource.namespaced) namespace = dryRun === 'client' ? requested || undefined : await session.namespace();
  const generated: Unstructured = {
    apiVersion: apiVersionOf(resource),
    kind: resource.kind,
    metadata: { ...metadata, name, ...(namespace ? { namespace } : {}) },
    ...fields,
  };
  const object = await applyOverrides(resource, generated, flags);
  const body = flags['save-config'] ? withLastApplied(object) : object;
  if (dryRun === 'client') {
    resultPrinter.print(resource, body, operation);
    return body;
  }
  try {
    const created = await session.request<Unstructured>({
      method: 'POST',
      path: resourcePath(resource, namespace),
      query: writeQuery(dryRun, flags['field-manager'], flags.validate),
      body,
    });
    resultPrinter.print(resource, created, operation);
    return created;
  } catch (error) {
    throw nameFailedObject(error, options.failureSubject ?? `${resource.kind.toLowerCase()}:`);
  }
}

function nameFailedObject(error: unknown, subject: string): unknown {
  const status = statusOf(error);
  return !status || subject === '' ? error : new CliError(`failed to create ${subject} ${status.message ?? ''}`);
}
