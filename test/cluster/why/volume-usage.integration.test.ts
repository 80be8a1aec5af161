import { beforeEach, expect, test } from 'vitest';
import { folderOf, startReportedVolumes, type ReportedVolumes } from '../../harness/control-plane/reported-volumes.ts';
import { object } from './objects.ts';
import { realTarget } from './real/cluster.ts';
import { Commands } from './test-set-ups.ts';

let cluster: ReportedVolumes;
let commands: Commands;
beforeEach(async () => {
  cluster = await startReportedVolumes();
  commands = new Commands(realTarget(cluster.kubeconfig));
  await cluster.addClaim('db', 'a');
  return () => {
    commands.close();
    return cluster[Symbol.asyncDispose]();
  };
});

const notes = async () => (await commands.report('default', ['pvc/db'])).notes;

test('the repair of a volume at its size limit doubles the request, if the class allows that', async () => {
  await cluster.addNode('a', [folderOf('db', { capacityBytes: 2 ** 30, availableBytes: 2 ** 20 })]);
  const cause = 'PersistentVolumeClaim db has only 1Mi of 1Gi free.';
  expect(await notes()).toMatchObject([{ cause, repair: expect.not.stringContaining('patch') }]);
  const fields = { provisioner: 'disk.example', allowVolumeExpansion: true };
  await commands.apply('default', [object('storage.k8s.io/v1', 'StorageClass', 'disk', fields)]);
  await commands.repair('default', (await notes())[0]!.repair);
  expect(await commands.ok('default', ['get', 'pvc/db', '-o', 'jsonpath={..requests.storage}'])).toBe('2Gi');
});

test('old folders and whole file systems are not compared with the request', async () => {
  const usedBytes = 2 ** 31;
  const folders = [folderOf('db', { usedBytes, role: 'old' }), folderOf('db', { usedBytes, countTime: undefined })];
  await cluster.addNode('a', folders);
  expect(await notes()).toEqual([]);
  folders[1] = folderOf('db', { usedBytes });
  expect(await notes()).toMatchObject([{ reason: 'VolumeOverRequest' }]);
});

test('a node that does not report is named as not examined', async () => {
  await cluster.addNode('a', (response) => response.destroy());
  expect(await commands.ok('default', ['why', 'pvc/db'])).toContain('the usage of volumes on a');
});
