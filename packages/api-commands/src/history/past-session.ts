import { nameSelector, notFound } from '@wherry/apimachinery';
import type { RestRequest } from '@wherry/client';
import { CliError, Session, statusOf, type Io } from '@wherry/command-line';
import type { Unstructured } from '@wherry/kubectl/resources';

const path = '/debug/wherry/history';

interface Point {
  readonly time: string;
  readonly resourceVersion: string;
}

/** Session that reads objects in their state at an earlier time. API discovery returns the current state. */
export class PastSession extends Session {
  /** The time of the last write that the state contains. */
  readonly time: string;
  readonly #resourceVersion: string;

  private constructor(session: Session, io: Io, { time, resourceVersion }: Point) {
    super(session.flags, io);
    this.time = time;
    this.#resourceVersion = resourceVersion;
  }

  /** @param at an RFC 3339 time, or a negative duration such as -5m */
  static async open(session: Session, io: Io, at: string): Promise<PastSession> {
    try {
      return new PastSession(session, io, await session.request<Point>({ method: 'GET', path, query: { at } }));
    } catch (error) {
      const code = statusOf(error)?.code;
      if (code === 404)
        throw new CliError('--at needs the history of a Wherry apiserver, which this server does not have');
      if (code !== 410) throw error;
      throw new CliError(`the history begins ${await beginning(session)}, which is after --at=${at}`);
    }
  }

  override async request<T>(request: RestRequest): Promise<T> {
    const target = request.method === 'GET' ? parseObjectPath(request.path) : undefined;
    if (target === undefined) return await super.request(request);
    const { list, name } = target;
    const query = { ...request.query };
    // A token for the next page has the resource version already.
    if (query['continue'] === undefined)
      Object.assign(query, { resourceVersion: this.#resourceVersion, resourceVersionMatch: 'Exact' });
    if (name !== undefined) query['fieldSelector'] = nameSelector(name);
    const answer = await super.request<ListAnswer>({ ...request, path: list, query });
    if (answer.metadata?.resourceVersion !== this.#resourceVersion)
      throw new CliError(`the server has no history of ${target.resource}`);
    if (name === undefined) return answer as T;
    if ((answer.kind === 'Table' ? answer.rows : answer.items)?.length) return onlyObject(answer) as T;
    throw notFound(target, name);
  }
}

async function beginning(session: Session): Promise<string> {
  try {
    return `at ${(await session.request<{ earliest: Point }>({ method: 'GET', path })).earliest.time}`;
  } catch (error) {
    // Nothing was written since the whole history was deleted.
    if (statusOf(error)?.code === 410) return 'with the next write';
    throw error;
  }
}

/** List of objects, or a table of them as the apiserver creates it for kubectl. */
interface ListAnswer {
  readonly kind: string;
  readonly apiVersion: string;
  readonly metadata?: { readonly resourceVersion?: string };
  readonly items?: readonly Unstructured[] | null;
  readonly rows?: readonly unknown[] | null;
}

/** Returns the only object of a list, as if it was requested by its name. A table is returned unchanged. */
function onlyObject(answer: ListAnswer): unknown {
  if (answer.kind === 'Table') return answer;
  const { apiVersion } = answer;
  return { ...answer.items?.[0], apiVersion, kind: answer.kind.replace(/List$/, '') };
}

interface ObjectPath {
  readonly group: string;
  readonly resource: string;
  /** The path of the list that contains the object: that of its namespace, or of the cluster if it has no namespace. */
  readonly list: string;
  readonly name: string | undefined;
}

/** Parses the path of an object or a list. Returns undefined for paths of discovery and subresources. */
function parseObjectPath(text: string): ObjectPath | undefined {
  const [, root, ...rest] = text.split('/');
  if (root !== 'api' && root !== 'apis') return undefined;
  const group = root === 'api' ? '' : (rest.shift() ?? '');
  const below = rest.slice(1);
  const [resource, name, ...more] = below[0] === 'namespaces' && below.length > 2 ? below.slice(2) : below;
  if (resource === undefined || more.length > 0) return undefined;
  if (name === undefined) return { group, resource, list: text, name };
  return { group, resource, list: text.slice(0, text.lastIndexOf('/')), name: decodeURIComponent(name) };
}
