import { type Invocation, type Session, SilentExit, explainError, throwCollected } from '@wherry/command-line';
import {
  getObjectIfExists,
  getObject,
  listObjects,
  resolveTargets,
  serverResources,
  singularName,
  type ApiResource,
  type Unstructured,
} from '@wherry/kubectl/resources';
import { formatChange } from './format-change.ts';
import { objectChanges, type ObjectChange } from './object-changes.ts';
import { PastSession } from './past-session.ts';

/** Kinds that are not compared: Events and Leases change constantly, and Endpoints repeat the EndpointSlices. */
const omittedKinds = new Set(['Event', 'Lease', 'Endpoints']);
/** Number of resource types whose objects are requested at the same time. */
const parallelTypes = 8;

interface TypeChanges {
  readonly resource: ApiResource;
  readonly changes: readonly ObjectChange[];
}

/** Prints the changes since a time. Ends with exit code 1 if there are any, like `diff` for a manifest. */
export async function diffSince(invocation: Invocation, at: string): Promise<void> {
  const { session, io, out, err, path, flags } = invocation;
  try {
    await using past = await PastSession.open(session, io, at);
    const { found, errors } = await compareAll(invocation, past);
    const withNamespace = flags['all-namespaces'] === true;
    const changed = found.flatMap(({ resource, changes }) =>
      changes.map((change) => formatChange(change, { typeName: singularName(resource), withNamespace })),
    );
    out(changed.join(''));
    throwCollected(errors);
    if (changed.length > 0) throw new SilentExit(1);
    err(`No changes since ${past.time}.\n`);
  } catch (error) {
    if (error instanceof SilentExit) throw error;
    // Exit code 1 means that there are changes.
    err(explainError(error, path).text);
    throw new SilentExit(2);
  }
}

async function compareAll(
  { session, io, args, flags }: Invocation,
  past: PastSession,
): Promise<{ found: TypeChanges[]; errors: unknown[] }> {
  const allNamespaces = flags['all-namespaces'] === true;
  const selector = flags['selector'] as string;
  if (args.length === 0) {
    const namespace = allNamespaces ? undefined : await session.namespace();
    const resources = (await serverResources(session)).filter(
      ({ preferred, verbs, kind, namespaced }) =>
        preferred &&
        verbs.includes('list') &&
        verbs.includes('watch') &&
        !omittedKinds.has(kind) &&
        (allNamespaces || namespaced),
    );
    return await compareTypes(session, past, resources, { namespace, selector });
  }
  const all = args.length === 1 && !args[0]?.includes('/');
  const targets = await resolveTargets(session, io, { args, selector, allNamespaces, all, verb: 'diff' });
  if (targets.kind === 'lists')
    return await compareTypes(session, past, targets.resources, { namespace: targets.namespace, selector });
  const found: TypeChanges[] = [];
  for (const info of targets.infos) {
    const before = await getObjectIfExists(past, info);
    // An object that exists at neither time is an error.
    const after = before === undefined ? await getObject(session, info) : await getObjectIfExists(session, info);
    const listOf = (object: Unstructured | undefined) => (object === undefined ? [] : [object]);
    found.push({ resource: info.resource, changes: objectChanges(listOf(before), listOf(after)) });
  }
  return { found, errors: [] };
}

async function compareTypes(
  session: Session,
  past: PastSession,
  resources: readonly ApiResource[],
  { namespace, selector }: { namespace: string | undefined; selector: string },
): Promise<{ found: TypeChanges[]; errors: unknown[] }> {
  const found: TypeChanges[] = [];
  const errors: unknown[] = [];
  for (let i = 0; i < resources.length; i += parallelTypes) {
    const compared = resources.slice(i, i + parallelTypes).map(async (resource): Promise<TypeChanges> => {
      const options = { namespace: resource.namespaced ? namespace : undefined, selector };
      const [before, after] = await Promise.all([
        listObjects(past, resource, options),
        listObjects(session, resource, options),
      ]);
      return { resource, changes: objectChanges(before, after) };
    });
    for (const result of await Promise.allSettled(compared)) {
      if (result.status === 'fulfilled') found.push(result.value);
      else errors.push(result.reason);
    }
  }
  return { found, errors };
}
