import { lastBackupAnnotation, volumeMove } from '@wherry/api';
import { folderOf, startReportedVolumes, type ReportedVolumes } from '@wherry/harness/control-plane/reported-volumes';
import { eventually } from '@wherry/harness/wait';
import { beforeEach, expect, test } from 'vitest';
import { runCommand, type CommandResult } from '../../testing/run-command.ts';

let cluster: ReportedVolumes;
beforeEach(async () => {
  cluster = await startReportedVolumes();
  await cluster.addClaim('db', 'a');
  return () => cluster[Symbol.asyncDispose]();
});

const wherry = (line: string): Promise<CommandResult> =>
  runCommand(line.split(' '), { folder: cluster.folder, env: { KUBECONFIG: cluster.kubeconfig } });
const linesOf = ({ out }: CommandResult): string[] => out.trimEnd().replaceAll(/ {3,}/g, ' | ').split('\n');
const hoursAgo = (hours: number): string => new Date(Date.now() - hours * 3_600_000).toISOString();

test('claims of all types are listed, with the folders that no claim uses', async () => {
  await cluster.addClaim('lost', 'a');
  await cluster.addClaim('media', { nfs: { server: 'nas.example', path: '/media' } });
  await cluster.addClaim('plugin', { csi: { driver: 'disk.example', volumeHandle: '7' } });
  await cluster.addClaim('reused', { hostPath: { path: '/data/before' } });
  await wherry(`annotate pv db ${lastBackupAnnotation}=${hoursAgo(9)} ${volumeMove.staleNodesAnnotation}=b`);
  await cluster.addNode('a', [
    folderOf('db'),
    folderOf('lost', { isMissing: true, usedBytes: undefined, freeBytes: undefined }),
    folderOf('media', { usedBytes: undefined }),
    folderOf('before'),
    folderOf('gone', { claim: 'shop/gone' }),
  ]);
  await cluster.addNode('b', [
    folderOf('db', { usedBytes: 1536 }),
    folderOf('db', { role: 'old', path: '/data/db.old-1', countTime: hoursAgo(10) }),
    folderOf('db', { role: 'old', path: '/data/db.old-2', isMissing: true }),
    folderOf('db', { role: 'incoming', path: '/data/db.incoming', usedBytes: undefined }),
    folderOf('media'),
    folderOf('plugin', { countTime: undefined }),
  ]);
  const listed = await wherry('volume list');
  expect(linesOf(listed)).toEqual([
    'CLAIM | STATUS | NODE | REQUEST | USED | DISK FREE | BACKUP | PATH',
    'db | Bound | a | 1Gi | 512Mi | 40Gi | 9h ago | /data/db',
    'db | Stale | b | - | 1.5Ki | 40Gi | - | /data/db',
    'db | Old | b | - | 512Mi (10h ago) | 40Gi | - | /data/db.old-1',
    'db | Incoming | b | - | <not counted> | 40Gi | - | /data/db.incoming',
    'lost | Missing | a | 1Gi | - | - | <none> | /data/lost',
    'media | Bound | - | 1Gi | 512Mi | 40Gi | <none> | nas.example:/media',
    'plugin | Bound | b | 1Gi | 512Mi (file system) | 40Gi | <none> | disk.example:7',
    'reused | Bound | - | 1Gi | - | - | <none> | /data/before',
  ]);
  expect(listed.err).toBe(
    '\nThe folders of these claims are missing. To find their data:\n  wherry why pvc lost -n default\n' +
      '\nWherry does not back up these volumes. For a folder of a node, see "wherry volume import --help":\n' +
      '  default/media\n  default/plugin\n  default/reused\n' +
      '\nTo delete the old folders for good:\n  wherry volume prune db -n default\n',
  );
  expect(linesOf(await wherry('volume list -A')).at(-1)).toBe(
    'shop | gone | Orphaned | a | - | 512Mi | 40Gi | - | /data/gone',
  );
  expect(JSON.parse((await wherry('volume list -n shop -o json')).out)).toMatchObject([{ usedBytes: 2 ** 29 }]);
  expect(await wherry('volume list -n empty')).toMatchObject({
    out: '',
    err: 'No volumes found in empty namespace.\n',
  });
});

test('a volume that is retained after its claim is listed', async () => {
  await cluster.addNode('a', [folderOf('db')]);
  await wherry('delete pvc db --wait=false');
  await wherry('patch pvc db -p {"metadata":{"finalizers":null}}');
  await wherry('patch pv db --subresource=status -p {"status":{"phase":"Released"}}');
  expect(linesOf(await wherry('volume list'))[1]).toBe('db | Released | a | - | 512Mi | 40Gi | <none> | /data/db');
});

test('nodes that cannot report give a warning each, and the others are listed', async () => {
  await cluster.addNode('a', [folderOf('db')]);
  await cluster.addNode('down', [], { conditions: [{ type: 'Ready', status: 'Unknown' }] });
  await cluster.addNode('hangs', (response) => response.flushHeaders());
  await cluster.addNode('invalid', [null]);
  await cluster.addNode('older', (response) => response.writeHead(404).end('404 page not found'));
  await cluster.addNode('play', [], { nodeInfo: { containerRuntimeVersion: 'simulated://1' } });
  const listed = await wherry('volume list');
  expect(listed).toMatchObject({ code: 0, out: expect.stringContaining('512Mi') });
  expect(listed.err.trimEnd().split('\n')).toEqual([
    'Warning: the usage on down is unknown: the kubelet has stopped reporting',
    expect.stringContaining('Warning: the usage on hangs is unknown: '),
    'Warning: the usage on invalid is unknown: the response of the kubelet is invalid',
    'Warning: the usage on older is unknown: this version of the kubelet does not report it',
    'Warning: the usage on play is unknown: simulated nodes have no disks',
  ]);
});

test.for([
  { allowed: 'pvc,pv,nodes', warning: 'on a is unknown: you may not get nodes/proxy' },
  { allowed: 'pvc,nodes,nodes/proxy', warning: 'is unknown: you may not list persistentvolumes' },
  { allowed: 'pvc,pv', warning: 'is unknown: you may not list nodes' },
])('a user who may read only $allowed sees the claim and a warning', async ({ allowed, warning }) => {
  await cluster.addNode('a', [folderOf('db')]);
  await wherry(`create clusterrole reader --verb=get,list --resource=${allowed}`);
  await wherry('create clusterrolebinding reader --clusterrole=reader --user=ann');
  await eventually(async () => {
    const listed = await wherry('volume list --as=ann');
    expect(listed).toMatchObject({ code: 0, err: `Warning: the usage ${warning}\n` });
    expect(linesOf(listed).slice(1)).toEqual([expect.stringContaining('| 1Gi | - | - |')]);
  });
});
