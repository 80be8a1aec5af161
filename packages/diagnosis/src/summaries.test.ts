import type { KubeObject } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { summarizeCluster } from './summaries.ts';
import { created, failing, make, serve, server } from './testing/listed-cluster.ts';

const password = 'hunter2-of-the-shop';
const base = [
  make('Namespace', '/shop'),
  make('Namespace', '/lab'),
  make('Secret', 'login', { data: { password: btoa(password) } }),
];

async function summarize(objects: KubeObject[], excludedNamespaces: string[] = []) {
  const get = serve([...base, ...objects], { logs: { 'web-0': 'fatal: a line of the log' } });
  const paths: string[] = [];
  const nowMs = Date.parse(created) + 3_600_000;
  const record = (path: string) => paths.push(path) && get(path);
  return { paths, summaries: await summarizeCluster(async (path) => record(path), { nowMs, excludedNamespaces }) };
}

test('a crash is about its workload, and has neither its log nor its termination message', async () => {
  const { summaries, paths } = await summarize(server('web', { terminated: { exitCode: 3, message: 'last words' } }));
  expect(summaries).toMatchObject([
    {
      subjects: [{ kind: 'StatefulSet', name: 'web', namespace: 'shop' }],
      cause: 'Container app of StatefulSet web exits with code 3.',
    },
  ]);
  expect(JSON.stringify(summaries)).not.toContain('last words');
  expect(paths.join()).not.toContain('/log');
});

test.for([
  ['psql: the output of a program', 'because its readiness probe fails.'],
  ['HTTP probe failed with statuscode: 500; the output of a program', 'fails: HTTP probe failed with statuscode: 500.'],
])('a probe with the result "%s" shows no output', async ([result, wanted]) => {
  const objects = server('web', { running: { startedAt: created } }, { readinessProbe: { exec: { command: ['a'] } } });
  const involvedObject = { kind: 'Pod', ...objects.at(-1)!.metadata, fieldPath: 'spec.containers{app}' };
  const event = make('Event', 'e', {
    involvedObject,
    reason: 'Unhealthy',
    message: `Readiness probe failed: ${result}`,
  });
  const { summaries } = await summarize([...objects, event]);
  expect(summaries[0]?.cause).toContain(wanted);
  expect(JSON.stringify(summaries)).not.toContain('output of a program');
});

test('the value of a Secret is removed from the message of a controller', async () => {
  const { summaries } = await summarize([make('Database', 'main', failing(`the login with ${password} was refused`))]);
  expect(summaries[0]?.cause).toContain('the login with *** was refused');
  expect(JSON.stringify(summaries)).not.toContain(password);
});

test('equal causes are one summary, and an excluded namespace has none', async () => {
  const crash = { terminated: { exitCode: 3 } };
  const objects = [...server('a', crash), ...server('b', crash), ...server('lab/c', crash)];
  const { summaries } = await summarize(objects, ['lab']);
  expect(summaries.map(({ subjects }) => subjects.map(({ name }) => name))).toEqual([['a', 'b']]);
});

test('a healthy cluster needs no Secret', async () => {
  const { summaries, paths } = await summarize(server('web'));
  expect([
    summaries,
    paths.filter((path) => path.startsWith('/api/v1/secrets') && !path.includes('owner%3Dhelm')),
  ]).toEqual([[], []]);
});
