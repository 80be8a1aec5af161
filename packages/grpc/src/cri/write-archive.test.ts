import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { layerOfFiles, toLayer, writeImageArchive } from './write-archive.ts';

const chunk = Buffer.alloc(2 ** 16, 'x');

test('a layer has the size and the digest of its content, which is read only as fast as the archive', async () => {
  let readChunks = 0;
  function* read() {
    for (readChunks = 0; readChunks < 200; readChunks++) yield chunk;
  }
  const layer = await layerOfFiles([{ name: 'large', bytes: 200 * chunk.length, read }]);
  const { bytes, hash } = toLayer(Buffer.concat(await Array.fromAsync(layer.read())));
  expect(layer).toMatchObject({ bytes, hash });

  readChunks = 0;
  let receivedBytes = 0;
  for await (const part of writeImageArchive([{ names: ['a:1'], configuration: {}, layers: [layer] }])) {
    receivedBytes += part.length;
    expect(readChunks - receivedBytes / chunk.length).toBeLessThan(100);
  }
  expect(receivedBytes).toBeGreaterThan(bytes);
});

test('a file that cannot be read, or whose size has changed, fails the archive', async () => {
  function* read() {
    yield chunk;
    throw new Error('input/output error');
  }
  const layers = [{ hash: 'a', bytes: 2 * chunk.length, read }];
  await expect(buffer(writeImageArchive([{ names: [], configuration: {}, layers }]))).rejects.toThrow('input/output');
  await expect(layerOfFiles([{ name: 'grown', bytes: 1, read: () => [chunk] }])).rejects.toThrow('Size mismatch');
});
