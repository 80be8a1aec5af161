import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Host } from '../../harness/hosts/host.ts';
import { isSoak } from '../../harness/soak.ts';
import { sharedCluster } from './shared-cluster.ts';
import { Writer } from '../../harness/hosts/writer.ts';

const patience = { timeoutMs: 1_200_000 };
/** Only the full size shows memory that grows with the number of files. */
const fileCount = isSoak ? 1_000_000 : 50_000;
const fill = `for n in $(seq ${fileCount / 1_000}); do mkdir -p many/$n; seq -f "$n %g" 1000 | split -l 1 -a 3 - many/$n/; done`;
const checksum = 'find many -type f | wc -l; tar --sort=name -c many | sha256sum';

async function peakOfKubeletMiB(host: Host): Promise<number> {
  const pid = await host.systemd!.pidOf(host.unitOf('kubelet'));
  return Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]) / 1024;
}

test(`${fileCount} small files move without filling the memory of the kubelets, and can be pruned`, async () => {
  await using cluster = await sharedCluster();
  const [source, target] = cluster.workers as [Host, Host];
  const mail = await new Writer(cluster, 'mail').start(source);
  const sh = (host: Host, script: string) => host.ok(['sh', '-ec', `cd ${mail.path}; ${script}`], patience);
  const peaksBefore = await Promise.all(cluster.workers.map(peakOfKubeletMiB));
  const expected = await sh(source, `${fill}; ${checksum}`);
  expect(expected.split('\n')[0]).toBe(String(fileCount));

  const { stdout, stderr } = await cluster.first.wherry(mail.moveTo(target), patience);
  const peaks = await Promise.all(cluster.workers.map(peakOfKubeletMiB));
  console.log(stderr, { peaksBefore, peaks });
  expect(stdout).toBe('persistentvolumeclaim/mail moved to host3\n');
  await mail.expectMoved(source, target);
  expect(await sh(target, checksum)).toBe(expected);
  for (const [index, peak] of peaks.entries()) expect(peak - peaksBefore[index]!).toBeLessThan(100);

  expect(await cluster.first.wherryOk(['volume', 'list'])).toMatch(/mail +Bound +host3.*\nmail +Old +host2/);
  await cluster.first.wherryOk(['volume', 'prune', 'mail'], patience);
  expect(await mail.folders(source)).toEqual([]);
  // The deletion of the claim has too little time for these files.
  await sh(target, 'rm -r many');
  await cluster.first.kubectl(['delete', 'deployment,pvc', 'mail']);
});
