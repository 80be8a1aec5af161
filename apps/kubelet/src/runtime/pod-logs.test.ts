import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { PodLogLinks, type LoggedContainer } from './pod-logs.ts';

const warnings: unknown[] = [];
const log = { debug() {}, info() {}, warn: (fields: object) => void warnings.push(fields), error() {} };
let dir: string;
let logs: PodLogLinks;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'logs-'));
  logs = new PodLogLinks(join(dir, 'pods'), log);
  warnings.length = 0;
});
afterEach(async () => {
  await rm(dir, { recursive: true });
  expect(warnings).toEqual([]);
});

async function container(id: string, attempt: number): Promise<Required<LoggedContainer>> {
  const logPath = join(dir, `${id}-json.log`);
  await writeFile(logPath, `log of ${id}`);
  return { id, name: 'app', attempt, logPath };
}
const pod = { namespace: 'shop', name: 'web', uid: 'u1', graceSeconds: 30 };
const files = async (): Promise<string[]> =>
  (await readdir(dir, { recursive: true })).filter((path) => /^(pods|containers)\//.test(path)).sort();

test('the log of each container can be read under both of upstream’s names', async () => {
  for (const one of [await container('a', 0), await container('b', 1)]) logs.add(pod, one);
  expect(await readFile(join(dir, 'pods/shop_web_u1/app/1.log'), 'utf8')).toBe('log of b');
  expect(await readFile(join(dir, 'containers/web_shop_app-a.log'), 'utf8')).toBe('log of a');
});

test('the links are removed with the container, and the directory of the pod with the last one', async () => {
  const [a, b] = [await container('a', 0), await container('b', 1)];
  for (const one of [a, b]) logs.add(pod, one);
  logs.remove(a.id);
  expect(await files()).toEqual([
    'containers/web_shop_app-b.log',
    'pods/shop_web_u1',
    'pods/shop_web_u1/app',
    'pods/shop_web_u1/app/1.log',
  ]);
  logs.remove(b.id);
  expect(await files()).toEqual([]);
});

test('a restarted kubelet removes the links of containers that are gone', async () => {
  const [gone, left] = [await container('a', 0), await container('b', 1)];
  for (const one of [gone, left]) logs.add(pod, one);
  await rm(gone.logPath);
  await mkdir(join(dir, 'pods/of_another_kubelet/new'), { recursive: true });
  const restarted = new PodLogLinks(join(dir, 'pods'), log);
  restarted.removeBroken();
  restarted.add(pod, left);
  expect(await files()).toHaveLength(6);
  await rm(left.logPath);
  restarted.removeBroken();
  expect(await files()).toEqual(['pods/of_another_kubelet', 'pods/of_another_kubelet/new']);
});

test('a container without a log file has no links', async () => {
  logs.add(pod, { ...(await container('a', 0)), logPath: '' });
  expect(await files()).toEqual([]);
  new PodLogLinks(join(dir, 'missing/pods'), log).removeBroken();
});
