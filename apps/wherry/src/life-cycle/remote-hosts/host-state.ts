import { CliError } from '@wherry/command-line';
import { caCertHashes } from '../../certs/bootstrap/ca-cert-hash.ts';
import type { Host } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import { decodeHost, type StoredHost } from '../../config/stored-host.ts';
import { notificationSettingsName } from '../../host/files/notification-files.ts';
import type { ListedHost } from './hosts-file.ts';
import { runOnHost, type SshTarget } from './ssh.ts';
import { firstFormats } from './tarball.ts';

export interface HostState {
  hostname: string;
  bootId: string;
  arch: string;
  record: Host | undefined;
  /** The hashes of the authorities that the host trusts. There are two while one replaces the other. */
  authorities: string[];
  /** The version of the command `wherry`; empty if there is none. */
  installed: string;
  /** Whether /var/lib/wherry describes any daemon. */
  hasServices: boolean;
  /** The installed versions that daemons use. */
  running: string[];
  /** Whether an upgrade has begun and not ended. */
  isUpgrading: boolean;
  /** The last version that worked, and its formats. The version is empty unless the daemons come from a package. */
  previous: string;
  formats: string;
  /** The content of registries.yaml; empty if there is none. */
  registriesText: string;
  /** The content of notifications.json; empty if there is none. */
  notificationsText: string;
}

export type FoundHost = ListedHost & SshTarget & HostState;

export const registriesFile = '/etc/wherry/registries.yaml';

/** During an upgrade, this file on the host contains the version from before. */
export const upgradeMark = '$lib/upgrade-from';

/**
 * The state comes from files that all released versions have, so the host needs no Wherry. Each value is printed as one
 * line of base64, in the order in which `readHostState` reads them.
 */
const commands = [
  'line() { base64 -w0; echo; }',
  'first() { for file; do if test -s "$file"; then cat "$file"; break; fi; done; }',
  'running=$(grep -ohs "$lib/[0-9][^/]*" /var/lib/wherry/services/*.json | sed "s,.*/,," | sort -uV)',
  `mark=$(first ${upgradeMark})`,
  'previous=${mark:-$(echo "$running" | head -n 1)}',
  'uname -n | line',
  'line < /proc/sys/kernel/random/boot_id',
  'uname -m | sed "s/x86_64/amd64/; s/aarch64/arm64/" | line',
  'first /etc/wherry/host.json /var/lib/wherry/copies/host.json | line',
  'first /etc/wherry/pki/ca.crt | line',
  '{ test -x $prefix/bin/wherry && readlink $lib/current; } | line',
  'for value in "$running" "$mark" "$previous"; do echo "$value" | line; done',
  'first "$lib/$previous/formats" | line',
  'first /var/lib/wherry/services/*.json | line',
  `first ${registriesFile} | line`,
  `first /etc/wherry/${notificationSettingsName} | line`,
];

export async function readHostState(target: SshTarget): Promise<HostState> {
  const lines = (await runOnHost(target, commands)).split('\n');
  const [
    hostname = '',
    bootId = '',
    arch = '',
    record,
    ca = '',
    installed = '',
    running,
    mark,
    previous = '',
    formats,
    service = '',
    registriesText = '',
    notificationsText = '',
  ] = lines.map((line) => Buffer.from(line, 'base64').toString().trim());
  try {
    return {
      hostname,
      bootId,
      arch,
      record: record ? parseRecord(record, target) : undefined,
      authorities: caCertHashes(ca),
      installed,
      hasServices: service !== '',
      running: running ? running.split('\n') : [],
      isUpgrading: mark !== '',
      previous,
      formats: formats || firstFormats,
      registriesText,
      notificationsText,
    };
  } catch (error) {
    if (error instanceof CliError) throw error;
    throw new CliError(`${target.ssh}: host.json or ca.crt in /etc/wherry is damaged: ${(error as Error).message}`);
  }
}

export function sharesCluster(one: HostState, other: HostState): boolean {
  return one.authorities.some((hash) => other.authorities.includes(hash));
}

/** A cluster of `wherry up` cannot get other hosts. `init` and `join` refuse its host, and explain that. */
function parseRecord(text: string, { ssh }: SshTarget): Host | undefined {
  const host = decodeHost(JSON.parse(text) as StoredHost, `${ssh}: /etc/wherry/host.json`);
  return setupOf(host).hasOtherHosts ? host : undefined;
}
