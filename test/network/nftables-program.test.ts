import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { comment, Nftables } from '@wherry/nftables';

const namespace = `wherry-nft-${process.pid}`;
const prefix = ['ip', 'netns', 'exec', namespace];

beforeAll(() => void execFileSync('ip', ['netns', 'add', namespace]));
afterAll(() => void execFileSync('ip', ['netns', 'delete', namespace]));

test('a table is created, listed and deleted', async () => {
  const nft = await Nftables.open({ prefix });
  await nft.apply(['add table ip6 a', 'add chain ip6 a c', `add rule ip6 a c accept ${comment('"; flush ruleset')}`]);
  expect(await nft.listTables()).toEqual(['ip6 a']);
  expect(await nft.listTable('ip6 a')).toContain('accept comment "__ flush ruleset"');
  expect([await nft.deleteTable('ip6 a'), await nft.deleteTable('ip6 a')]).toEqual([true, false]);
  expect(await nft.listTable('ip6 a')).toBeUndefined();
});

test('neither a check nor a rejected transaction changes anything', async () => {
  const nft = await Nftables.open({ prefix });
  await nft.check(['add table ip b']);
  await expect(nft.apply(['add table ip b', 'add rule ip b missing accept'])).rejects.toMatchObject({
    code: 'refused',
    message: expect.stringContaining('add rule ip b missing accept'),
  });
  expect(await nft.listTables()).toEqual([]);
});

test('a host without the program is recognized', async () => {
  const options = { prefix: ['env', 'PATH=/nonexistent'] };
  await expect(Nftables.open(options)).rejects.toThrow('install the package nftables');
  expect(await Nftables.openIfAvailable(options)).toBeUndefined();
});
