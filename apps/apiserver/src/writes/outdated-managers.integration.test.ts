import { customResourceDefinitions, type CustomResourceDefinitionVersion } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { customResource } from '@wherry/client';
import { expect, onTestFinished, test } from 'vitest';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { refusal } from '../testing/objects.ts';

const group = 'example.com';
const names = { plural: 'sites', kind: 'Site' };

function version(name: string, fields: readonly string[]): CustomResourceDefinitionVersion {
  const properties = Object.fromEntries(fields.map((field) => [field, { type: 'string' }]));
  return { name, served: true, storage: name === 'v2', schema: { openAPIV3Schema: { type: 'object', properties } } };
}

const v1 = version('v1', ['host', 'port']);
const v2 = version('v2', ['host', 'port', 'path']);

/** Starts an apiserver with a Site that the manager `old` has applied in v1. */
async function start(rejectsOutdatedManagers: boolean) {
  const { client, close } = await startTestApiserver({ rejectsOutdatedManagers, waitForNewDefinitions: true });
  onTestFinished(close);
  const definitions = client.resource(customResourceDefinitions);
  const name = `sites.${group}`;
  await definitions.create({ metadata: { name }, spec: { group, names, scope: 'Namespaced', versions: [v1, v2] } });
  const sites = (of: string) => client.resource(customResource<KubeObject>({ group, version: of, ...names }));
  const apply = (of: string, fieldManager: string, fields: object) => {
    const site = { apiVersion: `${group}/${of}`, kind: 'Site', metadata: { name: 'shop' }, ...fields };
    return sites(of).patch('shop', site, { type: 'apply', namespace: 'default', fieldManager });
  };
  const retireV1 = async (versions: CustomResourceDefinitionVersion[]) => {
    await definitions.patch(name, { spec: { versions } }, { type: 'merge' });
    await eventually(async () => {
      const served = await client.request<{ versions: object[] }>({ method: 'GET', path: `/apis/${group}` });
      return served.versions.length === 1;
    });
  };
  await apply('v1', 'old', { host: 'a', port: '1' });
  return { apply, retireV1 };
}

test.each([false, true])('a manager keeps its fields in a version that is not served (strict: %s)', async (strict) => {
  const { apply, retireV1 } = await start(strict);
  await retireV1([{ ...v1, served: false }, v2]);
  expect(await refusal(apply('v2', 'new', { host: 'b' }))).toMatchObject({ code: 409 });
  expect(await apply('v2', 'old', { host: 'a' })).not.toHaveProperty('port');
});

test('outdated managers do not block an apply', async () => {
  const { apply, retireV1 } = await start(false);
  expect(await apply('v2', 'new', { path: '/' })).toMatchObject({ host: 'a', path: '/' });
  await retireV1([v2]);
  const { metadata } = await apply('v2', 'new', { host: 'b' });
  expect(metadata.managedFields).toMatchObject([{ manager: 'new' }]);
});

test('with rejectsOutdatedManagers, an apply fails as in upstream', async () => {
  const { apply, retireV1 } = await start(true);
  await expect(apply('v2', 'new', { path: '/' })).rejects.toThrow('.path: field not declared in schema');
  await retireV1([v2]);
  await expect(apply('v2', 'new', { host: 'a' })).rejects.toThrow('to an invalid group/version: example.com/v1');
});
