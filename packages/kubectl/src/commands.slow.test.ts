import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { startTestCluster, type TestCluster } from './testing/test-cluster.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster();
});
afterAll(async () => await cluster.close());

/** Returns the output of a command that must succeed. */
async function out(line: string | string[], options?: Parameters<TestCluster['wherry']>[1]): Promise<string> {
  const run = await cluster.wherry(line, options);
  expect(run.err + run.code).toBe('0');
  return run.out;
}

/** Returns the error message of a command that must fail. */
async function err(line: string, options?: Parameters<TestCluster['wherry']>[1]): Promise<string> {
  const run = await cluster.wherry(line, options);
  expect(run.code).toBe(1);
  return run.err;
}

const configMap = (name: string, data: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: {${data}}\n`;

describe('apply', () => {
  test('creates and updates objects, and removes fields that are no longer in the manifest', async () => {
    expect(await out('apply -f -', { stdin: configMap('a1', 'a: "1", b: "2"') })).toBe('configmap/a1 created\n');
    expect(await out('apply -f -', { stdin: configMap('a1', 'a: "1", b: "2"') })).toBe('configmap/a1 unchanged\n');
    await out(['patch', 'cm', 'a1', '--type=merge', '-p', '{"data":{"other":"kept"}}']);
    expect(await out('apply -f - --dry-run=server', { stdin: configMap('a1', 'a: "2"') })).toBe(
      'configmap/a1 configured (server dry run)\n',
    );
    expect(await out('apply -f -', { stdin: configMap('a1', 'a: "2"') })).toBe('configmap/a1 configured\n');
    expect(await out('get cm a1 -o jsonpath={.data}')).toBe('{"a":"2","other":"kept"}');
  });
  test('reads directories, and their subdirectories only with -R', async () => {
    mkdirSync(join(cluster.directory, 'dir', 'sub'), { recursive: true });
    writeFileSync(join(cluster.directory, 'dir', 'a.yaml'), configMap('d1', 'a: b'));
    writeFileSync(join(cluster.directory, 'dir', 'sub', 'b.yaml'), configMap('d2', 'a: b'));
    expect(await out('apply -f dir')).toBe('configmap/d1 created\n');
    expect(await out('apply -R -f dir')).toBe('configmap/d1 unchanged\nconfigmap/d2 created\n');
  });
  test('warns about an object that it did not create, and then manages it', async () => {
    await out('create cm plain --from-literal=a=b');
    const run = await cluster.wherry('apply -f -', { stdin: configMap('plain', 'a: c') });
    expect(run.err).toContain(
      'Warning: resource configmaps/plain is missing the kubectl.kubernetes.io/last-applied-configuration annotation',
    );
    expect(run.out).toBe('configmap/plain configured\n');
  });
  test('rejects unknown fields and kinds without storing anything', async () => {
    expect(await err('apply -f -', { stdin: `${configMap('bad', '')}nope: 1\n` })).toContain(
      'error when creating "STDIN": ConfigMap in version "v1" cannot be handled as a ConfigMap: strict decoding error: unknown field "nope"',
    );
    expect(await err('apply -f -', { stdin: 'apiVersion: v9\nkind: Foo\nmetadata: {name: x}\n' })).toContain(
      'no matches for kind "Foo" in version "v9"',
    );
    expect(await err('get cm bad')).toBe('Error from server (NotFound): configmaps "bad" not found\n');
  });
});

describe('delete', () => {
  test('waits until the object is deleted, and prints its namespace', async () => {
    await out('create cm gone');
    expect(await out('delete cm gone')).toBe('configmap "gone" deleted from default namespace\n');
    expect(await err('delete cm gone')).toBe('Error from server (NotFound): configmaps "gone" not found\n');
    expect(await out('delete cm gone --ignore-not-found')).toBe('');
  });
  test('accepts a selector, and reports if it matches nothing', async () => {
    await out('create ns del');
    for (const name of ['x', 'y']) await out(`create cm ${name} -n del`);
    await out('label cm x -n del a=b');
    expect(await out('delete cm -n del -l a=b')).toBe('configmap "x" deleted from del namespace\n');
    expect(await out('delete cm -n del -l a=b')).toBe('No resources found\n');
    expect(await out('delete cm -n del --all')).toContain('configmap "y" deleted from del namespace\n');
  });
  test('rejects names together with a selector or --all, and deletes nothing', async () => {
    await out('create cm kept');
    const message = 'error: name cannot be provided when a selector is specified\n';
    for (const flag of ['--all', '-l a=b', '--field-selector=metadata.name=kept'])
      expect(await err(`delete cm kept ${flag}`)).toBe(message);
    expect(await err('delete cm/kept --all')).toBe(
      'error: selectors and the all flag cannot be used when passing resource/name arguments\n',
    );
    expect(await out('label cm kept --all a=b')).toBe('configmap/kept labeled\n');
    expect(await out('annotate cm/kept --all a=b')).toBe('configmap/kept annotated\n');
  });
  test('fails if the deletion exceeds the time limit', async () => {
    await out('create cm stuck');
    await out(['patch', 'cm', 'stuck', '--type=merge', '-p', '{"metadata":{"finalizers":["x.io/y"]}}']);
    expect(await err('delete cm stuck --timeout=100ms')).toBe(
      'error: timed out waiting for the condition on configmaps/stuck\n',
    );
    await out(['patch', 'cm', 'stuck', '--type=merge', '-p', '{"metadata":{"finalizers":null}}']);
  });
});

test('a watch prints the existing objects and then each change', async () => {
  await out('create ns watched');
  await out('create cm first -n watched');
  const stop = new AbortController();
  let seen = '';
  const running = cluster.wherry('get cm -n watched -w', { signal: stop.signal, onOutput: (text) => (seen += text) });
  await eventually(() => expect(seen).toMatch(/^NAME +DATA +AGE\nfirst +0 +\d+s\n/));
  await out('create cm second -n watched --from-literal=a=b');
  await eventually(() => expect(seen).toMatch(/\nsecond +1 +\d+s\n$/));
  stop.abort();
  expect((await running).out.match(/NAME/g)).toHaveLength(1);
});

test('wait returns when a condition becomes true', async () => {
  const waiting = cluster.wherry('wait cm/later --for=create --timeout=20s');
  await out('create cm later');
  expect(await waiting).toEqual({ code: 0, out: 'configmap/later condition met\n', err: '' });
  expect(await err("wait cm/later --for=jsonpath='{.data.x}'=1 --timeout=50ms")).toBe(
    'error: timed out waiting for the condition on configmaps/later\n',
  );
});

test('edit sends the changes of the editor, and nothing without changes', async () => {
  await out('create cm edited --from-literal=a=before');
  expect(await out('edit cm edited', { env: { EDITOR: 'sed -i s/before/after/' } })).toBe('configmap/edited edited\n');
  expect(await out('get cm edited -o jsonpath={.data.a}')).toBe('after');
  const unchanged = await cluster.wherry('edit cm edited', { env: { EDITOR: 'true' } });
  expect(unchanged).toMatchObject({ code: 0, out: '', err: 'Edit cancelled, no changes made.\n' });
});

test('a refused edit names the copy of the changes, and a corrected edit leaves no copy', async () => {
  await out('create cm refused --from-literal=good=1');
  const refused = await err('edit cm refused', { env: { EDITOR: 'sed -i s/good:/b@d:/' } });
  const ending = /\nA copy of your changes has been stored to "(.*)"\nerror: Edit cancelled, no valid changes.*\n$/;
  expect(refused).toMatch(ending);
  const copy = ending.exec(refused)![1]!;
  expect(readFileSync(copy, 'utf8')).toContain('b@d:');
  rmSync(dirname(copy), { recursive: true });

  const editor = join(cluster.directory, 'editor');
  writeFileSync(editor, 'sed -i "s/b@d:/better:/; s/good:/b@d:/" "$1"; printf %s "$1" > "$0.path"');
  const corrected = await cluster.wherry('edit cm refused', { env: { EDITOR: `sh ${editor}` } });
  expect(corrected).toMatchObject({ out: 'configmap/refused edited\n', err: expect.stringContaining('is invalid') });
  expect(existsSync(readFileSync(`${editor}.path`, 'utf8'))).toBe(false);
});

test('each level of -v shows more of a request, but never the token', async () => {
  const logAt = async (level: number): Promise<string> => {
    const line = `create cm logged --from-literal=a=${'x'.repeat(2000)}end --dry-run=server --token=hidden`;
    return (await cluster.wherry(`${line} -v=${level}`)).err;
  };
  const logs = await Promise.all([6, 7, 8, 9].map(logAt));
  const levelsWith = (text: RegExp): number[] => logs.flatMap((log, index) => (text.test(log) ? index + 6 : []));
  expect(levelsWith(/^POST .* 201 in/m)).toEqual([6, 7, 8, 9]);
  expect(levelsWith(/URL: https:.*dryRun=All.*authorization: <masked>/s)).toEqual([7, 8, 9]);
  expect(levelsWith(/Request Body: .*xxx.*Response Headers:.*Response Body: .*xxx/s)).toEqual([8, 9]);
  expect(levelsWith(/curl -v -XPOST .*xend/s)).toEqual([9]);
  expect(levelsWith(/xend/)).toEqual([9]);
  expect(levelsWith(/hidden/)).toEqual([]);
  expect(await err('get cm absent -v=8')).toMatch(/Response Body: .*"NotFound"/);
});

test('--request-timeout ends a response that goes on', async () => {
  const run = await cluster.wherry('get --raw /api/v1/podtemplates?watch=true --request-timeout=1s');
  expect(run).toMatchObject({ code: 1, err: expect.stringMatching(/within (--request-timeout|1000 ms)/) });
});

test('a deployment is scaled, paused, restarted and resumed', async () => {
  const spec =
    'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: roll}\nspec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}\n';
  await cluster.create(spec);
  expect(await out('scale deploy/roll --replicas=4 --current-replicas=1')).toBe('deployment.apps/roll scaled\n');
  expect(await err('scale deploy/roll --replicas=5 --current-replicas=1')).toBe(
    'error: Expected replicas to be 1, was 4\n',
  );
  expect(await out('rollout pause deploy/roll')).toBe('deployment.apps/roll paused\n');
  expect(await err('rollout restart deploy/roll')).toContain(
    "can't restart paused deployment (run rollout resume first)",
  );
  expect(await out('rollout resume deploy/roll')).toBe('deployment.apps/roll resumed\n');
  expect(await out('rollout restart deploy roll')).toBe('deployment.apps/roll restarted\n');
  const annotations = await out('get deploy roll -o jsonpath={.spec.template.metadata.annotations}');
  expect(annotations).toMatch(/^\{"kubectl.kubernetes.io\/restartedAt":"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ"\}$/);
});

test('a node is cordoned once, and its pods are evicted if possible', async () => {
  const node = 'apiVersion: v1\nkind: Node\nmetadata: {name: n2}\n';
  await cluster.create(
    `${node}---\napiVersion: v1\nkind: Pod\nmetadata: {name: on-n2}\nspec: {nodeName: n2, containers: [{name: c, image: i}]}\n`,
  );
  expect(await out('cordon n2')).toBe('node/n2 cordoned\n');
  expect(await out('cordon n2')).toBe('node/n2 already cordoned\n');
  expect(await err('drain n2')).toContain(
    'cannot delete Pods that declare no controller (use --force to override): default/on-n2',
  );
  expect(await out('uncordon n2')).toBe('node/n2 uncordoned\n');
});

test('apply, patch and get keep integers beyond 2^53', async () => {
  const manifest = (revision: string) => ({
    stdin: `apiVersion: apps/v1\nkind: ControllerRevision\nmetadata: {name: large}\ndata: {}\nrevision: ${revision}\n`,
  });
  await out('apply -f -', manifest('9223372036854775806'));
  expect(await out('apply -f -', manifest('9223372036854775806'))).toContain('unchanged');
  expect(await out('apply -f -', manifest('9223372036854775807'))).toContain('configured');
  for (const format of ['wide', 'json', 'yaml', 'jsonpath={.revision}', 'go-template={{.revision}}'])
    expect(await out(`get controllerrevision large -o ${format}`)).toMatch(/(^| )9223372036854775807/);
  const patch = 'patch controllerrevision large -p {"revision":9007199254740993} -o jsonpath={.revision}';
  expect(await out(patch)).toBe('9007199254740993');
});

test.each([
  ['merge', '{"spec":{"containers":[{"name":"b"}]}}', 'b'],
  ['strategic', '{"spec":{"containers":[{"name":"b"}]}}', 'b a'],
  ['json', '[{"op":"add","path":"/spec/containers/-","value":{"name":"b"}}]', 'a b'],
])('patch --local applies a %s patch to a manifest that the server does not have', async (type, patch, names) => {
  const stdin = '{apiVersion: v1, kind: Pod, metadata: {name: local}, spec: {containers: [{name: a}]}}';
  const line = `patch --local -f - --type=${type} -p ${patch} -o jsonpath={.spec.containers[*].name}`;
  expect(await cluster.wherry(line, { stdin })).toEqual({ code: 0, out: names, err: '' });
});

describe('changes of kubectl 1.37', () => {
  test('describe shows the policies of a StatefulSet and the thresholds of a probe', async () => {
    const labels = { app: 'db' };
    const containers = [{ name: 'db', image: 'db', livenessProbe: { tcpSocket: { port: 80 } } }];
    const spec = {
      serviceName: 'peers',
      persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers } },
    };
    const stdin = JSON.stringify({ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'policies' }, spec });
    await out('create -f -', { stdin });
    const text = await out('describe sts policies');
    expect(text).toContain('Service Name:           peers\nPod Management Policy:  OrderedReady\nReplicas:');
    expect(text).toContain('Claim Retention Policy:\n  WhenDeleted:  Retain\n  WhenScaled:   Delete\nPods Status:');
    expect(text).toContain('period=10s successThreshold=1 failureThreshold=3');
  });

  test('run --expose creates the Service after the pod, and not at all if the pod is refused', async () => {
    const flags = '--image=a --port=80 --expose';
    expect(await out(`run exposed ${flags}`)).toBe('pod/exposed created\nservice/exposed created\n');
    const yaml = await out(`run exposed ${flags} --dry-run=client -o yaml`);
    expect(yaml.match(/^(kind: .*|---)$/gm)).toEqual(['kind: Pod', '---', 'kind: Service']);
    await err(`run refused ${flags} --annotations=a/b/c=d`);
    expect(await err('get service refused')).toContain('not found');
  });

  test('run --rm leaves no pod if its Service is refused, and keeps the Service that has its name', async () => {
    await out('create service clusterip taken --tcp=80');
    const line = 'run taken --image=a --port=80 --expose --attach --rm';
    expect(await err(line)).toContain('services "taken" already exists');
    expect(await out('get pod/taken service/taken --ignore-not-found -o name')).toBe('service/taken\n');
  });

  test.for([
    ['get boats.example.com', 'the server doesn\'t have a resource type "boats" in group "example.com"'],
    ['run --image=a', 'NAME is required for run'],
    ['run a --image=a!', 'invalid image name "a!": invalid reference format'],
    ['run a --image=a --port=http', '--port must be a number'],
    ['run a --image=a --restart=x', 'invalid restart policy: x, valid values are: Always, OnFailure, Never'],
    [
      'run a --image=a --image-pull-policy=x',
      'invalid image pull policy: x, valid values are: Always, IfNotPresent, Never',
    ],
    ['set resources deploy a --limits=x', 'invalid argument syntax x, expected <resource>=<value>'],
  ] as const)('%s is refused', async ([line, message]) => {
    expect(await err(line)).toBe(`error: ${message}\n`);
  });

  test('explain --max-depth limits the levels of --recursive', async () => {
    const all = await out('explain service.spec -R');
    expect(await out('explain service.spec -R --max-depth=2')).toBe(all.replaceAll(/^ {6}.*\n/gm, ''));
    expect(all).toMatch(/^ {6}timeoutSeconds/m);
    expect(await err('explain service --max-depth=1')).toBe('error: --max-depth requires --recursive\n');
    expect(await err('explain service -R --max-depth=-1')).toBe('error: --max-depth must be non-negative\n');
  });

  test('only the owner can read the files of cluster-info dump', async () => {
    await out('cluster-info dump --namespaces=kube-public --output-directory=dump');
    const modeOf = (name: string): number => statSync(join(cluster.directory, name)).mode & 0o777;
    expect(['dump', 'dump/kube-public', 'dump/nodes.json'].map(modeOf)).toEqual([0o700, 0o700, 0o600]);
  });

  test.for([
    ['get ns -L a -o custom-columns=NAME:.metadata.name', '--label-columns has no effect'],
    ['annotate ns default --list -o yaml', '--output has no effect'],
    ['exec pod/none sh -- date', 'these arguments before -- are ignored: sh'],
  ] as const)('%s gives a warning', async ([line, warning]) => {
    expect((await cluster.wherry(line)).err).toContain(`Warning: ${warning}`);
  });

  test('--proxy-url replaces the proxy-url of the kubeconfig', async () => {
    await using proxy = createServer((socket) => socket.resume().end('HTTP/1.1 403 Forbidden\r\n\r\n'));
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const env = { KUBECONFIG: join(cluster.directory, 'with-proxy') };
    writeFileSync(env.KUBECONFIG, readFileSync(join(cluster.directory, 'config')));
    await out(`config set-cluster test --proxy-url=ftp://${address}`, { env });
    expect(await err('get ns', { env })).toContain("invalid 'proxy-url'");
    expect(await err(`get ns --proxy-url=http://${address}`, { env })).toContain(`proxyconnect ${address}: 403`);
  });
});
