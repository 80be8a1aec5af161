import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { persistentVolumeClaims, persistentVolumes, volumeAnnotations } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { writeKubeconfig } from '@wherry/harness/control-plane/write-kubeconfig';
import { Progress } from '../../host/progress.ts';
import { HostWithVolumes } from '../../testing/host-with-volumes.ts';
import { restoreVolumes } from './restore-volumes.ts';

const apiserver = await startTestApiserver();
afterAll(() => apiserver.close());

let worker: HostWithVolumes;
let claim: string;
let saved: string;
beforeEach(async () => {
  worker = new HostWithVolumes('worker');
  claim = `default/data-${randomUUID()}`;
  saved = worker.addVolume(claim);
  await worker.wherry('backup', '--volumes', 'saved');
  worker.sh(`rm -r ${saved}`);
  await writeKubeconfig(worker.paths.adminKubeconfig, apiserver.config);
});

async function bind(path: string, node: string): Promise<void> {
  await using client = new RestClient(apiserver.config);
  const size = { storage: '1Gi' };
  await client.resource(persistentVolumes).create({
    metadata: { name: basename(path), annotations: { [volumeAnnotations.selectedNode]: node } },
    spec: { accessModes: ['ReadWriteOnce'], capacity: size, hostPath: { path } },
  });
  await client.resource(persistentVolumeClaims).create({
    metadata: { namespace: 'default', name: basename(claim) },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: size }, volumeName: basename(path) },
  });
}

/** Returns the warnings. */
async function restoreOn({ paths }: HostWithVolumes, only?: string): Promise<string> {
  using warn = vi.spyOn(Progress.prototype, 'warn').mockReturnValue();
  await restoreVolumes(paths, join(worker.paths.home, 'saved'), { claim: only, overwrite: true });
  return warn.mock.calls.join('\n');
}

test.for(['with', 'without'])('another host of the cluster names the node of the volume, %s the API', async (mode) => {
  await bind(saved, 'worker');
  const other = new HostWithVolumes('other');
  if (mode === 'with') await writeKubeconfig(other.paths.adminKubeconfig, apiserver.config);
  for (const only of [claim, undefined]) await expect(restoreOn(other, only)).rejects.toThrow('on the node worker');
  expect(existsSync(saved)).toBe(false);
  expect(await restoreOn(worker, claim)).toBe('');
  expect(existsSync(saved)).toBe(true);
});

test('the host of the backup refuses a claim that was created again on another node', async () => {
  await bind(new HostWithVolumes('other').addVolume(claim), 'other');
  await expect(restoreOn(worker, claim)).rejects.toThrow('on the node other');
});

test('a claim with a new volume gets the data with --claim, as a warning explains', async () => {
  const current = join(worker.paths.state, `local-path/pvc-${randomUUID()}`);
  await bind(current, 'worker');
  expect(await restoreOn(worker)).toContain(`--claim=${claim}`);
  expect(await restoreOn(worker, claim)).toBe('');
  expect(worker.sh(`cat ${current}/data`)).toBe(claim);
});

test('the volume of a deleted claim returns with a warning', async () => {
  expect(await restoreOn(worker, claim)).toContain('no pod will see');
  expect(existsSync(saved)).toBe(true);
});
