import { varintSize, writeVarint } from '@wherry/basics';
import { certificateCases } from './certificate-cases.ts';
import { applyPatch, dryRun, json, mapOf, nameOf, request, times, yaml, type Case, type Scene } from './scene.ts';

const metadata = { name: 'a' };
const container = { name: 'app', image: 'web' };
const strategicPatch = 'application/strategic-merge-patch+json';
const rbac = 'rbac.authorization.k8s.io/v1';

const configMap = (data: object) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data });
const template = (spec: object) => ({ metadata, template: { spec: { containers: [container], ...spec } } });
const pod = (spec: object) => ({ metadata, spec: { containers: [container], ...spec } });
const envOf = (count: number, from = 0) => times(count, (i) => ({ name: nameOf(from + i), value: 'v' }));
const containersOf = (count: number, more = {}) => times(count, (i) => ({ name: nameOf(i), image: 'a', ...more }));

function deployment(env: object[]): object {
  const labels = { app: 'a' };
  const spec = {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ ...container, env }] } },
  };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec };
}

const apply = (path: string, body: unknown, query = '&dryRun=All', manager = 'one') =>
  request('PATCH', `${path}/a?fieldManager=${manager}${query}`, body, applyPatch);

/** Encodes a field of a protobuf message that has a length. */
function field(number: number, content: Buffer): Buffer {
  const head = Buffer.alloc(1 + varintSize(content.length), (number << 3) | 2);
  writeVarint(head, 1, content.length);
  return Buffer.concat([head, content]);
}

const decoding: Case[] = [
  {
    name: 'a PodTemplate with empty containers',
    largest: 1_040_000,
    status: 422,
    isCore: true,
    prepare: (n, scene) => dryRun(scene.path('podtemplates'), template({ containers: times(n, () => ({})) })),
  },
  {
    name: 'empty containers in protobuf',
    largest: 1_500_000,
    status: 422,
    prepare(n, scene) {
      const object = field(2, field(2, Buffer.from('\x12\x00'.repeat(n))));
      const body = Buffer.concat([Buffer.from('k8s\0'), field(2, object)]);
      return dryRun(scene.path('podtemplates'), body, 'application/vnd.kubernetes.protobuf');
    },
  },
  {
    name: 'a pod with as many empty containers as are decoded',
    largest: 99_000,
    status: 422,
    prepare: (n, scene) => dryRun(scene.path('pods'), pod({ containers: times(n, () => ({})) })),
  },
  {
    name: 'a StatefulSet with empty claim templates',
    largest: 99_000,
    status: 422,
    prepare: (n, scene) =>
      dryRun(scene.path('statefulsets', 'apps/v1'), { metadata, spec: { volumeClaimTemplates: times(n, () => ({})) } }),
  },
  {
    name: 'a ConfigMap with many keys',
    largest: 99_000,
    status: 201,
    prepare: (n, scene) => dryRun(scene.path('configmaps'), configMap(mapOf(n, ''))),
  },
  {
    name: 'unknown and duplicate fields',
    largest: 99_000,
    status: 201,
    prepare: (n, scene) =>
      dryRun(
        scene.path('configmaps'),
        `{"metadata":{"name":"a"},${times(n, (i) => `"${nameOf(i)}":1,"${nameOf(i)}":1`).join()}}`,
      ),
  },
  {
    name: 'invalid JSON',
    largest: 1_500_000,
    status: 400,
    prepare: (n, scene) => dryRun(scene.path('configmaps'), `[${'1,'.repeat(n)}`),
  },
  {
    name: 'many numbers and a large integer',
    largest: 1_500_000,
    status: 201,
    prepare: (n, scene) =>
      dryRun(
        scene.path('controllerrevisions', 'apps/v1'),
        `{"metadata":{"name":"a"},"revision":9007199254740993,"data":{"a":[${'0,'.repeat(n)}0]}}`,
      ),
  },
  {
    name: 'YAML with many keys',
    largest: 99_000,
    status: 201,
    prepare: (n, scene) =>
      dryRun(
        scene.path('configmaps'),
        `metadata: {name: a}\ndata:\n${times(n, (i) => `  ${nameOf(i)}: v\n`).join('')}`,
        yaml,
      ),
  },
  {
    name: 'YAML with many aliases',
    largest: 30_000,
    status: 201,
    prepare: (n, scene) =>
      dryRun(
        scene.path('configmaps'),
        `metadata: {name: a}\ndata:\n${times(n, (i) => `  a${i}: &a${i} v\n  b${i}: *a${i}\n`).join('')}`,
        yaml,
      ),
  },
  {
    name: 'YAML with a long list in brackets',
    largest: 390_000,
    status: 201,
    prepare: (n, scene) => dryRun(scene.path('configmaps'), `metadata: {name: a}\nother: [${'0,'.repeat(n)}]`, yaml),
  },
  {
    name: 'YAML with many tokens',
    largest: 1_500_000,
    status: 201,
    largestStatus: 400,
    prepare: (n, scene) => dryRun(scene.path('configmaps'), `metadata: {name: a}\n${'#\n'.repeat(n)}`, yaml),
  },
  {
    name: 'YAML with many mistakes',
    largest: 100_000,
    status: 400,
    prepare: (n, scene) => dryRun(scene.path('configmaps'), `a: [${'"a" "b",'.repeat(n)}]`, yaml),
  },
  {
    name: 'a quantity with many digits',
    largest: 3_000_000,
    status: 400,
    prepare: (n, scene) =>
      dryRun(scene.path('resourcequotas'), { metadata, spec: { hard: { cpu: `${'1'.repeat(n)}x` } } }),
  },
  {
    name: 'quantities with large exponents',
    largest: 99_000,
    status: 201,
    prepare(n, scene) {
      const hard = Object.fromEntries(times(n, (i) => [`count/${nameOf(i)}`, `${i + 1}e8000`]));
      return dryRun(scene.path('resourcequotas'), { metadata, spec: { hard } });
    },
  },
  {
    name: 'a label selector with many values',
    largest: 150_000,
    status: 200,
    prepare: (n, scene) => ({
      method: 'GET',
      path: `${scene.path('pods')}?labelSelector=a+in+(${times(n, nameOf).join()})`,
    }),
  },
  {
    name: 'a label selector with many requirements',
    small: 100,
    largest: 500_000,
    status: 200,
    largestStatus: 400,
    prepare: (n, scene) => ({
      method: 'GET',
      path: `${scene.path('pods')}?labelSelector=${times(n, () => 'a').join()}`,
    }),
  },
];

const validation: Case[] = [
  {
    name: 'invalid labels',
    largest: 99_000,
    status: 422,
    prepare: (n, scene) => dryRun(scene.path('configmaps'), { metadata: { ...metadata, labels: mapOf(n, '!') } }),
  },
  {
    name: 'many finalizers',
    largest: 99_000,
    status: 201,
    prepare: (n, scene) =>
      dryRun(scene.path('configmaps'), { metadata: { ...metadata, finalizers: times(n, (i) => `a.b/${nameOf(i)}`) } }),
  },
  {
    name: 'a long list of names',
    largest: 750_000,
    status: 201,
    prepare: (n, scene) =>
      dryRun(scene.path('pods'), pod({ hostAliases: [{ ip: '10.0.0.1', hostnames: times(n, () => 'a') }] })),
  },
  {
    name: 'many containers that mount one of many volumes',
    largest: 9_000,
    status: 201,
    prepare(n, scene) {
      const containers = containersOf(n, { volumeMounts: [{ name: nameOf(n - 1), mountPath: '/a' }] });
      return dryRun(
        scene.path('pods'),
        pod({ containers, volumes: times(n, (i) => ({ name: nameOf(i), emptyDir: {} })) }),
      );
    },
  },
  {
    name: 'a container with many mounts and devices',
    largest: 7_000,
    status: 201,
    prepare(n, scene) {
      const volumes = times(2 * n, (i) => ({ name: nameOf(i), persistentVolumeClaim: { claimName: 'a' } }));
      const volumeMounts = times(n, (i) => ({ name: nameOf(i), mountPath: `/m${i}` }));
      const volumeDevices = times(n, (i) => ({ name: nameOf(n + i), devicePath: `/d${i}` }));
      return dryRun(scene.path('pods'), pod({ containers: [{ ...container, volumeMounts, volumeDevices }], volumes }));
    },
  },
  {
    name: 'many ports with the same number',
    largest: 30_000,
    status: 201,
    prepare(n, scene) {
      const ports = times(n, (i) => ({ containerPort: 80, hostPort: i + 1 }));
      return dryRun(scene.path('pods'), pod({ containers: [{ ...container, ports }] }));
    },
  },
  {
    name: 'many files in a projected volume',
    largest: 30_000,
    status: 201,
    prepare(n, scene) {
      const sources = [{ configMap: { name: 'a', items: times(n, (i) => ({ key: 'a', path: `${nameOf(i)}/a` })) } }];
      return dryRun(scene.path('pods'), pod({ volumes: [{ name: 'a', projected: { sources } }] }));
    },
  },
  {
    name: 'sidecars with many different resources',
    largest: 10_000,
    status: 201,
    prepare(n, scene) {
      const initContainers = containersOf(n, { restartPolicy: 'Always' }).map((each) => ({
        ...each,
        resources: { limits: { [`a.b/${each.name}`]: '1' } },
      }));
      return dryRun(scene.path('pods'), pod({ initContainers, resources: { limits: { cpu: '1' } } }));
    },
  },
  {
    name: 'an update of a CSINode with many drivers',
    largest: 12_000,
    status: 200,
    async prepare(n, scene) {
      const { name } = scene;
      const path = '/apis/storage.k8s.io/v1/csinodes';
      await scene.add(path, {
        metadata: { name },
        spec: { drivers: times(n, (i) => ({ name: nameOf(i), nodeID: 'a' })) },
      });
      return request('PATCH', `${path}/${name}`, { metadata: { labels: { a: 'b' } } }, strategicPatch);
    },
  },
  {
    name: 'a Service with many ports',
    largest: 30_000,
    status: 201,
    prepare: (n, scene) =>
      dryRun(scene.path('services'), {
        metadata,
        spec: { ports: times(n, (i) => ({ name: nameOf(i), port: n - i })) },
      }),
  },
  {
    name: 'an update of a pod with many tolerations',
    largest: 30_000,
    status: 200,
    async prepare(n, scene) {
      const tolerations = times(n, (i) => ({ key: nameOf(i), operator: 'Exists' }));
      await scene.add(scene.path('pods'), pod({ tolerations: [...tolerations, { operator: 'Exists' }] }));
      const spec = { tolerations: [{ operator: 'Exists' }, ...tolerations.toReversed()] };
      return request('PATCH', `${scene.path('pods')}/a?dryRun=All`, { spec }, 'application/merge-patch+json');
    },
  },
];

async function addDeployment(scene: Scene, env: object[]): Promise<string> {
  const path = scene.path('deployments', 'apps/v1');
  await scene.send(apply(path, deployment(env), ''));
  return path;
}

const patchOfContainers = (containers: object[]) => ({ spec: { template: { spec: { containers } } } });

const patches: Case[] = [
  {
    name: 'server-side apply of a Deployment with many variables',
    small: 500,
    largest: 33_000,
    status: 201,
    isCore: true,
    prepare: (n, scene) => apply(scene.path('deployments', 'apps/v1'), deployment(envOf(n))),
  },
  {
    name: 'server-side apply that replaces all keys',
    largest: 99_000,
    status: 200,
    async prepare(n, scene) {
      const keys = (count: number, prefix: string) =>
        Object.fromEntries(times(count, (i) => [prefix + i.toString(36), '']));
      await scene.send(apply(scene.path('configmaps'), configMap(keys(n / 2.5, 'a')), ''));
      return apply(scene.path('configmaps'), configMap(keys(n, 'b')));
    },
  },
  {
    name: 'server-side apply with many conflicts',
    largest: 60_000,
    status: 409,
    async prepare(n, scene) {
      await scene.send(apply(scene.path('configmaps'), configMap(mapOf(n, '')), ''));
      return apply(scene.path('configmaps'), configMap(mapOf(n, 'b')), '', 'two');
    },
  },
  {
    name: 'server-side apply with duplicate keys',
    largest: 45_000,
    status: 400,
    prepare: (n, scene) => apply(scene.path('deployments', 'apps/v1'), deployment(times(n, () => ({ name: 'a' })))),
  },
  {
    name: 'an update with many managers',
    largest: 10_000,
    status: 200,
    async prepare(n, scene) {
      await scene.add(scene.path('configmaps'), configMap(mapOf(n, 'a')));
      const managedFields = times(n, (i) => ({
        manager: nameOf(i),
        operation: 'Update',
        apiVersion: 'v1',
        fieldsType: 'FieldsV1',
        fieldsV1: { 'f:data': { [`f:old-${i}`]: {} } },
      }));
      return request('PUT', `${scene.path('configmaps')}/a?dryRun=All`, {
        metadata: { ...metadata, managedFields },
        data: mapOf(n, 'b'),
      });
    },
  },
  {
    name: 'a strategic merge patch that deletes many items',
    largest: 15_000,
    status: 200,
    async prepare(n, scene) {
      const env = envOf(n).map(({ name }) => ({ name, $patch: 'delete' }));
      const path = await addDeployment(
        scene,
        envOf(n).map(({ name }) => ({ name })),
      );
      return request('PATCH', `${path}/a?dryRun=All`, patchOfContainers([{ name: 'app', env }]), strategicPatch);
    },
  },
  {
    name: 'a strategic merge patch that changes one item many times',
    largest: 15_000,
    status: 413,
    async prepare(n, scene) {
      const containers = times(n, () => ({ name: 'app', env: envOf(1) }));
      return request(
        'PATCH',
        `${await addDeployment(scene, envOf(n))}/a`,
        patchOfContainers(containers),
        strategicPatch,
      );
    },
  },
  {
    name: 'a merge patch with many keys',
    largest: 99_000,
    status: 200,
    async prepare(n, scene) {
      await scene.add(scene.path('configmaps'), configMap({}));
      return request(
        'PATCH',
        `${scene.path('configmaps')}/a?dryRun=All`,
        { data: mapOf(n, '') },
        'application/merge-patch+json',
      );
    },
  },
  {
    name: 'a JSON patch that shifts a long list',
    largest: 600_000,
    status: 200,
    largestStatus: 413,
    async prepare(n, scene) {
      await scene.add(scene.path('configmaps'), configMap({}));
      const removals = times(n > 9_000 ? 9_000 : 100, () => ({ op: 'remove', path: '/other/0' }));
      const operations = [{ op: 'add', path: '/other', value: times(n, () => 'a') }, ...removals];
      return request('PATCH', `${scene.path('configmaps')}/a`, operations, 'application/json-patch+json');
    },
  },
];

/** Gives the user `tenant` these rules, and the permission to create roles. */
async function grant(scene: Scene, rules: object[]): Promise<void> {
  const own = { apiGroups: ['rbac.authorization.k8s.io'], resources: ['roles'], verbs: ['create'] };
  await scene.add(scene.path('roles', rbac), { metadata: { name: 'tenant' }, rules: [own, ...rules] });
  const binding = { metadata, subjects: [{ kind: 'User', name: 'tenant' }], roleRef: { kind: 'Role', name: 'tenant' } };
  await scene.add(scene.path('rolebindings', rbac), binding);
}

function wideRule(count: number): object {
  const names = times(count, nameOf);
  return { apiGroups: names, resources: names, verbs: names, resourceNames: names };
}

const asTenant = { 'impersonate-user': 'tenant' };

const admission: Case[] = [
  {
    name: 'a Role with four long lists that its author does not hold',
    small: 6,
    largest: 100_000,
    status: 403,
    isCore: true,
    async prepare(n, scene) {
      await grant(scene, []);
      return dryRun(scene.path('roles', rbac), { metadata, rules: [wideRule(n)] }, json, asTenant);
    },
  },
  {
    name: 'a Role with four long lists that its author holds',
    small: 6,
    largest: 40_000,
    status: 201,
    async prepare(n, scene) {
      await grant(scene, [wideRule(n)]);
      return dryRun(scene.path('roles', rbac), { metadata, rules: [wideRule(n)] }, json, asTenant);
    },
  },
  {
    name: 'many containers and a LimitRange with many resources',
    small: 500,
    largest: 10_000,
    status: 413,
    async prepare(n, scene) {
      const amounts = Object.fromEntries(times(n, (i) => [`a.b/${nameOf(i)}`, '1']));
      await scene.add(scene.path('limitranges'), {
        metadata,
        spec: { limits: [{ type: 'Container', default: amounts }] },
      });
      return dryRun(scene.path('pods'), pod({ containers: containersOf(n) }));
    },
  },
  {
    name: 'many tolerations and a RuntimeClass',
    largest: 30_000,
    status: 201,
    async prepare(n, scene) {
      const scheduling = { tolerations: [{ key: 'a', operator: 'Exists' }] };
      await scene.add('/apis/node.k8s.io/v1/runtimeclasses', {
        metadata: { name: scene.name },
        handler: 'a',
        scheduling,
      });
      const tolerations = times(n, (i) => ({ key: nameOf(i), operator: 'Exists' }));
      return dryRun(scene.path('pods'), pod({ runtimeClassName: scene.name, tolerations }));
    },
  },
  {
    name: 'many containers that violate the pod security level',
    largest: 30_000,
    status: 403,
    async prepare(n, scene) {
      const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
      await scene.send(request('PATCH', `/api/v1/namespaces/${scene.name}`, { metadata: { labels } }, strategicPatch));
      return dryRun(scene.path('pods'), pod({ containers: containersOf(n) }));
    },
  },
  {
    name: 'many containers without the requests that a quota needs',
    largest: 30_000,
    status: 403,
    async prepare(n, scene) {
      await scene.add(scene.path('resourcequotas'), { metadata, spec: { hard: { cpu: '1', memory: '1' } } });
      return dryRun(scene.path('pods'), pod({ containers: containersOf(n) }));
    },
  },
];

export const builtInCases: readonly Case[] = [
  ...decoding,
  ...validation,
  ...patches,
  ...admission,
  ...certificateCases,
];
