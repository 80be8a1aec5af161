import { appendFileSync, copyFileSync, mkdirSync } from 'node:fs';
import type { Host } from '../../harness/hosts/host.ts';
import { type HostsOptions, startHosts } from '../../harness/hosts/hosts.ts';
import { RebootingHosts } from '../../harness/hosts/rebooting-hosts.ts';
import { buildTarball, createHome, Owner } from '../../harness/hosts/ssh-hosts.ts';
import type { Reader } from '../../harness/pages/shell.ts';
import { newReader, withVariables } from './typing.ts';

/** The home folder of root on a host, because /root belongs to the machine. */
export const home = '/var/lib/root';
const bin = newReader().environment['PATH']!.split(':')[0]!;

/** Starts hosts with systemd, Docker and sshd, but without Wherry. `ssh host1` works in the sandbox. */
export async function startLab(count: number, options?: HostsOptions): Promise<RebootingHosts> {
  const [hosts, tarball] = await Promise.all([startHosts(count, options), buildTarball()]);
  const owner = new Owner(hosts);
  await owner.setUp();
  for (const host of hosts.all) {
    await createHome(host, 'root');
    appendFileSync(host.virtual.pathOf('/etc/sudoers'), 'root ALL=(ALL) NOPASSWD: ALL\n');
  }
  return new RebootingHosts(hosts, owner, tarball);
}

/** Returns the owner of the hosts, in the folder with hosts.yaml. */
export function ownerOf({ hosts, owner }: RebootingHosts): Reader {
  const reader = newReader();
  mkdirSync('/etc/ssh', { recursive: true });
  copyFileSync(owner.file('ssh_config'), '/etc/ssh/ssh_config');
  return withVariables({ ...reader, cwd: hosts.folder }, { KUBECONFIG: owner.file('admin.kubeconfig') });
}

/** Returns root in its home folder on a host, with the installed Wherry and the host's kubeconfig. */
export function rootOn(host: Host, variables: readonly string[] = []): Reader {
  const own = [
    `HOME=${home}`,
    `PATH=/usr/local/bin:${bin}:/usr/sbin:/usr/bin`,
    'KUBECONFIG=/etc/wherry/admin.kubeconfig',
  ];
  const enter = [...host.enter, 'env', '--ignore-environment', `--chdir=${home}`, 'TERM=dumb', ...own, ...variables];
  return { cwd: '/', enter, environment: process.env };
}
