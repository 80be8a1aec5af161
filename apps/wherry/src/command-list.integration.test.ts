import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { defineCommand } from '@wherry/command-line';
import { kubectlCommands } from '@wherry/kubectl';
import { beforeEach, expect, test, vi } from 'vitest';
import { writeKubeconfig } from '@wherry/harness/control-plane/write-kubeconfig';
import { clusterCommands } from './command-list.ts';
import { defaultKubeconfig } from './host/kubeconfigs/default-kubeconfig.ts';
import { clusterPaths } from './host/paths.ts';
import { runCommand } from './testing/run-command.ts';
import { temporaryFolder } from './testing/temporary-folder.ts';

const printServer = defineCommand({
  name: 'print',
  summary: '',
  usage: '',
  flags: {},
  run: async ({ session, out }) => out((await session.settings()).config.servers.join()),
});
let folder: string;
beforeEach(() => {
  folder = temporaryFolder();
  vi.stubEnv('HOME', folder);
  return () => vi.unstubAllEnvs();
});

/** Returns the server that a command would connect to, or its error, on a host whose files are in the folder. */
async function serverOf(name: string, env: Record<string, string> = {}): Promise<string> {
  const entry = clusterCommands.find((one) => one.name === name)!;
  using _host = vi
    .spyOn(entry, 'defaultKubeconfig')
    .mockImplementation(async (given) => defaultKubeconfig(given, clusterPaths(folder)));
  using _load = vi.spyOn(entry, 'load').mockResolvedValue({ ...printServer, name });
  const { out, err } = await runCommand([name], { folder, env });
  return out + err;
}

test.for(['image', 'etcd', 'dashboard', 'why', 'trace'])(
  '%s uses the kubeconfig of the host, unless the user has chosen one',
  async (name) => {
    expect(await serverOf(name)).toContain('set KUBECONFIG');
    await writeKubeconfig(join(folder, 'admin.kubeconfig'), { servers: ['https://host.test'] });
    expect(await serverOf(name)).toBe('https://host.test');
    expect(await serverOf(name, { KUBECONFIG: join(folder, 'typo') })).toContain('set KUBECONFIG');
    mkdirSync(join(folder, '.kube'));
    await writeKubeconfig(join(folder, '.kube/config'), { servers: ['https://own.test'] });
    expect(await serverOf(name)).toBe('https://own.test');
  },
);

test("the help lists Wherry's own commands in four groups, and then those of kubectl", async () => {
  const { out } = await runCommand(['--help'], { folder, env: {} });
  const groups = out.split('\n\n').filter((paragraph) => /^.* Commands.*:\n/.test(paragraph));
  const names = groups.map((group) => group.match(/(?<=^ {2})\S+/gm));
  expect(names.slice(0, 4).flat()).toEqual(clusterCommands.map(({ name }) => name));
  expect(new Set(names.slice(4).flat())).toEqual(new Set(kubectlCommands.map(({ name }) => name)));
});

test('completion offers the names of the add-ons', async () => {
  const { out } = await runCommand(['completion', 'bash'], { folder, env: {} });
  const ask = 'COMP_WORDS=(wherry addon enable d); COMP_CWORD=3; _wherry; echo "${COMPREPLY[@]}"';
  expect(execFileSync('bash', ['--norc'], { input: `${out}\n${ask}`, encoding: 'utf8' })).toBe('dns dashboard\n');
});
