import { openReader } from '@wherry/api-commands/open-reader';
import { escapeControls, plainText } from '@wherry/api-commands/text';
import type { KubeObject } from '@wherry/apimachinery';
import {
  array,
  bool,
  CliError,
  duration,
  isBug,
  SilentExit,
  string,
  UsageError,
  type CommandSpec,
  type Invocation,
} from '@wherry/command-line';
import { readManifests } from '@wherry/kubectl/resources';
import { readInventory } from '@wherry/rehearsal/migration/read-inventory';
import { runRehearsal, type ProgramResult } from '@wherry/rehearsal/program';
import { manifestWithoutValues, readSource } from '@wherry/rehearsal/read-source';
import type { Change } from '@wherry/rehearsal/request';
import { defineClusterCommand } from '../needs/define.ts';
import { describeAccess } from '../launch/describe-access.ts';
import { openBrowser, startDashboard } from '../launch/start-dashboard.ts';
import { exitCodeOf, migrationExitCodes, thresholds, type Threshold } from './exit-code.ts';
import { formatMigration } from './format-migration.ts';
import { formatOverview } from './format-overview.ts';
import { formatScenario } from './format-scenario.ts';
import { completeReport } from './migration-report.ts';

const maxTimeoutMs = 24 * 3_600_000;

const flags = {
  filename: array(
    'For apply: a manifest, a folder of manifests, or - for standard input. Repeat the flag for several.',
    { short: 'f' },
  ),
  recursive: bool('For apply: read the subfolders of folders too', false, { short: 'R' }),
  output: string('Output format. One of: (json).', '', { short: 'o' }),
  'fail-on': string('The mildest verdict that gives the exit code 2: degraded, away or away-for-good', 'away'),
  timeout: duration('The time limit for all rehearsals. Skipped nodes are listed.', 300_000),
  keep: bool('Leave the copy running afterwards, and open its dashboard'),
  'no-browser': bool('With --keep: print the address of the dashboard, and do not open it in a browser'),
};

export const rehearseCommand: CommandSpec = defineClusterCommand({
  name: 'rehearse',
  summary: 'Show what a lost node, a drain or a manifest would do, on a simulated copy of the cluster',
  usage: '[lose NODE... | drain NODE | apply -f FILE | migration] [flags]',
  description: `Copy the objects of a cluster into a simulated one, play a change there in fast time, and report what happens to each
workload and Service. Without arguments, lose each node in turn, and print the single points of failure.

With "migration", report what would not work if the cluster's objects moved to Wherry, list its volumes, and print the
"wherry init" command that keeps its address ranges and DNS domain.

The command only reads, and works with any Kubernetes cluster. It keeps no values of Secrets, and runs no command of a pod.

The exit code is 0 if nothing is away, 1 for an error, 2 for an outage, a blocked drain, a stuck rollout or a migration that
needs changes, and 3 if a verdict is unknown.`,
  examples: `# Find the single points of failure
wherry rehearse

# Show the causes and their prevention for one node, and look at the copy afterwards
wherry rehearse lose host2 --keep

# Check whether a drain would finish
wherry rehearse drain host2

# Check the upgrade of a chart in CI
helm template shop ./chart -n shop | wherry rehearse apply -n shop -f - -o json

# Check a k3s cluster before moving it to Wherry
wherry rehearse migration --kubeconfig /etc/rancher/k3s/k3s.yaml`,
  flags,
  needs: ['api'],
  checkArguments: ({ flags: given, session }) => {
    if (!thresholds.some((one) => one === given['fail-on']))
      throw new UsageError(`--fail-on must be one of ${thresholds.join(', ')}`);
    if (!['', 'json'].includes(given.output)) throw new UsageError('--output must be json');
    if (given.timeout <= 0 || given.timeout > maxTimeoutMs)
      throw new UsageError('--timeout must be above 0, and at most 24h');
    if ((session.flags.v ?? 0) >= 8)
      throw new UsageError('-v must be below 8, because the bodies of responses can contain secrets');
  },
  run: async (invocation) => {
    if (invocation.args[0] === 'migration') await rehearseMigration(invocation);
    else await rehearseChange(invocation, invocation.flags['fail-on'] as Threshold);
  },
});

async function rehearseChange(invocation: Invocation<typeof flags>, threshold: Threshold): Promise<void> {
  const { flags: given, io, out, err, session } = invocation;
  const change = await readChange(invocation);
  const { get, nowMs } = await openReader(invocation);
  const manifest = change?.action === 'apply' ? change.objects : [];
  await exitWith(io.signal, async (signal) => {
    const source = await readSource(get, { namespace: await session.namespace(), nowMs, manifest });
    const request = { source, change, timeoutMs: Math.ceil(given.timeout), keep: given.keep };
    const onProgress = given.output ? undefined : (text: string) => err(`${plainText(text)}\n`);
    const { report, kept, ended } = await runRehearsal(request, { signal, onProgress });
    const format = change === undefined ? formatOverview : formatScenario;
    out(given.output ? formatJson(report) : format(report));
    if (kept !== undefined) await showCopy(invocation, kept, ended, signal);
    await ended;
    return exitCodeOf(report, threshold);
  });
}

async function rehearseMigration(invocation: Invocation<typeof flags>): Promise<void> {
  const { args, flags: given, changed, io, out, session } = invocation;
  if (args.length > 1) throw new UsageError('migration takes no arguments. Name the cluster with --kubeconfig FILE');
  const unused = (['filename', 'recursive', 'fail-on', 'keep', 'no-browser'] as const).find((name) => changed(name));
  if (unused !== undefined) throw new UsageError(`--${unused} is not for "rehearse migration"`);
  const { get, nowMs } = await openReader(invocation);
  await exitWith(io.signal, async (signal) => {
    const inventory = await readInventory(get, await session.namespace(), nowMs);
    const result = await runRehearsal({ inventory, timeoutMs: Math.ceil(given.timeout) }, { signal });
    const report = completeReport(result.report);
    out(given.output ? formatJson(report) : formatMigration(report));
    await result.ended;
    return migrationExitCodes[report.verdict];
  });
}

/** Runs a rehearsal that returns the exit code, and stops its copy afterwards. */
async function exitWith(interrupt: AbortSignal, rehearse: (signal: AbortSignal) => Promise<number>): Promise<void> {
  const stop = new AbortController();
  try {
    const code = await rehearse(AbortSignal.any([interrupt, stop.signal]));
    if (code !== 0) throw new SilentExit(code);
  } catch (error) {
    if (interrupt.aborted) return;
    throw error instanceof SilentExit || isBug(error) ? error : new CliError(plainText((error as Error).message));
  } finally {
    stop.abort();
  }
}

function formatJson(report: object): string {
  return `${escapeControls(JSON.stringify(report, undefined, 2))}\n`;
}

async function readChange({ args, flags: given, io, session }: Invocation<typeof flags>): Promise<Change | undefined> {
  const [action, ...names] = args;
  if (action !== undefined && !['lose', 'drain', 'apply'].includes(action))
    throw new UsageError(`expected lose, drain, apply or migration, not ${JSON.stringify(action)}`);
  if (action === 'apply') {
    if (given.filename.length === 0 || names.length > 0) throw new UsageError('apply needs its manifests as -f FILE');
    const manifests = await readManifests(given.filename, { recursive: given.recursive, verb: 'apply' }, io).catch(
      throwWithoutQuote,
    );
    const objects = manifests.map(({ object }) => manifestWithoutValues(object as KubeObject));
    return { action, objects, namespace: await session.namespace() };
  }
  if (given.filename.length > 0) throw new UsageError('-f is only for "rehearse apply"');
  if (action === 'lose' && names.length === 0) throw new UsageError('lose needs the names of one or more nodes');
  if (action === 'drain' && names.length !== 1) throw new UsageError('drain needs the name of one node');
  const nodes = names.map((name) => name.replace(/^nodes?\//, ''));
  return action === 'lose' || action === 'drain' ? { action, nodes } : undefined;
}

/** The messages of the parser quote the manifest, which may be a Secret. */
function throwWithoutQuote({ message }: Error): never {
  throw new CliError(message.replace(/(must be a map|error converting YAML to JSON(: yaml: line \d+)?).*/s, '$1'));
}

/** Serves the dashboard of the copy until the user stops the command. */
async function showCopy(
  { flags: given, io, err }: Invocation<typeof flags>,
  { config, kubeconfig }: NonNullable<ProgramResult['kept']>,
  ended: Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const onNextAddress = (address: string): void =>
    err(`A browser has opened the dashboard. For another one, use ${address}\n`);
  const dashboard = await startDashboard(config, { port: 0, clusterName: 'rehearsal', signal, onNextAddress });
  err(`\nThe copy keeps running. Its nodes are simulated, and nothing in it reaches the real cluster.\n`);
  err(describeAccess(kubeconfig, dashboard.address));
  if (!given['no-browser'] && !given.output) openBrowser(dashboard.address, io.env);
  await Promise.race([dashboard.ended, ended]);
  if (!io.signal.aborted) throw new CliError('the copy has stopped unexpectedly');
}
