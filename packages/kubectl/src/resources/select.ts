import {
  bool,
  CliError,
  type Invocation,
  type Io,
  list,
  type Session,
  string,
  throwCollected,
} from '@wherry/command-line';
import { parseResourceArguments } from './arguments.ts';
import { serverResources } from './discovery.ts';
import { type Manifest, readManifests } from './manifests.ts';
import {
  type ApiResource,
  findApiResourceByKind,
  findApiResource,
  resolveResourceTypes,
  UnknownResourceTypeError,
} from './api-resource.ts';
import { type ResourceInfo, listObjects } from './read-objects.ts';

export interface TargetOptions {
  readonly args: readonly string[];
  readonly filenames?: readonly string[];
  readonly recursive?: boolean;
  readonly selector?: string;
  readonly fieldSelector?: string;
  readonly allNamespaces?: boolean;
  readonly all?: boolean;
  /** Verb for messages, such as `get` or `delete`. */
  readonly verb: string;
  /** Resource type for arguments without a type, such as `pods` for `logs NAME`. */
  readonly defaultType?: string;
}

/**
 * The objects that a command applies to: `lists` stands for the objects of some resource types, which are listed from
 * the server, and `objects` for objects whose names are known.
 */
export type Targets =
  | { readonly kind: 'lists'; readonly resources: readonly ApiResource[]; readonly namespace: string | undefined }
  | { readonly kind: 'objects'; readonly infos: readonly ResourceInfo[] };

/** Parses the arguments and reads the files of a command. No objects are requested from the server. */
export async function resolveTargets(session: Session, io: Io, options: TargetOptions): Promise<Targets> {
  if (options.filenames?.length) {
    if (options.args.length > 0) {
      throw new CliError(
        `when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well`,
      );
    }
    return { kind: 'objects', infos: await readFiles(session, io, options) };
  }
  const args = options.defaultType ? withDefaultType(options.args, options.defaultType) : options.args;
  const selection = parseResourceArguments(args);
  if (selection.kind === 'none') {
    throw new CliError(`You must provide one or more resources by argument or filename.
Example resource specifications include:
   '-f rsrc.yaml'
   '--filename=rsrc.json'
   '<resource> <name>'
   '<resource>'`);
  }
  const resources = await serverResources(session);
  const scopeOf = async (r: ApiResource): Promise<string | undefined> =>
    r.namespaced ? await session.namespace() : undefined;
  // As in kubectl, only `delete` rejects --all together with names. Other commands ignore it then.
  const hasSelector = Boolean(options.selector || options.fieldSelector || (options.all && options.verb === 'delete'));
  if (selection.kind === 'pairs') {
    if (hasSelector)
      throw new CliError('selectors and the all flag cannot be used when passing resource/name arguments');
    const infos: ResourceInfo[] = [];
    for (const { type, name } of selection.pairs) {
      const resource = requireResource(resources, type);
      infos.push({ resource, namespace: await scopeOf(resource), name, source: '' });
    }
    return { kind: 'objects', infos };
  }
  const types = requireResourceTypes(resources, selection.types);
  if (selection.names.length === 0) {
    if (!hasSelector && !options.all) throw new CliError('resource(s) were provided, but no name was specified');
    return {
      kind: 'lists',
      resources: types,
      namespace: options.allNamespaces ? undefined : await session.namespace(),
    };
  }
  if (hasSelector) throw new CliError('name cannot be provided when a selector is specified');
  if (options.allNamespaces) {
    throw new CliError('a resource cannot be retrieved by name across all namespaces');
  }
  const infos: ResourceInfo[] = [];
  for (const resource of types) {
    const namespace = await scopeOf(resource);
    for (const name of selection.names) infos.push({ resource, namespace, name, source: '' });
  }
  return { kind: 'objects', infos };
}

/** As in kubectl, these commands do nothing if one file or object is invalid. The others go on with the rest. */
const allOrNothing = /^(set|edit|diff|reconcile|apply .*)$/;

async function readFiles(session: Session, io: Io, options: TargetOptions): Promise<ResourceInfo[]> {
  const { filenames = [], recursive = false, verb } = options;
  const errors: unknown[] = [];
  const infos: ResourceInfo[] = [];
  for (const manifest of await readManifests(filenames, { recursive, verb, errors }, io)) {
    // An unreachable server is one error, and not one for each object.
    await serverResources(session);
    await manifestInfo(session, manifest).then(
      (info) => infos.push(info),
      (error: unknown) => errors.push(error),
    );
  }
  if (infos.length === 0 || allOrNothing.test(verb)) throwCollected(errors);
  session.deferredErrors.push(...errors);
  return [...(await filterBySelector(infos, options.selector ?? ''))];
}

/** Returns the selected objects. For a selector or --all, they are listed from the server. */
export async function listTargets(session: Session, io: Io, options: TargetOptions): Promise<readonly ResourceInfo[]> {
  const chosen = await resolveTargets(session, io, options);
  if (chosen.kind === 'objects') return chosen.infos;
  const infos: ResourceInfo[] = [];
  for (const resource of chosen.resources) {
    const items = await listObjects(session, resource, {
      namespace: chosen.namespace,
      ...(options.selector ? { selector: options.selector } : {}),
      ...(options.fieldSelector ? { fieldSelector: options.fieldSelector } : {}),
    });
    for (const object of items) {
      const { name = '', namespace } = object.metadata;
      infos.push({ resource, namespace, name, object, source: '' });
    }
  }
  return infos;
}

function withDefaultType(args: readonly string[], type: string): readonly string[] {
  const [first, ...rest] = args;
  return first === undefined || first.includes('/') || rest.length > 0 ? args : [`${type}/${first}`];
}

export function requireResource(resources: readonly ApiResource[], name: string): ApiResource {
  const found = findApiResource(resources, name);
  if (!found) throw new CliError(new UnknownResourceTypeError(name).message);
  return found;
}

export function requireResourceTypes(resources: readonly ApiResource[], types: string): ApiResource[] {
  try {
    return resolveResourceTypes(resources, types);
  } catch (error) {
    if (error instanceof UnknownResourceTypeError) throw new CliError(error.message);
    throw error;
  }
}

async function manifestInfo(session: Session, { object, source }: Manifest): Promise<ResourceInfo> {
  const resource = findApiResourceByKind(await serverResources(session), object.apiVersion, object.kind);
  const { name = '', namespace } = object.metadata;
  if (!resource) {
    throw new CliError(
      `resource mapping not found for name: ${JSON.stringify(name)} namespace: ${JSON.stringify(namespace ?? '')} from ${JSON.stringify(source)}: no matches for kind ${JSON.stringify(object.kind)} in version ${JSON.stringify(object.apiVersion)}\nensure CRDs are installed first`,
    );
  }
  if (!resource.namespaced) return { resource, namespace: undefined, name, object, source };
  const requested = session.flags.namespace;
  if (requested && namespace && namespace !== requested) {
    throw new CliError(
      `the namespace from the provided object ${JSON.stringify(namespace)} does not match the namespace ${JSON.stringify(requested)}. You must pass '--namespace=${namespace}' to perform this operation.`,
    );
  }
  const home = namespace ?? (await session.namespace());
  object.metadata.namespace = home;
  return { resource, namespace: home, name, object, source };
}

/** Returns the objects whose labels match a selector. An empty selector matches all. */
export async function filterBySelector(
  infos: readonly ResourceInfo[],
  selector: string,
): Promise<readonly ResourceInfo[]> {
  if (selector === '') return infos;
  const { matchesLabelRequirements, parseLabelSelector } = await import('@wherry/apimachinery');
  const requirements = parseLabelSelector(selector);
  return infos.filter(({ object }) => matchesLabelRequirements(requirements, object?.metadata.labels));
}

/** Flags for selecting objects by file or label selector. */
export const selectionFlags = {
  all: bool('Select all resources in the namespace of the specified resource types.'),
  'all-namespaces': bool('If present, select the requested object(s) across all namespaces.', false, { short: 'A' }),
  'field-selector': string("Selector (field query) to filter on, supports '=', '==', and '!='."),
  filename: list('Filename, directory, URL, or - identifying the resource.', { short: 'f' }),
  recursive: bool('Process the directory used in -f, --filename recursively.', false, { short: 'R' }),
  selector: string("Selector (label query) to filter on, supports '=', '==', '!=', 'in', 'notin'.", '', { short: 'l' }),
};

interface SelectionValues {
  readonly all?: boolean;
  readonly 'all-namespaces'?: boolean;
  readonly 'field-selector'?: string;
  readonly filename?: readonly string[];
  readonly recursive?: boolean;
  readonly selector?: string;
}

export async function listTargetsFromFlags(
  invocation: Pick<Invocation, 'session' | 'io'> & { readonly flags: SelectionValues },
  args: readonly string[],
  verb: string,
  defaultType?: string,
): Promise<readonly ResourceInfo[]> {
  const { flags, session, io } = invocation;
  return await listTargets(session, io, {
    args,
    filenames: flags.filename ?? [],
    recursive: flags.recursive ?? false,
    selector: flags.selector ?? '',
    fieldSelector: flags['field-selector'] ?? '',
    allNamespaces: flags['all-namespaces'] ?? false,
    all: flags.all ?? false,
    verb,
    ...(defaultType ? { defaultType } : {}),
  });
}
