import { releasedCommits } from '../harness/released.ts';
import { containerd, daemons, disks } from './presets.ts';
import type { Suite } from './suite.ts';

const lastRelease = releasedCommits.at(-1)!;
const wireguard = ['wg:wireguard-tools', 'wireguard-go'];
const ssh = ['ssh:openssh-client', 'sshd', 'sudo'];
const virtualHosts = 'apps/wherry/src/life-cycle/{named-clusters,virtual-hosts}';
const volumeMoves = [
  'apps/wherry/src/{life-cycle/volume-moves,commands/volume}',
  'apps/kubelet/src/volumes/{move,copy}',
];
const overSsh = ['apps/wherry/src/life-cycle/remote-hosts', 'deploy/install.sh', 'scripts/tarball'];
const upgrade = ['apps/wherry/src/{life-cycle/upgrade,config,daemons}', 'apps/{wherry,kubelet,apiserver}'];

const stories: readonly Suite[] = [
  {
    name: 'join',
    level: 'ci',
    minutes: 2,
    files: 'test/hosts/join/*.test.ts',
    covers: [
      'apps/wherry/src/{life-cycle,commands,certs}',
      'deploy/systemd',
      'apps/kubelet/src/bootstrap',
      'packages/pki',
    ],
    programs: containerd,
  },
  {
    name: 'network-add-on',
    level: 'all',
    minutes: 2,
    files: 'test/hosts/join/*.test.ts',
    covers: ['apps/kubelet/src/network/cni', 'packages/cni'],
    programs: containerd,
    env: { WHERRY_POD_NETWORK: 'none' },
    // Hosts can also run a clone.
    isBundled: false,
  },
  {
    name: 'five-hosts',
    level: 'all',
    minutes: 13,
    files: 'test/hosts/five-hosts/*.test.ts',
    covers: [daemons, 'apps/wherry'],
  },
  {
    name: 'power-cuts',
    level: 'all',
    minutes: 10,
    files: 'test/hosts/power-cuts/*.test.ts',
    covers: ['deploy/{systemd,addons}', 'packages/client/src/kubeconfig', 'apps/wherry/src/{daemons,add-ons}'],
  },
  {
    name: 'page-cache',
    level: 'all',
    minutes: 20,
    files: 'test/hosts/{page-cache/*,moves/page-cache}.test.ts',
    covers: [
      '{apps,packages}/**/*{atomic-write,flush,damaged-image,image-damage}*',
      'deploy/install.sh',
      'apps/wherry/src/{life-cycle,runtimes,add-ons/images}',
      ...volumeMoves,
    ],
    programs: ['mkfs.ext4:e2fsprogs', 'python3', 'getfattr:attr', ...containerd],
  },
  {
    name: 'life-cycle',
    level: 'all',
    minutes: 8,
    files: 'test/hosts/life-cycle/!(years|addresses).test.ts',
    covers: ['apps/wherry/src/{life-cycle,commands,config,checks}'],
  },
  {
    name: 'renewal',
    level: 'all',
    minutes: 9,
    files: 'test/hosts/life-cycle/{years,addresses}.test.ts',
    covers: [
      'apps/wherry/src/{certs,host/network,life-cycle/maintenance}',
      'apps/kubelet/src/bootstrap',
      'packages/pki',
    ],
    programs: ['faketime'],
  },
  {
    name: 'keys',
    level: 'all',
    minutes: 5,
    files: 'test/hosts/keys/one-host.test.ts',
    covers: ['apps/wherry/src/{certs,host/kubeconfigs,life-cycle/rotation}'],
    ...fromRelease('bc815500'),
  },
  {
    name: 'keys-hosts',
    level: 'all',
    minutes: 15,
    files: 'test/hosts/keys/several-hosts.test.ts',
    covers: ['apps/wherry/src/{certs,life-cycle}/rotation'],
    programs: wireguard,
  },
  {
    name: 'small-hosts',
    level: 'all',
    minutes: 5,
    files: 'test/hosts/small/*.test.ts',
    covers: ['apps/kubelet/src/{eviction,garbage-collection,cgroups}'],
    programs: disks,
  },
  {
    name: 'recovery',
    level: 'all',
    minutes: 10,
    files: 'test/hosts/recovery/lost-majority.test.ts',
    covers: ['apps/wherry/src/{store,life-cycle/restore}', 'apps/wherry'],
  },
  {
    name: 'split',
    level: 'all',
    minutes: 11,
    files: 'test/hosts/recovery/split.test.ts',
    covers: ['apps/wherry/src/{store/split,life-cycle/restore,checks/cluster}', 'apps/kubelet/src/node'],
  },
  {
    name: 'damaged-hosts',
    level: 'all',
    minutes: 11,
    files: 'test/hosts/recovery/!(split|lost-majority).test.ts',
    covers: ['apps/wherry/src/{store,host,checks/files}', 'apps/wherry'],
  },
  {
    name: 'volume-backups',
    level: 'all',
    minutes: 9,
    files: 'test/hosts/backups/!(hooks).test.ts',
    covers: ['apps/wherry/src/{store/backups,life-cycle/backups,life-cycle/restore}'],
    programs: ['postgres', 'restic', '/usr/bin/time:time'],
  },
  {
    name: 'backup-hooks',
    level: 'all',
    minutes: 4,
    files: 'test/hosts/backups/hooks.test.ts',
    covers: ['apps/kubelet/src/backup-hooks', 'apps/wherry/src/life-cycle/backups'],
    programs: ['postgres', ...containerd],
  },
  {
    name: 'volume-moves',
    level: 'all',
    minutes: 7,
    files: 'test/hosts/moves/0*.test.ts',
    covers: volumeMoves,
    programs: ['postgres', 'getfattr:attr'],
  },
  {
    name: 'volume-move-checks',
    level: 'all',
    minutes: 4,
    files: 'test/hosts/moves/preparation.test.ts',
    covers: volumeMoves,
    programs: ['getfattr:attr'],
  },
  {
    name: 'volume-move-pairs',
    level: 'all',
    minutes: 5,
    files: 'test/hosts/moves/pairs.test.ts',
    covers: [...volumeMoves, 'apps/wherry/src/life-cycle/{backups,restore}'],
    programs: ['getfattr:attr'],
  },
  {
    name: 'volume-move-crashes',
    level: 'all',
    minutes: 7,
    files: 'test/hosts/moves/crashes.test.ts',
    covers: volumeMoves,
    programs: ['getfattr:attr'],
  },
  {
    name: 'ssh',
    level: 'all',
    minutes: 7,
    files: 'test/hosts/ssh/create.test.ts',
    covers: overSsh,
    programs: ssh,
  },
  {
    name: 'ssh-change',
    level: 'all',
    minutes: 4,
    files: 'test/hosts/ssh/{sudo,change}.test.ts',
    covers: overSsh,
    programs: [...ssh, 'openssl'],
  },
  {
    name: 'ssh-remove',
    level: 'all',
    minutes: 4,
    files: 'test/hosts/ssh/remove.test.ts',
    covers: [...overSsh, 'apps/wherry/src/life-cycle/remove'],
    programs: [...ssh, 'openssl'],
  },
  {
    name: 'ssh-upgrade',
    level: 'all',
    minutes: 7,
    files: 'test/hosts/ssh/upgrade.test.ts',
    covers: [...overSsh, 'apps/wherry/src/life-cycle/upgrade'],
    programs: [...ssh, `released-${lastRelease}`],
  },
  {
    name: 'https',
    level: 'all',
    minutes: 7,
    files: 'test/hosts/https/*.test.ts',
    covers: ['apps/ingress-certificates', 'apps/wherry/src/add-ons/https', 'deploy/addons/ingress*.yaml'],
    programs: ['traefik', 'pebble', 'bind'],
  },
  {
    name: 'ipv6',
    level: 'all',
    minutes: 5,
    files: 'test/hosts/ipv6/*.test.ts',
    covers: ['apps/wherry/src/config', 'apps/kubelet/src/network', 'apps/cluster-dns'],
  },
  {
    name: 'wireguard',
    level: 'all',
    minutes: 9,
    files: 'test/hosts/wireguard/*.test.ts',
    covers: ['apps/kubelet/src/network', '{apps,packages}/**/*wireguard*'],
    programs: [...wireguard, 'tcpdump'],
  },
  {
    name: 'api-address',
    level: 'all',
    minutes: 9,
    files: 'test/hosts/api-address/*.test.ts',
    covers: ['apps/kube-proxy/src/announcer', 'apps/**/*{api-address,api-endpoint,announce-endpoint}*'],
  },
  {
    name: 'named',
    level: 'all',
    minutes: 8,
    files: 'test/hosts/named/{side-by-side,manual,supervisor}.test.ts',
    covers: [virtualHosts, 'docs/named-clusters.md'],
  },
  {
    name: 'named-registry',
    level: 'all',
    minutes: 4,
    files: 'test/hosts/named/registry-and-keys.test.ts',
    covers: [virtualHosts],
    programs: ['docker-registry'],
  },
  {
    name: 'named-faults',
    level: 'all',
    minutes: 6,
    files: 'test/hosts/named/{bad-days,recovery,repairs}.test.ts',
    covers: [virtualHosts, 'apps/wherry/src/checks'],
    programs: ['faketime'],
  },
  {
    name: 'compose',
    level: 'all',
    minutes: 6,
    files: 'test/hosts/compose/*.test.ts',
    covers: [
      'apps/compose',
      'apps/wherry/src/daemons/supervisor',
      'deploy/docker',
      'docker-compose.yml',
      '.dockerignore',
    ],
    programs: ['docker-compose', 'bare-base', 'busybox', 'openssl'],
  },
  {
    name: 'upgrade',
    level: 'ci',
    minutes: 2,
    files: 'test/hosts/upgrade/one-host.test.ts',
    covers: upgrade,
    ...fromRelease(lastRelease),
  },
  {
    name: 'upgrade-hosts',
    level: 'all',
    minutes: 6,
    files: 'test/hosts/upgrade/several-hosts.test.ts',
    covers: upgrade,
    ...fromRelease(lastRelease),
  },
  {
    name: 'downgrade',
    level: 'all',
    minutes: 3,
    files: 'test/hosts/downgrade/*.test.ts',
    covers: ['apps/wherry/src/{config,host}'],
    ...fromRelease('f5e77c22'),
  },
  ...releasedCommits.slice(0, -1).flatMap((commit): Suite[] => [
    {
      name: `upgrade-${commit}`,
      level: 'all',
      minutes: 2,
      files: 'test/hosts/upgrade/one-host.test.ts',
      covers: upgrade,
      ...fromRelease(commit),
    },
    {
      name: `upgrade-hosts-${commit}`,
      level: 'soak',
      minutes: 6,
      files: 'test/hosts/upgrade/several-hosts.test.ts',
      covers: [],
      ...fromRelease(commit),
    },
  ]),
];

/** The suites of test/hosts. */
export const hostsSuites: readonly Suite[] = stories.map((suite) => ({ isBundled: true, ...suite }));

/** Chooses the released version with which the suite creates its hosts. */
function fromRelease(commit: string): Pick<Suite, 'env' | 'programs'> {
  return { env: { WHERRY_RELEASED: commit }, programs: [`released-${commit}`] };
}
