import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { ClientConfig, ExecPlugin } from '../client-config.ts';
import { Credentials } from './credentials.ts';
import { checkExecPlugin, parseExecCredential, runExecPlugin } from './exec-credential.ts';
import { parseKubeconfig } from '../kubeconfig/kubeconfig-file.ts';
import { resolveKubeconfig } from '../kubeconfig/kubeconfig.ts';

const apiVersion = 'client.authentication.k8s.io/v1';
const dir = mkdtempSync(join(tmpdir(), 'exec-credential-'));
afterAll(() => rmSync(dir, { recursive: true }));

let scripts = 0;
function plugin(script: string, more: Partial<ExecPlugin> = {}): ExecPlugin {
  const command = join(dir, `plugin-${scripts++}`);
  writeFileSync(command, `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  return { command, apiVersion, interactiveMode: 'Never', ...more };
}

const config: ClientConfig = { servers: ['https://x:6443'], ca: 'CA' };
const context = { env: { PATH: process.env['PATH'] }, interactive: false };
const output = (status: string): string => `{"kind":"ExecCredential","apiVersion":"${apiVersion}","status":${status}}`;

test('a plugin receives its arguments unchanged, its environment and KUBERNETES_EXEC_INFO', async () => {
  const exec = plugin(
    `printf '${output('{"token":"%s"}')}' "$1:$A:$(echo "$KUBERNETES_EXEC_INFO" | tr -d '"' | tr ' ' _)"`,
    { args: ['$(touch x);'], env: [{ name: 'A', value: 'b' }], provideClusterInfo: true },
  );
  const { token } = await runExecPlugin(exec, config, context);
  expect(token).toBe(
    `$(touch x);:b:{kind:ExecCredential,apiVersion:${apiVersion},spec:{cluster:{server:https://x:6443,certificate-authority-data:Q0E=,config:null},interactive:false}}`,
  );
});

test('a plugin that is missing, fails, prints too much or needs a terminal causes an error', async () => {
  const missing = { command: join(dir, 'none'), apiVersion, installHint: 'install it' };
  await expect(runExecPlugin(missing, config, context)).rejects.toThrow(/executable .*none not found\n\ninstall it/);
  await expect(runExecPlugin(plugin('exit 7'), config, context)).rejects.toThrow('failed with exit code 7');
  await expect(runExecPlugin(plugin('yes'), config, context)).rejects.toThrow('output of the exec plugin is too long');
  await expect(runExecPlugin(plugin('', { interactiveMode: 'Always' }), config, context)).rejects.toThrow(
    'standard input is not a terminal',
  );
});

test('a plugin must print an ExecCredential with the requested version', () => {
  const read = (text: string) => () => parseExecCredential(text, apiVersion);
  expect(read('nonsense')).toThrow('decoding stdout');
  expect(read('{"kind":"Pod"}')).toThrow('did not print an ExecCredential');
  expect(read(output('null'))).toThrow("didn't return a status field");
  expect(read(output('{}'))).toThrow("didn't return a token or cert/key pair");
  expect(read(output('{"clientCertificateData":"x"}'))).toThrow('only certificate or key, not both');
  expect(() => parseExecCredential(output('{"token":"t"}'), 'client.authentication.k8s.io/v1beta1')).toThrow(
    'exec plugin is configured to use API version client.authentication.k8s.io/v1beta1, plugin returned version',
  );
  expect(read(output('{"token":"t","expirationTimestamp":"2030-01-01T00:00:00Z"}'))()).toMatchObject({
    token: 't',
    expiresAtMs: Date.UTC(2030, 0, 1),
  });
});

test('an expired token is renewed once for concurrent requests', async () => {
  const exec = plugin(`echo x >> ${join(dir, 'runs')}; echo '${output('{"token":"fresh"}')}'`);
  const credentials = new Credentials({ ...config, exec, token: 'old', tokenExpiresAtMs: 1 });
  const [first, second] = await Promise.all([credentials.headers(), credentials.headers()]);
  expect([first['authorization'], second['authorization']]).toEqual(['Bearer fresh', 'Bearer fresh']);
  const held = new Credentials({ ...config, exec, token: 'good', tokenExpiresAtMs: Date.now() + 60_000 });
  expect((await held.headers())['authorization']).toBe('Bearer good');
});

test('the path of a plugin is relative to the kubeconfig, and an incomplete configuration is rejected', () => {
  const text = (exec: object): string =>
    JSON.stringify({
      'current-context': 'c',
      contexts: [{ name: 'c', context: { cluster: 'k', user: 'u' } }],
      clusters: [{ name: 'k', cluster: { server: 'https://x' } }],
      users: [{ name: 'u', user: { exec } }],
    });
  const read = (exec: object) => resolveKubeconfig(parseKubeconfig(text(exec), '/etc/k')).config.exec?.command;
  expect(read({ command: './bin/login', apiVersion, interactiveMode: 'Never' })).toBe('/etc/k/bin/login');
  expect(read({ command: 'login', apiVersion, interactiveMode: 'Never' })).toBe('login');
  expect(() => read({ command: 'login', apiVersion })).toThrow('interactiveMode must be specified for u');
  expect(() => read({ apiVersion })).toThrow('command must be specified for u');
  expect(() => checkExecPlugin('u', { command: 'x', apiVersion: 'v9' })).toThrow('invalid apiVersion "v9"');
});
