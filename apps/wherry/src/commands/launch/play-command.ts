import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { programPath } from '@wherry/bundle/program-path';
import type { ClientConfig } from '@wherry/client';
import {
  array,
  bool,
  CliError,
  int,
  string,
  UnprefixedError,
  UsageError,
  type CommandSpec,
  type Invocation,
} from '@wherry/command-line';
import { defineClusterCommand } from '../needs/define.ts';
import { describeAccess } from './describe-access.ts';
import { openBrowser, startDashboard } from './start-dashboard.ts';
import { abortOnClose, exitOnStdinCloseFlag } from './stdin-close.ts';

const maxNodes = 5_000;
/** Tutorials use 8080 for port-forward. */
const defaultIngressPort = 8880;

const flags = {
  nodes: int('The number of simulated nodes', 3),
  'data-dir': string('A folder that keeps the objects for the next run. By default they are in memory.'),
  filename: array('A manifest, or a folder of manifests, to apply at the start. Repeat the flag for several.', {
    short: 'f',
  }),
  programs: bool(
    'Let pods run shell scripts and simulated images, and reach each other. On by default, except with --json and in a data folder that was used without it.',
  ),
  lifelike: bool(
    'Let pods fail where real ones would, and let unknown images answer on their ports. Implies --programs. On by default if pods run programs, except with --json.',
  ),
  'no-lifelike': bool('The same as --lifelike=false'),
  images: array('A file or folder with simulated images of your own. Implies --programs. Repeat the flag for several.'),
  port: int('The port of the apiserver on 127.0.0.1. Set to 0 to pick a random port.', 0),
  'dashboard-port': int('The port of the dashboard on 127.0.0.1. Set to 0 to pick a random port.', 0),
  'ingress-port': int(
    'The port of the simulated ingress controller on 127.0.0.1. If the default is in use, or with 0, a random port is picked.',
    defaultIngressPort,
  ),
  'no-browser': bool('Print the address of the dashboard, and do not open it in a browser'),
  json: bool(
    'When the cluster is ready, print one line of JSON with "kubeconfig", "server" and "dashboard". Opens no browser.',
  ),
  'exit-on-stdin-close': exitOnStdinCloseFlag,
};

interface RunningCluster {
  readonly config: ClientConfig;
  readonly kubeconfig: string;
  readonly runsPrograms: boolean;
  readonly ingressUrl?: string;
  /** Resolves with the exit code of the cluster's process. */
  readonly ended: Promise<unknown>;
}

export const playCommand: CommandSpec = defineClusterCommand({
  name: 'play',
  summary: 'Start a cluster with simulated nodes and its dashboard, without root or containers',
  usage: '[flags]',
  description: `Start a cluster that needs nothing but Node, on Linux, macOS or Windows, and open its dashboard.

The apiserver, the scheduler and the controllers are real. The nodes are simulated: their pods run small shell scripts and stand-ins
for the images of tutorials, but no real program. The cluster runs until you stop the command.
Your own kubeconfig is not changed.`,
  examples: `# Start a cluster with three nodes, and open its dashboard
wherry play

# Keep the objects between runs, and apply a folder of manifests
wherry play --data-dir=./cluster -f ./manifests

# Start a cluster for a test in any language
wherry play --json --exit-on-stdin-close --nodes=10`,
  flags,
  needs: [],
  run: async (invocation) => {
    const { flags: given, io, out } = invocation;
    checkArguments(invocation);
    const stop = new AbortController();
    const signal = AbortSignal.any([io.signal, stop.signal]);
    const cluster = await startCluster(invocation, signal);
    if (cluster === undefined) return;
    try {
      const dashboard = await startDashboard(cluster.config, {
        port: given['dashboard-port'],
        clusterName: 'wherry play',
        signal,
        onNextAddress: (address) =>
          given.json || out(`A browser has opened the dashboard. For another one, use ${address}\n`),
      });
      const ready = { kubeconfig: cluster.kubeconfig, server: cluster.config.servers[0], dashboard: dashboard.address };
      out(given.json ? `${JSON.stringify(ready)}\n` : readyText(given.nodes, cluster, dashboard.address));
      if (!given.json && !given['no-browser']) openBrowser(dashboard.address, io.env);
      if (given['exit-on-stdin-close']) abortOnClose(io.stdin, stop);
      await Promise.race([dashboard.ended, cluster.ended]);
      if (!signal.aborted) throw new CliError('the cluster has stopped unexpectedly');
    } finally {
      stop.abort();
      await cluster.ended;
    }
  },
});

function checkArguments({ args, flags: given, changed }: Invocation<typeof flags>): void {
  const isOff = (name: 'programs' | 'lifelike'): boolean => changed(name) && !given[name];
  if (given.images.length > 0 && isOff('programs')) throw new UsageError('--images needs --programs');
  if (given.lifelike && isOff('programs')) throw new UsageError('--lifelike needs --programs');
  if (given.lifelike && given['no-lifelike']) throw new UsageError('--lifelike and --no-lifelike cannot be combined');
  if (changed('ingress-port') && (given.json || given['no-lifelike'] || isOff('lifelike') || isOff('programs')))
    throw new UsageError('--ingress-port needs lifelike pods, and cannot be combined with --json');
  if (args.length > 0) throw new UsageError(`accepts no arguments, received ${args.length}`);
  for (const [name, max] of [
    ['nodes', maxNodes],
    ['port', 65_535],
    ['dashboard-port', 65_535],
    ['ingress-port', 65_535],
  ] as const)
    if (given[name] < 0 || given[name] > max)
      throw new CliError(`--${name} must be from 0 to ${max}, not ${given[name]}`);
}

/** Starts the program of the cluster (apps/standalone/src/play). @returns undefined after an interrupt */
async function startCluster(
  { flags: given, changed, io }: Invocation<typeof flags>,
  signal: AbortSignal,
): Promise<RunningCluster | undefined> {
  const dataDir = given['data-dir'] === '' ? undefined : resolve(io.cwd, given['data-dir']);
  const needsPrograms = given.images.length > 0 || given.lifelike || changed('ingress-port');
  const ingressPorts = changed('ingress-port') ? [given['ingress-port']] : [defaultIngressPort, 0];
  const options = {
    nodes: given.nodes,
    port: given.port,
    dataDir,
    programs: needsPrograms || (changed('programs') || given.json ? given.programs : undefined),
    lifelike: changed('lifelike') ? given.lifelike : !given.json && !given['no-lifelike'],
    ingressPorts: given.json ? undefined : ingressPorts,
    images: given.images.map((path) => resolve(io.cwd, path)),
    manifests: given.filename.map((path) => resolve(io.cwd, path)),
  };
  const child = spawn(process.execPath, [programPath('play'), JSON.stringify(options)], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const ended = once(child, 'close');
  signal.addEventListener('abort', () => child.stdin.destroy(), { once: true });
  const [line] = (await Promise.race([once(createInterface({ input: child.stdout }), 'line'), ended])) as unknown[];
  const answer = (typeof line === 'string' ? JSON.parse(line) : { error: 'error: the cluster did not start' }) as
    | RunningCluster
    | { error: string };
  if (!('error' in answer) && !signal.aborted) return { ...answer, ended };
  await ended;
  if ('error' in answer && !signal.aborted) throw new UnprefixedError(answer.error.trimEnd());
  return undefined;
}

function readyText(nodes: number, { kubeconfig, runsPrograms, ingressUrl }: RunningCluster, dashboard: string): string {
  const pods = runsPrograms
    ? 'Its pods run shell scripts, but no real programs.\nNodePorts are open on 127.0.0.1. Only pods can reach the addresses of nodes, Services and pods.'
    : 'No programs run in its pods. With --programs, they run shell scripts.';
  const ingress = ingressUrl === undefined ? '' : `Ingresses are served at ${ingressUrl}\n`;
  return `The cluster is ready, with ${nodes} simulated ${nodes === 1 ? 'node' : 'nodes'}. ${pods}
${ingress}${describeAccess(kubeconfig, dashboard)}`;
}
