import { expect, test } from 'vitest';
import type { ClusterStatus } from '../../checks/cluster/cluster-status.ts';
import { aboutCluster, finding } from '../../host/finding.ts';
import { clusterProblems, hostProblems } from './find-problems.ts';

function statusWith(parts: Record<string, object[]>, outage?: string): ClusterStatus {
  const nodes = ['a', 'b'].map((name, index) => ({ name, ready: true, address: `192.0.2.${index + 1}` }));
  const all = { services: [], apiservers: [], store: [], leaders: [], backups: [], checks: [], nodes, ...parts };
  const sections = Object.entries(all).map(([name, items]) => [name, { items }]);
  return { ...Object.fromEntries(sections), outage };
}

const failed = (check: string, fatal: boolean) => finding(check, false, { fatal, problem: 'bad', remedy: 'repair' });
const subjectsOf = ({ problems }: ReturnType<typeof hostProblems>) => problems.flatMap(({ subjects }) => subjects);

test('each failed check has one sender, and of the warnings only those about an expiry count', () => {
  const checks = [
    failed('files', true),
    failed('firewall', false),
    failed('certificates', false),
    failed('notifications', true),
    aboutCluster(failed('cluster DNS', true)),
  ];
  expect(subjectsOf(hostProblems(statusWith({ checks }), 'a', false))).toEqual(['files on a', 'certificates on a']);
  expect(subjectsOf(clusterProblems(statusWith({ checks }), [], 'a'))).toEqual(['cluster DNS']);
});

test.for([
  ['the file is saved, but /etc/copy failed', ': sftp://me:password@nas'],
  ['everything else is saved, but the pre hook of the pod a/b failed: the command exited with 1', ': password\nb'],
])('"%s" is sent without the output of the program', ([start, output]) => {
  const backups = [{ problem: `the last backup failed: ${start}${output}` }];
  expect(hostProblems(statusWith({ backups }), 'a', false).problems[0]?.cause).toBe(
    `On a, the last backup failed: ${start}`,
  );
});

test('a lost control plane is one problem', () => {
  const apiservers = [{ server: 'https://192.0.2.2:6443', ready: false, problem: 'no answer' }];
  const status = statusWith({ apiservers, store: [{ name: 'b', problem: 'no answer' }] });
  const node = { kind: 'Node', name: 'b' };
  const web = { kind: 'Deployment', name: 'web', namespace: 'shop' };
  const lost = { subjects: [node], affected: [node, web], cause: 'Node b is lost.', repair: '# Start it.' };
  const { problems, isHidden } = clusterProblems(status, [lost], 'a');
  expect(problems).toMatchObject([
    {
      subjects: ['Node b'],
      cause: 'Node b is lost.\nThe apiserver on b is not ready: no answer',
      remedy: '# Start it.\nFor the details: wherry why node/b',
    },
  ]);
  expect([isHidden('Deployment shop/web'), isHidden('Deployment shop/other')]).toEqual([true, false]);
});

test('a stopped scheduler is not reported again as a missing leader', () => {
  const leaders = ['scheduler', 'controller-manager'].map((name) => ({ name, expired: true }));
  const status = statusWith({ leaders, services: [{ name: 'scheduler', problem: 'stopped' }] });
  expect(subjectsOf(hostProblems(status, 'a', false))).toEqual(['scheduler on a']);
  expect(subjectsOf(clusterProblems(status, [], 'a'))).toEqual(['controller-manager']);
});

test('an outage or a full disk hides the other problems of a host', () => {
  const parts = { backups: [{ problem: 'no space' }] };
  const outage = hostProblems(statusWith(parts, 'the store has no majority.\nStart the others.'), 'a', false);
  expect(outage.problems).toEqual([
    { subjects: ['the cluster'], cause: 'Seen from a, the store has no majority.', remedy: 'Start the others.' },
  ]);
  const full = hostProblems(statusWith(parts), 'a', true);
  expect(full.problems).toEqual([]);
  expect([outage.isHidden('backups on a'), full.isHidden('backups on a')]).toEqual([true, true]);
});
