import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { Hosts } from '../../harness/hosts/hosts.ts';
import { createHome, Owner } from '../../harness/hosts/ssh-hosts.ts';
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
