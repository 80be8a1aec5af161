import { compileExpression, kubernetesEnvironment } from '@wherry/cel';
import { expect, test } from 'vitest';
import { CostBudget } from './cost-budget.ts';
import { evaluateInSlices } from './evaluate.ts';

const evaluate = (text: string, budget: CostBudget) =>
  evaluateInSlices(compileExpression(text, kubernetesEnvironment), {}, budget);

test('an expensive evaluation waits for the budget before it, and a cheap one does not', async () => {
  const expensive = 'lists.range(50000).size()';
  using first = new CostBudget();
  using second = new CostBudget();
  using third = new CostBudget();
  await evaluate(expensive, first);
  let isDone = false;
  const waiting = evaluate(expensive, second).finally(() => (isDone = true));
  expect(await evaluate('lists.range(5).size()', third)).toMatchObject({ value: 5n });
  await new Promise(setImmediate);
  expect(isDone).toBe(false);
  first[Symbol.dispose]();
  expect(await waiting).toMatchObject({ value: 50_000n });
});

test('a list that doubles 28 times is stopped by its cost', async () => {
  using budget = new CostBudget();
  const { error } = await evaluate(`[[1]]${'.map(x, x + x)'.repeat(28)}.size()`, budget);
  expect(error?.message).toBe('operation cancelled: actual cost limit exceeded');
});
