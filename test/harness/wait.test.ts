import { expect, test } from 'vitest';
import { eventually, until } from './wait.ts';

test('eventually tries again after false and after an error, but not after 0', async () => {
  const attempts = [() => false, () => expect.fail('not yet'), () => 0, () => 1];
  expect(await eventually(() => attempts.shift()!())).toBe(0);
});

test('eventually fails with the last error as its cause', async () => {
  const failure = { message: 'not within 0.01 s: ready', cause: { message: 'Pending' } };
  await expect(eventually('ready', () => expect.fail('Pending'), 10)).rejects.toMatchObject(failure);
});

test('until can wait for false', async () => {
  const values = [true, false];
  expect(
    await until(
      () => values.shift(),
      (value) => !value,
    ),
  ).toBe(false);
});
