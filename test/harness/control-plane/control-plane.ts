import { dirname, join } from 'node:path';
import { RestClient } from '@wherry/client';
import { issue, type KeyPair, readKeyPair } from '@wherry/pki';
import { ApiserverProcess } from './apiserver-process.ts';
import { UpstreamProcess } from './upstream-process.ts';
import { condaProgram, mainFileOf } from '../programs.ts';
import { Daemon, wherryDaemon } from '../daemon.ts';
import { writeKubeconfig } from './write-kubeconfig.ts';

export interface Apiserver {
  readonly port: number;
  /** Returns the ids of its processes. Upstream's apiserver has an etcd. */
  pids(): number[];
  /** Stops the processes and starts them again. Returns the time from their start until it is ready, in ms. */
  restart(signal?: NodeJS.Signals): Promise<number>;
}

export interface ControlPlane {
  /** The folder of the apiserver, which tests can use too. */
  readonly dir: string;
  readonly apiserver: Apiserver;
  /** A client with the permissions of system:masters. */
  readonly client: RestClient;
  readonly controllerManager: Daemon;
  readonly scheduler: Daemon;
  readonly ca: KeyPair;
  readonly caFile: string;
  /** Writes a kubeconfig for a user, and returns its path. It works on the nodes too. */
  kubeconfigFor(user: string, groups?: string[]): Promise<string>;
}

export interface ControlPlaneOptions {
  readonly isUpstream?: boolean;
  /** The checkout or the bundle that has Wherry's programs, if they are not those of this run. */
  readonly installation?: string;
  readonly folder?: string;
  /** The address at which the nodes reach the apiserver. */
  readonly address?: string;
  readonly clusterCidr?: string;
  /** Flags that only Wherry's apiserver gets. */
  readonly apiserverFlags?: readonly string[];
  readonly upstreamApiserverFlags?: readonly string[];
  readonly controllerManagerFlags?: readonly string[];
  readonly schedulerFlags?: readonly string[];
  /** Ports for health checks and metrics, which accept client certificates. By default, none are opened. */
  readonly securePorts?: Readonly<Record<'controller-manager' | 'scheduler', number>>;
}

/** Returns the command of one of Wherry's daemons, or of upstream's program for the same job. */
export function daemonCommand(
  name: 'kubelet' | 'kube-proxy' | 'controller-manager' | 'scheduler',
  isUpstream: boolean,
): string[] {
  if (isUpstream) return [join(upstreamFolder(), name.startsWith('kube') ? name : `kube-${name}`)];
  return [process.execPath, mainFileOf(name)];
}

/** Starts an apiserver with the Node authorizer and NodeRestriction, a controller-manager and a scheduler. */
export async function startControlPlane(
  options: ControlPlaneOptions,
  parts: AsyncDisposableStack,
): Promise<ControlPlane> {
  const { clusterCidr = '10.244.0.0/16', schedulerFlags = [] } = options;
  const files = parts.use(await ApiserverProcess.prepare());
  const { isUpstream = false, folder = files.folder, address = '127.0.0.1', controllerManagerFlags = [] } = options;
  const apiserver = await startApiserver(files, options, parts);
  const { port } = apiserver;
  const pki = join(files.folder, 'pki');
  const ca = (await readKeyPair(pki, 'ca'))!;
  const caFile = join(pki, 'ca.crt');
  const kubeconfigFor = async (user: string, groups: string[] = []): Promise<string> => {
    const path = join(folder, `${user.replaceAll(':', '-')}.kubeconfig`);
    const pair = await issue(ca, { commonName: user, organizations: groups, usages: ['client'] });
    const servers = [`https://${address}:${port}`];
    return writeKubeconfig(path, { servers, tlsServerName: 'localhost', ca: ca.cert, ...pair });
  };
  const start = async (name: 'controller-manager' | 'scheduler', flags: readonly string[]): Promise<Daemon> => {
    const common = [`--kubeconfig=${await kubeconfigFor(`system:kube-${name}`)}`, '--leader-elect=false'];
    const serving = [`--secure-port=${options.securePorts?.[name] ?? 0}`];
    if (options.securePorts) serving.push('--bind-address=127.0.0.1', `--client-ca-file=${caFile}`);
    const all = [...common, ...serving, ...flags];
    const log = join(folder, `${name}.log`);
    const daemon = isUpstream
      ? new Daemon(log, [...daemonCommand(name, true), ...all])
      : wherryDaemon(log, [name, ...all], options.installation);
    parts.defer(() => daemon.kill());
    return daemon.start();
  };
  const controllerManager = await start('controller-manager', [
    '--allocate-node-cidrs=true',
    `--cluster-cidr=${clusterCidr}`,
    `--root-ca-file=${caFile}`,
    `--service-account-private-key-file=${join(pki, 'sa.key')}`,
    ...(isUpstream ? ['--use-service-account-credentials'] : []),
    ...controllerManagerFlags,
  ]);
  const scheduler = await start('scheduler', schedulerFlags);
  const { cert, key } = files.identity;
  const client = parts.use(new RestClient({ servers: [`https://127.0.0.1:${port}`], ca: ca.cert, cert, key }));
  return { dir: files.folder, apiserver, client, controllerManager, scheduler, ca, caFile, kubeconfigFor };
}

function upstreamFolder(): string {
  return (process.env['WHERRY_UPSTREAM'] ??= dirname(condaProgram('kube-apiserver')));
}

/** Resolves when the apiserver is ready. */
async function startApiserver(
  files: ApiserverProcess,
  {
    isUpstream,
    installation,
    address = '127.0.0.1',
    apiserverFlags = [],
    upstreamApiserverFlags = [],
  }: ControlPlaneOptions,
  parts: AsyncDisposableStack,
): Promise<Apiserver> {
  const bindAddress = address === '127.0.0.1' ? address : '0.0.0.0';
  const flags = [`--bind-address=${bindAddress}`, '--enable-admission-plugins=NodeRestriction'];
  if (!isUpstream) {
    const start = () => files.start({}, [...flags, ...apiserverFlags], installation);
    await start();
    const restart = (signal?: NodeJS.Signals) => files.stop(signal).then(start);
    return { port: files.identity.port, pids: () => [files.pid!], restart };
  }
  upstreamFolder();
  // Without a grace period, the apiserver waits a minute for open watches when it stops.
  const own = ['--kubelet-preferred-address-types=InternalIP', '--shutdown-watch-termination-grace-period=1s'];
  const upstream = parts.use(
    (await UpstreamProcess.startIfNamed(files, [...flags, ...own, ...upstreamApiserverFlags]))!,
  );
  return { port: upstream.identity.port, pids: () => upstream.pids, restart: () => upstream.restart() };
}
