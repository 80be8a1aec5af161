import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { Host } from '../../harness/hosts/host.ts';
import type { Hosts } from '../../harness/hosts/hosts.ts';
import { Owner } from '../../harness/hosts/ssh-hosts.ts';
import { loadImages } from './images.ts';

/** Provides the machines that the page requires. The last host is the NAS, and the reader works on `hosts.outside`. */
export async function prepareHomeLab(hosts: Hosts): Promise<void> {
  const nodes = hosts.all.slice(0, -1);
  const nas = hosts.all.at(-1)!;
  const owner = new Owner(hosts);
  await owner.setUp();
  await createHome(nas, 'owner');
  const sshConfig = `${readFileSync(owner.file('ssh_config'), 'utf8')}Host nas\nHostName ${nas.address}\n`;
  for (const host of [...nodes, hosts.outside]) {
    const folder = `${await createHome(host, 'root')}/.ssh`;
    mkdirSync(folder);
    writeFileSync(`${folder}/config`, sshConfig);
  }
  await Promise.all(nodes.map(loadImages));
}

/** Gives a user a home on the host's own disk, because /root belongs to the machine. Returns its path for the tests. */
async function createHome(host: Host, user: string): Promise<string> {
  const home = `/var/lib/${user}`;
  await host.ok(['install', '--directory', `--owner=${user}`, home]);
  await host.ok(['sed', '-Ei', `/^${user}:/s,[^:]*(:[^:]*)$,${home}\\1,`, '/etc/passwd']);
  return host.virtual.pathOf(home);
}
