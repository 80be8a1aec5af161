/** Additional flag of a daemon, without the dashes. A flag can occur several times. */
export interface ExtraArg {
  name: string;
  value: string;
}

/** Programs of a host whose flags can be set. The names are those of their folders in apps/. */
export const daemonNames = ['apiserver', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'] as const;
export type DaemonName = (typeof daemonNames)[number];
export type ExtraArgs = Partial<Record<DaemonName, readonly ExtraArg[]>>;

const fixed = 'it identifies the data of this cluster and cannot be changed';
const port = 'Wherry checks the health of the daemon there';
const node = 'use the flags of "wherry init" and "wherry join"';

/** Flags that Wherry sets itself, with the reason or the setting to use instead. */
const managed: Readonly<Record<DaemonName, Readonly<Record<string, string>>>> = {
  apiserver: {
    'data-dir': fixed,
    'require-store': 'an apiserver without its store would start an empty cluster',
    'etcd-name': fixed,
    'etcd-initial-cluster': fixed,
    'etcd-initial-cluster-state': fixed,
    'etcd-initial-cluster-token': fixed,
    'etcd-servers': 'the cluster uses its own store',
    'etcd-listen-client-urls': port,
    'check-stored-values': 'Wherry uses it before a restart',
    'secure-port': port,
    'advertise-address': node,
    'announced-address': 'use announceEndpoint',
    'service-cluster-ip-range': 'use networking.serviceSubnet',
    'backup-interval': 'use the setting backup.interval',
    'backup-retention': 'use the setting backup.retention',
    'backup-dir': 'use the setting backup.directory',
  },
  'controller-manager': {
    kubeconfig: fixed,
    'secure-port': port,
    'local-apiserver': node,
    'cluster-cidr': 'use networking.podSubnet',
  },
  scheduler: { kubeconfig: fixed, 'secure-port': port, 'local-apiserver': node },
  kubelet: {
    kubeconfig: fixed,
    'bootstrap-kubeconfig': fixed,
    'root-dir': fixed,
    'public-root-dir': fixed,
    home: fixed,
    default: 'set the flag itself',
    'cert-dir': fixed,
    'healthz-port': port,
    'healthz-bind-address': port,
    'hostname-override': node,
    'node-ip': node,
    'container-runtime-endpoint': node,
    'cluster-cidr': 'use networking.podSubnet',
    'pod-network-backend': 'use podNetwork.backend',
    'pod-network-rules': 'it follows the setting kube-proxy.proxy-mode',
  },
  'kube-proxy': {
    kubeconfig: fixed,
    'healthz-bind-address': port,
    'hostname-override': node,
    'cluster-cidr': 'use networking.podSubnet',
    'api-endpoint': 'use announceEndpoint',
    'local-apiserver': 'use announceEndpoint',
    cleanup: 'it ends the daemon',
  },
};
const ending = ['help', 'version', 'check-flags'];

/** Returns one message for each invalid flag that can be detected without running the daemons. */
export function extraArgsProblems(extraArgs: ExtraArgs): string[] {
  return daemonNames.flatMap((daemon) =>
    (extraArgs[daemon] ?? []).flatMap(({ name, value }) => {
      if (!/^[A-Za-z0-9][A-Za-z0-9-]*$/.test(name))
        return [`${daemon}: ${JSON.stringify(name)} is not the name of a flag; write it without dashes in front`];
      if (/[\0\n\r]/.test(value)) return [`${daemon}: the value of --${name} must be a single line`];
      const reason = ending.includes(name) ? 'it ends the daemon' : ownEntry(managed[daemon], name);
      return reason === undefined ? [] : [`${daemon}: --${name} cannot be set here: ${reason}`];
    }),
  );
}

function ownEntry(reasons: Readonly<Record<string, string>>, name: string): string | undefined {
  return Object.hasOwn(reasons, name) ? reasons[name] : undefined;
}

/** Adds flags to a command line. As in kubeadm, they replace all existing flags of the same name. */
export function withExtraArgs(args: readonly string[], extra: readonly ExtraArg[] = []): string[] {
  const names = new Set(extra.map(({ name }) => name));
  const kept = args.filter((arg) => !names.has(arg.replace(/^--/, '').replace(/=[^]*$/, '')));
  return [...kept, ...extra.map(({ name, value }) => `--${name}=${value}`)];
}

/** The kubelet's flag in named clusters. A developer's disk is often nearly full, so only a lack of memory evicts pods. */
export const evictionFlag: ExtraArg = { name: 'eviction-hard', value: 'memory.available<100Mi' };

/** Returns the files that flags tell a daemon to read. */
export function filesInFlags(extra: readonly ExtraArg[]): { name: string; path: string }[] {
  return extra.flatMap(({ name, value }) =>
    name !== 'log-file' && /(^|-)(file|config|cafile)$/.test(name) && value.startsWith('/')
      ? [{ name, path: value }]
      : [],
  );
}
