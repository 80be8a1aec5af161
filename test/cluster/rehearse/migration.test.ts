import { pods } from '@wherry/api';
import type { MigrationReport } from '@wherry/rehearsal/migration/report';
import { expect, test } from 'vitest';
import { wherry } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { labManifest, labProblems, problemsOf } from './k3s-lab.ts';
import { startSource } from './source-cluster.ts';

type Source = Awaited<ReturnType<typeof startSource>>;

async function check(source: Source, ...args: string[]) {
  const { out, err, code } = await source.wherry('rehearse', 'migration', '-o', 'json', ...args);
  expect(err).toBe('');
  return { ...(JSON.parse(out) as MigrationReport), code };
}

test('a cluster is ready, needs changes, or is unknown for a user who may not read it', async () => {
  const source = await startSource([], { apiserver: { serviceNodePortRange: '80-90' } });
  expect(await check(source)).toMatchObject({ code: 0, findings: [], gaps: [] });
  expect(await check(source, '--timeout=1ms')).toMatchObject({ code: 3, gaps: [expect.stringContaining('--timeout')] });

  await source.cluster.apply(labManifest);
  await source.cluster.clock.advance('10s');
  const report = await check(source);
  expect(problemsOf(report).toSorted()).toEqual([...labProblems, 'Refused photos'].toSorted());
  expect(report.findings.find(({ reason }) => reason === 'Refused')?.change).toContain('service-node-port-range');
  expect(report.findings.find(({ reason }) => reason === 'HostPath')?.managedBy).toBe('the HelmChart photos');
  expect(report).toMatchObject({ code: 2, volumes: [{ node: 'node-0' }, { type: 'iscsi' }] });
  expect(JSON.stringify(report)).not.toContain('sesame');

  expect(await check(source, '--as=guest')).toMatchObject({ code: 3, verdict: 'unknown' });
});

test('the printed commands let a pod be scheduled in the new cluster', async () => {
  const role = 'node-role.kubernetes.io/control-plane';
  const spec = {
    runtimeClassName: 'gpu',
    nodeSelector: { disk: 'ssd' },
    tolerations: [{ key: 'gpu', operator: 'Exists' }],
    containers: [{ name: 'app', image: 'nginx' }],
  };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec };
  const runtime = { apiVersion: 'node.k8s.io/v1', kind: 'RuntimeClass', metadata: { name: 'gpu' }, handler: 'nvidia' };
  const old = await startSource([runtime]);
  await old.wherry('label', 'node', 'node-0', `${role}=true`, 'disk=ssd');
  await old.wherry('taint', 'node', 'node-0', 'gpu=yes:NoSchedule');
  await old.cluster.apply(pod);
  const commands = (await check(old)).findings.flatMap((finding) => finding.commands ?? []);
  expect(commands).toHaveLength(4);

  const next = await startSource([]);
  await next.wherry('label', 'node', 'node-0', `${role}=`);
  await next.wherry('taint', 'node', 'node-0', `${role}:NoSchedule`);
  const env = { KUBECONFIG: next.kubeconfig, WHERRY: wherry };
  await ok('bash', ['-ec', ['wherry() { "$WHERRY" "$@"; }', ...commands].join('\n')], { env });
  await next.cluster.apply(pod);
  await next.cluster.waitFor(pods, { name: 'web' }, (one) => one?.spec.nodeName === 'node-0');
});
