import type { RestClient } from '@wherry/client';
import { alignColumns, bool, CliError, type CommandSpec, duration, string, UsageError } from '@wherry/command-line';
import { type AddOn, addOns, withNeededAddOn } from '../../add-ons/add-on-list.ts';
import { type AddOnRecords, readAddOnRecords, recordAddOnChoice } from '../../add-ons/add-on-record.ts';
import { readGatewayProblem } from '../../add-ons/gateway/gateway-status.ts';
import { installDefinitions, pinnedRelease } from '../../add-ons/gateway/install-definitions.ts';
import { chooseHttps, givenHttpsFlags, httpsFlags } from '../../add-ons/https/https-flags.ts';
import {
  readCertificateProblems,
  requireDnsCredentials,
  requireRedirect,
  waitForOrders,
} from '../../add-ons/https/https-status.ts';
import { applyAddOn, removeAddOn } from '../../add-ons/keep-add-ons-current.ts';
import type { ManifestValues } from '../../add-ons/manifest.ts';
import { prepareExport, requireUnusedExport } from '../../add-ons/shared/choose-export.ts';
import { readExportProblem, waitForExport } from '../../add-ons/shared/export-status.ts';
import { findSimulatedAddOns } from '../../add-ons/simulated-add-ons.ts';
import { manifestWithNeeded, waitForAddOn, readWorkloadStatuses } from '../../add-ons/workload-status.ts';
import { homeFlag } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

const waitMs = 120_000;

const listCommand = defineClusterCommand({
  name: 'list',
  summary: 'List the add-ons and their state',
  usage: '[flags]',
  flags: { ...homeFlag, output: string('Output format: text or json', 'text', { short: 'o' }) },
  needs: ['admin-api'],
  checkArguments: ({ args, flags }) => {
    if (args.length > 0) throw new UsageError(`accepts no arguments, received ${args.length}`);
    if (!['text', 'json'].includes(flags.output))
      throw new UsageError(`invalid output format: ${JSON.stringify(flags.output)}; allowed formats are: text, json`);
  },
  run: async (invocation) => {
    const { flags, out } = invocation;
    const client = await invocation.session.client();
    const recordOf = await readAddOnRecords(client);
    const simulated = await findSimulatedAddOns(client);
    const items = await Promise.all(
      addOns.map(async (addOn) => {
        if (simulated?.includes(addOn.name))
          return { name: addOn.name, enabled: true, status: 'simulated', description: addOn.summary };
        const enabled = recordOf(addOn.name).enabled ?? addOn.isDefault;
        const status = enabled ? await describeStatus(client, addOn, recordOf) : 'disabled';
        return { name: addOn.name, enabled, status, description: addOn.summary };
      }),
    );
    if (flags.output === 'json') out(`${JSON.stringify(items, null, 2)}\n`);
    else out(addOnTable(items));
  },
});

const enableCommand = defineClusterCommand({
  name: 'enable',
  summary: 'Enable an add-on, and wait until it is ready',
  usage: 'NAME [flags]',
  description: `Enable an add-on, and wait until its pods are ready.

Fields that you have changed on its objects are kept. The command prints them.

With --acme-email, the add-on "ingress" gets and renews certificates for the hosts of Ingresses. Its flags keep their
values until you change them. The command repeats failed orders at once, and prints their errors.

The add-on "gateway" also enables "ingress". If the cluster lacks the definitions of Gateway API, the command downloads
those of the release ${pinnedRelease.version} from GitHub and verifies their checksum.

The add-on "shared" needs an NFS export: yours, with --nfs-server and --path, or one that Wherry sets up on a --node.`,
  examples: `# Install the ingress controller
wherry addon enable ingress

# Serve all Ingresses over HTTPS, with certificates from Let's Encrypt
wherry addon enable ingress --acme-email=me@example.com --redirect-http

# Install Gateway API on a host without access to the Internet
wherry addon enable gateway --definitions=standard-install.yaml

# Keep shared volumes on a NAS
wherry addon enable shared --nfs-server=192.168.1.5 --path=/volume1/cluster

# Keep shared volumes on a disk of the node host2
wherry addon enable shared --node=host2 --path=/mnt/data

# Undo all changes that were made to the DNS server
wherry addon enable dns --force-conflicts`,
  flags: {
    ...homeFlag,
    ...httpsFlags,
    definitions: string(
      `For the add-on "gateway": a file with the definitions of Gateway API, or the URL of a copy of the release ${pinnedRelease.version}`,
    ),
    'force-conflicts': bool(
      'Overwrite fields that other field managers have changed, and objects that the add-on did not create',
    ),
    'nfs-server': string('For the add-on "shared": the address of your NFS server'),
    node: string('For the add-on "shared": the node that exports a folder, if you have no NFS server'),
    path: string(
      'For the add-on "shared": the export of --nfs-server, or the directory of --node in which the folder is created (default: /var/lib)',
    ),
    timeout: duration('The length of time to wait until the add-on is ready; zero means do not wait', waitMs),
  },
  argumentChoices: addOns.map(({ name }) => name),
  needs: ['admin-api'],
  checkArguments: (invocation) => {
    const { flags, args } = invocation;
    const { name } = findAddOn(args);
    if (flags.definitions !== '' && name !== 'gateway')
      throw new UsageError('--definitions is only for the add-on gateway');
    if (name !== 'shared' && (flags['nfs-server'] || flags.node || flags.path))
      throw new UsageError('--nfs-server, --node and --path are only for the add-on shared');
    const [httpsFlag] = givenHttpsFlags(invocation);
    if (name !== 'ingress' && httpsFlag !== undefined)
      throw new UsageError(`--${httpsFlag} is only for the add-on ingress`);
  },
  run: async (invocation) => {
    const { flags, io, err, out } = invocation;
    const addOn = findAddOn(invocation.args);
    const { definitions: source, 'force-conflicts': force } = flags;
    const isShared = addOn.name === 'shared';
    const isIngress = addOn.name === 'ingress';
    const client = await invocation.session.client();
    const simulated = await findSimulatedAddOns(client);
    if (simulated !== undefined) return out(describeSimulated(addOn, simulated, givenHttpsFlags(invocation)));
    if (addOn.name === 'gateway') {
      const { release, warnings } = await installDefinitions(client, { source, force, io });
      for (const warning of warnings) err(`Warning: ${warning}\n`);
      if (release !== undefined) out(`definitions of Gateway API ${release} installed\n`);
    }
    const warn = (message: string): void => err(`Warning: ${message}\n`);
    let given: ManifestValues = {};
    if (isShared) given = { sharedExport: await prepareExport(client, addOn, flags, warn) };
    if (isIngress)
      given = chooseHttps(invocation, (await readAddOnRecords(client))(addOn.name).applied?.values ?? {}, warn);
    await requireDnsCredentials(client, given);
    const chosen = withNeededAddOn(addOn);
    for (const { name } of chosen.toReversed()) await recordAddOnChoice(client, name, true);
    // The pods of the needed add-on start last, when their roles exist. Changes of users to these pods are kept.
    for (const one of chosen) await apply(client, one, { force: force && one === addOn, err, given });
    if (given.redirectsHttp === true) await requireRedirect(client);
    const limits = { timeoutMs: flags.timeout, signal: io.signal };
    if (flags.timeout > 0)
      await (isShared ? waitForExport(client, limits) : waitForAddOn(client, addOn.name, limits)).catch(
        (error: Error) => {
          throw new CliError(`add-on ${addOn.name} is enabled, but not ready: ${error.message}`);
        },
      );
    if (flags.timeout > 0 && given.acme !== undefined) (await waitForOrders(client, limits)).forEach(warn);
    out(`add-on ${addOn.name} enabled\n`);
  },
});

const disableCommand = defineClusterCommand({
  name: 'disable',
  summary: 'Remove an add-on from the cluster',
  usage: 'NAME [flags]',
  description: `Delete the objects of an add-on. It stays disabled, also after "wherry up" and upgrades, until you enable it again.

Definitions of custom resources, your routes and Gateways, and ACME certificates are never deleted. The add-on "shared"
can be disabled only when it has no volumes, and deletes no files.`,
  flags: homeFlag,
  needs: ['admin-api'],
  argumentChoices: addOns.map(({ name }) => name),
  checkArguments: ({ args }) => void findAddOn(args),
  run: async (invocation) => {
    const { err, out } = invocation;
    const addOn = findAddOn(invocation.args);
    const client = await invocation.session.client();
    const recordOf = await readAddOnRecords(client);
    if (recordOf(addOn.name).applied === undefined && (await findSimulatedAddOns(client))?.includes(addOn.name))
      throw new CliError(`add-on ${addOn.name} is a part of this simulated cluster, and cannot be disabled`);
    const dependent = addOns.find(({ name, needs }) => needs === addOn.name && recordOf(name).enabled === true);
    if (dependent !== undefined)
      throw new CliError(`add-on ${dependent.name} needs add-on ${addOn.name}; disable ${dependent.name} first`);
    if (addOn.name === 'shared') await requireUnusedExport(client);
    await recordAddOnChoice(client, addOn.name, false);
    const record = { ...recordOf(addOn.name), enabled: false };
    const { messages, failed } = await removeAddOn(client, addOn, { record, values: record.applied?.values ?? {} });
    for (const message of messages) err(`Warning: ${message}\n`);
    if (failed) throw new CliError(`add-on ${addOn.name} could not be removed completely`);
    // The pods of the needed add-on lose the arguments for this one.
    const needed = addOns.find(({ name }) => name === addOn.needs && recordOf(name).enabled === true);
    if (needed !== undefined) await apply(client, needed, { force: false, err });
    out(`add-on ${addOn.name} disabled\n`);
  },
});

export const addonCommand: CommandSpec = {
  name: 'addon',
  summary: 'List, enable and disable the add-ons of the cluster',
  usage: 'SUBCOMMAND',
  description: `Manage the add-ons of the cluster, such as its DNS server and its ingress controller.

"wherry up", "wherry init" and upgrades keep enabled add-ons current. They keep fields that you have changed.`,
  flags: {},
  subcommands: [listCommand, enableCommand, disableCommand],
};

async function apply(
  client: RestClient,
  addOn: AddOn,
  { force, err, given }: { force: boolean; err: (text: string) => void; given?: ManifestValues },
): Promise<void> {
  const record = (await readAddOnRecords(client))(addOn.name);
  const values = { ...record.applied?.values, ...given };
  const { messages, failed } = await applyAddOn(client, addOn, { record, values, force });
  for (const message of messages) err(`Warning: ${message}\n`);
  if (failed) throw new CliError(`add-on ${addOn.name} could not be applied completely`);
}

/** Returns the result of `enable` in a simulated cluster. @throws {CliError} unless the add-on already works there */
function describeSimulated({ name }: AddOn, simulated: readonly string[], [httpsFlag]: readonly string[]): string {
  if (simulated.includes(name) && httpsFlag === undefined) return `add-on ${name} is simulated, and already works\n`;
  const subject = httpsFlag === undefined ? `add-on ${name}` : `--${httpsFlag}`;
  throw new CliError(`${subject} needs real pods, and this cluster is simulated. Use a cluster of "up" or "init"`);
}

function findAddOn(args: readonly string[]): AddOn {
  const names = addOns.map(({ name }) => name).join(', ');
  const [name, ...others] = args;
  if (name === undefined || others.length > 0)
    throw new UsageError(`accepts 1 arg(s), received ${args.length}; the add-ons are: ${names}`);
  const addOn = addOns.find((one) => one.name === name);
  if (addOn === undefined) throw new CliError(`unknown add-on ${JSON.stringify(name)}; the add-ons are: ${names}`);
  return addOn;
}

/** Returns `ready`, or the number of ready pods with the reason why others are not. */
async function describeStatus(client: RestClient, addOn: AddOn, recordOf: AddOnRecords): Promise<string> {
  if (addOn.name === 'shared') return (await readExportProblem(client))?.message ?? 'ready';
  const manifest = manifestWithNeeded(addOn.name, recordOf);
  const workloads = await readWorkloadStatuses(client, manifest);
  if (workloads.every(({ isDone }) => isDone)) {
    if (recordOf(addOn.name).applied?.values.acme !== undefined)
      return (await readCertificateProblems(client))[0] ?? 'ready';
    return (await readGatewayProblem(client, manifest)) ?? 'ready';
  }
  const sum = (values: number[]): number => values.reduce((total, value) => total + value, 0);
  const counts = `${sum(workloads.map(({ ready }) => ready))}/${sum(workloads.map(({ wanted }) => wanted))} pods ready`;
  const problem = workloads.map((workload) => workload.problem).find((one) => one !== undefined);
  return problem === undefined ? counts : `${counts}; ${problem.message}`;
}

interface Row {
  name: string;
  enabled: boolean;
  status: string;
  description: string;
}

function addOnTable(rows: readonly Row[]): string {
  const lines = rows.map(({ name, description, status }) => [name, description, status]);
  const cells = [['NAME', 'DESCRIPTION', 'STATUS'], ...lines];
  return alignColumns(cells.map((line) => `${line.join('\t')}\n`).join(''), { minWidth: 10, padding: 3 });
}
