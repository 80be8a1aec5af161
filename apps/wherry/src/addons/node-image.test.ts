import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import { contentHashOfImage } from './node-image.ts';

/** Docker engine with one image. */
function engineWith(name: string, labels: Record<string, string> | null): Docker {
  const inspect = (found: string) => () =>
    found === name
      ? Promise.resolve({ Config: { Labels: labels } })
      : Promise.reject(Object.assign(new Error(`No such image: ${found}`), { statusCode: 404 }));
  return { getImage: (found: string) => ({ inspect: inspect(found) }) } as unknown as Docker;
}

test('reads the content of an image from its label, if it was built here and exists', async () => {
  expect(await contentHashOfImage(engineWith('a:1', { 'io.wherry.content': 'abc' }), 'a:1')).toBe('abc');
  expect(await contentHashOfImage(engineWith('a:1', null), 'a:1')).toBeUndefined();
  expect(await contentHashOfImage(engineWith('a:1', null), 'a:2')).toBeUndefined();
});
