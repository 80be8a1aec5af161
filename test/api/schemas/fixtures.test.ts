/** Upstream keeps an object of each kind with all fields set, as JSON, YAML and protobuf. APIService has none. */
import { readFileSync } from 'node:fs';
import { apiVersionOf, Binding, Eviction, resources, Scale, TokenRequest } from '@wherry/api';
import { decodeProtobufEnvelope, encodeProtobufEnvelope, encodeProtobufMessage } from '@wherry/api/protobuf';
import { decode, type ObjectSchema } from '@wherry/apimachinery';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { parseJsonBody, parseYamlBody } from '../../../apps/apiserver/src/encoding/body.ts';
import { decodeProtobufBody } from '../../../apps/apiserver/src/encoding/protobuf/decode-body.ts';
import { toYaml } from '../../../apps/apiserver/src/encoding/yaml.ts';
import { upstreamFiles } from './upstream-files.ts';
import { findMessage } from './upstream-messages.ts';

const kinds: { group: string; version: string; kind: string; schema: ObjectSchema }[] = [
  ...resources.filter(({ kind }) => kind !== 'APIService' && kind !== 'Binding'),
  { group: '', version: 'v1', kind: 'Binding', schema: Binding },
  { group: 'authentication.k8s.io', version: 'v1', kind: 'TokenRequest', schema: TokenRequest },
  { group: 'autoscaling', version: 'v1', kind: 'Scale', schema: Scale },
  { group: 'policy', version: 'v1', kind: 'Eviction', schema: Eviction },
];

describe.for(kinds)('the fixture of $group $version $kind', ({ group, version, kind, schema }) => {
  const read = (format: string): Buffer =>
    readFileSync(upstreamFiles(`{api,*/pkg/apis}/testdata/HEAD/${group || 'core'}.${version}.${kind}.${format}`)[0]!);
  const object = JSON.parse(read('json').toString()) as object;

  test('is decoded from JSON, YAML and protobuf without a change', async () => {
    const expected = { object: withKnownDifferences(object), errors: [], strict: [] };
    expect(decode(schema, parseJsonBody(read('json'), true).value)).toEqual(expected);
    expect(decode(schema, (await parseYamlBody(read('yaml'))).value)).toEqual(expected);
    expect(decode(schema, decodeProtobufBody(read('pb')))).toEqual(expected);
  });

  test('is encoded to equal YAML and protobuf', () => {
    const options = { version: '1.1' } as const;
    expect(parse(toYaml(object), options)).toEqual(parse(read('yaml').toString(), options));
    const raw = encodeProtobufMessage(schema, object);
    const encoded = encodeProtobufEnvelope(apiVersionOf({ group, version }), kind, raw);
    expect(readAsUpstream(schema, encoded)).toEqual(readAsUpstream(schema, read('pb')));
  });
});

/** packages/api/README.md has the reasons for these two differences. */
function withKnownDifferences(object: object): unknown {
  const text = JSON.stringify(object)
    .replace('"disruptedPods":{"disruptedPodsKey":null},', '')
    .replace('"nodeAllocatableResourceClaimStatuses":[{', '$&"resources":{},');
  return JSON.parse(text);
}

/** The bytes cannot be compared, because Go also writes zero values. */
function readAsUpstream({ id }: ObjectSchema, body: Buffer): object {
  const message = findMessage(id)!;
  const { raw, ...envelope } = decodeProtobufEnvelope(body);
  return { envelope, fields: message.toObject(message.decode(raw), { defaults: true, longs: String, bytes: String }) };
}
