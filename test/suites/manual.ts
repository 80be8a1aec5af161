import { compose, etcd, pythonModule } from './presets.ts';
import type { Suite } from './suite.ts';

const ssh = ['ssh:openssh-client', 'sshd', 'sudo'];

/** The suites of test/manual. */
export const manualSuites: readonly Suite[] = [
  {
    name: 'released',
    level: 'all',
    minutes: 4,
    files: 'test/manual/released/*.test.ts',
    covers: [
      'apps/wherry/src/{commands,config}',
      'apps/*/src/{flags,options}.ts',
      'apps/apiserver/src/discovery/older-collector.ts',
      'apps/{standalone,npm-package}',
      'packages/kubectl',
    ],
    withoutRoot: true,
  },
  {
    name: 'manual',
    level: 'all',
    minutes: 8,
    files: 'test/manual/run/one-machine.test.ts',
    covers: ['README.md', 'docs', 'examples', 'apps/wherry/src/commands'],
    programs: [...etcd, 'prometheus', 'traefik'],
  },
  {
    name: 'manual-inline',
    level: 'all',
    minutes: 2,
    files: 'test/manual/run/inline-commands.test.ts',
    covers: ['README.md', 'apps/wherry/src/commands', 'apps/{playground,site}'],
  },
  {
    name: 'manual-hosts',
    level: 'all',
    minutes: 5,
    files: 'test/manual/run/{compose,several-hosts}.test.ts',
    covers: ['docs', 'deploy/docker'],
    isBundled: true,
    programs: compose,
  },
  situation('no-cluster', 5, ['helm', pythonModule('kubernetes', 'kubernetes')]),
  situation('one-host', 7, ['sudo', 'traefik', 'pebble', 'bind']),
  situation('volumes', 2, ['sudo', 'postgres']),
  situation('workers', 6, [...ssh, 'busybox', 'restic', 'ntfy', 'rsyslogd:rsyslog']),
  situation('control-planes', 8, ssh),
  situation('new-clusters', 4, [
    ...ssh,
    'docker-registry',
    'wg:wireguard-tools',
    'wireguard-go',
    'containerd-1.7',
    'cni-plugins',
  ]),
  {
    name: 'first-week',
    level: 'all',
    minutes: 7,
    files: 'test/manual/first-week/*.test.ts',
    covers: ['docs/first-week.md', 'docs/{first-week,monitoring}', 'apps/wherry/src/life-cycle/remote-hosts'],
    isBundled: true,
    programs: [
      'ssh:openssh-client',
      'sshd',
      'sudo',
      'openssl',
      'restic',
      'postgres',
      'miniflux',
      'ntfy',
      'prometheus',
      'traefik',
      'pebble',
      'bind',
    ],
  },
  {
    name: 'migration',
    level: 'all',
    minutes: 5,
    files: 'test/manual/migration/*.test.ts',
    covers: ['docs/migration.md', 'apps/wherry/src/checks/network/other-kubernetes.ts'],
    isBundled: true,
    programs: [
      'ssh:openssh-client',
      'sshd',
      'sudo',
      'jq',
      'helm',
      'postgres',
      'kube-apiserver',
      'containerd-1.7',
      'cni-plugins',
    ],
  },
  {
    name: 'manual-store',
    level: 'all',
    minutes: 1,
    files: 'test/manual/store/*.test.ts',
    covers: ['docs', 'apps/apiserver/src/storage'],
    withoutRoot: true,
  },
  {
    name: 'gitops',
    level: 'all',
    minutes: 2,
    files: 'test/manual/gitops/*.test.ts',
    covers: ['docs/gitops.md'],
    programs: ['argocd'],
  },
];

/** Returns the suite for a file of test/manual/situations. */
function situation(name: string, minutes: number, programs: readonly string[]): Suite {
  const files = `test/manual/situations/${name}.test.ts`;
  return { name: `manual-${name}`, level: 'all', minutes, files, covers: ['docs'], programs };
}
