import { spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { writeKubeconfig } from '../../harness/control-plane/write-kubeconfig.ts';
import { startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

/** Tests the commands of `wherry` that need a real container, with a real kubelet. */
const wherry = fileURLToPath(new URL('../../../apps/wherry/bin/wherry', import.meta.url));
const podPort = 8091;

let node: KubeletNode;
let dir: string;
let server: ChildProcess;

beforeAll(async () => {
  node = await startKubeletNode();
  await node.startKubelet();
  dir = await mkdtemp(join(tmpdir(), 'our-cli-'));
  await writeKubeconfig(join(dir, 'kubeconfig'), node.client.config);
  const command = ['sh', '-c', 'echo begun; while read l; do echo "got $l"; done; sleep 600'];
  await node.create('app', { containers: [{ name: 'app', image: node.image, command, stdin: true }] });
  await node.pod('app', (pod) => pod.status?.phase === 'Running');
  server = await echoInPod('app');
});
afterAll(async () => {
  server?.kill('SIGKILL');
  if (dir !== undefined) await rm(dir, { recursive: true });
  await node?.close();
});

async function echoInPod(name: string): Promise<ChildProcess> {
  const [id = ''] = (await node.docker('ps', '-q', '--filter', `label=io.kubernetes.pod.name=${name}`)).split('\n');
  const pid = await node.docker('inspect', '-f', '{{.State.Pid}}', id);
  const program = `require('net').createServer({allowHalfOpen: true}, (socket) => socket.pipe(socket).on('error', () => {}))
    .listen(${podPort}, '127.0.0.1', () => console.log('listening'))`;
  const child = spawn('nsenter', ['-t', pid, '-n', process.execPath, '-e', program], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(child.stdout!, 'data');
  return child;
}

interface Said {
  code: number | null;
  out: string;
  err: string;
}

function start(args: string[]): { child: ChildProcess; said: Promise<Said> } {
  const dockerHost = `unix://${node.rootDir}/docker.sock`;
  const env = { ...process.env, KUBECONFIG: join(dir, 'kubeconfig'), HOME: dir, DOCKER_HOST: dockerHost };
  const child = spawn(wherry, args, { env, cwd: dir, timeout: 60_000, killSignal: 'SIGKILL' });
  const said = Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]).then(
    ([out, err, [code]]) => ({ code: code as number | null, out, err }),
  );
  return { child, said };
}

async function run(args: string[], input = ''): Promise<Said> {
  const { child, said } = start(args);
  child.stdin!.on('error', () => undefined);
  child.stdin!.end(input);
  return said;
}

test('port-forward handles several connections, reports them, and ends with SIGINT', async () => {
  const { child, said } = start(['port-forward', 'app', `:${podPort}`]);
  const [first] = (await once(child.stdout!, 'data')) as [Buffer];
  const port = Number(/^Forwarding from 127\.0\.0\.1:(\d+) -> 8091\n/.exec(first.toString())?.[1]);
  const ask = async (words: string): Promise<string> => {
    const socket = connect(port, '127.0.0.1');
    socket.end(words);
    return text(socket);
  };
  const words = ['a', 'b', 'x'.repeat(500_000)];
  expect(await Promise.all(words.map(ask))).toEqual(words);
  child.kill('SIGINT');
  const { out } = await said;
  expect(out.match(new RegExp(`Handling connection for ${port}\n`, 'g'))).toHaveLength(3);
});

test('port-forward to a port without a server reports the error and ends', async () => {
  const { child, said } = start(['port-forward', 'pod/app', ':1']);
  const [first] = (await once(child.stdout!, 'data')) as [Buffer];
  const socket = connect(Number(/127\.0\.0\.1:(\d+)/.exec(first.toString())?.[1]), '127.0.0.1');
  socket.on('error', () => undefined);
  const { code, err } = await said;
  expect(code).toBe(1);
  expect(err).toContain('an error occurred forwarding');
  expect(err).toContain('error: lost connection to pod\n');
});

test('cp copies a directory in both directions', async () => {
  await mkdir(join(dir, 'source', 'deep'), { recursive: true });
  await writeFile(join(dir, 'source', 'deep', 'file'), 'x'.repeat(3_000_000));
  await writeFile(join(dir, 'source', 'small'), 'small');
  expect(await run(['cp', 'source', 'app:/copy'])).toEqual({ code: 0, out: '', err: '' });
  const listed = await run(['exec', 'app', '--', 'sh', '-c', 'cat /copy/small; ls /copy']);
  expect(listed.out).toBe('smalldeep\nsmall\n');
  expect((await run(['cp', 'source/small', 'default/app:/copy/deep/small'])).code).toBe(0);
  const back = await run(['cp', 'app:/copy', 'back']);
  expect(back.code).toBe(0);
  expect((await readdir(join(dir, 'back', 'deep'))).toSorted()).toEqual(['file', 'small']);
  expect((await readFile(join(dir, 'back', 'deep', 'file'), 'utf8')).length).toBe(3_000_000);
  const missing = await run(['cp', 'app:/nowhere', 'there']);
  expect(missing.code).not.toBe(0);
  expect(missing.err).toContain('command terminated with exit code');
});

test('debug adds a container to a running pod and attaches to it, and the container is not restarted', async () => {
  const { image } = node;
  const script = 'echo here; read l; echo "got $l"; exit 3';
  const { child, said } = start(['debug', 'app', '-i', `--image=${image}`, '-c', 'debug', '--', 'sh', '-c', script]);
  // The input stays open, because its end would end the session before the answer.
  child.stdin!.write('typed\n');
  expect(await said).toMatchObject({ code: 0, out: expect.stringContaining('got typed\n') as string });
  const pod = await node.pod('app', ({ status }) => {
    return status?.ephemeralContainerStatuses?.[0]?.state?.terminated !== undefined;
  });
  expect(pod.status?.ephemeralContainerStatuses?.[0]).toMatchObject({ name: 'debug', ready: false, restartCount: 0 });
  expect(pod.status?.containerStatuses?.[0]).toMatchObject({ ready: true, restartCount: 0 });
  expect((await run(['logs', 'app', '-c', 'debug'])).out).toContain('here\n');
});

test('a debug container sees the processes of its target container', async () => {
  const { image } = node;
  const args = ['debug', 'app', `--image=${image}`, '-c', 'peer', '--target=app', '--', 'sleep', '600'];
  const { code, out } = await run(args);
  expect([code, out.startsWith('Targeting container "app".')]).toEqual([0, true]);
  await eventually('it runs', async () => {
    const { code: exit, out: words } = await run([
      'exec',
      'app',
      '-c',
      'peer',
      '--',
      'sh',
      '-c',
      'cat /proc/1/cmdline',
    ]);
    if (exit !== 0 || !words.includes('got $l')) throw new Error(words);
  });
});

test('exec rejects invalid arguments with kubectl’s messages', async () => {
  expect((await run(['exec', 'app'])).err).toContain('you must specify at least one command for the container');
  expect((await run(['exec', 'app', '-c', 'none', '--', 'ls'])).err).toContain(
    'container none is not valid for pod app',
  );
  const { code, err } = await run(['exec', 'app', '-c', 'app', '--', 'sh', '-c', 'exit 9']);
  expect([code, err]).toEqual([9, 'command terminated with exit code 9\n']);
});

/** Creates an image from another one, with an additional layer of random data. */
async function addLayer(image: string, name: string, sizeBytes: number): Promise<void> {
  await writeFile(join(dir, 'layer'), randomBytes(sizeBytes));
  const id = await node.docker('create', image, 'sleep', '600');
  await node.docker('cp', join(dir, 'layer'), `${id}:/${name.replace(/\W/g, '-')}`);
  await node.docker('commit', id, name);
  await node.docker('rm', id);
}

/** This store of images, the default of Docker 29, needs all layers of an archive, and has no temporary files. */
async function hasContainerdStore(): Promise<boolean> {
  return (await node.docker('info', '-f', '{{.DriverStatus}}')).includes('snapshotter');
}

test('image load transfers the images of an archive to a node, without layers that the node has', async () => {
  await addLayer(node.image, 'shop/web:1', 3_000_000);
  expect(await run(['image', 'load', 'shop/web:1'])).toEqual({
    code: 0,
    out: 'node: shop/web:1 is already present\n',
    err: '',
  });
  const describe = () => node.docker('inspect', '-f', '{{.Created}} {{.RootFS.Layers}}', 'shop/web:1');
  const before = await describe();
  const archive = join(dir, 'web.tar');
  await node.docker('save', '-o', archive, 'shop/web:1');
  await node.docker('rmi', 'shop/web:1');
  const command = ['sleep', '600'];
  await node.create('web', { containers: [{ name: 'app', image: 'shop/web:1', imagePullPolicy: 'Never', command }] });
  await node.pod('web', ({ status }) => status?.containerStatuses?.[0]?.state?.waiting?.reason === 'ErrImageNeverPull');

  const loaded = await run(['image', 'load', '-f', archive]);
  expect(loaded).toMatchObject({ code: 0, err: '' });
  const sent = (await hasContainerdStore()) ? '[\\d.]+ MB in 2' : '3\\.\\d MB in 1';
  expect(loaded.out).toMatch(new RegExp(`^node: shop/web:1 loaded, sent ${sent} of 2 layers\n$`));
  expect(await describe()).toBe(before);
  await node.pod('web', ({ status }) => status?.phase === 'Running');
  expect((await run(['image', 'list'])).out).toMatch(/^shop\/web:1 +[0-9a-f]{12} +\d+\.\d MB +node$/m);
});

test('image load keeps nothing after an interrupted transfer', async ({ skip }) => {
  skip(await hasContainerdStore());
  const client = new RestClient(node.client.config);
  const socket = await client.webSocket('/api/v1/nodes/node/proxy/images/load', {}, ['v5.channel.k8s.io']);
  const images = await node.docker('images', '-aq');
  const imports = async (): Promise<string[]> =>
    (await readdir(join(node.rootDir, 'data/tmp'))).filter((name) => name.startsWith('docker-import'));
  const archive = await readFile(join(dir, 'web.tar'));
  socket.send(Buffer.concat([Buffer.from([0]), archive.subarray(0, archive.length / 2)]));
  await eventually('the engine has started the import', async () => expect(await imports()).toHaveLength(1));
  socket.terminate();
  await eventually('the engine has removed its temporary files', async () => expect(await imports()).toEqual([]));
  expect(await node.docker('images', '-aq')).toBe(images);
  client.close();
});

test('image load reports a missing image, node or archive', async () => {
  const errors = [
    [['nothing:1'], 'error: the local Docker engine has no image nothing:1; build or pull it first\n'],
    [[node.image, '--nodes=node,other'], 'error: no such node: other\n'],
    [['-f', 'layer'], 'error: layer: this is not an image archive: tar contents corrupted\n'],
    [['-f', 'missing'], 'error: missing: cannot open '],
  ] as const;
  for (const [args, message] of errors) {
    const { code, err } = await run(['image', 'load', ...args]);
    expect([code, err]).toEqual([1, expect.stringContaining(message) as string]);
  }
});
