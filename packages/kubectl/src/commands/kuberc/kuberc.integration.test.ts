import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { bool, type CommandEntry, defineCommand, Session } from '@wherry/command-line';
import { runInProcess } from '@wherry/harness/run-in-process';
import fc from 'fast-check';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { kubectlCommands } from '../../command-list.ts';

// test/api/kubectl/lines/kuberc.txt has the cases in which kubectl 1.36 does the same.

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wherry-kuberc-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Returns a command that prints its flags, or the credentials of a second session such as that of `get --at`. */
function probe(name: string, usesKuberc: boolean): CommandEntry {
  const command = defineCommand({
    name,
    summary: '',
    usage: '',
    flags: { loud: bool('') },
    async run({ flags, session, io, out }) {
      if (!session.flags.kubeconfig) return out(`${flags.loud} ${session.flags.namespace}`);
      const { config } = await new Session(session.flags, io).settings();
      out(`${config.token} ${config.exec?.command}`);
    },
  });
  return { name, group: '', summary: '', usesKuberc, load: async () => command };
}

const commands = [...kubectlCommands, probe('own', false), probe('stock', true)];
const run = (line: string, env = {}) => runInProcess(commands, line.split(' '), { folder, env });
const head = { apiVersion: 'kubectl.config.k8s.io/v1beta1', kind: 'Preference' };
const prefer = (fields: object) => write('.kube/kuberc', JSON.stringify({ ...head, ...fields }));
const options = [
  { name: 'loud', default: 'true' },
  { name: 'namespace', default: 'shop' },
];

function write(name: string, content: string | Buffer): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode: 0o700 });
  return path;
}

test("no kuberc changes or blocks Wherry's own commands", async () => {
  const unchanged = { code: 0, out: 'false undefined', err: '' };
  prefer({ defaults: [{ command: 'own', options }], aliases: [{ name: 'own', command: 'version' }] });
  expect(await run('own')).toEqual(unchanged);
  prefer({ credentialPluginPolicy: 'wrong' });
  expect((await run('stock')).code).toBe(1);
  expect(await run('own')).toEqual(unchanged);
  expect(await run('own', { KUBERC: 'missing' })).toEqual(unchanged);
});

test("an alias can name one of Wherry's own commands, and follow global flags", async () => {
  prefer({ aliases: [{ name: 'mine', command: 'own', options }] });
  expect((await run('-n lab mine')).out).toBe('true lab');
});

test('arguments after -- replace no default, and shell completion takes only global defaults', async () => {
  prefer({ defaults: [{ command: 'stock', options }] });
  expect((await run('stock -- tail -n 1')).out).toBe('true shop');
  expect((await run('stock', { WHERRY_COMPLETING: '1' })).out).toBe('false shop');
});

test("the kubeconfig's PATH cannot replace an allowed credential plugin", async () => {
  const apiVersion = 'client.authentication.k8s.io/v1beta1';
  for (const token of ['allowed', 'other'])
    write(
      `${token}/login`,
      `#!/bin/sh\necho '${JSON.stringify({ apiVersion, kind: 'ExecCredential', status: { token } })}'`,
    );
  const exec = { apiVersion, command: 'login', env: [{ name: 'PATH', value: join(folder, 'other') }] };
  const kubeconfig = write('config', JSON.stringify({ users: [{ name: 'me', user: { exec } }] }));
  prefer({ credentialPluginPolicy: 'Allowlist', credentialPluginAllowlist: [{ command: 'login' }] });
  const line = `stock --kubeconfig=${kubeconfig} --user=me --server=https://unused`;
  expect((await run(line, { PATH: join(folder, 'allowed') })).out).toBe(`allowed ${folder}/allowed/login`);
  expect((await run(line)).err).toContain('plugin path "login" cannot be resolved');
});

test('set converts a file of v1alpha1 from PowerShell, and keeps its link and permissions', async () => {
  const alpha = {
    ...head,
    apiVersion: 'kubectl.config.k8s.io/v1alpha1',
    overrides: [{ command: 'stock', flags: options }],
  };
  const target = write('dotfiles/kuberc', Buffer.from(`\uFEFF${JSON.stringify(alpha)}\r\n`, 'utf16le'));
  symlinkSync(target, join(folder, 'link'));
  await run('kuberc set --kuberc=link --section=credentialplugin --policy=DenyAll');
  expect(readFileSync(target, 'utf8')).toContain('v1beta1');
  expect(statSync(target).mode & 0o777).toBe(0o700);
  expect((await run('stock --kuberc=link')).out).toBe('true shop');
});

test('set creates a named file, and never leaves one that blocks all commands', async () => {
  const env = { KUBERC: 'new/kuberc' };
  await run('kuberc set --section=credentialplugin --policy=Allowlist --allowlist-entry=command=a', env);
  expect((await run('kuberc set --section=credentialplugin --policy=AllowAll', env)).code).toBe(0);
  expect((await run('kuberc set --section=aliases --name=g2 --command=get', env)).err).toContain('invalid alias name');
  expect(await run('stock', env)).toMatchObject({ code: 0, err: '' });
});

test.for([
  { fields: { alias: [] }, reason: 'unknown field "alias"' },
  { fields: { defaults: [{ options: [{ default: true }] }] }, reason: 'put the value in quotes' },
])('set leaves a file unchanged if it reports $reason', async ({ fields, reason }) => {
  const path = prefer(fields);
  expect((await run('kuberc set --section=defaults --command=get')).err).toContain(reason);
  expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual({ ...head, ...fields });
});

test('a file with any values is applied, or reported as a problem of the kuberc', async () => {
  const word = fc.constantFrom('stock', 'loud', 'true', '', '__proto__', 'Allowlist', null, 1);
  const listOf = (item: fc.Arbitrary<unknown>) => fc.oneof(fc.array(fc.option(item), { maxLength: 2 }), word);
  const some = (fields: Record<string, fc.Arbitrary<unknown>>) => fc.record(fields, { requiredKeys: [] });
  const entries = listOf(some({ name: word, command: word, options: listOf(some({ name: word, default: word })) }));
  const file = some({
    defaults: entries,
    aliases: entries,
    credentialPluginPolicy: word,
    credentialPluginAllowlist: entries,
  });
  await fc.assert(
    fc.asyncProperty(file, async (fields) => {
      prefer(fields);
      const { err } = await run('stock');
      expect(err).toMatch(/^((kuberc: .*(no valid pref|strict decoding)|Warning: command|error occurred while).*\n)*$/);
    }),
  );
});

test('a kuberc of v1 is read like one of v1beta1', async () => {
  const fields = { defaults: [{ command: 'stock', options }], credentialPluginPolicy: 'DenyAll' };
  prefer({ apiVersion: 'kubectl.config.k8s.io/v1', ...fields });
  expect(await run('stock')).toMatchObject({ out: 'true shop', err: '' });
  expect((await run('kuberc view')).out).toContain('credentialPluginPolicy: DenyAll');
});

test('kuberc set accepts an empty file, on which kubectl 1.37.2 fails', async () => {
  const path = write('.kube/kuberc', '');
  await run('kuberc set --section=credentialplugin --policy=DenyAll');
  expect(readFileSync(path, 'utf8')).toContain('credentialPluginPolicy: DenyAll');
});
