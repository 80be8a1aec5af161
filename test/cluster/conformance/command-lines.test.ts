import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hideAges } from '../../harness/ages.ts';
import { hideChanges, isOlderKubectl } from '../../harness/older-kubectl.ts';
import { kubectl, kubectls, wherry } from '../../harness/programs.ts';
import { ok, run, start } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const demoImage = 'wherry/demo:1';
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'wherry-e2e-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const manifest = (message: string, namespace: string): string => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: ${namespace} }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - { name: web, image: "${demoImage}", imagePullPolicy: Never, env: [{ name: MESSAGE, value: ${message} }] }
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: ${namespace} }
spec: { selector: { app: web }, ports: [{ port: 80, targetPort: 8080 }] }
`;

const clients = [...kubectls, { name: 'wherry', path: wherry }];

describe.each(clients)('$name', ({ name, path }) => {
  const namespace = `cli-${name.replace(/[^a-z0-9]+/g, '-')}`;
  const cli = (...args: string[]): Promise<string> => ok(path, args);
  const inNamespace = (...args: string[]): Promise<string> => ok(path, ['-n', namespace, ...args]);

  beforeAll(() => cli('create', 'namespace', namespace));
  afterAll(() => cli('delete', 'namespace', namespace, '--wait=true', '--timeout=90s'));

  test('gets nodes, pods and services of all namespaces', async () => {
    const text = await cli('get', 'nodes,pods,svc', '-A');
    expect(text).toMatch(/node\/\S+\s+Ready/);
    expect(text.match(/pod\/demo-\S+\s+1\/1\s+Running/g)).toHaveLength(3);
    expect(text).toMatch(/service\/kubernetes\s+ClusterIP\s+10\.96\.0\.1\s+<none>\s+443\/TCP/);
    expect(text).toMatch(/service\/demo-nodeport\s+NodePort\s+\S+\s+<none>\s+80:30080\/TCP/);
  });

  test('applies a manifest, and applying it again changes nothing', async () => {
    const file = join(folder, `${namespace}.yaml`);
    await writeFile(file, manifest('one', namespace));
    expect(await cli('apply', '-f', file)).toBe('deployment.apps/web created\nservice/web created\n');
    expect(await cli('apply', '-f', file)).toBe('deployment.apps/web unchanged\nservice/web unchanged\n');
    expect(await inNamespace('rollout', 'status', 'deployment/web', '--timeout=60s')).toContain(
      'deployment "web" successfully rolled out',
    );
  });

  test('prints yaml, wide and jsonpath', async () => {
    expect(await inNamespace('get', 'deployment', 'web', '-o', 'yaml')).toContain('progressDeadlineSeconds: 600');
    expect(await inNamespace('get', 'pods', '-o', 'wide')).toMatch(/NOMINATED NODE +READINESS GATES\n/);
    expect(await inNamespace('get', 'deploy', 'web', '-o', 'jsonpath={.spec.template.spec.containers[*].name}')).toBe(
      'web',
    );
    expect(await inNamespace('get', 'pods', '-o', 'name')).toMatch(/^pod\/web-\S+\npod\/web-\S+\n$/);
  });

  test('describes a pod with its events', async () => {
    expect(await inNamespace('describe', 'pods')).toMatch(/^Name: +web-/m);
    // Events are written in the background, a little after their cause.
    for (const reason of ['Scheduled', 'Created', 'Started']) {
      await eventually(`the Event ${reason}`, async () =>
        new RegExp(`Normal +${reason} `).test(await inNamespace('describe', 'pods', '--show-events=true')),
      );
    }
  });

  test('applies a change, rolls it back and shows the history', async () => {
    const file = join(folder, `${namespace}.yaml`);
    await writeFile(file, manifest('two', namespace));
    expect(await cli('apply', '-f', file)).toBe('deployment.apps/web configured\nservice/web unchanged\n');
    await inNamespace('rollout', 'status', 'deployment/web', '--timeout=60s');
    expect(await inNamespace('rollout', 'history', 'deployment/web')).toMatch(
      /REVISION +CHANGE-CAUSE\n1 +<none>\n2 +<none>/,
    );
    expect(await inNamespace('rollout', 'undo', 'deployment/web')).toBe('deployment.apps/web rolled back\n');
    await inNamespace('rollout', 'status', 'deployment/web', '--timeout=60s');
    expect(await inNamespace('get', 'deployment', 'web', '-o', 'jsonpath={..env[0].value}')).toBe('one');
  });

  test('scales, and waits for a condition', async () => {
    expect(await inNamespace('scale', 'deployment', 'web', '--replicas=3')).toBe('deployment.apps/web scaled\n');
    expect(await inNamespace('wait', '--for=condition=Available', 'deployment/web', '--timeout=60s')).toBe(
      'deployment.apps/web condition met\n',
    );
    await inNamespace('rollout', 'status', 'deployment/web', '--timeout=60s');
    expect(
      (await inNamespace('get', 'pods', '--no-headers'))
        .trim()
        .split('\n')
        .filter((l) => l.includes('Running')),
    ).toHaveLength(3);
  });

  test('follows logs', async () => {
    const following = start(path, ['-n', namespace, 'logs', '-f', 'deployment/web']);
    await eventually('the first line of the log', async () => following.output().includes('listening on 8080'));
    following.child.kill('SIGINT');
    await following.exited;
  });

  test('runs a command in a container, with its input and exit code', async () => {
    const pod = (await inNamespace('get', 'pods', '-o', 'name')).split('\n')[0]!;
    expect(await inNamespace('exec', pod, '--', 'sh', '-c', 'echo $MESSAGE')).toBe('one\n');
    expect(await ok(path, ['-n', namespace, 'exec', '-i', pod, '--', 'cat'], { input: 'through and back\n' })).toBe(
      'through and back\n',
    );
    expect((await run(path, ['-n', namespace, 'exec', pod, '--', 'sh', '-c', 'exit 7'])).code).toBe(7);
  });

  test('opens a terminal in a container', async () => {
    const pod = (await inNamespace('get', 'pods', '-o', 'name')).split('\n')[0]!;
    // script(1) provides the terminal on the side of the client.
    const command = `${path} -n ${namespace} exec -it ${pod} -- sh -c 'test -t 0 && echo is a terminal'`;
    expect(await ok('script', ['-qec', command, '/dev/null'])).toContain('is a terminal');
  });

  test('explains fields', async () => {
    const text = await cli('explain', 'pod.spec.containers');
    expect(text).toMatch(/^KIND: +Pod$/m);
    // kubectl before 1.27 prints RESOURCE, and no type names.
    expect(text).toMatch(/^(FIELD: containers <\[\]Container>|RESOURCE: containers <\[\]Object>)$/m);
    expect(text).toMatch(/^ +image\t<string>$/m);
  });

  test('watches pods', async () => {
    const watching = start(path, ['-n', namespace, 'get', 'configmaps', '-w', '--no-headers']);
    await eventually('the first list', async () => watching.output().includes('kube-root-ca.crt'));
    await inNamespace('create', 'configmap', 'seen', '--from-literal=a=1');
    await eventually('the new object on the watch', async () => /^seen +1 /m.test(watching.output()));
    watching.child.kill('SIGINT');
    await watching.exited;
  });

  test('deletes a Deployment with all objects that it owns', async () => {
    expect(await inNamespace('delete', 'deployment', 'web')).toMatch(/^deployment.apps "web" deleted/);
    await eventually('no pods', async () => (await inNamespace('get', 'pods', '-o', 'name')) === '');
    const missing = await run(path, ['-n', namespace, 'get', 'deployment', 'web']);
    expect(missing.code).toBe(1);
    expect(missing.stderr).toBe('Error from server (NotFound): deployments.apps "web" not found\n');
  });
});

/** Compares only tables that need a cluster with pods. The tests in test/api/wire compare the others. */
describe('the tables of both command lines', () => {
  const commands = [
    ['get', 'nodes'],
    ['get', 'nodes', '-o', 'wide'],
    ['get', 'pods', '-A'],
    ['get', 'pods', '-A', '-o', 'wide'],
    ['get', 'pods', '-L', 'app', '-l', 'app=demo'],
    ['get', 'deployments,replicasets', '-o', 'wide'],
    ['get', 'svc,endpoints,endpointslices', '-A', '-o', 'wide'],
    ['get', 'all'],
    ['get', 'pods', '-o', 'jsonpath={range .items[*]}{.metadata.name}{"\\t"}{.status.phase}{"\\n"}{end}'],
    ['get', 'pods', '-n', 'default', '-o', 'json'],
    ['get', 'events', '-n', 'kube-system', '-o', 'wide'],
    ['describe', 'nodes'],
    ['describe', 'pods', '-l', 'app=demo'],
    ['describe', 'service', 'demo'],
    ['describe', 'deployment', 'demo'],
    ['describe', 'replicasets'],
    ['describe', 'endpointslices'],
    ['rollout', 'status', 'deployment/demo'],
    ['rollout', 'history', 'deployment'],
    ['rollout', 'history', 'deployment/demo', '--revision=1'],
    ['logs', 'deployment/demo', '-c', 'nothing-here'],
    ['exec', 'deployment/demo', '-c', 'nothing-here', '--', 'ls'],
  ];

  for (const args of commands) {
    const line = args.join(' ');

    test(`are the same for: ${line}`, async () => {
      const isOlder = await isOlderKubectl();
      const comparable = (text: string) => hideAges(isOlder ? hideChanges(line, text) : text);
      await eventually(`the same output of ${line}`, async () => {
        const [theirs, ours] = await Promise.all([run(kubectl, args), run(wherry, args)]);
        expect({ ...ours, stdout: comparable(ours.stdout) }).toEqual({ ...theirs, stdout: comparable(theirs.stdout) });
      });
    });
  }
});
