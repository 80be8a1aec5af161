import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { shellWord } from '@wherry/basics';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { runOnHost } from '../../../apps/wherry/src/life-cycle/remote-hosts/ssh.ts';
import { SudoPassword } from '../../../apps/wherry/src/life-cycle/remote-hosts/sudo.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { Owner, sudoPassword } from '../../harness/hosts/ssh-hosts.ts';
import { wherry } from '../../harness/programs.ts';
import { ok, run, start } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const question = 'Password for sudo on the hosts: ';
let hosts: Hosts;
let owner: Owner;
/** The hosts whose sudo needs a password. That of host1 needs none. */
let asking: Host[];

beforeAll(async () => {
  hosts = await startHosts(3, { hasSystemd: false });
  asking = hosts.all.slice(1);
  owner = new Owner(hosts);
  await owner.setUp();
  // A dry run reads only these files of a tarball.
  const files = { version: '1.0.0', build: 'a', arch: process.arch.replace('x64', 'amd64') };
  mkdirSync(owner.file('top'));
  for (const [name, content] of Object.entries(files)) writeFileSync(owner.file(`top/${name}`), content);
  await ok('tar', ['-czf', 'top.tar.gz', 'top'], { cwd: hosts.folder });
  owner.describe('top.tar.gz');
});
afterAll(() => hosts?.[Symbol.asyncDispose]());

beforeEach(async () => {
  for (const host of asking) {
    await owner.requirePassword(host);
    writeFileSync(host.virtual.pathOf('/var/log/sudo.log'), '');
  }
});

const dryRun = (input: string, ...flags: string[]) =>
  run(wherry, [...owner.applyArgs, '--dry-run', ...flags], { input });
const refusal = (pattern: RegExp) => ({ code: 1, stdout: '', stderr: expect.stringMatching(pattern) });

async function typeOnTerminal(keys: string): Promise<{ code: number; screen: string }> {
  const command = [wherry, ...owner.applyArgs, '--dry-run'].map(shellWord).join(' ');
  const { child, output, exited } = start('script', ['--quiet', '--return', '--command', command, '/dev/null']);
  await eventually(() => expect(output()).toContain(question));
  child.stdin!.write(keys);
  return { code: await exited, screen: output() };
}

test('a terminal asks once for all hosts, and does not show the password', async () => {
  const { code, screen } = await typeOnTerminal(`${sudoPassword}\r`);
  expect(code, screen).toBe(0);
  expect(screen.split(question)).toHaveLength(2);
  expect(screen).not.toContain('ecret');
});

test('Ctrl+C ends the question', async () => {
  expect(await typeOnTerminal('abc\x03')).toEqual({
    code: 1,
    screen: expect.stringContaining('no password was given'),
  });
});

test('without a terminal, the password is one line of standard input', async () => {
  expect(await dryRun('')).toEqual(refusal(/^error: host[23]: sudo needs a password; .*--sudo-password-stdin\n$/));
  expect(await dryRun('one\ntwo\n', '--sudo-password-stdin')).toEqual(refusal(/exactly one line/));
  expect(await dryRun(sudoPassword, '--sudo-password-stdin')).toMatchObject({ code: 0, stderr: '' });
});

test('a wrong password is tried once, and gives one error', async () => {
  expect(await dryRun('wrong\n', '--sudo-password-stdin')).toEqual(
    refusal(/^error: host[23]: sudo has rejected the password\n$/),
  );
  const logs = asking.map((host) => host.read('/var/log/sudo.log')).join('\n');
  expect(logs.match(/\d+ incorrect password/g)).toEqual(['1 incorrect password']);
});

test('a host with another password is named', async () => {
  await owner.requirePassword(asking[1]!, 'another');
  expect(await owner.apply('--dry-run')).toEqual(refusal(/^error: host3: sudo has rejected the password\n$/));
});

test('a user who may not use sudo is refused', async () => {
  writeFileSync(asking[0]!.virtual.pathOf('/etc/sudoers'), 'root ALL=(ALL) ALL\n');
  expect(await owner.apply('--dry-run')).toEqual(refusal(/^error: host2: cannot run commands as root \(.*owner.*\n$/));
});

test('a command gets its input and never the password, also when sudo stops asking', async () => {
  const host = asking[0]!;
  const password = new SudoPassword(() => Promise.resolve(sudoPassword));
  const target = { ssh: host.name, sshConfig: owner.file('ssh_config'), sudoPassword: password };
  const input = 'a line\n'.repeat(100_000);
  expect(await runOnHost(target, ['cat'], { input })).toBe(input);
  expect(await runOnHost(target, ['env', 'ps -eww -o args', 'cat /var/log/sudo.log'])).not.toContain('ecret');
  await expect(runOnHost(target, ['echo broken >&2', 'false'])).rejects.toThrow(/^host2: broken$/);
  appendFileSync(host.virtual.pathOf('/etc/sudoers'), 'owner ALL=(ALL) NOPASSWD: ALL\n');
  expect(await runOnHost(target, ['cat'], { input })).toBe(input);
});
