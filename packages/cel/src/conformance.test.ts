import { tests } from '@bufbuild/cel-spec/testdata/conformance.js';
import { describe, expect, test } from 'vitest';
import { compileStoredExpression } from './expression.ts';
import { CompilationError, EvaluationError } from './language/errors.ts';
import { formatType } from './language/types.ts';
import { setMapEntry, TypeValue, UnsignedInt } from './language/values.ts';
import { kubernetesEnvironment } from './libraries/index.ts';

/** A case of the CEL project: the message cel.expr.conformance.test.SimpleTest as JSON. */
interface Case {
  readonly name: string;
  readonly expr: string;
  readonly container?: string;
  readonly disableCheck?: boolean;
  readonly checkOnly?: boolean;
  readonly typeEnv?: readonly { readonly name: string; readonly ident?: { readonly type: JsonType } }[];
  readonly bindings?: Readonly<Record<string, { readonly value: JsonValue }>>;
  readonly value?: JsonValue;
  readonly typedResult?: { readonly result?: JsonValue; readonly deducedType: JsonType };
  readonly evalError?: unknown;
}

interface JsonType {
  readonly primitive?: string;
  readonly listType?: { readonly elemType: JsonType };
  readonly mapType?: { readonly keyType: JsonType; readonly valueType: JsonType };
}

interface JsonValue {
  readonly int64Value?: string;
  readonly uint64Value?: string;
  readonly doubleValue?: number | string;
  readonly stringValue?: string;
  readonly boolValue?: boolean;
  readonly bytesValue?: string;
  readonly typeValue?: string;
  readonly listValue?: { readonly values?: readonly JsonValue[] };
  readonly mapValue?: { readonly entries?: readonly { readonly key: JsonValue; readonly value: JsonValue }[] };
}

/** Suites for features that Kubernetes does not have. */
const omittedSuites: Readonly<Record<string, string>> = {
  block_ext: 'cel.block() is not enabled',
  encoders_ext: 'the library for base64 is not enabled',
  math_ext: 'the library math is not enabled',
  ...Object.fromEntries(
    ['dynamic', 'enums', 'proto2', 'proto2_ext', 'proto3', 'wrappers'].map((name) => [name, 'protobuf messages']),
  ),
};

/** Cases in the other suites that need such a feature. */
const omittedCases: Readonly<Record<string, (one: Case) => boolean>> = {
  'protobuf messages': (one) =>
    /TestAllTypes|google\.protobuf\.\w+ ?\{|objectValue|messageType/.test(JSON.stringify(one)),
  'containers, which are namespaces for names': ({ container }) => container !== undefined,
  'variables with dots in their names': ({ typeEnv = [] }) => typeEnv.some(({ name }) => name.includes('.')),
  'functions that the case declares': ({ typeEnv = [] }) => typeEnv.some(({ ident }) => ident === undefined),
};

/** The results of cel-go 0.26 with the options of Kubernetes, where they differ from the specification. */
const upstreamResults: Readonly<Record<string, unknown>> = {
  // cel-go accepts map keys of any type.
  'fields/map_key_float': 5n,
  'fields/map_key_null': false,
  // Without the option EnableErrorOnBadPresenceTest, a value that cannot have fields has no fields.
  'optionals/map_null_entry_no_such_key': false,
  'optionals/map_present_key_invalid_field': false,
  // A search from beyond the end of a string returns -1, as these cases compare.
  'string_ext/indexof_out_of_range': true,
  'string_ext/lastindexof_out_of_range': true,
  // Kubernetes has version 2 of the library strings. The specification describes format() of version 4.
  'string_ext/scientific notation formatting clause': '1.052033×10⁰³',
  'string_ext/scientific notation formatting clause in a string variable': '1.052033×10⁰³',
  'string_ext/default precision for scientific notation': '2.718280×10⁰⁰',
  'string_ext/dyntype support for scientific notation': '2.718280×10⁰⁰',
  'string_ext/list support for string': '["abc", 3.140000, null, [9, 8, 7, 6], timestamp("2023-02-03T23:31:20Z")]',
  'string_ext/dyntype NaN/infinity support': '["NaN", "+Inf", "-Inf"]',
  'string_ext/dyntype support for lists': '[6, 4.200000, "a string"]',
  'string_ext/map support for string':
    '{"key1":b"xyz", "key2":duration("7200s"), "key3":2.718280, "key4":true, "key5":null}',
  'string_ext/map support (all key types)': '{1:"value1", 2:"value2", true:"NaN"}',
  'string_ext/dyntype support for maps': '{"strKey":"x", 6:duration("422s"), true:42}',
};

const cases = (tests.suites ?? [])
  .filter((suite) => !(suite.name in omittedSuites))
  .flatMap(({ name: suite, suites: sections = [] }) =>
    sections.flatMap(({ name: section, tests: list = [] }) =>
      list.map(({ original, error, type }) => {
        const one = original as unknown as Case;
        return { ...one, id: `${suite}/${one.name}`, section, upstreamError: error, upstreamType: type };
      }),
    ),
  )
  .filter((one) => !Object.values(omittedCases).some((needs) => needs(one)));

describe('the cases of the CEL project', () => {
  test('are not omitted by mistake', () => {
    expect(cases.length).toBeGreaterThan(1_250);
    expect(cases.map(({ id }) => id)).toEqual(expect.arrayContaining(Object.keys(upstreamResults)));
  });

  test.each(cases.map((one) => [one.id, one.section, one] as const))('%s in %s', (id, _, one) => {
    const environment = kubernetesEnvironment.extend();
    for (const { name, ident } of one.typeEnv ?? []) environment.variable(name, typeText(ident!.type));
    // New expressions must not mix types in the elements of a list or map, as many cases do.
    const compile = () => compileStoredExpression(one.expr, environment);
    // Kubernetes always checks types, so it rejects the cases that cel-go can only run without the check.
    // Wrong clauses of format() are an exception: they fail during the evaluation.
    if (one.disableCheck && one.upstreamError !== undefined && one.section !== 'format_errors')
      return expect(compile).toThrow(CompilationError);
    const { type, run } = compile();
    if (one.typedResult !== undefined) expect(formatType(type)).toBe(one.upstreamType);
    if (one.checkOnly) return;
    const variables = Object.entries(one.bindings ?? {}).map(([name, { value }]) => [name, toValue(value)] as const);
    const { value, error } = run(Object.fromEntries(variables), 1_000_000);
    if (id in upstreamResults) return expect(error ?? value).toStrictEqual(upstreamResults[id]);
    if (one.evalError !== undefined) return expect(error).toBeInstanceOf(EvaluationError);
    expect(error ?? value).toStrictEqual(toValue(one.value ?? one.typedResult?.result ?? { boolValue: true }));
  });
});

function typeText({ primitive, listType, mapType }: JsonType): string {
  if (listType !== undefined) return `list(${typeText(listType.elemType)})`;
  if (mapType !== undefined) return `map(${typeText(mapType.keyType)}, ${typeText(mapType.valueType)})`;
  return primitive?.toLowerCase().replace('64', '') ?? 'dyn';
}

function toValue(json: JsonValue): unknown {
  if (json.int64Value !== undefined) return BigInt(json.int64Value);
  if (json.uint64Value !== undefined) return new UnsignedInt(BigInt(json.uint64Value));
  if (json.doubleValue !== undefined) return Number(json.doubleValue);
  if (json.bytesValue !== undefined) return Uint8Array.from(Buffer.from(json.bytesValue, 'base64'));
  if (json.typeValue !== undefined) return new TypeValue(json.typeValue);
  if (json.listValue !== undefined) return (json.listValue.values ?? []).map(toValue);
  if (json.mapValue === undefined) return json.stringValue ?? json.boolValue ?? null;
  const map = new Map<unknown, unknown>();
  for (const { key, value } of json.mapValue.entries ?? []) setMapEntry(map, toValue(key), toValue(value));
  return map;
}
