import { parseBootstrapToken } from '../../certs/bootstrap/token.ts';
import { configurationVersion } from '../../config/cluster-configuration.ts';
import type { Progress } from '../../host/progress.ts';
import type { HostsFile, ListedHost } from './hosts-file.ts';
import type { Plan, PlannedHost } from './plan.ts';
import { changeHost, onEachHost, runOnHost } from './ssh.ts';
import { installTarball } from './tarball.ts';

/** Installs Wherry on the new hosts, and runs `init` or `join` there. Both continue an interrupted run. */
export async function addHosts(
  { hosts, first }: Plan,
  cluster: HostsFile['cluster'],
  progress: Progress,
): Promise<void> {
  const step = async (title: string, some: PlannedHost[], work: (host: PlannedHost) => Promise<string[] | void>) => {
    if (some.length === 0) return;
    const warnings: string[] = [];
    await progress.step(`${title} ${some.map(({ ssh }) => ssh).join(', ')}`, async () => {
      await onEachHost(some, async (host) => {
        const found = await work(host);
        if (found) warnings.push(...found);
      });
    });
    for (const warning of warnings) progress.warn(warning);
  };
  const creating = hosts.filter(({ action }) => action === 'init');
  const joining = hosts.filter(({ action }) => action === 'join');
  await step('install on', [...creating, ...joining], installTarball);
  await step('create the cluster on', creating, (host) =>
    setUp(host, { kind: 'InitConfiguration', bootstrapTokens: [{ ttl: '30m' }] }, cluster),
  );
  if (joining.length === 0) return;

  const planes = joining.filter(({ role }) => role === 'control-plane');
  const workers = joining.filter(({ role }) => role === 'worker');
  const certificateKey = planes.length > 0 ? (await runOnHost(first, ['wherry certs upload'])).trim() : undefined;
  const bootstrapToken = await createToken(first);
  const join = { kind: 'JoinConfiguration', discovery: { bootstrapToken } };
  // The store accepts one new member at a time, so an interrupted join must end first.
  for (const plane of new Set([...planes.filter(({ record }) => record !== undefined), ...planes]))
    await step('join', [plane], (host) => setUp(host, { ...join, controlPlane: { certificateKey } }));
  await step('join', workers, (host) => setUp(host, join));
  // After a failure the token stays until it expires, because a kubelet may still need it. Its ID is public.
  await runOnHost(first, ['wherry token delete "$1"'], { args: [parseBootstrapToken(bootstrapToken.token).id] });
}

/** Returns the flags of `init` and `join` for the fields that their configuration file lacks. */
export function setUpFlags({ nodeIP, dockerLiveRestore, ignorePreflightErrors = [] }: ListedHost): string[] {
  const flags = ignorePreflightErrors.map((check) => `--ignore-preflight-errors=${check}`);
  if (nodeIP !== undefined) flags.push(`--node-ip=${nodeIP}`);
  if (dockerLiveRestore) flags.push('--docker-live-restore');
  return flags;
}

function setUp(host: PlannedHost, fields: object, cluster?: HostsFile['cluster']): Promise<string[]> {
  const { action, nodeName, nodeRegistration } = host;
  const own = {
    apiVersion: configurationVersion,
    nodeRegistration: { ...nodeRegistration, name: nodeName },
    ...fields,
  };
  const documents = [JSON.stringify(own)];
  if (cluster !== undefined) documents.push(JSON.stringify(cluster));
  return changeHost(host, [action, '--config=/dev/stdin', ...setUpFlags(host)], documents.join('\n---\n'));
}

async function createToken(
  first: PlannedHost,
): Promise<{ apiServerEndpoint: string; token: string; caCertHashes: string[] }> {
  const create = 'wherry token create --print-join-command --ttl=1h --description="For wherry hosts apply."';
  // The output is `wherry join ENDPOINT --token TOKEN`, followed by flags with the hashes.
  const joinCommand = await runOnHost(first, [create]);
  const [, , apiServerEndpoint = '', , token = '', ...rest] = joinCommand.trim().split(' ');
  return { apiServerEndpoint, token, caCertHashes: rest.filter((word) => word.startsWith('sha256:')) };
}
