import { apiVersionOf, type Resource } from '@wherry/api';
import { encodeProtobufEnvelope, encodeProtobufMessage } from '@wherry/api/protobuf';
import type { Json } from './maximal.ts';
import type { Random } from './random.ts';
import { changeBytes, changeValue, strangeText, strangeValue } from './strange-values.ts';

export interface StrangeRequest {
  readonly method: string;
  /** With the query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer | undefined;
}

/** An object that the server accepts. */
export interface Sample {
  readonly resource: Resource;
  readonly object: Json;
  /**
   * Whether stored objects of this kind would change how the server handles other requests, or make it connect
   * elsewhere.
   */
  readonly isDryRun: boolean;
}

const patchTypes = [
  'application/json-patch+json',
  'application/merge-patch+json',
  'application/strategic-merge-patch+json',
  'application/apply-patch+yaml',
];
const mediaTypes = [
  'application/json',
  'application/yaml',
  'application/vnd.kubernetes.protobuf',
  'application/json;as=Table;g=meta.k8s.io;v=v1',
  'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1',
  'application/vnd.kubernetes.protobuf;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1',
  'application/cbor',
  'text/plain',
  '*/*;q=x',
  ';;;,,,',
];
const selectors = [
  'app=a',
  'app in (a,b),!c',
  'app notin (),x',
  'a=b=c',
  'metadata.name=x',
  'spec.nodeName!=',
  'status.phase=Running,metadata.namespace=fuzz',
  'involvedObject.uid=\\,',
];
const parameters: Readonly<Record<string, readonly string[]>> = {
  labelSelector: selectors,
  fieldSelector: selectors,
  limit: ['0', '1', '-1', '1e3', '9223372036854775808'],
  continue: ['x', 'eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTEsInN0YXJ0IjoiLi4vIn0', '====', 'bnVsbA'],
  resourceVersion: ['0', '1', '-1', '9223372036854775808', '01'],
  resourceVersionMatch: ['Exact', 'NotOlderThan', 'x'],
  timeoutSeconds: ['0', '1', '-1', '1e9', 'x'],
  pretty: ['true', '1', 'x'],
  fieldManager: ['a', 'a'.repeat(129), '\u0001'],
  fieldValidation: ['Strict', 'Warn', 'Ignore', 'x'],
  force: ['true', 'false', '2'],
  gracePeriodSeconds: ['0', '-1', '99999999999999999999'],
  propagationPolicy: ['Orphan', 'Foreground', 'x'],
  orphanDependents: ['true', 'x'],
  includeObject: ['None', 'x'],
  dryRun: ['All', 'x'],
};

const methods = ['POST', 'POST', 'PUT', 'PUT', 'PATCH', 'PATCH', 'PATCH', 'GET', 'DELETE'];

/** A request that differs from a correct one in a few places. */
export function strangeRequest(random: Random, sample: Sample): StrangeRequest {
  const method = random.pick(sample.isDryRun ? ['POST', 'PATCH'] : methods);
  const isWrite = method !== 'GET';
  const query = queryOf(random, method === 'PATCH' || random.chance(0.2) ? 2 : 0);
  if (method === 'PATCH' && random.chance(0.9)) query.set('fieldManager', 'fuzz');
  if (isWrite && sample.isDryRun) query.set('dryRun', 'All');
  const content = isWrite ? contentOf(random, method, sample) : { headers: {}, body: undefined };
  const accept = random.chance(0.3) ? random.pick(mediaTypes) : 'application/json';
  return {
    method,
    path: `${pathOf(random, method, sample)}?${query.toString()}`,
    headers: { ...content.headers, accept },
    body: content.body,
  };
}

function queryOf(random: Random, count: number): URLSearchParams {
  const query = new URLSearchParams();
  const names = Object.keys(parameters);
  for (let i = random.below(count + 1); i > 0; i--) {
    const name = random.pick(names);
    query.append(name, random.chance(0.2) ? strangeText(random) : random.pick(parameters[name]!));
  }
  return query;
}

/** Subresources that connect to other servers are left out. */
const subresources = ['status', 'scale', 'eviction', 'binding', 'token', 'resize', 'ephemeralcontainers', 'approval'];

function pathOf(random: Random, method: string, { resource, object }: Sample): string {
  const { name, namespace } = object['metadata'] as { name: string; namespace?: string };
  const root = resource.group === '' ? '/api' : '/apis';
  const steps = [root.slice(1), ...apiVersionOf(resource).split('/')];
  if (namespace !== undefined) steps.push('namespaces', namespace);
  steps.push(resource.plural);
  if (method !== 'POST' && random.chance(method === 'GET' ? 0.5 : 0.95)) steps.push(name);
  if (random.chance(0.1)) steps.push(random.pick(subresources));
  if (random.chance(0.05)) steps[random.below(steps.length)] = strangeText(random);
  return `/${steps.map(encodePathStep).join('/')}`;
}

function encodePathStep(step: string): string {
  return encodeURIComponent(step.toWellFormed());
}

interface Content {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
}

function contentOf(random: Random, method: string, sample: Sample): Content {
  if (method === 'DELETE')
    return json(random, changeValue(random, { propagationPolicy: 'Background', dryRun: ['All'] }));
  if (method === 'PATCH') return patchOf(random, sample);
  const changed = changeSome(random, sample.object) as Json;
  if (sample.resource.custom || random.chance(0.75)) return json(random, changed);
  const { schema, kind } = sample.resource;
  // Only correct objects can be encoded.
  const message = encodeProtobufMessage(schema, sample.object);
  const bytes = random.chance(0.5)
    ? encodeProtobufEnvelope(apiVersionOf(sample.resource), kind, changeBytes(random, message))
    : changeBytes(random, encodeProtobufEnvelope(apiVersionOf(sample.resource), kind, message));
  return { headers: { 'content-type': 'application/vnd.kubernetes.protobuf' }, body: bytes };
}

function changeSome(random: Random, value: unknown): unknown {
  let changed = value;
  for (let i = random.below(3); i > 0; i--) changed = changeValue(random, changed);
  return changed;
}

/** JSON is YAML, too. Now and then a key is doubled, or the text is damaged. */
function json(random: Random, value: unknown, type = random.pick(['application/json', 'application/yaml'])): Content {
  let text = JSON.stringify(value) ?? '';
  if (random.chance(0.05)) text = text.replace(/"(\w+)":/, '"$1":null,"$1":');
  const bytes = Buffer.from(text);
  return {
    headers: { 'content-type': random.chance(0.03) ? random.pick(mediaTypes) : type },
    body: random.chance(0.05) ? changeBytes(random, bytes) : bytes,
  };
}

function patchOf(random: Random, { object }: Sample): Content {
  const type = random.pick(patchTypes);
  if (type === 'application/json-patch+json') return json(random, operationsOn(random, object), type);
  const patch = structuredClone(object);
  if (type === 'application/strategic-merge-patch+json' && random.chance(0.4)) addDirective(random, patch);
  return json(random, changeSome(random, patch), type);
}

/** Adds a directive of strategic merge patches to an object somewhere in the patch. */
function addDirective(random: Random, patch: Json): void {
  let place = patch;
  for (let inner: unknown = patch; typeof inner === 'object' && inner !== null && random.chance(0.8); ) {
    if (!Array.isArray(inner)) place = inner as Json;
    inner = random.pick(Object.values(inner));
  }
  const [name, values] = random.pick([
    ['$patch', ['delete', 'replace', 'merge', 'x', null]],
    ['$retainKeys', [['name'], 'x', [1], null]],
    ['$setElementOrder/containers', [[{ name: 'c' }], ['c'], [{}], 1]],
    ['$deleteFromPrimitiveList/finalizers', [['example.com/hold'], [{}], 'x']],
    [`$setElementOrder/${strangeText(random)}`, [[]]],
  ] as const);
  place[name] = random.pick<unknown>(values);
}

function operationsOn(random: Random, object: Json): unknown[] {
  return Array.from({ length: 1 + random.below(4) }, () => ({
    op: random.pick(['add', 'remove', 'replace', 'move', 'copy', 'test', 'x']),
    path: pointerInto(random, object),
    from: pointerInto(random, object),
    value: random.chance(0.5) ? strangeValue(random) : changeValue(random, object['spec'] ?? {}),
  }));
}

function pointerInto(random: Random, object: Json): string {
  let pointer = '';
  for (let inner: unknown = object; typeof inner === 'object' && inner !== null && random.chance(0.8); ) {
    const keys = Object.keys(inner);
    const key =
      random.chance(0.1) || keys.length === 0 ? random.pick(['-', '-1', '99', strangeText(random)]) : random.pick(keys);
    pointer += `/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`;
    inner = (inner as Json)[key];
  }
  return pointer;
}
