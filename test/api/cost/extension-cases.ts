import type { Request } from './measured-apiserver.ts';
import {
  applyPatch,
  definitions,
  dryRun,
  json,
  mapOf,
  nameOf,
  nested,
  request,
  times,
  yaml,
  type Case,
  type Scene,
} from './scene.ts';

const text = { type: 'string' };
const anything = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
const listOf = (items: object) => ({ type: 'array', items });
const withRules = (schema: object, ...rules: string[]) => ({
  ...schema,
  'x-kubernetes-validations': rules.map((rule) => ({ rule })),
});
/** Returns a map with many keys at a depth that grows with their number. */
const deep = (n: number, value: unknown) => nested<object>(Math.min(n / 10, 900), mapOf(n, value), (a) => ({ a }));
const deepSchema = (depth: number, inner: object, more = {}) =>
  nested(depth, inner, (a) => ({ type: 'object', properties: { a }, ...more }));

/** Returns a case that creates a custom resource, from its schema and its spec at each size. */
const creating =
  (create: (n: number) => [schema: object, spec: unknown]): Case['prepare'] =>
  async (n, scene) => {
    const [schema, spec] = create(n);
    return dryRun(await scene.define(schema), scene.thing(spec));
  };

const formats = ['duration', 'uri', 'email', 'hostname', 'ipv6', 'cidr', 'byte', 'date-time', 'rgbcolor', 'isbn'];

const customResources: Case[] = [
  {
    name: 'a duration with many digits',
    largest: 3_000_000,
    status: 422,
    isCore: true,
    prepare: creating((n) => [{ ...text, format: 'duration' }, '1'.repeat(n)]),
  },
  {
    name: 'long texts in all formats',
    largest: 75_000,
    status: 422,
    prepare: creating((n) => [
      {
        type: 'object',
        properties: Object.fromEntries(formats.map((format) => [format, listOf({ ...text, format })])),
      },
      Object.fromEntries(
        formats.map((format) => [format, ['1', '1s', '1 ', 'a.'].map((part) => `${part.repeat(n / part.length)}!`)]),
      ),
    ]),
  },
  {
    name: 'a long text and a pattern with many states',
    largest: 3_000_000,
    status: 422,
    largestStatus: 413,
    prepare: creating((n) => [
      { ...text, pattern: n > 3_000 ? '[01]*1[01]{900}[2-9]' : '[01]*1[01]{9}[2-9]' },
      times(n / 16, (i) => (2 ** 16 + ((i * 40_503) % 65_521)).toString(2).slice(1)).join(''),
    ]),
  },
  {
    name: 'many items that are not in a long enum',
    largest: 100_000,
    status: 422,
    prepare: creating((n) => [listOf({ ...text, enum: times(n, nameOf) }), times(n, () => 'other')]),
  },
  {
    name: 'many items and a schema with many properties',
    largest: 40_000,
    status: 201,
    prepare: creating((n) => [listOf({ type: 'object', properties: mapOf(n, text) }), times(n, () => ({}))]),
  },
  {
    name: 'many items and many alternatives',
    largest: 40_000,
    status: 201,
    largestStatus: 413,
    prepare: creating((n) => [
      listOf({ ...text, allOf: times(n > 3_000 ? n : 10, () => ({ maxLength: 9 })) }),
      times(n, () => 'a'),
    ]),
  },
  {
    name: 'many items with a large default',
    small: 500,
    largest: 90_000,
    status: 413,
    prepare: creating((n) => [
      listOf({ type: 'object', properties: { a: { ...anything, default: mapOf(n, 1) } } }),
      times(n, () => ({})),
    ]),
  },
  {
    name: 'a set with many numbers',
    largest: 99_000,
    status: 201,
    prepare: creating((n) => [
      { ...listOf({ type: 'integer' }), 'x-kubernetes-list-type': 'set' },
      times(n, (i) => (i * 7_919) % n),
    ]),
  },
  {
    name: 'server-side apply of deeply nested fields',
    largest: 50_000,
    status: 200,
    async prepare(n, scene) {
      const path = `${await scene.define(anything)}/a?fieldManager=one`;
      await scene.send(request('PATCH', path, scene.thing(deep(n, 1)), applyPatch));
      return request('PATCH', path, scene.thing(deep(n, 2)), applyPatch);
    },
  },
  {
    name: 'an update below deeply nested rules',
    largest: 60_000,
    status: 200,
    async prepare(n, scene) {
      const depth = Math.min(n / 10, 300);
      const path = await scene.define(deepSchema(depth, listOf({ type: 'integer' }), withRules({}, 'has(self.a)')));
      const spec = (last: number) => nested<unknown>(depth, [...times(10 * n, () => 0), last], (a) => ({ a }));
      await scene.add(path, scene.thing(spec(1)));
      return request('PATCH', `${path}/a`, { spec: spec(2) }, 'application/merge-patch+json');
    },
  },
  ...Object.entries({ 'indented JSON': 'application/json;pretty=1', YAML: yaml }).map(
    ([format, accept]): Case => ({
      name: `a deeply nested list as ${format}`,
      small: 1_500,
      largest: 70_000,
      status: 200,
      async prepare(n, scene) {
        const path = await scene.define(anything);
        await scene.add(
          path,
          scene.thing({
            a: nested<unknown>(
              Math.min(n / 20, 900),
              times(10 * n, () => 0),
              (a) => [a],
            ),
          }),
        );
        return { method: 'GET', path: `${path}/a`, headers: { accept } };
      },
    }),
  ),
  {
    name: 'a table whose columns all search a long list',
    small: 1_000,
    largest: 15_000,
    status: 200,
    async prepare(n, scene) {
      const additionalPrinterColumns = times(n, (i) => ({
        name: nameOf(i),
        type: 'string',
        jsonPath: '.spec[?(@.a==1)]',
      }));
      const path = await scene.define(listOf(anything), { additionalPrinterColumns });
      await scene.add(path, scene.thing(times(n, () => ({ a: 2 }))));
      return { method: 'GET', path, headers: { accept: 'application/json;as=Table;g=meta.k8s.io;v=v1' } };
    },
  },
];

const defining =
  (create: (n: number) => object): Case['prepare'] =>
  (n, scene) =>
    dryRun(definitions, scene.definition(create(n)));

const definitionCases: Case[] = [
  {
    name: 'a definition with many mistakes',
    largest: 99_000,
    status: 422,
    prepare: defining((n) => ({ type: 'object', properties: mapOf(n, {}) })),
  },
  {
    name: 'a definition with many required properties and a rule',
    largest: 30_000,
    status: 201,
    prepare: defining((n) =>
      withRules({ type: 'object', properties: mapOf(n, text), required: times(n, nameOf) }, 'true'),
    ),
  },
  {
    name: 'a definition with nested defaults',
    largest: 45_000,
    status: 201,
    prepare: defining((n) =>
      deepSchema(Math.min(n / 10, 400), { type: 'object', properties: mapOf(n, text) }, { default: {} }),
    ),
  },
  {
    name: 'a stored definition with many versions',
    small: 100,
    largest: 9_000,
    status: 201,
    async prepare(n, scene) {
      const definition = scene.definition(text);
      const schema = { openAPIV3Schema: { type: 'object' } };
      definition.spec.versions.push(...times(n, (i) => ({ name: nameOf(i), served: true, storage: false, schema })));
      await scene.add(definitions, definition);
      const path = scene.path('things', `${scene.name}.example.com/v1`);
      await scene.until({ method: 'GET', path }, ({ status }) => status === 200);
      return dryRun(path, scene.thing('a'));
    },
  },
  {
    name: 'a definition with many rules',
    largest: 45_000,
    status: 201,
    prepare: defining((n) => withRules({ type: 'integer' }, ...times(n, (i) => `self != ${i}`))),
  },
  {
    name: 'a definition with many patterns',
    small: 10,
    largest: 2_000,
    status: 201,
    prepare: (n, scene) =>
      dryRun(
        definitions,
        scene.definition({ ...text, allOf: times(n, (i) => ({ pattern: `a{999}${scene.name}-${i}` })) }),
      ),
  },
  {
    name: 'a rule with many generic calls',
    largest: 9_000,
    status: 201,
    prepare: defining((n) => withRules({ type: 'integer' }, times(n, () => 'self==1').join('||'))),
  },
  {
    name: 'a rule with many mistakes',
    largest: 33_000,
    status: 422,
    prepare: defining((n) => withRules(text, `[${'a,'.repeat(n)}]`)),
  },
  {
    name: 'a rule whose type doubles in each step',
    small: 2,
    largest: 200,
    status: 422,
    prepare: defining((n) => withRules(text, `[1]${'.map(x, {x: x})'.repeat(n)}`)),
  },
  {
    name: 'a rule whose tree doubles in each step',
    small: 4,
    largest: 200,
    status: 422,
    prepare: defining((n) => withRules(text, `optional.of(1)${'.optMap(x, x)'.repeat(n)}`)),
  },
];

/** Binds a policy to the ConfigMaps of a scene, and returns a request that it evaluates. */
async function evaluating(scene: Scene, spec: object, data: object = {}, kind = 'validating'): Promise<Request> {
  const path = `/apis/admissionregistration.k8s.io/v1/${kind}admissionpolic`;
  const { name } = scene;
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }];
  const namespaceSelector = { matchLabels: { 'kubernetes.io/metadata.name': name } };
  // The condition fails for a ConfigMap with another name, which shows that the policy is in force.
  const matchConditions = [{ name: 'a', expression: 'object.metadata.name == "a" || 1 / 0 == 1' }];
  await scene.add(`${path}ies`, {
    metadata: { name },
    spec: { matchConstraints: { resourceRules, namespaceSelector }, matchConditions, ...spec },
  });
  const actions = kind === 'validating' ? { validationActions: ['Deny'] } : {};
  await scene.add(`${path}ybindings`, { metadata: { name }, spec: { policyName: name, ...actions } });
  await scene.until(dryRun(scene.path('configmaps'), { metadata: { name: 'other' } }), ({ status }) => status !== 201);
  return dryRun(scene.path('configmaps'), { metadata: { name: 'a' }, data }, json);
}

/** Makes an expression differ from those of earlier requests, which the apiserver has already compiled. */
const uncached = (expression: string, { name }: Scene) => `${expression} // ${name}`;

const validating =
  (expression: (n: number) => string, data?: (n: number) => object): Case['prepare'] =>
  (n, scene) =>
    evaluating(scene, { validations: [{ expression: uncached(expression(n), scene) }] }, data?.(n));

/** An expression whose cost is small, and whose value has 2^n numbers. */
const shared = (n: number) => `[dyn(1)]${'.map(x, dyn([x, x]))'.repeat(n)}`;
const longText = (n: number) => ({ a: 'a'.repeat(n) });

const policies: Case[] = [
  {
    name: 'a policy that doubles a list in each step',
    small: 22,
    largest: 28,
    status: 422,
    isCore: true,
    prepare: validating((n) => `[[1]]${'.map(x, x + x)'.repeat(n)}.size() > 0`),
  },
  ...['$ == $', '$ in [$]', 'sets.contains($, $)', '$.flatten(300).size() > 0', '"%s".format($) != ""'].map(
    (use): Case => ({
      name: `a policy with ${use} for a list that contains one part many times`,
      small: 22,
      largest: 200,
      status: 422,
      prepare: validating((n) => use.replaceAll('$', () => shared(n))),
    }),
  ),
  {
    name: 'a policy that replaces each character by the whole text',
    small: 4_000,
    largest: 1_000_000,
    status: 422,
    prepare: validating(() => 'object.data.a.replace("a", object.data.a) != ""', longText),
  },
  {
    name: 'a policy that searches a text for half of it',
    small: 40_000,
    largest: 1_000_000,
    status: 422,
    prepare: validating(
      () => 'object.data.a.lastIndexOf(object.data.a.substring(size(object.data.a) / 2) + "b") < 0',
      longText,
    ),
  },
  {
    name: 'a policy that builds a map with many numbers as keys',
    largest: 900_000,
    status: 201,
    largestStatus: 422,
    prepare: validating((n) => `lists.range(${n}).transformMap(i, v, v).size() > 0`),
  },
  {
    name: 'a policy that takes the size of a large map in a loop',
    largest: 99_000,
    status: 201,
    largestStatus: 422,
    prepare: validating(
      (n) => `lists.range(${n > 3_000 ? n : 3}).all(i, size(object.data) > 0)`,
      (n) => mapOf(n, ''),
    ),
  },
  {
    name: 'a policy whose variables are long lists',
    largest: 900_000,
    status: 201,
    prepare(n, scene) {
      const variables = times(3, (i) => ({ name: `v${i}`, expression: `lists.range(${n})` }));
      return evaluating(scene, {
        variables,
        validations: variables.map(({ name }) => ({ expression: `variables.${name}[0] == 0` })),
      });
    },
  },
  {
    name: 'a policy with many validations',
    small: 100,
    largest: 20_000,
    status: 201,
    prepare: (n, scene) =>
      evaluating(scene, {
        validations: times(n, (i) => ({ expression: uncached(`object.metadata.name != "${i}"`, scene) })),
      }),
  },
  {
    name: 'a mutation whose result contains one part many times',
    small: 22,
    largest: 200,
    status: 403,
    prepare(n, scene) {
      const jsonPatch = { expression: uncached(`[JSONPatch{op: "add", path: "/other", value: ${shared(n)}}]`, scene) };
      return evaluating(
        scene,
        { reinvocationPolicy: 'Never', mutations: [{ patchType: 'JSONPatch', jsonPatch }] },
        {},
        'mutating',
      );
    },
  },
];

export const extensionCases: readonly Case[] = [...customResources, ...definitionCases, ...policies];
