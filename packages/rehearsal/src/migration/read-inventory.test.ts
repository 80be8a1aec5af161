import { expect, test } from 'vitest';
import { readInventory } from './read-inventory.ts';

const kindsByVersion: Record<string, string[]> = {
  v1: ['Pod', 'Node', 'Secret', 'ConfigMap'],
  'batch/v1beta1': ['CronJob'],
  'batch/v1': ['CronJob'],
  'apiextensions.k8s.io/v1': ['CustomResourceDefinition'],
  'helm.cattle.io/v1': ['HelmChart', 'HelmChartConfig'],
  'metrics.k8s.io/v1beta1': ['Usage'],
};

/** @param lists the items or the error code of each resource. All others are empty. */
async function read(lists: Record<string, object[] | number | string>) {
  const paths: string[] = [];
  const get = async (path: string) => {
    paths.push(path);
    if (path === '/apis')
      return {
        groups: Object.keys(kindsByVersion)
          .slice(1)
          .map((groupVersion) => ({ versions: [{ groupVersion }] })),
      };
    const kinds = kindsByVersion[path.replace(/^\/apis?\//, '')];
    if (kinds) return { resources: kinds.map((kind) => ({ kind, name: `${kind.toLowerCase()}s`, verbs: ['list'] })) };
    const items = lists[/(\w+)\?/.exec(path)?.[1] ?? ''] ?? [];
    if (!Array.isArray(items)) throw Object.assign(new Error('failed'), { code: items });
    return { items, metadata: {} };
  };
  return { ...(await readInventory(get, 'lab', 0)), paths };
}

test('no request is for Secrets, an aggregated API, an old version or a kind with a conversion webhook', async () => {
  const definition = (plural: string, strategy: string) => ({
    metadata: { name: plural },
    spec: { group: 'a.test', names: { plural }, versions: [{ name: 'v1', served: true }], conversion: { strategy } },
  });
  const { paths } = await read({
    customresourcedefinitions: [definition('plain', 'None'), definition('converted', 'Webhook')],
  });
  expect(paths.join()).toMatch(/batch\/v1\/cronjobs.*a.test\/v1\/plain/);
  expect(paths.join()).not.toMatch(/secrets|metrics|v1beta1\/cronjobs|converted/);
});

test('the values of charts are dropped, and a ConfigMap keeps only its IP addresses', async () => {
  const metadata = { name: 'a', annotations: { 'objectset.rio.cattle.io/applied': 'sesame' } };
  const charts = [{ metadata, spec: { chart: 'https://me:sesame@a.test', valuesContent: 'sesame' } }];
  const configmaps = [{ metadata, data: { url: 'db://me:sesame@10.43.0.7:5432,[FD00:43::A]:53 v1.2.3.4' } }];
  const inventory = await read({ helmcharts: charts, helmchartconfigs: charts, configmaps });
  expect(inventory).toMatchObject({ objects: [{ data: { url: '10.43.0.7 fd00:43::a' } }], customObjects: [{}, {}] });
  expect(JSON.stringify(inventory)).not.toContain('sesame');
});

test('a refused list is a gap, and a lost connection is an error', async () => {
  expect((await read({ pods: 403, nodes: 403, cronjobs: 500 })).gaps).toEqual([
    expect.stringContaining('only the namespace lab'),
    'The list of cronjobs failed with the status 500.',
    'You may not list nodes, pods.',
  ]);
  await expect(read({ nodes: 'ECONNRESET' })).rejects.toThrow('cannot list nodes');
});
