import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { CredentialProvider } from './credential-provider.ts';
import { readProviders } from './provider-configuration.ts';

const folder = mkdtempSync(join(tmpdir(), 'credential-provider-'));
afterAll(() => rmSync(folder, { recursive: true }));
const apiVersion = 'credentialprovider.kubelet.k8s.io/v1';
const requests = (): string[] => readFileSync(join(folder, 'requests'), 'utf8').match(/\{.*?\}/g) ?? [];

async function open(script: string, changes: object = {}, timeoutMs?: number): Promise<CredentialProvider> {
  writeFileSync(join(folder, 'requests'), '');
  writeFileSync(join(folder, 'login'), `#!/bin/sh\ncat >> "$1"\n${script}\n`, { mode: 0o755 });
  const settings = { name: 'login', apiVersion, matchImages: ['*.test'], defaultCacheDuration: '10s' };
  const provider = { ...settings, args: [join(folder, 'requests')], env: [{ name: 'WHO', value: 'ann' }], ...changes };
  const file = { apiVersion: 'kubelet.config.k8s.io/v1', kind: 'CredentialProviderConfig', providers: [provider] };
  writeFileSync(join(folder, 'providers.json'), JSON.stringify(file));
  return new CredentialProvider((await readProviders(folder, folder))[0]!, timeoutMs);
}

function answer(changes: object): string {
  const auth = { '*.test': { username: "'$WHO'", password: 'hunter2' } };
  return `echo '${JSON.stringify({ kind: 'CredentialProviderResponse', apiVersion, cacheKeyType: 'Image', auth, ...changes })}'`;
}

test('the program is asked only for matching images, and once for simultaneous pulls', async () => {
  const provider = await open(answer({ cacheDuration: '0s' }));
  const found = await Promise.all(['a.test/x:1', 'a.test/x:2', 'nginx'].map((one) => provider.credentialsFor(one, 0)));
  const login = { username: 'ann', password: 'hunter2', server: 'a.test', secret: undefined };
  expect(found).toEqual([[login], [login], []]);
  expect(requests()).toEqual([JSON.stringify({ kind: 'CredentialProviderRequest', apiVersion, image: 'a.test/x' })]);
});

test.for([
  [{ cacheDuration: '0s' }, 5],
  [{ cacheKeyType: 'Image' }, 4],
  [{ cacheKeyType: 'Registry' }, 3],
  [{ cacheKeyType: 'Global' }, 2],
  [{ cacheKeyType: 'Global', cacheDuration: '1h' }, 1],
] as const)('with %j, five pulls need %i calls', async ([changes, calls]) => {
  const provider = await open(answer(changes));
  for (const image of ['a.test/x', 'a.test/x', 'a.test/y', 'b.test/x']) await provider.credentialsFor(image, 0);
  expect(await provider.credentialsFor('a.test/x', 10_000)).toHaveLength(1);
  expect(requests()).toHaveLength(calls);
});

test.for([
  ['echo hunter2', 'it printed no JSON'],
  ['echo null', `it printed no CredentialProviderResponse of ${apiVersion}`],
  ['exec yes hunter2', 'printed too much'],
  ['echo hunter2 >&2; exit 3', 'exit code 3'],
  [answer({ cacheKeyType: 'toString' }), 'its cacheKeyType is not Image, Registry or Global'],
  [answer({ cacheDuration: 5 }), 'its cacheDuration is not a duration'],
  ['exec sleep 600', 'took longer than 50 ms', 50],
] as const)('a program that fails is reported without its output: %s', async ([script, reason, timeoutMs]) => {
  const failure = (await open(script, {}, timeoutMs)).credentialsFor('a.test/x', 0);
  await expect(failure).rejects.toHaveProperty('message', `credential provider login failed: ${reason}`);
});

test.for([
  [{ name: '../login' }, 'must be the name of a file'],
  [{ name: 'absent' }, 'absent did not exist'],
  [{ apiVersion: 'v1' }, 'apiVersion: Unsupported value'],
  [{ matchImages: [] }, 'matchImages: Required value'],
  [{ defaultCacheDuration: undefined }, 'defaultCacheDuration: must be a duration'],
  [{ tokenAttributes: {} }, 'tokenAttributes: Forbidden'],
  [{ matchImage: [] }, 'unknown field'],
] as const)('the setting %j is rejected', async ([changes, message]) => {
  await expect(open('', changes)).rejects.toThrow(message);
});
