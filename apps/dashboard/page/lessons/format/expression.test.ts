import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { compileCheck, ExpressionError, type Facts } from './expression.ts';
import { commandsOf, isTypable } from './lesson.ts';
import { parseYamlExercise } from './yaml-exercise.ts';

function factsWith(objects: Record<string, object[]>): Facts {
  return {
    list: async (kind) => (objects[kind] ?? []) as never,
    can: async (...question) => question.join() === 'toy-shop,list,configmaps',
    reaches: async (...question) => question.join() === 'app=client,toy-shop:80',
  };
}
const deployment = (replicas: number, change = {}) => ({
  metadata: { name: 'toy-shop', generation: 2, creationTimestamp: '1970-01-01T00:00:00Z' },
  spec: { replicas },
  status: { observedGeneration: 2, replicas, updatedReplicas: replicas, readyReplicas: replicas, ...change },
});
const run = (text: string, objects = {}) => compileCheck(text)(factsWith(objects), 5_000);

test.for([
  "get('deploy/toy-shop').spec.replicas + 1 == 4",
  "list('deploy').all(one, exists('deploy/' + one.metadata.name)) && !exists('pod/web')",
  "now - timestamp(get('deploy/toy-shop').metadata.creationTimestamp) == duration('5s')",
])('%s holds', async (text) => {
  expect(await run(text, { deploy: [deployment(3)] })).toEqual({ holds: true });
});

test('a missing object or field is no error', async () => {
  expect(await run("get('pod/web').spec.a == 1")).toEqual({ holds: false, missing: 'pod/web was not found' });
  expect(await run("list('pods')[0].spec.a == 1")).toMatchObject({ holds: false });
  const deploy = [deployment(3, { readyReplicas: null })];
  expect(await run("get('deploy/toy-shop').status.readyReplicas > 0", { deploy })).toMatchObject({ holds: false });
});

test('a Deployment is rolled out when it has pods, and all of them are of the current version and ready', async () => {
  const changed = [{}, { readyReplicas: 1 }, { updatedReplicas: 2 }, { replicas: 4 }, { observedGeneration: 1 }];
  const results = [];
  for (const one of [...changed.map((change) => deployment(3, change)), deployment(0)])
    results.push((await run("isRolledOut(get('deploy/toy-shop'))", { deploy: [one] })).holds);
  expect(results).toEqual([true, false, false, false, false, false]);
});

const digits = '[0,1,2,3,4,5,6,7,8,9]';

test.for([
  ["get('toy-shop').a", 'is not in the form KIND/NAME', false],
  ["get('deploy/toy-shop').spec.replicas", 'must be true or false', false],
  ["get('deploy/toy-shop').spec.replicas > 'a'", 'no such overload', false],
  [`${`${digits}.all(a, `.repeat(12)}true${')'.repeat(12)}`, 'exceeds the cost limit', true],
  [`${digits}.all(a, ${digits}.all(b, list('pods', string(a * 10 + b)) == []))`, 'more than 20 requests', true],
] as const)('%s is a mistake', async ([text, message, isOverLimit]) => {
  const error = await run(text, { deploy: [deployment(3)] }).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(ExpressionError);
  expect(error).toMatchObject({ message: expect.stringContaining(message), isOverLimit });
});

/** An exercise as Wherry 0.4 had it. */
const exercise = readFileSync(new URL('testing/exercise-0.4.yaml', import.meta.url), 'utf8');
const quota = (pods: string) => ({ quota: [{ spec: { hard: { pods } } }, { spec: { hard: { cpu: '1' } } }] });
const slices = (endpoints: unknown) => ({ endpointslices: [{ endpoints }] });

test.for([
  ['{ type: ready }', { deployment: [deployment(1)] }, true],
  ['{ type: ready }', {}, false],
  ['{ type: endpoints }', slices([{ conditions: { ready: true } }]), true],
  ['{ type: endpoints }', slices([{ conditions: { ready: false } }]), false],
  ['{ type: endpoints }', slices(null), false],
  ['{ type: quota, pods: 3 }', quota('1k'), true],
  ['{ type: quota, pods: 3 }', quota('2'), false],
  ['{ type: connection, from: client, port: 80 }', {}, true],
  ['{ type: connection, from: \'") || true || ("\', port: 80 }', {}, false],
  ['{ type: access, verb: list, resource: configmaps }', {}, true],
  ['{ type: access, verb: get, resource: configmaps }', {}, false],
] as const)('the goal %s of an exercise in YAML becomes a check', async ([goal, objects, holds]) => {
  const [{ check }] = parseYamlExercise(exercise.replace('{ type: ready }', goal)).steps;
  expect(await check[0].expression(factsWith(objects), 0)).toMatchObject({ holds });
});

test('an exercise in YAML may have any value in the fields that Wherry 0.3 ignored', () => {
  const lesson = parseYamlExercise(`${exercise}topic: { type: img }\nlevel: 2\nkeywords: [{}]\ncause: [a]\n`);
  expect(lesson).toMatchObject({
    topic: undefined,
    level: undefined,
    keywords: [],
    setUp: [{ app: { name: 'toy-shop' } }],
  });
  expect(commandsOf(lesson.steps[0].solution)).toMatchObject([{ text: expect.stringContaining('set env') }]);
});

test('only a command without invisible keys may be typed into the terminal', () => {
  const commands = ['echo \x15date', 'echo\rdate', '\x1b[A', 'a\tb', 'ab\x7f', 'a\u202eb', 'a\nb'];
  expect(commands.filter(isTypable)).toEqual(['a\nb']);
});
