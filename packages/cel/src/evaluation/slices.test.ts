import { RE2JS } from 're2js';
import { expect, test, vi } from 'vitest';
import { compileExpression } from '../expression.ts';
import { kubernetesEnvironment } from '../libraries/index.ts';
import { EvaluationPause, TimeSlices } from './state.ts';
import { dynType, stringType } from '../language/types.ts';

const environment = kubernetesEnvironment
  .extend()
  .variable('list', dynType)
  .variable('map', dynType)
  .variable('text', stringType);
const list = Array.from({ length: 70 }, (_, n) => `name-${n}`);
const text = 'abc '.repeat(10_000);
const variables = { list, text, map: new Map(list.slice(0, 60).map((name) => [name, { labels: list.slice(0, 40) }])) };

/** An evaluation costs at least as much as its time, which differs between two runs. */
vi.spyOn(process, 'threadCpuUsage').mockReturnValue({ user: 0, system: 0 });

/** Evaluates with a pause wherever one is possible. */
function runInSlices(text: string, limit = 10_000_000) {
  const { run } = compileExpression(text, environment);
  const slices = new TimeSlices(() => true);
  for (let count = 1; ; count++) {
    try {
      return { ...run(variables, limit, slices), count };
    } catch (error) {
      if (!(error instanceof EvaluationPause)) throw error;
    }
  }
}

test.each([
  'list.all(a, list.all(b, a + b != "x"))',
  'list.exists(a, list.exists(b, list.size() < 0 || a + b == "name-69name-69"))',
  'list.map(a, list.filter(b, a + b > "name-7")).size()',
  'list.map(a, list.map(b, a + b)[69]).join(",")',
  'map.all(k, map[k].labels.map(l, list.exists(n, n == l)).all(found, found))',
  'list.exists_one(a, list.map(b, a + b).exists(c, c == "name-3name-69"))',
  // The first term fails after a long time, and the second one decides.
  'list.all(a, list.all(b, a + b != "x" && a.nothing == b)) || list.all(a, list.all(b, a + b != "x"))',
  'cel.bind(long, list.map(a, list.filter(b, a + b > "name-7").size()), list.all(a, long.size() > 1 && list.all(b, a + b != "x")))',
  'list.map(a, list.filter(b, a + b > "name-7")) == list.map(a, list.filter(b, a + b > "name-7"))',
  'list.all(a, list.all(b, a + b != "x" && a[b] == 1))',
  'text.findAll("[a-z]+").size()',
  'text.findAll("b").size() == 10000 && list.all(a, list.all(b, a + b != "x"))',
  'list.filter(a, a < "name-2").map(a, text.findAll("b", 1000).size())',
])('%s has the same result and cost in slices', (text) => {
  const { count, ...sliced } = runInSlices(text);
  const whole = compileExpression(text, environment).run(variables, 10_000_000);
  expect(sliced).toEqual(whole);
  expect(count).toBeGreaterThan(3);
});

test('an expensive call is not repeated by later slices', () => {
  const search = vi.spyOn(RE2JS.prototype, 'test');
  const { value, count } = runInSlices('!text.matches("x$") && list.all(a, list.all(b, a + b != "x"))');
  expect(value).toBe(true);
  expect(count).toBeGreaterThan(3);
  expect(search).toHaveBeenCalledTimes(1);
  search.mockRestore();
});

test('an evaluation in slices ends at its limit', () => {
  const { error, count } = runInSlices('list.all(a, list.all(b, a + b != "x"))', 30_000);
  expect(error?.message).toBe('operation cancelled: actual cost limit exceeded');
  expect(count).toBeGreaterThan(3);
});
