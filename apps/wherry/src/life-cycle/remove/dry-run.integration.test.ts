import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { pathsOnDisk } from '../../host/paths.ts';
import { HostWithVolumes } from '../../testing/host-with-volumes.ts';
import { clearDisk, findFilesOnDisk } from '../named-clusters/remove-disk.ts';
import { formatDryRun } from './dry-run.ts';
import { removeFiles } from './remove-files.ts';
import { previewReset } from './reset.ts';

let host: HostWithVolumes;
beforeEach(() => {
  host = new HostWithVolumes();
});

/** Checks that `preview` changes nothing, and that it predicts which files `remove` deletes. Returns its text. */
function compare(preview: () => string, remove: () => void): string {
  const snapshot = () => host.sh('find . -printf "%p %C@\n"');
  const before = snapshot();
  const text = preview();
  expect(snapshot()).toBe(before);
  const files = host.sh('find "$PWD" -type f -not -path "*/persistent-volumes/*"').trim().split('\n');
  const sections = text.split('\n\n').filter((section) => section.includes('would be deleted:'));
  const listed = sections.flatMap((section) => section.match(/(?<=^ {2})\S+/gm) ?? []);
  remove();
  const predicted = files.filter((file) => listed.some((path) => `${file}/`.startsWith(`${path}/`)));
  expect(files.filter((file) => !existsSync(file))).toEqual(predicted);
  return text;
}

test.for(['kept', 'deleted'])('the dry run of a reset is right if volumes are %s', (fate) => {
  const volume = host.addVolume('shop/db');
  host.sh('cd state; mkdir empty backups kubelet/pods; touch backups/a kubelet/pods/a notes');
  const options = { paths: host.paths, customHome: true, deleteVolumes: fate === 'deleted' };
  const text = compare(
    () => previewReset(options),
    () => removeFiles(options),
  );
  expect(text).toContain(`volumes would be ${fate}:\n  ${volume}  claim shop/db\n`);
  expect(text).toContain(`backups would be kept:\n  ${host.paths.state}/backups\n`);
});

test.for(['kept', 'deleted'])('the dry run for the disk of a node is right if volumes are %s', (fate) => {
  const disk = join(host.paths.home, 'disk');
  for (const folder of ['etc/wherry', 'var/lib/docker', 'var/lib/photos', 'var/lib/wherry/apiserver'])
    host.sh(`mkdir -p disk/${folder}; touch disk/${folder}/file`);
  host.sh('ln -s wherry/kubelet disk/var/lib/kubelet');
  const node = { disk, paths: pathsOnDisk(disk) };
  const deleteVolumes = fate === 'deleted';
  const text = compare(
    () => formatDryRun([], [findFilesOnDisk(node)], deleteVolumes),
    () => clearDisk(node, deleteVolumes),
  );
  expect(text.split(`volumes would be ${fate}:\n`)[1]).toBe(`  ${disk}/var/lib/photos  (claim unknown)\n`);
});
