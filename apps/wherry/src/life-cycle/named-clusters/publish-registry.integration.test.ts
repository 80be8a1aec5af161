import { configMaps } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import { Progress } from '../../host/progress.ts';
import { publishRegistry } from './publish-registry.ts';

const apiserver = await startTestApiserver();
afterAll(() => apiserver.close());

const api = apiserver.client.resource(configMaps);
const namespace = 'kube-public';
const name = 'local-registry-hosting';
const dataFor = (port: number) => ({ 'localRegistryHosting.v1': `host: "localhost:${port}"\n` });
const read = async () => (await api.list({ namespace })).items.find(({ metadata }) => metadata.name === name);

/** Returns the printed notes and warnings. */
async function publish(port: number | undefined, client = apiserver.client): Promise<string[]> {
  const lines: string[] = [];
  const progress = new Progress();
  for (const level of ['note', 'warn'] as const)
    vi.spyOn(progress, level).mockImplementation((message) => void lines.push(`${level} ${message}`));
  await publishRegistry(client, port, progress);
  return lines;
}

beforeEach(async () => {
  if ((await read()) !== undefined) await api.delete(name, { namespace });
});

test('the ConfigMap appears, changes and disappears with the port', async () => {
  for (const port of [undefined, 5000, 5000, 5001, undefined]) {
    expect(await publish(port)).toEqual([]);
    expect((await read())?.data).toEqual(port === undefined ? undefined : dataFor(port));
  }
});

test("the owner's ConfigMap stays, even if Wherry would write the same data", async () => {
  await api.create({ metadata: { name, namespace }, data: dataFor(5000) });
  const before = await read();
  for (const port of [5000, 5001]) expect(await publish(port)).toEqual([expect.stringMatching(/^note .* is kept$/)]);
  expect(await publish(undefined)).toEqual([]);
  expect(await read()).toEqual(before);
});

test.each([dataFor(6000), { 'localRegistryHosting.v2': '' }])('an edit by the owner stays: %j', async (data) => {
  await publish(5000);
  await api.patch(name, { data }, { namespace, type: 'merge' });
  const before = await read();
  for (const port of [5000, 5001, undefined]) await publish(port);
  expect(await read()).toEqual(before);
});

test('a rejected request is a warning', async () => {
  await using client = new RestClient(await apiserver.configFor('nobody'));
  expect(await publish(5000, client)).toEqual([expect.stringMatching(/^warn .* was not updated: .*forbidden/)]);
});
