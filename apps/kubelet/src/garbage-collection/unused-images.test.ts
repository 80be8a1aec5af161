import { describe, expect, test } from 'vitest';
import type { Image } from '../runtime/image-service.ts';
import { bytesToFree, createPullRecord, unusedImages, type PulledImage } from './unused-images.ts';

function image(id: string, ...tags: string[]): Image {
  return { id, tags, digests: [], sizeBytes: 10 };
}
function record(id: string, ...tags: string[]): PulledImage {
  return { id, tags, pulledAtMs: 5 };
}
const none = new Set<string>();

describe('images that may be removed', () => {
  const idsOf = (pulled: PulledImage[], listed: Image[], used = none): string[] =>
    unusedImages(pulled, listed, used, new Map()).map(({ id }) => id);

  test('only images that this kubelet pulled are removed', () => {
    expect(idsOf([record('ours', 'a:1')], [image('ours', 'a:1'), image('built', 'b:1')])).toEqual(['ours']);
  });

  test('an image with a tag of somebody else is kept', () => {
    expect(idsOf([record('ours', 'a:1')], [image('ours', 'a:1', 'mine:1')])).toEqual([]);
  });

  test('an image that a container uses or that another image is based on is kept', () => {
    expect(idsOf([record('ours', 'a:1')], [image('ours', 'a:1')], new Set(['ours']))).toEqual([]);
    const child = { ...image('child', 'b:1'), parentId: 'ours' };
    expect(idsOf([record('ours', 'a:1')], [image('ours', 'a:1'), child])).toEqual([]);
  });

  test('an image that lost its tag to a newer pull can be removed', () => {
    expect(idsOf([record('old', 'a:1')], [image('old')])).toEqual(['old']);
  });

  test('the image that is unused for the longest time comes first', () => {
    const pulled = [record('a', 'a:1'), record('b', 'b:1'), record('c', 'c:1')];
    const listed = [image('a', 'a:1'), image('b', 'b:1'), image('c', 'c:1')];
    const lastUsed = new Map(Object.entries({ a: 9, c: 7 }));
    const found = unusedImages(pulled, listed, none, lastUsed);
    expect(found.map(({ id }) => id)).toEqual(['b', 'c', 'a']);
  });
});

describe('the record of a pull', () => {
  const known = new Map([['old', record('old', 'a:1')]]);

  test('an image that was on the node before is not recorded', () => {
    expect(createPullRecord(new Map(), [image('x', 'a:1')], image('x', 'a:1'), 7)).toBeUndefined();
  });

  test('a new image is recorded with its tag', () => {
    expect(createPullRecord(new Map(), [image('x', 'b:1')], image('new', 'a:1'), 7)).toEqual({
      id: 'new',
      tags: ['a:1'],
      pulledAtMs: 7,
    });
  });

  test('a tag that somebody else had before the pull is not recorded', () => {
    expect(createPullRecord(new Map(), [image('x', 'a:1')], image('new', 'a:1'), 7)?.tags).toEqual([]);
  });

  test('a tag moves from an older pull to the newer one', () => {
    expect(createPullRecord(known, [image('old', 'a:1')], image('new', 'a:1'), 7)?.tags).toEqual(['a:1']);
  });

  test('a tag that a user pulled after this kubelet is not recorded', () => {
    expect(createPullRecord(known, [image('old'), image('x', 'a:1')], image('new', 'a:1'), 7)?.tags).toEqual([]);
  });

  test('a tag that a user gave to a pulled image is not recorded at the next pull', () => {
    const tagged = image('old', 'a:1', 'mine:1');
    expect(createPullRecord(known, [tagged], tagged, 7)).toEqual(record('old', 'a:1'));
  });
});

test('space is freed from the high threshold down to the low threshold', () => {
  const policy = { highPercent: 85, lowPercent: 80, minAgeMs: 0, maxAgeMs: 0 };
  expect(bytesToFree({ capacityBytes: 1000, availableBytes: 160 }, policy)).toBe(0);
  expect(bytesToFree({ capacityBytes: 1000, availableBytes: 150 }, policy)).toBe(50);
  expect(bytesToFree({ capacityBytes: 1000, availableBytes: 0 }, { ...policy, lowPercent: 0 })).toBe(1000);
});
