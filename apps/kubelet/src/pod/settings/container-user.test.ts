import { expect, test } from 'vitest';
import { determineContainerUser } from './container-user.ts';

const root = { refused: 'container has runAsNonRoot and image will run as root' };
const zero = { refused: "container's runAsUser breaks non-root policy" };
const unknown = (name: string) => ({
  refused: `container has runAsNonRoot and image has non-numeric user (${name}), cannot verify user is non-root`,
});
const invalid = (uid: string) => ({
  refused: `container has runAsNonRoot and image has an invalid user id (${uid}). (Must be 1-(2147483647)): must be between 0 and 2147483647, inclusive`,
});
const images = ['', '0', '0:0', 'root', 'app', 'app:extra', '1000', '1000:2000', ':2000'];

/**
 * Each row has security settings and the expected result for each of `images`. Undefined uses the user of the image.
 */
test.each([
  [{}, images.map(() => undefined)],
  [{ runAsGroup: 3000 }, ['0', '0', '0', 'root', 'app', 'app', '1000', '1000', '0'].map((name) => `${name}:3000`)],
  [{ runAsUser: 7 }, images.map(() => '7')],
  [{ runAsUser: 0 }, images.map(() => '0')],
  [{ runAsUser: 7, runAsGroup: 3000 }, images.map(() => '7:3000')],
  [{ runAsUser: 0, runAsGroup: 0 }, images.map(() => '0:0')],
  [
    { runAsNonRoot: true },
    [root, root, root, unknown('root'), unknown('app'), unknown('app'), undefined, undefined, root],
  ],
  [
    { runAsNonRoot: true, runAsGroup: 3000 },
    [root, root, root, unknown('root'), unknown('app'), unknown('app'), '1000:3000', '1000:3000', root],
  ],
  [{ runAsNonRoot: true, runAsUser: 7 }, images.map(() => '7')],
  [{ runAsNonRoot: true, runAsUser: 0 }, images.map(() => zero)],
  [{ runAsNonRoot: true, runAsUser: 7, runAsGroup: 0 }, images.map(() => '7:0')],
  [{ runAsNonRoot: true, runAsUser: 0, runAsGroup: 3000 }, images.map(() => zero)],
])('with %j, each image runs as the expected user or is rejected', (security, expected) => {
  const outcomes = expected.map((one) => (typeof one === 'object' ? one : { user: one }));
  const other = { runAsUser: 9, runAsGroup: 9, runAsNonRoot: false };
  const overridden = Object.fromEntries(Object.keys(security).map((key) => [key, other[key as keyof typeof other]]));
  expect(images.map((image) => determineContainerUser(security, undefined, image))).toEqual(outcomes);
  expect(images.map((image) => determineContainerUser(undefined, security, image))).toEqual(outcomes);
  expect(images.map((image) => determineContainerUser(overridden, security, image))).toEqual(outcomes);
});

test('settings of the pod and the container are combined', () => {
  expect(determineContainerUser({ runAsNonRoot: true, runAsGroup: 3000 }, { runAsUser: 7 }, '')).toEqual({
    user: '7:3000',
  });
  expect(determineContainerUser({ runAsUser: 7 }, { runAsNonRoot: true, runAsGroup: 2 }, '')).toEqual({ user: '7:2' });
  expect(determineContainerUser({ runAsUser: 7, runAsNonRoot: true }, { runAsUser: 0 }, '')).toEqual(zero);
  expect(determineContainerUser({ runAsNonRoot: true }, { runAsNonRoot: false, runAsGroup: 2 }, '')).toEqual({
    user: '0:2',
  });
});

test.each([
  ['00', root],
  ['+0', root],
  ['-0:5', root],
  ['+1000', { user: undefined }],
  ['-1', invalid('-1')],
  ['4294967296', invalid('4294967296')],
  ['99999999999999999999', unknown('99999999999999999999')],
  ['1e3', unknown('1e3')],
  ['0x0', unknown('0x0')],
])('the USER %s of an image is interpreted as in Docker', (image, expected) => {
  expect(determineContainerUser({ runAsNonRoot: true }, undefined, image)).toEqual(expected);
});
