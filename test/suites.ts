import { releasedCommits } from './harness/released.ts';

/** A row of the table. scripts/test, the projects of vitest and the matrices of the workflows come from these. */
export interface Suite {
  readonly name: string;
  /** The smallest run with this suite: `scripts/test`, `scripts/test --all` or `scripts/test --soak`. */
  readonly level: 'core' | 'all' | 'soak';
  /** Measured on two cores, beside another suite. */
  readonly minutes: number;
  /** A pattern for the test files, or the path of a program with its arguments. */
  readonly files: string | readonly [string, ...string[]];
  /** Patterns for the sources that it tests. The packages that their workspaces depend on count too. */
  readonly covers: readonly string[];
  /** Arguments of scripts/programs. */
  readonly programs?: readonly string[];
  /** By default, a suite needs root, and its files run one by one in scripts/sandbox, with Docker and kubectl. */
  readonly withoutRoot?: true;
  /** The number of files that run at once. */
  readonly workers?: number | '100%';
  /** No other suite runs at the same time. */
  readonly alone?: true;
  /** A module that runs once before the files. */
  readonly setup?: string;
  readonly env?: Readonly<Record<string, string>>;
}

const kubectls = ['kubectl-1.20', 'kubectl-1.32', 'kubectl-1.36'];
const etcd = ['etcd-3.4', 'etcdctl-3.4'];
const containerd = ['containerd-1.7', 'containerd-2.1', 'cni-plugins'];
const compose = ['docker-compose', 'tini'];
const disks = ['mkfs.ext4:e2fsprogs', 'mkfs.xfs:xfsprogs'];
const wireguard = ['wg:wireguard-tools', 'wireguard-go'];
const ssh = ['ssh:openssh-client', 'sshd', 'sudo'];
const python = (folder: string, name: string): string => `/usr/lib/python3/dist-packages/${folder}:python3-${name}`;

const daemons = 'apps/{apiserver,controller-manager,scheduler,kubelet,kube-proxy,cluster-dns}';
const controlPlane = 'apps/{controller-manager,scheduler,standalone}';
const store = 'packages/{raft,store}';
const bundle = ['packages/bundle', 'scripts/{bundle,tarball}'];
const wherry = (folders: string): string => `apps/wherry/src/${folders}`;
const virtualHosts = wherry('life-cycle/{named-clusters,virtual-hosts}');
const overSsh = [wherry('life-cycle/remote-hosts'), 'deploy/install.sh', 'scripts/tarball'];
const upgrade = [wherry('{life-cycle/upgrade,config,daemons}'), 'apps/{wherry,kubelet,apiserver}'];

const withoutRoot = true;
const oneHost = { setup: 'test/harness/hosts/one-host.ts' };
const on = (runtime: string) => ({
  env: { WHERRY_RUNTIME: runtime },
  programs: [...containerd, ...disks, ...kubectls],
});
const onUpstream = { ...on('upstream'), programs: [...containerd, ...disks, 'kube-apiserver'] };
const from = (commit: string) => ({ env: { WHERRY_RELEASED: commit }, programs: [`released-${commit}`] });
const inBrowser = {
  setup: 'test/cluster/dashboard/setup.ts',
  programs: ['chromium', '/usr/share/fonts/truetype/liberation:fonts-liberation'],
};
const inTab = {
  withoutRoot,
  setup: 'test/cluster/dashboard/playground/setup.ts',
  programs: [...inBrowser.programs, 'python3'],
} as const;

// biome-ignore format: one row for each suite
export const suites: readonly Suite[] = [
  row('check', 'core', 1, ['scripts/check'], ['**'], { withoutRoot, alone: true }),
  row('fast', 'core', 1, '{apps/*/{src,page}/**,packages/*/src/**,test/{bench,harness,manual,runner}}/!(*.integration).test.ts', ['**'], { withoutRoot, workers: '100%' }),
  // These tests mostly wait, so more of them run at once than there are cores.
  row('integration', 'core', 9, '{{apps/*/src,packages/*/src,test}/**/*.integration,docs/**/*}.test.ts', ['**'], { withoutRoot, workers: 3 }),

  row('wire', 'all', 10, 'test/api/wire/!(*etcd*).test.ts', ['apps/apiserver', 'packages/{api,apimachinery}'], { withoutRoot, programs: [...kubectls, python('kubernetes', 'kubernetes')] }),
  row('kubectl', 'all', 9, 'test/api/kubectl/{lines,tree}.test.ts', ['packages/{kubectl,command-line}'], { withoutRoot, programs: ['kubectl-1.36'] }),
  row('etcd', 'all', 2, 'test/api/wire/*etcd*.test.ts', ['packages/store', wherry('{store,commands/etcd}')], { withoutRoot, programs: [...kubectls, ...etcd] }),
  row('schemas', 'all', 1, 'test/api/schemas/*.test.ts', ['apps/apiserver/src/encoding', 'packages/{api,apimachinery}'], { withoutRoot, programs: ['k8s-api', 'k8s-apimachinery', 'k8s-apiextensions-apiserver', 'kube-apiserver'] }),
  row('cost', 'all', 2, 'test/api/cost/*.test.ts', ['apps/apiserver', 'packages/{api,apimachinery,cel}'], { withoutRoot }),
  row('validation', 'soak', 10, ['test/api/validation/main.ts', '--share=0.25'], [], { withoutRoot, programs: ['kube-apiserver'] }),
  row('validation-ip-families', 'soak', 2, ['test/api/validation/main.ts', '--ip-families'], [], { withoutRoot, programs: ['kube-apiserver'] }),

  row('kubelet', 'all', 7, 'test/node/kubelet/*.test.ts', ['apps/kubelet', 'packages/streaming'], on('docker')),
  row('kubelet-containerd', 'all', 6, 'test/node/kubelet/!(our-cli-*|local-devices|static-pods|shutdown).test.ts', ['apps/kubelet/src/runtime', 'packages/cri'], on('containerd-2.1')),
  row('kubelet-containerd-1.7', 'soak', 6, 'test/node/kubelet/*.test.ts', [], on('containerd-1.7')),
  row('runtimes', 'all', 5, 'test/node/runtimes/{contract,cri-messages,containerd-node}.test.ts', ['apps/kubelet/src/{runtime,images}', 'packages/cri'], { programs: [...containerd, 'cri-api.proto', 'runc', 'openssl'] }),
  row('runtime-hosts', 'all', 4, 'test/node/runtimes/{cni,single-host}.test.ts', ['apps/kubelet/src/network', 'packages/cni', wherry('runtimes')], { programs: [...containerd, 'openssl'] }),
  row('csi', 'all', 5, 'test/node/plugins/csi-{driver,volumes,bad-input,lost-node}.test.ts', ['apps/kubelet/src/{volumes,plugins}', 'examples/csi-loop'], on('docker')),
  row('csi-crashes', 'all', 5, 'test/node/plugins/csi-crashes.test.ts', ['apps/kubelet/src/volumes/csi'], on('docker')),
  row('devices', 'all', 1, 'test/node/plugins/{device-plugin,messages}.test.ts', ['apps/kubelet/src/plugins', 'packages/kubelet-plugins'], { programs: ['kube-apiserver'] }),
  row('plugins-containerd', 'all', 2, 'test/node/plugins/{csi-volumes,csi-manifest,device-plugin}.test.ts', ['apps/kubelet/src/runtime/cri', 'examples/csi-loop'], on('containerd-2.1')),
  row('plugins-upstream', 'soak', 15, 'test/node/plugins/!(csi-crashes|csi-driver|messages).test.ts', [], onUpstream),

  row('rules', 'all', 4, 'test/network/*.test.ts', ['apps/kube-proxy', 'apps/kubelet/src/network', 'packages/{nftables,node-iptables}', wherry('checks')], { programs: ['firewalls'] }),
  row('packets', 'all', 5, 'test/network/packets/*.test.ts', ['apps/{kube-proxy,cloud-controller-manager}']),
  row('packets-upstream', 'soak', 5, 'test/network/packets/*.test.ts', [], { programs: ['kube-apiserver'], env: { WHERRY_PROXY_MODES: 'upstream-iptables upstream-nftables' } }),

  row('sim', 'all', 1, 'test/sim/*.test.ts', [store], { withoutRoot }),
  row('control-plane', 'core', 1, ['test/sim/control-plane/main.ts', '--seeds=6'], [controlPlane], { withoutRoot }),
  row('control-plane-seeds', 'all', 5, 'test/sim/control-plane/*.test.ts', [controlPlane], { withoutRoot }),
  row('control-plane-fresh', 'soak', 30, ['test/sim/control-plane/main.ts', '--minutes=28'], [], { withoutRoot }),
  row('control-plane-mutations', 'soak', 20, ['test/sim/control-plane/mutate.ts'], [], { withoutRoot }),
  row('mutations', 'soak', 30, ['test/sim/mutate.ts'], [], { withoutRoot, alone: true }),
  row('store', 'all', 7, 'test/store/*.test.ts', [store, 'apps/apiserver/src/{storage,cache}', 'packages/client']),

  row('up', 'core', 2, 'test/cluster/up/*.test.ts', [daemons, 'apps/wherry', 'deploy/{addons,demo}', 'scripts/{up,install,programs,sandbox}'], { ...oneHost, programs: kubectls }),
  row('conformance', 'all', 5, 'test/cluster/conformance/*.test.ts', [daemons, 'packages/kubectl'], { setup: 'test/cluster/conformance/isolation.ts', programs: kubectls }),
  row('conformance-containerd', 'all', 3, 'test/cluster/conformance/{pods,volumes}.test.ts', ['apps/kubelet/src/runtime/cri'], { ...oneHost, ...on('containerd-2.1') }),
  row('add-ons', 'all', 3, 'test/cluster/add-ons/*.test.ts', [wherry('add-ons'), 'deploy/addons', 'apps/{metrics-server,cloud-controller-manager}', 'scripts/sandbox'], { ...oneHost, programs: ['helm', 'traefik'] }),
  row('restarts', 'all', 8, 'test/cluster/restarts/*.test.ts', [wherry('{daemons,life-cycle}'), 'scripts/down', 'packages/daemon']),
  row('play', 'all', 2, 'test/cluster/play/{tutorials,bad-input}.test.ts', ['apps/standalone', 'deploy/simulated-images.yaml'], { withoutRoot, programs: ['kubectl-1.36', 'script:bsdutils'] }),
  row('play-real', 'all', 3, 'test/cluster/play/real-node.test.ts', ['apps/standalone/src/{programs,network}', 'packages/shell'], { ...oneHost, programs: ['busybox'] }),
  row('dashboard', 'core', 1, 'test/cluster/dashboard/objects.test.ts', ['apps/dashboard'], { ...inBrowser, withoutRoot }),
  row('dashboard-views', 'all', 11, 'test/cluster/dashboard/!(objects|real-cluster).test.ts', ['apps/{dashboard,standalone}'], { ...inBrowser, withoutRoot }),
  row('dashboard-real', 'all', 6, 'test/cluster/dashboard/real-cluster.test.ts', ['apps/dashboard'], inBrowser),
  row('playground', 'core', 1, 'test/cluster/dashboard/playground/basics.test.ts', ['apps/{playground,dashboard,standalone}'], inTab),
  row('playground-views', 'all', 3, 'test/cluster/dashboard/playground/!(basics).test.ts', ['apps/{playground,dashboard,standalone}'], inTab),
  row('playground-firefox', 'all', 6, 'test/cluster/dashboard/playground/*.test.ts', ['apps/playground'], { ...inTab, programs: ['python3', 'firefox:firefox-esr'], env: { WHERRY_BROWSER: 'firefox' } }),
  row('why', 'all', 6, 'test/cluster/why/real/!(upstream).test.ts', ['packages/diagnosis', wherry('commands/explain'), 'apps/standalone'], { ...oneHost, programs: ['helm'] }),
  row('why-collected', 'all', 2, 'test/cluster/why/collected/*.test.ts', ['packages/diagnosis'], { withoutRoot }),
  row('why-workloads', 'all', 8, 'test/cluster/why/!(*.integration).test.ts', ['packages/diagnosis'], { withoutRoot, programs: ['kubectl-1.36'] }),
  row('why-repairs', 'all', 5, 'test/cluster/why/repairs/faults.test.ts', ['packages/diagnosis'], { withoutRoot, programs: ['kubectl-1.36'] }),
  row('why-upstream', 'soak', 2, 'test/cluster/why/real/upstream.test.ts', [], { programs: ['kube-apiserver'] }),
  row('monitoring', 'all', 2, 'test/cluster/monitoring/*.test.ts', ['{apps/kubelet,packages/daemon}/src/metrics', 'apps/kubelet/src/{stats,runtime/docker/settings}'], { ...oneHost, programs: ['prometheus', 'rsyslogd:rsyslog'] }),
  row('autoscaler', 'all', 5, 'test/cluster/autoscaler/*.test.ts', ['apps/vertical-pod-autoscaler']),
  row('check-operator', 'all', 14, 'test/cluster/check-operator/!(*.integration).test.ts', ['apps/standalone', 'apps/apiserver/src/pipeline', wherry('commands/launch'), 'docs/checking-operators{,.md}'], { withoutRoot, programs: [python('kubernetes', 'kubernetes')] }),
  row('tracing', 'all', 2, 'test/cluster/tracing/*.test.ts', ['{packages,apps/apiserver/src}/tracing'], { programs: ['otlp-proto', 'protoc:protobuf-compiler', python('grpc', 'grpcio'), python('google/protobuf', 'protobuf')] }),

  row('join', 'core', 2, 'test/hosts/join/*.test.ts', [wherry('{life-cycle,commands,certs}'), 'deploy/systemd', 'apps/kubelet/src/bootstrap', 'packages/pki'], { programs: containerd }),
  row('network-add-on', 'all', 2, 'test/hosts/join/*.test.ts', ['apps/kubelet/src/network/cni', 'packages/cni'], { programs: containerd, env: { WHERRY_POD_NETWORK: 'none' } }),
  row('five-hosts', 'all', 14, 'test/hosts/five-hosts/*.test.ts', [daemons, 'apps/wherry']),
  row('power-cuts', 'all', 17, 'test/hosts/power-cuts/*.test.ts', ['deploy/{systemd,addons}', 'packages/client/src/kubeconfig', wherry('{daemons,add-ons}')]),
  row('life-cycle', 'all', 8, 'test/hosts/life-cycle/!(years|addresses).test.ts', [wherry('{life-cycle,commands,config,checks}')]),
  row('renewal', 'all', 9, 'test/hosts/life-cycle/{years,addresses}.test.ts', [wherry('{certs,host/network,life-cycle/maintenance}'), 'apps/kubelet/src/bootstrap', 'packages/pki'], { programs: ['faketime'] }),
  row('keys', 'all', 5, 'test/hosts/keys/one-host.test.ts', [wherry('{certs,host/kubeconfigs,life-cycle/rotation}')], from('bc815500')),
  row('keys-hosts', 'all', 15, 'test/hosts/keys/several-hosts.test.ts', [wherry('{certs,life-cycle}/rotation')], { programs: wireguard }),
  row('small-hosts', 'all', 5, 'test/hosts/small/*.test.ts', ['apps/kubelet/src/{eviction,garbage-collection,cgroups}'], { programs: disks }),
  row('recovery', 'all', 10, 'test/hosts/recovery/lost-majority.test.ts', [wherry('{store,life-cycle/restore}'), 'apps/wherry']),
  row('split', 'all', 11, 'test/hosts/recovery/split.test.ts', [wherry('{store/split,life-cycle/restore,checks/cluster}'), 'apps/kubelet/src/node']),
  row('damaged-hosts', 'all', 11, 'test/hosts/recovery/!(split|lost-majority).test.ts', [wherry('{store,host,checks/files}'), 'apps/wherry']),
  row('volume-backups', 'all', 9, 'test/hosts/backups/*.test.ts', [wherry('{store/backups,life-cycle/backups,life-cycle/restore}')], { programs: ['postgres', 'restic', '/usr/bin/time:time'] }),
  row('ssh', 'all', 7, 'test/hosts/ssh/create.test.ts', overSsh, { programs: ssh }),
  row('ssh-upgrade', 'all', 7, 'test/hosts/ssh/upgrade.test.ts', [...overSsh, wherry('life-cycle/upgrade')], { programs: [...ssh, `released-${releasedCommits.at(-1)}`] }),
  row('ipv6', 'all', 5, 'test/hosts/ipv6/*.test.ts', [wherry('config'), 'apps/kubelet/src/network', 'apps/cluster-dns']),
  row('wireguard', 'all', 9, 'test/hosts/wireguard/*.test.ts', ['apps/kubelet/src/network', '{apps,packages}/**/*wireguard*'], { programs: [...wireguard, 'tcpdump'] }),
  row('api-address', 'all', 10, 'test/hosts/api-address/*.test.ts', ['apps/kube-proxy/src/announcer', 'apps/**/*{api-address,api-endpoint,announce-endpoint}*']),
  row('named', 'all', 8, 'test/hosts/named/{side-by-side,manual,supervisor}.test.ts', [virtualHosts, 'docs/named-clusters.md']),
  row('named-registry', 'all', 4, 'test/hosts/named/registry-and-keys.test.ts', [virtualHosts], { programs: ['docker-registry'] }),
  row('named-faults', 'all', 6, 'test/hosts/named/{bad-days,recovery,repairs}.test.ts', [virtualHosts, wherry('checks')], { programs: ['faketime'] }),
  row('compose', 'all', 4, 'test/hosts/compose/*.test.ts', ['apps/compose', wherry('daemons/supervisor'), 'deploy/docker', 'docker-compose.yml', '.dockerignore'], { programs: compose }),
  row('upgrade', 'core', 2, 'test/hosts/upgrade/one-host.test.ts', upgrade, from(releasedCommits.at(-1)!)),
  row('upgrade-hosts', 'all', 6, 'test/hosts/upgrade/several-hosts.test.ts', upgrade, from(releasedCommits.at(-1)!)),
  ...releasedCommits.slice(0, -1).map((commit) => row(`upgrade-${commit}`, 'all', 5, 'test/hosts/upgrade/*.test.ts', upgrade, from(commit))),

  row('released', 'all', 4, 'test/manual/released/*.test.ts', [wherry('{commands,config}'), 'apps/*/src/{flags,options}.ts', 'apps/{standalone,npm-package}', 'packages/kubectl'], { withoutRoot }),
  row('manual', 'all', 10, 'test/manual/run/one-machine.test.ts', ['README.md', 'docs', 'examples', wherry('commands')], { programs: [...etcd, 'prometheus', 'traefik'] }),
  row('manual-hosts', 'all', 6, 'test/manual/run/!(one-machine).test.ts', ['docs', 'deploy/docker'], { programs: compose }),
  row('manual-store', 'all', 1, 'test/manual/store/*.test.ts', ['docs', 'apps/apiserver/src/storage'], { withoutRoot }),
  row('gitops', 'all', 2, 'test/manual/gitops/*.test.ts', ['docs/gitops.md'], { programs: ['argocd'] }),

  row('package', 'core', 3, ['scripts/package-test'], ['apps/{npm-package,standalone}', 'package*.json'], { withoutRoot }),
  row('own-images', 'all', 2, 'test/install/own-images.test.ts', ['docker-compose.yml', 'deploy/docker', 'apps/kubelet/src/images', wherry('add-ons/images')], { programs: ['docker-compose', 'compose-2', 'busybox'] }),
  row('apt', 'all', 1, 'test/install/apt/*.test.ts', ['scripts/programs', 'test/runner', 'deploy/{debian,install.sh}', wherry('host/*packages.ts')], { programs: ['python3'] }),
  row('tarball', 'all', 6, ['test/install/tarball/trial'], [...bundle, 'deploy/install.sh', wherry('daemons')], { programs: ['debootstrap'] }),
  row('debian', 'all', 5, ['test/install/tarball/debian'], ['scripts/tarball', 'deploy/{debian,systemd,install.sh}'], { programs: ['debootstrap'] }),
  row('arm64', 'all', 2, ['test/install/tarball/arm64'], bundle),
  ...['01', '02', '03', '04', '05', '06', '1'].map((part) => row(`vm-${part}`, 'soak', 25, ['test/install/vm/trial', part], [], { alone: true })),
];

/** Tests of `integration` use these programs, and are skipped on a host that cannot get them. */
export const optionalPrograms: readonly string[] = ['kubectl-1.36', 'etcd-3.4', 'dash', 'zsh', 'openssl', 'docker'];

function row(
  name: string,
  level: Suite['level'],
  minutes: number,
  files: Suite['files'],
  covers: Suite['covers'],
  more: Partial<Suite> = {},
): Suite {
  return { name, level, minutes, files, covers, ...more };
}
