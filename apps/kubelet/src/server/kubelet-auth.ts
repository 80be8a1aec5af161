import type { IncomingMessage } from 'node:http';
import { DelegatedAuth } from '@wherry/client/delegated-auth';
import type { KubeletComponents } from '../worker/kubelet-components.ts';
import { HttpError } from './http-error.ts';

/** Time for which results are cached, because metrics scrapers send the same token again and again. */
const cacheTtlMs = 60_000;

/**
 * Authenticates and authorizes requests to the kubelet. The apiserver has a client certificate with full access. All
 * other clients, such as a metrics-server, need a token or certificate whose user may access the requested subresource
 * of this Node (upstream's authorization mode Webhook).
 */
export class KubeletAuth {
  readonly #nodeName: string;
  readonly #auth: DelegatedAuth;

  /** @param acceptCertificates whether client certificates are accepted, which needs --client-ca-file */
  constructor({ client, nodeName }: Pick<KubeletComponents, 'client' | 'nodeName'>, acceptCertificates: boolean) {
    this.#nodeName = nodeName;
    this.#auth = new DelegatedAuth(client, { acceptCertificates, cacheTtlMs: cacheTtlMs });
  }

  /**
   * Checks a request.
   * @throws {HttpError} with the status code 401 or 403
   */
  async check(request: IncomingMessage): Promise<void> {
    const user = await this.#auth.authenticate(request);
    if (user === undefined) throw new HttpError(401, 'Unauthorized');
    if (user.username === 'kube-apiserver-kubelet-client') return;
    const verb = request.headers.upgrade === undefined ? verbOf(request.method) : 'create';
    const subresources = subresourcesOf(request.url ?? '/');
    for (const subresource of subresources) {
      const resourceAttributes = { verb, version: 'v1', resource: 'nodes', subresource, name: this.#nodeName };
      if ((await this.#auth.authorize(user, { resourceAttributes })).allowed) return;
    }
    const attributes = `verb=${verb}, resource=nodes, subresource(s)=[${subresources.join(' ')}]`;
    throw new HttpError(403, `Forbidden (user=${user.username}, ${attributes})`);
  }
}

const verbs: Readonly<Record<string, string>> = {
  GET: 'get',
  HEAD: 'get',
  POST: 'create',
  PUT: 'update',
  DELETE: 'delete',
};

function verbOf(method = 'GET'): string {
  return verbs[method] ?? method.toLowerCase();
}

const subresourcesByPath = {
  metrics: ['metrics'],
  stats: ['stats'],
  healthz: ['healthz', 'proxy'],
  pods: ['pods', 'proxy'],
  runningpods: ['pods', 'proxy'],
  logs: ['log'],
  configz: ['configz', 'proxy'],
  flagz: ['configz'],
  statusz: ['statusz'],
} as const;

/** Returns the subresources of the Node for a path. The user needs access to only one of them. */
function subresourcesOf(url: string): readonly string[] {
  const [, first = ''] = new URL(url, 'https://kubelet').pathname.split('/');
  return Object.hasOwn(subresourcesByPath, first)
    ? subresourcesByPath[first as keyof typeof subresourcesByPath]
    : ['proxy'];
}
