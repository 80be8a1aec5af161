import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../../harness/hosts/host.ts';
import type { Hosts } from '../../harness/hosts/hosts.ts';
import { loadPostgresImage } from '../../harness/hosts/postgres.ts';
import { createHome, Owner } from '../../harness/hosts/ssh-hosts.ts';
import { condaProgram, kubectl, programPath, wherry } from '../../harness/programs.ts';

/** Gives each host the programs of the page, the chart and its image. Root can log in to the other hosts. */
export async function prepareMachines(hosts: Hosts): Promise<void> {
  const owner = new Owner(hosts);
  await owner.setUp();
  const programs = [wherry, condaProgram('helm'), ...globSync(programPath('containerd-1.7/*'))];
  for (const host of hosts.all) {
    const home = await createHome(host, 'root');
    // Test hosts lack this file, so systemd would report root as locked. The entry allows no password.
    writeFileSync(host.virtual.pathOf('/etc/shadow'), 'root:*:::::::\n');
    mkdirSync(`${home}/.ssh`);
    writeFileSync(`${home}/.ssh/config`, `User root\n${readFileSync(owner.file('ssh_config'), 'utf8')}`);
    cpSync(join(import.meta.dirname, 'chart'), `${home}/chart`, { recursive: true });
    await host.ok(['mkdir', '/var/lib/local/bin']);
    await host.ok(['ln', '-s', ...programs, '/var/lib/local/bin']);
    await host.ok(['ln', '-s', kubectl, '/var/lib/local/bin/kubectl']);
  }
  await Promise.all(hosts.all.map(loadPostgresImage));
}

/** Reboots a host, and restores the mount and the link that `Owner` has made. */
export function reboot(host: Host): Promise<void> {
  return host.reboot(async () => {
    await host.ok(['mount', '--bind', '/var/lib/local', '/usr/local']);
    await host.ok(['ln', '-s', host.engine.socket, '/run/docker.sock']);
    await host.startServices();
  });
}
