import { expect, test } from 'vitest';
import { Expectations } from './expectations.ts';

test('a key stops waiting for its writes when revisions go back', () => {
  let version = 900;
  const expectations = new Expectations({
    resourceVersion: () => version,
    has: () => true,
    goneOrLeaving: () => false,
  });
  expectations.wrote('creator', 'pods', '902', 0);
  expectations.deleted('deleter', 'pods', 'default/web', 'uid', 0);
  const satisfied = () => ['creator', 'deleter'].map((key) => expectations.satisfied(key, 1));
  // An informer has no version while it lists again.
  for (version of [901, 0]) expect(satisfied()).toEqual([false, false]);
  version = 5;
  expect(satisfied()).toEqual([true, true]);
});
