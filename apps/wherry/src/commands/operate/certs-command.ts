import { resolve } from 'node:path';
import {
  alignColumns,
  bool,
  CliError,
  type CommandSpec,
  duration,
  type Invocation,
  shortDuration,
  string,
  throwCollected,
  UsageError,
} from '@wherry/command-line';
import { generateCertificateKey, uploadCertificates } from '../../certs/bootstrap/certificates-secret.ts';
import {
  findCertificates,
  type FoundCertificate,
  type HostCertificates,
  type FoundAuthority,
  isValidAt,
} from '../../certs/find-certificates.ts';
import { knownCertificates } from '../../certs/known-certificates.ts';
import { hasHadKeys, requireClusterKeys } from '../../certs/lost-keys.ts';
import { renewCertificate } from '../../certs/renew-certificates.ts';
import { checkRestart } from '../../checks/check-restart.ts';
import { checkFiles, repairFiles } from '../../checks/files/repair-files.ts';
import { failOnProblems } from '../../checks/host-checks.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { healthProblem, waitUntilHealthy } from '../../daemons/managers/health.ts';
import { hasUpServices } from '../../daemons/service-files.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { findCompleteHost } from '../../host/host.ts';
import { clusterPaths, type ClusterPaths, commandFor } from '../../host/paths.ts';
import { homeFlag, noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

const renewableNames = knownCertificates.filter(({ storage }) => storage.as !== 'kubelet').map(({ name }) => name);

const checkCommand = defineClusterCommand({
  name: 'check-expiration',
  summary: 'Show when the certificates of this host expire',
  usage: '[flags]',
  flags: homeFlag,
  needs: ['host', 'host-files'],
  checkArguments: noArguments,
  run: async (invocation) => {
    const { flags, out, err, io } = invocation;
    const paths = pathsFromFlags(invocation, flags.home);
    const host = findCompleteHost(paths);
    for (const { problem, remedy } of host === undefined ? [] : checkFiles(paths, host))
      err(`  warn ${problem}; ${remedy}\n`);
    out(formatExpirationTable(findPresentCertificates(paths), io.now()));
  },
});

const renewCommand = defineClusterCommand({
  name: 'renew',
  summary: 'Renew certificates of this host',
  usage: 'all|NAME ... [flags]',
  description: `Renew certificates of this host, regardless of their expiration date. The names and usages in the certificates stay the
same. No apiserver is needed if the private key of the CA is on this host. Hosts also renew their certificates by
themselves; see "wherry maintain".

Names: ${renewableNames.join(', ')}`,
  examples: `# Renew all certificates of this host, and restart the daemons that use them
wherry certs renew all --restart`,
  flags: { ...homeFlag, restart: bool('Restart the daemons that use the renewed certificates, one at a time') },
  needs: ['host', 'host-files'],
  argumentChoices: ['all', ...renewableNames],
  checkArguments: ({ args }) => {
    if (args.length === 0) throw new UsageError('specify "all", or the names of the certificates to renew');
  },
  run: async (invocation) => {
    const { args, flags, out, io } = invocation;
    const paths = pathsFromFlags(invocation, flags.home);
    using _lock = await lockHost(paths);
    const host = findCompleteHost(paths);
    const damaged = host === undefined ? [] : await repairFiles(paths, host, invocation.err, io.now());
    if (flags.restart) failOnProblems(damaged.map(({ message }) => message));
    for (const { message } of damaged) invocation.err(`  warn ${message}\n`);
    const { certificates } = findPresentCertificates(paths);
    const chosen = selectCertificates(args, certificates, io.now());
    const stale = new Set<string>();
    const failures: unknown[] = [];
    for (const found of chosen) {
      const { name, description: longName, usedBy, authority } = found.known;
      try {
        if (found.problem !== undefined) throw new Error(`the certificate cannot be read: ${found.problem}`);
        const result = await renewCertificate(paths, found, io.now());
        if (result.outcome === 'missing') out(`MISSING! ${longName}\n`);
        else if (result.outcome === 'renewed') out(`${longName} renewed\n`);
        else out(`Detected external ${authority}, ${longName} can't be renewed: ${result.reason}\n`);
        if (result.outcome === 'renewed' && usedBy !== undefined) stale.add(usedBy);
      } catch (error) {
        // A failure does not prevent the renewal of the other certificates.
        failures.push(new CliError(`${name}: ${(error as Error).message}`));
      }
    }
    await restartDaemons(invocation, paths, [...stale].sort(), flags.restart);
    throwCollected(failures);
  },
});

const rotateCommand = defineClusterCommand({
  name: 'rotate',
  summary: 'Replace the authorities of the cluster and the key of its service accounts',
  usage: '[flags]',
  description: `Replace the authorities of the cluster and the key of its service accounts. Run the command on one control plane; the other
hosts follow by themselves. Pods keep running. After any interruption, the same command goes on.

  trust  All hosts trust the old and the new keys.
  sign   The new keys sign. Hosts get new certificates, pods get new tokens, and the add-ons restart.
  drop   All earlier kubeconfigs and tokens end. This step first names the hosts and pods that it would cut off, and
         waits for them. It ends with a backup.`,
  flags: {
    ...homeFlag,
    until: string('Last step to take: trust, sign or drop', 'drop'),
    force: bool('Drop the old keys although workers or pods may still need them'),
    timeout: duration('Limit of each wait for hosts or pods', 600_000),
  },
  needs: ['control-plane', 'root'],
  checkArguments: noArguments,
  run: async (invocation) => {
    const { flags, out } = invocation;
    const { until, force, timeout: timeoutMs } = flags;
    if (until !== 'trust' && until !== 'sign' && until !== 'drop')
      throw new UsageError('--until must be trust, sign or drop');
    const { rotateKeys } = await import('../../life-cycle/rotation/rotate-keys.ts');
    const paths = pathsFromFlags(invocation, flags.home);
    out(await rotateKeys(paths, { until, force, timeoutMs, print: out }));
  },
});

const uploadCommand = defineClusterCommand({
  name: 'upload',
  summary: 'Upload the certificates that control planes share, so that another control plane can join',
  usage: '[flags]',
  description: `Upload the certificates and private keys that control planes share, and print the key with which they are encrypted.

They are stored in the Secret kubeadm-certs in the namespace kube-system, and deleted after two hours. The encryption key
is not stored in the cluster; pass it to "wherry join --control-plane" with --certificate-key.`,
  flags: { ...homeFlag, 'certificate-key': string('Key for encrypting the certificates (default: a random key)') },
  needs: ['control-plane', 'host-files', 'joinable-api'],
  run: async (invocation) => {
    const { flags, out } = invocation;
    const paths = pathsFromFlags(invocation, flags.home);
    const key = flags['certificate-key'] || generateCertificateKey();
    const client = await invocation.session.client();
    if (hasHadKeys(paths)) requireClusterKeys(paths);
    await uploadCertificates(client, paths.pki, key);
    out(`${key}\n`);
  },
});

const keyCommand = defineClusterCommand({
  name: 'certificate-key',
  summary: 'Generate and print a key for encrypting uploaded certificates',
  usage: '',
  flags: {},
  needs: [],
  run: async ({ out }) => {
    out(`${generateCertificateKey()}\n`);
    return Promise.resolve();
  },
});

export const certsCommand: CommandSpec = {
  name: 'certs',
  aliases: ['certificates'],
  summary: 'Show and renew the certificates of this host, replace the keys of the cluster, or upload them',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [checkCommand, renewCommand, rotateCommand, uploadCommand, keyCommand],
};

function pathsFromFlags({ io }: Invocation, home: string): ClusterPaths {
  return clusterPaths(home === '' ? undefined : resolve(io.cwd, home));
}

function findPresentCertificates(paths: ClusterPaths): HostCertificates {
  const found = findCertificates(paths);
  if (found.authorities.every(({ expires }) => expires === undefined))
    throw new CliError(
      `no certificates found in ${paths.pki}: this host does not belong to a cluster, or was set up with another --home`,
    );
  return found;
}

function selectCertificates(
  args: readonly string[],
  certificates: readonly FoundCertificate[],
  now: Date,
): readonly FoundCertificate[] {
  if (args.includes('all'))
    return certificates.filter(
      ({ known, cert }) => known.storage.as !== 'kubelet' || (cert !== undefined && !isValidAt(cert, now)),
    );
  return args.map((name) => {
    const known = knownCertificates.find((one) => one.name === name);
    if (known === undefined)
      throw new UsageError(
        `unknown certificate ${JSON.stringify(name)}; valid names are: all, ${knownCertificates.map((one) => one.name).join(', ')}`,
      );
    return certificates.find((found) => found.known === known) ?? { known, cert: undefined, expires: undefined };
  });
}

async function restartDaemons(
  { out }: Invocation,
  paths: ClusterPaths,
  daemons: readonly string[],
  restart: boolean,
): Promise<void> {
  if (daemons.length === 0) return;
  const services = chooseDaemonManager(paths);
  const states = await services.list();
  if (!restart) {
    out(
      `\nDone renewing certificates. You must restart ${joinNames(daemons)} on this host, so that they use the new certificates: run "${commandFor(paths, 'restart')}".\n`,
    );
    return;
  }
  const copiesOf = (daemon: string) => states.filter(({ name }) => name.replace(/-\d+$/, '') === daemon);
  await checkRestart(paths, services, daemons.flatMap(copiesOf));
  // Without a majority no daemon becomes healthy, and the majority may need the new certificates of other hosts.
  const apiservers = states.filter(({ name }) => name.startsWith('apiserver'));
  const problems = await Promise.all(apiservers.map(({ health }) => healthProblem(health)));
  const isDown = problems.length > 0 && !problems.includes(undefined);
  for (const daemon of daemons) {
    const copies = copiesOf(daemon);
    for (const { name, health, state } of copies) {
      if (state === 'stopped' && hasUpServices(paths)) continue;
      if (!(await services.restart(name))) continue;
      // Daemons are restarted one at a time, so that clients can switch to the remaining ones.
      if (!isDown) await waitUntilHealthy(services, { name, health });
      out(`${name} restarted\n`);
    }
    if (copies.length === 0) out(`${daemon} is not managed by Wherry on this host: restart it yourself\n`);
  }
  if (isDown)
    out(
      `The apiserver was not ready before the restart. "${commandFor(paths, 'status')}" shows its state, and what to do.\n`,
    );
}

function joinNames(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

/** Formats the certificates and certificate authorities as the table of `kubeadm certs check-expiration`. */
function formatExpirationTable({ certificates, authorities }: HostCertificates, now: Date): string {
  const signing = new Set(authorities.filter(({ signs }) => signs).map(({ name }) => name));
  const rows = [
    ['CERTIFICATE', 'EXPIRES', 'RESIDUAL TIME', 'CERTIFICATE AUTHORITY', 'EXTERNALLY MANAGED'],
    ...certificates.map((found) => certificateRow(found, signing.has(found.known.authority), now)),
    [],
    ['CERTIFICATE AUTHORITY', 'EXPIRES', 'RESIDUAL TIME', 'EXTERNALLY MANAGED'],
    ...authorities.map((found) => authorityRow(found, now)),
  ];
  return alignColumns(rows.map((cells) => `${cells.join('\t')}\n`).join(''), { minWidth: 10, padding: 3 });
}

function certificateRow({ known, expires, problem }: FoundCertificate, signs: boolean, now: Date): string[] {
  if (problem !== undefined) return [`!INVALID! ${known.name}`, problem];
  if (expires === undefined) return [`!MISSING! ${known.name}`, '', '', '', ''];
  const managed = signs && known.storage.as !== 'kubelet';
  return [known.name, formatDate(expires), residualTime(expires, now), known.authority, managed ? 'no' : 'yes'];
}

function authorityRow({ name, expires, signs }: FoundAuthority, now: Date): string[] {
  if (expires === undefined) return [`!MISSING! ${name}`, '', '', ''];
  return [name, formatDate(expires), residualTime(expires, now), signs ? 'no' : 'yes'];
}

function residualTime(expires: Date, now: Date): string {
  return shortDuration(expires.getTime() - now.getTime());
}

/** Formats a date like `Nov 21, 2027 18:32 UTC`. */
function formatDate(date: Date): string {
  const two = (value: number): string => String(value).padStart(2, '0');
  const day = `${months[date.getUTCMonth()]} ${two(date.getUTCDate())}, ${date.getUTCFullYear()}`;
  return `${day} ${two(date.getUTCHours())}:${two(date.getUTCMinutes())} UTC`;
}
