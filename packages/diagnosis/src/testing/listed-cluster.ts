// Serves objects as an apiserver lists them, so that tests cover the reading of a snapshot too.
import type { KubeObject } from '@wherry/apimachinery';
import { examine, findingsInNamespace, readSnapshot, type Get, type Report, type Snapshot } from '../index.ts';
import { apiGroupOf, isCustom, paths } from '../kinds.ts';
import type { IngressProbes } from '../network/ingress-facts.ts';
import type { Kind } from '../snapshot.ts';

interface Options extends Pick<IngressProbes, 'parseCertificate'> {
  /** Errors for the lists of resources, by their plural. */
  readonly errors?: Readonly<Record<string, { code: number; message?: string }>>;
  /** Logs by the name of the pod. */
  readonly logs?: Readonly<Record<string, string>>;
  /** The age of all objects. Default: one hour. */
  readonly ageMs?: number;
}

type Fields = Record<string, unknown> & { metadata?: object };

export const created = '2026-01-01T00:00:00Z';

/** @param place `NAME` in the namespace shop, `NAMESPACE/NAME`, or `/NAME` without a namespace */
export function make(kind: string, place: string, fields: Fields = {}): KubeObject {
  const [name = '', namespace = 'shop'] = place.split('/').toReversed();
  const metadata = { name, namespace: namespace || undefined, uid: `${kind}/${place}`, creationTimestamp: created };
  const apiVersion = paths[kind as Kind]?.[0].replace(/^apis?\//, '') ?? 'data.acme.io/v1';
  return { apiVersion, kind, ...fields, metadata: { ...metadata, ...fields.metadata } };
}

export function ownedBy({ apiVersion, kind, metadata: { name, uid } }: KubeObject): { ownerReferences: object[] } {
  return { ownerReferences: [{ apiVersion, kind, name, uid, controller: true }] };
}

export function failing(message: string): { status: object } {
  return { status: { conditions: [{ type: 'Ready', status: 'False', message }] } };
}

/** Returns a StatefulSet, a Service with port 443, and its pod. `state` is that of a container that is not ready. */
export function server(place: string, state?: object | 'stopped', container: object = {}): KubeObject[] {
  const app = place.split('/').at(-1);
  const labels = { app };
  const spec = { serviceAccountName: app, containers: [{ name: 'app', image: 'app', ...container }] };
  const ready = state === undefined;
  const set = make('StatefulSet', place, {
    spec: { replicas: state === 'stopped' ? 0 : 1, template: { metadata: { labels }, spec } },
    status: ready ? { readyReplicas: 1, availableReplicas: 1, updatedReplicas: 1 } : {},
  });
  const service = make('Service', place, { spec: { selector: labels, ports: [{ port: 443 }] } });
  if (state === 'stopped') return [set, service];
  const status = {
    phase: 'Running',
    conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
    containerStatuses: [{ name: 'app', ready, restartCount: 3, state: state ?? { running: { startedAt: created } } }],
  };
  const metadata = { labels, ...ownedBy(set) };
  return [set, service, make('Pod', `${place}-0`, { metadata, spec: { ...spec, nodeName: 'a' }, status })];
}

/** Reads and examines the namespace shop, as `wherry why` does. */
export async function examineShop(
  objects: readonly KubeObject[],
  options: Options = {},
): Promise<Report & { snapshot: Snapshot }> {
  const get = serve([make('Namespace', '/shop'), ...objects], options);
  const nowMs = Date.parse(created) + (options.ageMs ?? 3_600_000);
  const { parseCertificate } = options;
  const snapshot = await readSnapshot(get, { namespace: 'shop', nowMs, isThorough: true, parseCertificate });
  const { findings, notes, notReady } = examine(snapshot);
  return {
    snapshot,
    findings: findingsInNamespace(findings, 'shop'),
    notes: findingsInNamespace(notes, 'shop'),
    notReady: findingsInNamespace(notReady, 'shop'),
  };
}

export function serve(objects: readonly KubeObject[], { errors = {}, logs = {} }: Options = {}): Get {
  const lists = Map.groupBy(objects, (one) => `${one.apiVersion}/${pluralOf(one)}`);
  const samples = [...lists.values()].flatMap((list) => list.slice(0, 1)).filter(isCustom);
  const groups = [...new Set(samples.map(({ apiVersion = '' }) => apiVersion))].map((apiVersion) => {
    return { name: apiGroupOf({ apiVersion }), versions: [{ version: apiVersion.split('/')[1] }] };
  });
  return async (path) => {
    const { pathname, searchParams } = new URL(path, 'http://api');
    if (pathname === '/apis') return { groups };
    if (pathname.endsWith('/log')) return logs[pathname.split('/').at(-2) ?? ''] ?? '';
    const [, apiVersion, namespace, plural] =
      /^\/apis?\/(v1|[^/]+\/\w+)(?:\/namespaces\/([^/]+))?(?:\/(\w+))?$/.exec(pathname) ?? [];
    if (plural === undefined)
      return { resources: samples.filter((one) => one.apiVersion === apiVersion).map(resourceOf) };
    if (errors[plural]) throw Object.assign(new Error('refused'), errors[plural]);
    const name = /metadata\.name=(.*)/.exec(searchParams.get('fieldSelector') ?? '')?.[1];
    const items = (lists.get(`${apiVersion}/${plural}`) ?? []).filter(
      ({ metadata }) =>
        [undefined, metadata.namespace].includes(namespace) && [undefined, metadata.name].includes(name),
    );
    const start = Number(searchParams.get('continue'));
    const end = start + Number(searchParams.get('limit'));
    return { items: items.slice(start, end), metadata: { continue: end < items.length ? String(end) : '' } };
  };
}

function resourceOf(sample: KubeObject): object {
  return {
    name: pluralOf(sample),
    kind: sample.kind,
    namespaced: Boolean(sample.metadata.namespace),
    verbs: ['watch'],
  };
}

function pluralOf({ kind = '' }: KubeObject): string {
  return paths[kind as Kind]?.[1] ?? `${kind.toLowerCase()}s`;
}
