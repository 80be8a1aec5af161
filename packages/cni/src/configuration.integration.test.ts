import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { parseNetwork, readNetwork } from './configuration.ts';

const valid = { name: 'pods', cniVersion: '0.3.1', plugins: [{ type: 'bridge' }] };
const parse = (changes: object) => parseNetwork(JSON.stringify({ ...valid, ...changes }));

test('a single plugin is a list of one, and the newest known version is chosen', () => {
  expect(parse({ plugins: undefined, type: 'ptp' }).plugins).toMatchObject([{ type: 'ptp' }]);
  expect(parse({ cniVersions: ['1.1.0', '9.0.0', '0.4.0'], disableCheck: 'true' })).toMatchObject({
    cniVersion: '1.1.0',
    disableCheck: true,
    disableGC: false,
  });
});

test.each([
  [{ name: '../x' }, '"name" is missing or invalid'],
  [{ cniVersion: '0.1.0' }, '"cniVersion" must be one of 0.3.0, '],
  [{ plugins: [] }, '"plugins" must be a list'],
  [{ plugins: [{ type: '../../bin/sh' }] }, 'each plugin needs a "type"'],
])('%j is refused', (changes, message) => {
  expect(() => parse(changes)).toThrow(message);
});

test('any value of a field gives a network or a message of our own', () => {
  const property = fc.property(fc.constantFrom(...Object.keys(valid), 'cniVersions'), fc.jsonValue(), (name, value) => {
    try {
      return parse({ [name]: value }).plugins.every(({ type }) => !type.includes('/'));
    } catch (error) {
      return (error as Error).name === 'Error';
    }
  });
  fc.assert(property, { seed: 1 });
});

test('the first file counts, even if it is wrong, and its plugins must exist', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'cni-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const read = () => readNetwork(folder, ['/nowhere', folder]);
  writeFileSync(join(folder, 'calico-kubeconfig'), '');
  await expect(read()).rejects.toThrow(`no network configuration found in ${folder}`);
  writeFileSync(join(folder, '20.conflist'), `\ufeff${JSON.stringify(valid)}`);
  await expect(read()).rejects.toThrow(`failed to find plugin "bridge" in path [/nowhere ${folder}]`);
  writeFileSync(join(folder, 'bridge'), '');
  expect((await read()).name).toBe('pods');
  writeFileSync(join(folder, '10.conf'), '{');
  await expect(read()).rejects.toThrow(`invalid network configuration ${folder}/10.conf: `);
});
