import http from 'node:http';
import https from 'node:https';
import { text as readText } from 'node:stream/consumers';
import { createCa, issue } from '@wherry/pki';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { gatewayDefinitionsManifest } from '../../harness/control-plane/gateway-definitions.ts';
import { get, up } from '../../harness/hosts/one-host.ts';
import { kubectl, wherry } from '../../harness/programs.ts';
import { ok, run } from '../../harness/run.ts';
import { Scene } from '../../harness/hosts/scene.ts';
import { loadTraefikImage } from '../../harness/hosts/traefik.ts';
import { eventually } from '../../harness/wait.ts';

const host = 'web.example.com';
const system = ['-n', 'kube-system'];
const scene = new Scene('add-ons');

const server = (name: string) =>
  `require('http').createServer((request, answer) => answer.end('${name} ' + request.url)).listen(8080)`;
for (const name of ['web', 'api']) {
  const container = {
    name: 'c',
    image: 'wherry/demo:1',
    imagePullPolicy: 'Never',
    command: ['node', '-e', server(name)],
  };
  scene.pod(name, [{ ...container, readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1 } }], {
    labels: { app: name },
  });
  scene.add('services', {
    metadata: { name },
    spec: { selector: { app: name }, ports: [{ port: 80, targetPort: 8080 }] },
  });
}
const path = (prefix: string, name: string) => {
  return { path: prefix, pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } };
};
scene.add(
  'ingresses',
  {
    metadata: { name: 'web' },
    spec: {
      tls: [{ hosts: [host], secretName: 'web-tls' }],
      rules: [{ host: host, http: { paths: [path('/', 'web'), path('/api', 'api')] } }],
    },
  },
  'apis/networking.k8s.io/v1',
);

let ca: Awaited<ReturnType<typeof createCa>>;
beforeAll(async () => {
  ca = await createCa('test');
  const { cert, key } = await issue(ca, { commonName: host, dnsNames: [host], usages: ['server'] });
  const stringData = { 'tls.crt': cert, 'tls.key': key };
  scene.add('secrets', { metadata: { name: 'web-tls' }, type: 'kubernetes.io/tls', stringData });
});
afterAll(async () => {
  await ok(wherry, ['addon', 'disable', 'gateway']);
  await ok(wherry, ['addon', 'disable', 'ingress']);
  await ok(kubectl, [...system, 'scale', 'deployment/cluster-dns', '--replicas=1']);
  await scene.close();
});

interface Objects {
  items: { metadata: { name: string; uid: string } }[];
}

test('a second "up" keeps the number of DNS servers, and replaces none of their pods', async () => {
  await ok(kubectl, [...system, 'scale', 'deployment/cluster-dns', '--replicas=2']);
  await ok(kubectl, [...system, 'rollout', 'status', 'deployment/cluster-dns', '--timeout=60s']);
  const pods = async () =>
    (await get<Objects>('pods', ...system, '-l', 'k8s-app=kube-dns')).items
      .map(({ metadata }) => metadata.uid)
      .toSorted();
  const before = await pods();
  expect(before).toHaveLength(2);
  expect(await up()).toContain('kept .spec.replicas as it is, because it was changed by "kubectl');
  expect(await pods()).toEqual(before);
});

test('the image of an add-on contains the licenses of its code', async () => {
  const list = `for (const name of fs.readdirSync('/licenses')) console.log(name)`;
  const files = await ok(kubectl, [...system, 'exec', 'deployment/cluster-dns', '--', 'node', '-e', list]);
  expect(files.trim().split('\n')).toEqual(['LICENSE', 'THIRD-PARTY-NOTICES']);
});

test('an add-on runs the Node.js file of its host, from a read-only mount', async () => {
  const print = `fs.readFileSync('/proc/self/mountinfo', 'utf8')`;
  const mounts = await ok(kubectl, [...system, 'exec', 'deployment/cluster-dns', '--', 'node', '-p', print]);
  expect(mounts).toMatch(/ \/usr\/local\/bin\/node ro\b/);
});

test('an Ingress gets an address, and serves hosts and paths with the certificate of its Secret', async () => {
  await loadTraefikImage();
  expect(await ok(wherry, ['addon', 'enable', 'ingress'])).toBe('add-on ingress enabled\n');
  await scene.open();
  interface WithAddress {
    spec: { ingressClassName?: string };
    status: { loadBalancer: { ingress?: { ip?: string }[] } };
  }
  const addressOf = async (...args: string[]) => (await get<WithAddress>(...args)).status.loadBalancer.ingress?.[0]?.ip;
  const ingress = ['ingress', 'web', '-n', scene.namespace];
  const address = await eventually('an address', async () => (await addressOf(...ingress)) ?? false);
  expect(address).toBe(await addressOf('service', 'traefik', ...system));
  expect((await get<WithAddress>(...ingress)).spec.ingressClassName).toBe('traefik');
  const request = (url: string): Promise<string> =>
    new Promise((resolve, reject) => {
      const options = {
        host: address,
        path: url,
        servername: host,
        headers: { host: host },
        ca: ca.cert,
        agent: false,
      };
      const sent = https.get(options, (response) => {
        let text = '';
        response.setEncoding('utf8').on('data', (data: string) => (text += data));
        response.on('end', () => resolve(`${response.statusCode} ${text}`));
      });
      sent.on('error', reject);
    });
  // Traefik ignores a path until the pods of its Service are ready.
  await eventually('an answer', async () => (await request('/one')) === '200 web /one');
  await eventually('an answer from the other Service', async () => (await request('/api/two')) === '200 api /api/two');
  expect(await request('/apis')).toBe('200 web /apis');
  expect(await traefikProblems()).toEqual([]);
});

test('a weighted HTTPRoute splits traffic between two versions of the demo, in two namespaces', async () => {
  const input = gatewayDefinitionsManifest();
  await ok(wherry, ['addon', 'enable', 'gateway', '--definitions=-', '--timeout=180s'], { input, timeoutMs: 280_000 });
  const inScene = ['-n', scene.namespace];
  await ok(kubectl, [...inScene, 'apply', '-f', 'docs/gateway/demo-v2.yaml']);
  await ok(kubectl, [...inScene, 'rollout', 'status', 'deployment/demo-v2', '--timeout=60s']);
  const backendRefs = [
    { name: 'demo', namespace: 'default', port: 80, weight: 3 },
    { name: 'demo-v2', port: 80, weight: 1 },
  ];
  const parentRefs = [{ name: 'traefik', namespace: 'kube-system' }];
  const spec = { parentRefs, hostnames: ['demo.example.com'], rules: [{ backendRefs }] };
  const route = { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'HTTPRoute', metadata: { name: 'demo' }, spec };
  expect(await traefikProblems()).toEqual([]);
  await ok(kubectl, [...inScene, 'create', '-f', '-'], { input: JSON.stringify(route) });

  const why = async () => {
    const { stdout } = await run(wherry, ['why', ...inScene, 'httproute/demo', '-o', 'json']);
    return (JSON.parse(stdout) as { findings: { reason: string; repair: string }[] }).findings;
  };
  const findings = await why();
  expect(findings).toMatchObject([{ reason: 'MissingReferenceGrant' }]);
  await ok('sh', ['-c', `kubectl() { '${wherry}' "$@"; }\n${findings[0]?.repair}`]);

  const address = await eventually('an address', async () => {
    const gateway = await get<{ status: { addresses?: { value: string }[] } }>('gateway', 'traefik', ...system);
    return gateway.status.addresses?.[0]?.value ?? false;
  });
  const messages = async (): Promise<Record<string, number>> => {
    const counts: Record<string, number> = {};
    for (let sent = 0; sent < 40; sent++) {
      const options = { host: address, headers: { host: 'demo.example.com' }, agent: false };
      const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
        http.get(options, resolve).on('error', reject);
      });
      const [message = ''] = (await readText(response)).split(',');
      counts[message] = (counts[message] ?? 0) + 1;
    }
    return counts;
  };
  // Traefik takes turns by weight, so the numbers are exact.
  await eventually(async () =>
    expect(await messages()).toEqual({ 'Hello from Wherry': 30, 'Hello from version 2': 10 }),
  );
  await eventually(async () => expect(await why()).toEqual([]));
  expect((await traefikProblems()).filter((line) => /forbidden/i.test(line))).toEqual([]);
});

/** Returns the errors in the log of the newest pod of Traefik, including those of its client for Kubernetes. */
async function traefikProblems(): Promise<string[]> {
  const selector = ['-l', 'app.kubernetes.io/name=traefik', '--sort-by=.metadata.creationTimestamp'];
  const name = (await get<Objects>('pods', ...system, ...selector)).items.at(-1)?.metadata.name ?? '';
  const lines = (await ok(kubectl, [...system, 'logs', name])).split('\n');
  expect(lines).toContainEqual(expect.stringContaining('Starting provider'));
  // The Ingress of these tests exists before its pods are ready.
  return lines.filter(
    (line) => /forbidden/i.test(line) || (/ ERR |^E\d{4} /.test(line) && !line.includes('ingress=web')),
  );
}
