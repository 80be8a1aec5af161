import { readFileSync } from 'node:fs';
import { resources } from '@wherry/api';
import { openApiV2 } from '@wherry/api/openapi';
import { isMap, type JsonMap } from '@wherry/apimachinery';
import { RestClient } from '@wherry/client';
import { expect, onTestFinished, test, vi } from 'vitest';
import { protobufSchemas } from '../../../apps/apiserver/src/testing/protobuf-schemas.ts';
import { ApiserverProcess } from '../../harness/control-plane/apiserver-process.ts';
import { UpstreamProcess } from '../../harness/control-plane/upstream-process.ts';
import { programPath } from '../../harness/programs.ts';

type Document = { definitions: Record<string, JsonMap> };

/** The other tests compare required fields, enumerations, and added or removed fields with the current version. */
const comparedWithModules = /^\S+\.(required|enum): |^\w+\.\w+\.\w+(\.\w+)?: (none -> \{|\{.* -> none$)/;

test('the definitions differ from those of kube-apiserver 1.34 only as listed', async () => {
  const upstream = await fetchUpstreamDefinitions();
  const { definitions } = openApiV2(resources) as Document;
  // Upstream lists DeleteOptions as a kind of every group.
  delete upstream['io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions']?.['x-kubernetes-group-version-kind'];
  const found = Object.entries(definitions).flatMap(([id, ours]) => {
    const lines = differences(id.split('.').slice(-3).join('.'), ours, upstream[id]);
    return protobufSchemas.has(id) ? lines.filter((line) => !comparedWithModules.test(line)) : lines;
  });
  const listed = readFileSync(new URL('openapi-differences.txt', import.meta.url), 'utf8').match(/^[^#\n].*/gm)!;
  expect(found.toSorted()).toEqual(listed.toSorted());
});

async function fetchUpstreamDefinitions(): Promise<Document['definitions']> {
  vi.stubEnv('WHERRY_UPSTREAM', programPath('kube-apiserver/bin'));
  await using files = await ApiserverProcess.prepare();
  // Some kinds are alpha or beta in 1.34. Their definitions are compared with our v1.
  await using upstream = await UpstreamProcess.startIfNamed(files, [
    '--runtime-config=admissionregistration.k8s.io/v1beta1=true,certificates.k8s.io/v1alpha1=true,resource.k8s.io/v1alpha3=true,storagemigration.k8s.io/v1alpha1=true',
    '--feature-gates=MutatingAdmissionPolicy=true,ClusterTrustBundle=true,PodCertificateRequest=true,DRADeviceTaints=true,StorageVersionMigrator=true',
  ]);
  const { port, ...keys } = upstream!.identity;
  const client = new RestClient({ servers: [`https://127.0.0.1:${port}`], ...keys });
  onTestFinished(() => client.close());
  const { definitions } = await client.request<Document>({ method: 'GET', path: '/openapi/v2' });
  const promoted = JSON.parse(JSON.stringify(definitions).replaceAll(/v1(alpha|beta)\d/g, 'v1')) as typeof definitions;
  return { ...promoted, ...definitions };
}

/** Returns a line for each attribute that differs, other than descriptions. */
function differences(path: string, ours: unknown, theirs: unknown): string[] {
  if (isMap(ours) && isMap(theirs))
    return Object.keys({ ...ours, ...theirs }).flatMap((key) =>
      differences(
        key === 'properties' ? path : `${path}.${key}`,
        comparable(key, ours[key]),
        comparable(key, theirs[key]),
      ),
    );
  const [our, their] = [ours, theirs].map((value) => JSON.stringify(value, comparable) ?? 'none');
  return our === their ? [] : [`${path}: ${their} -> ${our}`];
}

function comparable(key: string, value: unknown): unknown {
  if (key === 'description' && typeof value === 'string') return undefined;
  return (key === 'required' || key === 'enum') && Array.isArray(value) ? (value as string[]).toSorted() : value;
}
