import type { JsonMap } from '@wherry/apimachinery';
import { until } from '../../harness/wait.ts';
import type { Answer, MeasuredApiserver, Request } from './measured-apiserver.ts';

/** A request whose input can have any size. */
export interface Case {
  readonly name: string;
  /** The size at which the request is near a limit of docs/limits.md. */
  readonly largest: number;
  /** The smaller of the two sizes whose work is compared; default: 300. */
  readonly small?: number;
  /** The status of the response at the two compared sizes, and at the largest size if it differs. */
  readonly status: number;
  readonly largestStatus?: number;
  /** Whether the largest size is tested in every run, and not only with WHERRY_SOAK=1. */
  readonly isCore?: boolean;
  /** Creates the objects that the request needs, and returns the request. */
  readonly prepare: (size: number, scene: Scene) => Request | Promise<Request>;
}

export const json = 'application/json';
export const yaml = 'application/yaml';
export const applyPatch = 'application/apply-patch+yaml';

export function times<T>(count: number, create: (index: number) => T): T[] {
  return Array.from({ length: count }, (_, index) => create(index));
}

/** Returns a short name that differs for each index. The names are not in alphabetical order. */
export function nameOf(index: number): string {
  return `x${index.toString(36).split('').reverse().join('')}`;
}

export function mapOf<T>(count: number, value: T): Record<string, T> {
  return Object.fromEntries(times(count, (index) => [nameOf(index), value]));
}

export function nested<T>(depth: number, inner: T, wrap: (inner: T) => T): T {
  return times(Math.ceil(depth), () => wrap).reduce((value, next) => next(value), inner);
}

export function request(method: string, path: string, body: unknown, type = json, headers = {}): Request {
  const text = typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body);
  return { method, path, body: text, headers: { 'content-type': type, ...headers } };
}

/** A POST that stores nothing, so that the limit of the store does not end it early. */
export function dryRun(path: string, body: unknown, type = json, headers = {}): Request {
  return request('POST', `${path}?dryRun=All`, body, type, headers);
}

let scenes = 0;

/** A namespace for one request, and a name for its objects outside of the namespace. */
export class Scene {
  readonly name = `scene-${scenes++}`;
  readonly #server: MeasuredApiserver;

  private constructor(server: MeasuredApiserver) {
    this.#server = server;
  }

  static async create(server: MeasuredApiserver): Promise<Scene> {
    const scene = new Scene(server);
    await scene.add('/api/v1/namespaces', { metadata: { name: scene.name } });
    await scene.add(scene.path('serviceaccounts'), { metadata: { name: 'default' } });
    return scene;
  }

  path(resource: string, apiVersion = 'v1'): string {
    return `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}/namespaces/${this.name}/${resource}`;
  }

  async add(path: string, object: object): Promise<void> {
    await this.send(request('POST', path, object));
  }

  /** Sends a request that must succeed. */
  async send(sent: Request): Promise<void> {
    const { status, text } = await this.#server.send(sent);
    if (status >= 300) throw new Error(`${sent.method} ${sent.path}: ${text.slice(0, 1_000)}`);
  }

  /** Repeats a request until its response shows that a change has taken effect. */
  async until(sent: Request, isReady: (answer: Answer) => boolean): Promise<void> {
    await until(() => this.#server.send(sent), isReady);
  }

  /** Returns a definition whose objects have a `spec` with this schema. */
  definition(spec: object, version: object = {}): JsonMap & { spec: JsonMap & { versions: object[] } } {
    const schema = { openAPIV3Schema: { type: 'object', properties: { spec } } };
    return {
      metadata: { name: `things.${this.name}.example.com` },
      spec: {
        group: `${this.name}.example.com`,
        scope: 'Namespaced',
        names: { plural: 'things', kind: 'Thing' },
        versions: [{ name: 'v1', served: true, storage: true, schema, ...version }],
      },
    };
  }

  /** Creates a definition, and returns the path of its objects. */
  async define(spec: object, version?: object): Promise<string> {
    await this.add(definitions, this.definition(spec, version));
    const path = this.path('things', `${this.name}.example.com/v1`);
    await this.until({ method: 'GET', path }, ({ status }) => status === 200);
    return path;
  }

  thing(spec: unknown): object {
    return { apiVersion: `${this.name}.example.com/v1`, kind: 'Thing', metadata: { name: 'a' }, spec };
  }
}

export const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
