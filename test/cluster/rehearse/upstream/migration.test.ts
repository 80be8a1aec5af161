import type { MigrationReport } from '@wherry/rehearsal/migration/report';
import { expect, test } from 'vitest';
import { apply } from '../../../../apps/standalone/src/kit/apply.ts';
import { labManifest, labProblems, problemsOf } from '../k3s-lab.ts';
import { startUpstream } from './cluster.ts';

test("the check only reads upstream's apiserver, and finds nothing in the objects that it creates", async () => {
  await using resources = new AsyncDisposableStack();
  const upstream = await startUpstream(resources);
  expect.soft(await upstream.rehearse(['migration'])).toMatchObject({ verdict: 'ready', findings: [] });

  await apply(upstream.client, labManifest);
  const report = await upstream.rehearse<MigrationReport>(['migration']);
  expect.soft(problemsOf(report)).toEqual(labProblems);
  expect.soft(JSON.stringify(report)).not.toContain('sesame');

  await upstream.kubectl(['create', 'rolebinding', 'guest', '--clusterrole=view', '--user=guest']);
  const { verdict, gaps } = await upstream.rehearse<MigrationReport>(['migration'], { user: 'guest' });
  expect([verdict, gaps.join()]).toEqual(['unknown', expect.stringMatching(/helmcharts.*persistentvolumes/)]);
});
