import { bool, CliError, type Invocation, string, throwCollected } from '@wherry/command-line';
import { builtInResource } from '../create/create-from-flags.ts';
import { ResultPrinter, outputFlags } from '../../printing/result-printer.ts';
import { readManifests } from '../../resources/manifests.ts';
import { resourcePath } from '../../resources/api-resource.ts';
import { getObjects, type ResourceInfo } from '../../resources/read-objects.ts';
import { listTargetsFromFlags, selectionFlags } from '../../resources/select.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { dryRunFlag, parseDryRun, writeQuery } from '../../resources/write-options.ts';

const { all, filename, recursive, selector } = selectionFlags;

/** Error about one object. Its message is printed after the object's name. */
export class ObjectError extends Error {}

/** Common flags of the `set` subcommands. */
export const setFlags = {
  ...outputFlags,
  ...dryRunFlag,
  all,
  filename,
  recursive,
  selector,
  'field-manager': string('Name of the manager used to track field ownership.', 'kubectl-set'),
  local: bool('If true, the command will NOT contact the server but run locally.'),
};

type SetInvocation = Pick<Invocation, 'session' | 'io' | 'out' | 'args'> & {
  readonly flags: {
    readonly [K in keyof typeof setFlags]: (typeof setFlags)[K]['initial'];
  };
};

export interface ObjectChange {
  /** Changed property in error messages of the form `failed to patch <property>: ...`. */
  readonly property: string;
  /** Text after the object's name in the result message. */
  readonly resultText: string;
  /** Whether a result is printed even if nothing has changed. */
  readonly alwaysPrint?: boolean;
  /** Changes the object in place. It is a copy, so that the change can be compared with the original object. */
  mutate(object: Unstructured, info: ResourceInfo): void | Promise<void>;
}

/** Returns the objects that a `set` command changes: from the server, or from the files with --local. */
export async function readObjectsToSet(
  invocation: SetInvocation,
  args: readonly string[],
): Promise<{ info: ResourceInfo; object: Unstructured }[]> {
  const { flags, session, io } = invocation;
  if (flags.local) return await readLocalObjects(flags, io);
  return await getObjects(session, await listTargetsFromFlags(invocation, args, 'set'));
}

/** Reads the objects for a command with --local, without the server. */
export async function readLocalObjects(
  {
    filename: files,
    recursive: isRecursive,
    'dry-run': dryRun,
  }: Pick<SetInvocation['flags'], 'filename' | 'recursive' | 'dry-run'>,
  io: Invocation['io'],
): Promise<{ info: ResourceInfo; object: Unstructured }[]> {
  if (dryRun === 'server')
    throw new CliError('cannot specify --local and --dry-run=server - did you mean --dry-run=client?');
  if (files.length === 0) {
    throw new CliError(
      `one or more files must be specified as -f when --local is set\nExample resource specifications include:\n   '-f rsrc.yaml'\n   '--filename=rsrc.json'`,
    );
  }
  const manifests = await readManifests(files, { recursive: isRecursive, verb: 'set' }, io);
  return manifests.map(({ object, source }) => ({ info: localInfo(object, source), object }));
}

function localInfo(object: Unstructured, source: string): ResourceInfo {
  const [version = '', group = ''] = object.apiVersion.split('/').toReversed();
  const resource = { ...builtInResource(group, object.kind, ''), version };
  return { resource, namespace: object.metadata.namespace, name: object.metadata.name ?? '', object, source };
}

/** Changes all objects and sends the differences to the server as strategic merge patches. */
export async function applyObjectChange(
  invocation: SetInvocation,
  objects: readonly { info: ResourceInfo; object: Unstructured }[],
  change: ObjectChange,
): Promise<void> {
  const { flags, session } = invocation;
  const dryRun = parseDryRun(flags['dry-run']);
  const resultPrinter = await ResultPrinter.create(invocation, dryRun);
  const errors: unknown[] = [];
  for (const { info, object } of objects) {
    const after = structuredClone(object);
    try {
      await change.mutate(after, info);
    } catch (error) {
      errors.push(error instanceof ObjectError ? new CliError(`${objectName(info)} ${error.message}`) : error);
      continue;
    }
    const { patch, contentType } = await patchBetween(info, object, after);
    if (Object.keys(patch).length === 0 && !change.alwaysPrint) continue;
    if (flags.local || dryRun === 'client') {
      resultPrinter.print(info.resource, after, change.resultText);
      continue;
    }
    try {
      const stored = await session.request<Unstructured>({
        method: 'PATCH',
        path: resourcePath(info.resource, info.namespace, info.name),
        query: writeQuery(dryRun, flags['field-manager']),
        contentType,
        body: patch,
      });
      resultPrinter.print(info.resource, stored, change.resultText);
    } catch (error) {
      errors.push(
        new CliError(
          `failed to patch ${change.property}${change.property.startsWith('resources') ? '' : ':'} ${(error as Error).message}`,
        ),
      );
    }
  }
  throwCollected(errors);
}

async function patchBetween(
  { resource }: ResourceInfo,
  before: Unstructured,
  after: Unstructured,
): Promise<{ patch: object; contentType: string }> {
  const [{ createMergePatch, createStrategicPatch }, { findResourceByKind }] = await Promise.all([
    import('@wherry/apimachinery'),
    import('@wherry/api'),
  ]);
  const known = findResourceByKind(resource.group, resource.version, resource.kind);
  if (known) {
    const patch = createStrategicPatch(known.schema, before, after);
    return { patch, contentType: 'application/strategic-merge-patch+json' };
  }
  const patch = (createMergePatch(before, after) ?? {}) as object;
  return { patch, contentType: 'application/merge-patch+json' };
}

/** Returns the name of an object in messages, such as `deployments/web`. */
export function objectName({ resource, name }: ResourceInfo): string {
  return `${resource.plural || resource.kind.toLowerCase()}/${name}`;
}
