import { parseBootstrapToken } from '../../certs/bootstrap/token.ts';
import { configurationVersion } from '../../config/cluster-configuration.ts';
import type { Progress } from '../../host/progress.ts';
import type { HostMessage } from './host-messages.ts';
import { configureHosts } from './host-settings.ts';
import type { HostsFile, ListedHost } from './hosts-file.ts';
import type { ApplyOptions, Plan, PlannedHost } from './plan.ts';
import { changeHost, commandTimeoutMs, maxConnections, onEachHost, runOnHost } from './ssh.ts';
import { installTarball } from './tarball.ts';

/** A package manager may wait for its lock, and then download slowly. The token must last longer. */
const installTimeoutMs = 90 * 60_000;

/** Installs Wherry on the new hosts, and runs `init` or `join` there. Both continue an interrupted run. */
export async function addHosts(
  { hosts, first, options }: Plan,
  cluster: HostsFile['cluster'],
  progress: Progress,
  warnings: HostMessage[],
): Promise<void> {
  const step = async (
    title: string,
    some: PlannedHost[],
    work: (host: PlannedHost) => Promise<HostMessage[] | void>,
  ) => {
    if (some.length === 0) return;
    await progress.step(`${title} ${some.map(({ ssh }) => ssh).join(', ')}`, async () => {
      await onEachHost(some, async (host) => {
        const found = await work(host);
        if (found) warnings.push(...found);
      });
    });
  };
  const creating = hosts.filter(({ action }) => action === 'init');
  const joining = hosts.filter(({ action }) => action === 'join');
  await step('install on', [...creating, ...joining], installTarball);
  await step('create the cluster on', creating, (host) =>
    setUp(host, options, { kind: 'InitConfiguration', bootstrapTokens: [{ ttl: '30m' }] }, cluster),
  );
  await configureHosts(creating, progress, warnings);
  // Each group gets its own token and key, because those of a slow group would expire for the next one.
  for (const group of joinGroups(joining)) {
    const controlPlane = group[0]!.role === 'control-plane' ? await uploadCertificates(first) : undefined;
    const bootstrapToken = await createToken(first);
    const join = { kind: 'JoinConfiguration', discovery: { bootstrapToken }, controlPlane };
    await step('join', group, (host) => setUp(host, options, join));
    // After a failure the token stays until it expires, because a kubelet may still need it. Its ID is public.
    await runOnHost(first, ['wherry token delete "$1"'], { args: [parseBootstrapToken(bootstrapToken.token).id] });
    await configureHosts(group, progress, warnings);
  }
}

/** Returns the flags of `init` and `join` for the fields that their configuration file lacks. */
export function setUpFlags(
  { nodeIP, dockerLiveRestore, ignorePreflightErrors = [] }: ListedHost,
  { installMissing }: ApplyOptions,
): string[] {
  const flags = ignorePreflightErrors.map((check) => `--ignore-preflight-errors=${check}`);
  if (nodeIP !== undefined) flags.push(`--node-ip=${nodeIP}`);
  if (dockerLiveRestore) flags.push('--docker-live-restore');
  if (installMissing) flags.push('--install-missing');
  return flags;
}

/** Returns the hosts that join at the same time, in order. */
function joinGroups(joining: readonly PlannedHost[]): PlannedHost[][] {
  const planes = joining.filter(({ role }) => role === 'control-plane');
  const workers = joining.filter(({ role }) => role === 'worker');
  // The store accepts one new member at a time, so an interrupted join must end first.
  const ordered = new Set([...planes.filter(({ record }) => record !== undefined), ...planes]);
  const groups = Array.from(ordered, (plane) => [plane]);
  while (workers.length > 0) groups.push(workers.splice(0, maxConnections));
  return groups;
}

function setUp(
  host: PlannedHost,
  options: ApplyOptions,
  fields: object,
  cluster?: HostsFile['cluster'],
): Promise<HostMessage[]> {
  const { action, nodeName, nodeRegistration } = host;
  const own = {
    apiVersion: configurationVersion,
    nodeRegistration: { ...nodeRegistration, name: nodeName },
    ...fields,
  };
  const documents = [JSON.stringify(own)];
  if (cluster !== undefined) documents.push(JSON.stringify(cluster));
  return changeHost(host, [action, '--config=/dev/stdin', ...setUpFlags(host, options)], {
    input: documents.join('\n---\n'),
    timeoutMs: options.installMissing ? installTimeoutMs : commandTimeoutMs,
  });
}

async function uploadCertificates(first: PlannedHost): Promise<{ certificateKey: string }> {
  return { certificateKey: (await runOnHost(first, ['wherry certs upload'])).trim() };
}

async function createToken(
  first: PlannedHost,
): Promise<{ apiServerEndpoint: string; token: string; caCertHashes: string[] }> {
  const create = 'wherry token create --print-join-command --ttl=2h --description="For wherry hosts apply."';
  // The output is `wherry join ENDPOINT --token TOKEN`, followed by flags with the hashes.
  const joinCommand = await runOnHost(first, [create]);
  const [, , apiServerEndpoint = '', , token = '', ...rest] = joinCommand.trim().split(' ');
  return { apiServerEndpoint, token, caCertHashes: rest.filter((word) => word.startsWith('sha256:')) };
}
