import { splitApiVersion, type CustomResourceDefinition, type Resource } from '@wherry/api';
import { isNotFound, StatusError, type KubeObject } from '@wherry/apimachinery';
import { retry } from '@wherry/basics';
import { ConnectionError, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { resourceOfKind } from '../runner/discover.ts';
import type { Manifest } from './parse.ts';
import type { Problem } from './problems.ts';

export interface ApplierOptions {
  /** The client of the controller-manager. The default audit policy does not record its reads. */
  readonly reader: RestClient;
  readonly writer: RestClient;
  readonly log: Logger;
}

const applyQuery = { fieldManager: 'wherry-manifests', force: 'true', fieldValidation: 'Strict' };
/** Time for the apiserver to serve the kind of a new CustomResourceDefinition. */
const servedTimeoutMs = 10_000;

/** The state of one pass over all manifests. */
interface Pass {
  readonly signal: AbortSignal;
  /** The file of each object so far. */
  readonly paths: Map<string, string>;
  readonly resources: Map<string, Promise<Resource>>;
  /** The kinds, as `group/kind`, whose definitions this pass has applied. */
  readonly newKinds: Set<string>;
}

/** Applies manifests on the server, and takes over fields that others have changed. It never deletes an object. */
export class Applier {
  readonly #options: ApplierOptions;
  /** The version of each object after its manifest was applied. While it stays the same, nothing needs a repair. */
  readonly #versions = new WeakMap<Manifest, string>();

  constructor(options: ApplierOptions) {
    this.#options = options;
  }

  /** Applies the objects in their order. An object that fails does not stop the others. */
  async applyAll(manifests: readonly Manifest[], signal: AbortSignal): Promise<Problem[]> {
    const pass: Pass = { signal, paths: new Map(), resources: new Map(), newKinds: new Set() };
    const problems: Problem[] = [];
    for (const manifest of manifests) {
      try {
        await this.#apply(manifest, pass);
      } catch (error) {
        problems.push(problemOf(manifest, error as Error));
        if (signal.aborted || error instanceof ConnectionError) break;
      }
    }
    return problems;
  }

  async #apply(manifest: Manifest, pass: Pass): Promise<void> {
    const { reader, writer, log } = this.#options;
    const { path, object } = manifest;
    const { signal } = pass;
    const resource = await this.#resourceOf(object, pass);
    const { name } = object.metadata;
    const namespace = resource.namespaced ? object.metadata.namespace || 'default' : undefined;
    const key = `${resource.group}/${resource.kind}/${namespace}/${name}`;
    const earlier = pass.paths.get(key);
    // Two manifests of an object would overwrite each other for ever.
    if (earlier !== undefined) throw new Error(`the object is already defined in ${earlier}`);
    pass.paths.set(key, path);

    const objects = reader.resource(resource);
    const before = await objects.get(name, { namespace, signal }).then(versionOf, (error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
    const applied = this.#versions.get(manifest);
    if (applied !== undefined && applied === before) return;
    const { body, headers } = await writer.raw({
      method: 'PATCH',
      path: objects.path(namespace, name),
      query: applyQuery,
      contentType: 'application/apply-patch+yaml',
      body: { ...object, metadata: { ...object.metadata, namespace } },
      signal,
    });
    const after = JSON.parse(body.toString()) as KubeObject;
    this.#versions.set(manifest, versionOf(after));
    const fields = { path, kind: object.kind, namespace, name };
    if (versionOf(after) !== before) log.info(fields, 'manifest applied');
    if (applied === undefined && headers['warning'] !== undefined)
      log.warn({ ...fields, warning: headers['warning'] }, 'the apiserver warned about a manifest');
    if (resource.group === 'apiextensions.k8s.io') {
      const { spec } = after as CustomResourceDefinition;
      pass.newKinds.add(`${spec.group}/${spec.names.kind}`);
    }
  }

  #resourceOf({ apiVersion, kind }: Manifest['object'], { resources, newKinds, signal }: Pass): Promise<Resource> {
    const key = `${apiVersion}/${kind}`;
    const find = (): Promise<Resource> => resourceOfKind(this.#options.reader, apiVersion, kind);
    const isNew = newKinds.has(`${splitApiVersion(apiVersion).group}/${kind}`);
    const found =
      resources.get(key) ?? (isNew ? retry(find, { timeoutMs: servedTimeoutMs, intervalMs: 100, signal }) : find());
    resources.set(key, found);
    return found;
  }
}

function versionOf({ metadata }: KubeObject): string {
  return `${metadata.uid}/${metadata.resourceVersion}`;
}

function problemOf({ path, object }: Manifest, error: Error): Problem {
  const { name, namespace } = object.metadata;
  const subject = `${object.kind} ${namespace ? `${namespace}/` : ''}${name}`;
  if (object.kind !== 'Secret' || !(error instanceof StatusError))
    return { path, reason: 'ApplyFailed', message: `${subject}: ${error.message}` };
  const message = `${subject}: rejected with status ${error.code}; the log of the controller-manager has the reason`;
  return { path, reason: 'ApplyFailed', message, detail: error.message };
}
