import { describe, expect, test } from 'vitest';
import { familiarName, nodeHasImages, areImagesLoaded, missingLayers, type Image, type NodeImages } from './image.ts';

const web: Image = { id: 'sha256:web', names: ['shop/web:1'], layers: ['base', 'libraries', 'web'] };

function nodeWith(images: readonly Image[], reusesLayers = true): NodeImages {
  return { reusesLayers, images: images.map((image) => ({ ...image, sizeBytes: 1 })) };
}

describe('the layers that a node needs', () => {
  const missing = (node: NodeImages, images = [web]): string[] => [...missingLayers(images, node)];

  test('are all layers of an image of which it has none', () => {
    expect(missing(nodeWith([]))).toEqual(['base', 'libraries', 'web']);
    expect(missing(nodeWith([{ ...web, layers: [] }]))).toEqual(['base', 'libraries', 'web']);
  });

  test('are those above the ones that an image of the node begins with', () => {
    const older = { id: 'sha256:older', names: [], layers: ['base', 'libraries', 'older', 'web'] };
    const base = { id: 'sha256:base', names: ['base:1'], layers: ['base'] };
    expect(missing(nodeWith([base, older]))).toEqual(['web']);
    expect(missing(nodeWith([web]))).toEqual([]);
  });

  test('include a layer that the node has on other layers only', () => {
    const other = { id: 'sha256:other', names: [], layers: ['other', 'libraries', 'web'] };
    expect(missing(nodeWith([other]))).toEqual(['base', 'libraries', 'web']);
  });

  test('are listed once for several images', () => {
    const db = { id: 'sha256:db', names: ['shop/db:1'], layers: ['base', 'db'] };
    expect(missing(nodeWith([]), [web, db])).toEqual(['base', 'libraries', 'web', 'db']);
  });

  test('are all layers if the engine cannot reuse them', () => {
    expect(missing(nodeWith([web], false))).toEqual(['base', 'libraries', 'web']);
  });
});

test('a node has an image only under its name and with its id', () => {
  expect(nodeHasImages([web], nodeWith([web]))).toBe(true);
  expect(nodeHasImages([web], nodeWith([{ ...web, names: ['shop/web:2'] }]))).toBe(false);
  expect(nodeHasImages([web], nodeWith([{ ...web, id: 'sha256:older' }]))).toBe(false);
  expect(nodeHasImages([{ ...web, names: ['shop/web:1', 'shop/web:latest'] }], nodeWith([web]))).toBe(false);
});

test('an image has arrived in a store with other ids if its layers are the same', () => {
  const found = { ...web, id: 'sha256:manifest' };
  expect(areImagesLoaded([web], nodeWith([found]))).toBe(false);
  expect(areImagesLoaded([web], nodeWith([found], false))).toBe(true);
  expect(areImagesLoaded([web], nodeWith([{ ...found, layers: ['base'] }], false))).toBe(false);
});

test('names are compared as Docker lists them', () => {
  const names = ['docker.io/library/redis:8', 'docker.io/shop/web:1', 'index.docker.io/shop/web:1', 'ghcr.io/a/b:1'];
  expect(names.map(familiarName)).toEqual(['redis:8', 'shop/web:1', 'shop/web:1', 'ghcr.io/a/b:1']);
});
