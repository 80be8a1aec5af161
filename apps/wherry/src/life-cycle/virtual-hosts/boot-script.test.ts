import { shellWord } from '@wherry/basics';
import { expect, test } from 'vitest';
import { type BootFacts, bootScript } from './boot-script.ts';
import { listHierarchies } from './host-cgroup.ts';

const facts: BootFacts = {
  hostname: 'dev-1',
  disk: '/var/lib/disks/dev-1',
  pidFile: '/run/pid',
  sharedFolders: [],
  mountPoints: [],
  hierarchies: [],
};
const linesOf = (more: Partial<BootFacts>): string[] => bootScript({ ...facts, ...more }).split('\n');

test('an installation below /var/lib stays visible, and other folders need no mount', () => {
  const lines = linesOf({ sharedFolders: ["/var/lib/jenkins/it's here", '/opt/wherry'] });
  const source = shellWord("/var/lib/jenkins/it's here");
  const bind = lines.indexOf(`mount --rbind ${source} '/var/lib/disks/dev-1/var/lib/jenkins/it'\\''s here'`);
  expect(bind).toBeGreaterThan(0);
  expect(bind).toBeLessThan(lines.indexOf('mount --rbind /var/lib/disks/dev-1/var/lib /var/lib'));
  expect(lines.join()).not.toContain('/opt');
});

test('the mounts of the machine in hidden folders are released, except the one with the disk', () => {
  const lines = linesOf({
    mountPoints: ['/var/lib/docker/merged', '/var/lib/disks', '/run/netns/a', '/var/lib', '/home', '/'],
  });
  expect(lines.filter((line) => line.includes('--no-canonicalize'))).toEqual([
    'umount --lazy --no-canonicalize /var/lib/docker/merged /run/netns/a 2> /dev/null || true',
  ]);
});

test('in cgroup v1, combined controllers get their links, and the release agent is left out', () => {
  const hierarchies = listHierarchies(`tmpfs /sys/fs/cgroup tmpfs ro 0 0
cgroup /sys/fs/cgroup/cpu,cpuacct cgroup rw,cpu,cpuacct 0 0
cgroup /sys/fs/cgroup/systemd cgroup rw,release_agent=/lib/agent,name=systemd 0 0
`);
  expect(linesOf({ hierarchies })).toEqual(
    expect.arrayContaining([
      'ln -s /sys/fs/cgroup/cpu,cpuacct /sys/fs/cgroup/cpu',
      'mount -t cgroup -o rw,name=systemd cgroup /sys/fs/cgroup/systemd',
    ]),
  );
});
