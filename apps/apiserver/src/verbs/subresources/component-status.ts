import { request } from 'node:https';
import { ComponentStatus } from '@wherry/api';
import { notFound } from '@wherry/apimachinery';
import { encodeForStorage, entryFromStorage, type Entry } from '../../cache/entry.ts';
import { selectView } from '../../encoding/views/select-view.ts';
import { groupResource } from '../../registry/object-meta.ts';
import type { Registry } from '../../registry/registry.ts';
import type { Served } from '../../registry/served.ts';
import { encodedJsonAnswer, type Answer, type RequestContext } from '../../request/context.ts';
import { parseSelection } from '../selection.ts';

/** Checks a component. The message is its response or the error. */
type Probe = (registry: Registry) => Promise<{ ok: boolean; message: string }>;

const timeoutMs = 1_000;
const probes: ReadonlyMap<string, Probe> = new Map<string, Probe>([
  ['controller-manager', (registry) => probe(registry, 'https://127.0.0.1:10257/healthz')],
  ['etcd-0', probeStore],
  ['scheduler', (registry) => probe(registry, 'https://127.0.0.1:10259/healthz')],
]);

/** GET componentstatuses: checks the store and the daemons on this host, like upstream's deprecated API. */
export async function listComponentStatuses(
  context: RequestContext,
  registry: Registry,
  served: Served,
): Promise<Answer> {
  const view = selectView(context, served);
  const selection = parseSelection(context, served);
  const all = await Promise.all([...probes.keys()].map((name) => observe(name, registry, served)));
  const named = all.filter(({ key }) => selection.key === undefined || selection.key === key);
  const entries = named.filter((entry) => selection.matches?.(entry) ?? true);
  const { body, length } = view.list(entries, { resourceVersion: String(registry.hub.revision) });
  return { status: 200, contentType: view.contentType, body, length };
}

export async function getComponentStatus(context: RequestContext, registry: Registry, served: Served): Promise<Answer> {
  const view = selectView(context, served);
  const { name } = context.info;
  if (!probes.has(name)) throw notFound(groupResource(served), name);
  return { ...encodedJsonAnswer(200, view.one(await observe(name, registry, served))), contentType: view.contentType };
}

async function observe(name: string, registry: Registry, served: Served): Promise<Entry> {
  const { ok, message } = await probes.get(name)!(registry);
  const condition = ok ? { type: 'Healthy', status: 'True', message } : { type: 'Healthy', status: 'False', message };
  const { encoding } = served.cache;
  const object: ComponentStatus = { metadata: { name }, conditions: [condition] };
  return entryFromStorage(name, registry.hub.revision, encodeForStorage(encoding, object), encoding);
}

async function probeStore({ hub }: Registry): Promise<{ ok: boolean; message: string }> {
  try {
    await hub.sync();
    return { ok: true, message: 'ok' };
  } catch (error) {
    return { ok: false, message: error instanceof Error ? error.message : String(error) };
  }
}

/**
 * Requests the health check of a component. Certificates are not verified, because the daemons sign their own. The
 * request contains no secrets, and its response is only displayed.
 */
async function probe({ isSimulatedAddress }: Registry, url: string): Promise<{ ok: boolean; message: string }> {
  if (isSimulatedAddress?.(new URL(url).hostname)) return { ok: false, message: 'a simulated component has no port' };
  return new Promise((resolve) => {
    const sent = request(url, { rejectUnauthorized: false, timeout: timeoutMs, agent: false }, (response) => {
      response.resume();
      const ok = response.statusCode === 200;
      resolve({ ok, message: ok ? 'ok' : `HTTP status ${response.statusCode}` });
    });
    sent.on('timeout', () => sent.destroy(new Error('timeout')));
    sent.on('error', (error) => resolve({ ok: false, message: `Get "${url}": ${error.message}` }));
    sent.end();
  });
}
