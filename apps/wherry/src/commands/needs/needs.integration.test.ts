import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandSpec } from '@wherry/command-line';
import { startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { beforeEach, expect, test } from 'vitest';
import { clusterCommands } from '../../command-list.ts';
import { runCommand } from '../../testing/run-command.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';

let folder: string;
beforeEach(() => {
  folder = temporaryFolder();
});

/** Runs a command on a host whose files are in the folder. */
async function errorOf(line: string): Promise<string> {
  const { code, err } = await runCommand([...line.split(' '), `--home=${folder}`], { folder });
  expect(code).toBe(1);
  return err;
}

function runnable(spec: CommandSpec): CommandSpec[] {
  return [...(spec.run ? [spec] : []), ...(spec.subcommands ?? []).flatMap(runnable)];
}

test('each of our own commands declares what it needs', async () => {
  const specs = await Promise.all(clusterCommands.map((entry) => entry.load()));
  expect(specs.flatMap(runnable).filter((spec) => !('needs' in spec))).toEqual([]);
});

test.each([
  'status',
  'settings',
  'backup file',
  'upgrade',
  'maintain',
  'etcd status',
  'certs check-expiration',
  'token list',
  'notifications test',
])('%s says that the host has no cluster, and leaves nothing behind', async (line) => {
  expect(await errorOf(line)).toMatch(/^error: this host does not belong to a cluster with --home=/);
  expect(readdirSync(folder)).toEqual([]);
});

test.each(['etcd status', 'backup file', 'certs upload', 'recover', 'addon list'])(
  '%s sends the user of a worker to a control plane',
  async (line) => {
    writeFileSync(join(folder, 'kubelet.kubeconfig'), '');
    expect(await errorOf(line)).toBe('error: this host is a worker; run the command on a control plane\n');
  },
);

test.each([
  ['down -name=dev', 'the flag -name needs two dashes: --name'],
  ['up -nodes 3', 'the flag -nodes needs two dashes: --nodes'],
  ['down -n dev', '-n is short for --namespace'],
  ['down --context=wherry-dev', '--context selects no cluster'],
  ['up dev', 'unexpected argument "dev"; for a named cluster, use --name'],
  ['reset host3', 'the command resets the host on which it runs'],
])('%s is refused, because it would change another cluster than the user means', async (line, message) => {
  // With this flag, the command would end at its arguments even without the check.
  const harmless = { down: '--keep-data --delete-volumes', up: '--registry-port=1', reset: '--dry-run' };
  const words = line.split(' ');
  const flags = harmless[words[0] as keyof typeof harmless].split(' ');
  expect((await runCommand([...words, ...flags], { folder })).err).toContain(message);
});

test('--context is accepted beside --name, which leaves no doubt about the cluster', async () => {
  const line = 'down --name=dev --context=wherry-dev --keep-data --delete-volumes';
  expect((await runCommand(line.split(' '), { folder })).err).toContain('cannot be used together');
});

test('play takes a flag with one dash neither for a namespace nor silently', async () => {
  const play = async (flag: string) => (await runCommand(['play', flag, '--port=-1'], { folder })).err;
  expect(await play('-nodes=2')).toContain('the flag -nodes needs two dashes');
  expect(await play('-n2')).toContain('Warning: -n is short for --namespace, which has no effect on "wherry play"');
});

test.each([
  ['-', 'is not written to standard output'],
  ['/dev/stdout', 'is not written to standard output'],
  ['/dev/null', 'is not a regular file'],
  ['backups', 'backups is a directory; name a file in it, such as backups/wherry.backup'],
])('backups and snapshots are not saved at %s', async (file, message) => {
  mkdirSync(join(folder, 'backups'));
  for (const command of ['backup', 'etcd snapshot save'])
    expect(await errorOf(`${command} ${file}`)).toContain(message);
});

test('a cluster that no host can join gets no token for a join command', async () => {
  await using cluster = await startCluster({ nodes: 0, scheduler: false, controllers: false });
  const env = { KUBECONFIG: await cluster.writeKubeconfig(join(folder, 'config')) };
  const { err } = await runCommand(['token', 'create', '--print-join-command'], { folder, env });
  expect(err).toContain('hosts can join only a cluster of "wherry init"');
  expect(await runCommand(['token', 'list', '-o', 'json'], { folder, env })).toEqual({ code: 0, out: '', err: '' });
});
