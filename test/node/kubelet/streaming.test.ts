import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KubeConfig, Exec, PortForward } from '@kubernetes/client-node';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { writeKubeconfig } from '../../harness/control-plane/write-kubeconfig.ts';
import { startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { programPath } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';

const versions = ['1.20', '1.32', '1.36'];
const podPort = 8090;
const hello = 'hello from the pod';

let node: KubeletNode;
let dir: string;
let server: ChildProcess;

beforeAll(async () => {
  node = await startKubeletNode();
  await node.startKubelet();
  dir = await mkdtemp(join(tmpdir(), 'kubelet-streaming-'));
  await writeKubeconfig(join(dir, 'kubeconfig'), node.client.config);
  const { image } = node;
  const resources = { requests: { cpu: '100m' } };
  const container = (name: string, command: string[]) => ({ name, image, command, resources, stdin: true });
  await node.create('app', {
    containers: [container('app', ['sh', '-c', 'echo begun; while read l; do echo "got $l"; done'])],
  });
  await node.pod('app', (pod) => pod.status?.phase === 'Running');
  server = await serveInPod('app');
});
afterAll(async () => {
  server?.kill('SIGKILL');
  if (dir !== undefined) await rm(dir, { recursive: true });
  await node?.close();
});

/** Starts a server on the loopback address of the pod, which only port-forward can reach. */
async function serveInPod(name: string): Promise<ChildProcess> {
  const [id = ''] = await node.runtime.ids({ pod: name });
  const pid = String(await node.runtime.pidOf(id));
  const program = `require('net').createServer({allowHalfOpen: true}, (socket) => {
    socket.write(${JSON.stringify(hello)} + ': ');
    socket.pipe(socket);
    socket.on('data', (data) => String(data) === 'reset' && socket.resetAndDestroy());
    socket.on('error', () => {});
  }).listen(${podPort}, '127.0.0.1', () => console.log('listening'))`;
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

function kubectl(version: string, args: string[]): { child: ChildProcess; said: Promise<Said> } {
  const env = { ...process.env, KUBECONFIG: join(dir, 'kubeconfig'), HOME: dir };
  const child = spawn(programPath(`kubectl-${version}`), args, { env, timeout: 30_000, killSignal: 'SIGKILL' });
  const said = Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]).then(
    ([out, err, [code]]) => ({
      code: code as number | null,
      out,
      err,
    }),
  );
  return { child, said };
}

async function run(version: string, args: string[], input = ''): Promise<Said> {
  const { child, said } = kubectl(version, args);
  child.stdin!.on('error', () => undefined);
  child.stdin!.end(input);
  return said;
}

/**
 * Attaches, and sends a line until its answer arrives. containerd reads the input before it connects the outputs, so
 * it can drop an early answer, and never end a session whose input ends early.
 */
async function attachUntilAnswered(version: string, line: string): Promise<ReturnType<typeof kubectl>> {
  const attached = kubectl(version, ['attach', '-i', 'app']);
  let out = '';
  attached.child.stdout!.on('data', (chunk: Buffer) => (out += chunk.toString()));
  await eventually('the answer', async () => {
    attached.child.stdin!.write(`${line}\n`);
    expect(out).toContain(`got ${line}\n`);
  });
  return attached;
}

describe.each(versions)('kubectl %s', (version) => {
  test('exec returns output, error output and exit code', async () => {
    const command = ['exec', 'app', '--', 'sh', '-c', 'echo out; echo err >&2; exit 7'];
    expect(await run(version, command)).toMatchObject({
      code: 7,
      out: 'out\n',
      err: expect.stringContaining('err\n') as string,
    });
  });

  test('exec -i forwards the complete input, also if it is larger than all buffers', async () => {
    const input = 'line of input\n'.repeat(100_000);
    const { code, out, err } = await run(version, ['exec', '-i', 'app', '--', 'cat'], input);
    expect({ code, length: out.length, err }).toEqual({ code: 0, length: input.length, err: '' });
    expect(out).toBe(input);
  });

  test('exec -it has a terminal with the size of the client’s terminal', async () => {
    const inside = 'until [ "$(stty size)" = "33 99" ]; do sleep 0.1; done; echo as it should be';
    const kubectlExec = `${programPath(`kubectl-${version}`)} exec -it app -- sh -c '${inside}'`;
    const command = `stty rows 33 cols 99; ${kubectlExec}`;
    const env = { ...process.env, KUBECONFIG: join(dir, 'kubeconfig'), HOME: dir };
    const child = spawn('script', ['-qec', command, '/dev/null'], { env, timeout: 30_000, killSignal: 'SIGKILL' });
    expect(await text(child.stdout)).toContain('as it should be\r\n');
  });

  test('attach connects to the running process', async () => {
    const { child, said } = await attachUntilAnswered(version, `from ${version}`);
    child.kill('SIGKILL');
    await said;
  });

  test('attach ends with its input, and the container can read more', async () => {
    for (const line of [`first of ${version}`, `second of ${version}`]) {
      const { child, said } = await attachUntilAnswered(version, line);
      child.stdin!.end();
      expect(await said).toMatchObject({ code: 0 });
    }
  });

  test('exec runs a command of 100,000 characters', async () => {
    const command = ['exec', 'app', '--', 'sh', '-c', 'echo ${#0}', 'a'.repeat(100_000)];
    expect(await run(version, command)).toMatchObject({ code: 0, out: '100000\n' });
  });

  test('port-forward reaches the loopback address of the pod, with several connections at the same time', async () => {
    const { child, said } = kubectl(version, ['port-forward', 'pod/app', `:${podPort}`]);
    const [first] = (await once(child.stdout!, 'data')) as [Buffer];
    const port = Number(first.toString().match(/127\.0\.0\.1:(\d+)/)?.[1]);
    const ask = async (words: string) => {
      const socket = connect(port, '127.0.0.1');
      socket.end(words);
      return text(socket);
    };
    const long = 'x'.repeat(500_000);
    expect(await Promise.all(['a', 'b', long].map(ask))).toEqual(['a', 'b', long].map((words) => `${hello}: ${words}`));
    child.kill('SIGINT');
    await said;
  });

  test('port-forward reports a port without a server', async () => {
    const { child, said } = kubectl(version, ['port-forward', 'pod/app', ':81']);
    const [first] = (await once(child.stdout!, 'data')) as [Buffer];
    const port = Number(first.toString().match(/127\.0\.0\.1:(\d+)/)?.[1]);
    const socket: Socket = connect(port, '127.0.0.1');
    socket.on('error', () => undefined);
    await once(socket, 'close');
    child.kill('SIGINT');
    expect((await said).err).toContain('error forwarding port 81 to pod');
  });

  test('cp works in both directions', async () => {
    const local = join(dir, `local-${version}`);
    await writeFile(local, version.repeat(10_000));
    const there = `app:/tmp-${version}`;
    expect(await run(version, ['cp', local, there])).toMatchObject({ code: 0, err: '' });
    expect((await run(version, ['cp', there, `${local}-back`])).code).toBe(0);
    expect(await readFile(`${local}-back`, 'utf8')).toBe(version.repeat(10_000));
  });

  test('logs supports its options', async () => {
    expect((await run(version, ['logs', 'app', '--limit-bytes=5'])).out).toBe('begun');
    expect((await run(version, ['logs', 'app', '--tail=1', '--timestamps'])).out).toMatch(/^\d{4}-\d\d-\d\dT\S+ /);
  });

  test('a missing container is reported', async () => {
    const { code, err } = await run(version, ['exec', 'app', '-c', 'nope', '--', 'true']);
    expect(code).toBe(1);
    expect(err).toContain('container nope is not valid for pod app');
  });
});

describe('kubectl 1.36 only', () => {
  const kubectl136 = async (...args: string[]): Promise<string> => {
    const said = await run('1.36', args);
    expect(said).toMatchObject({ code: 0 });
    return said.out;
  };

  test('exec -it forwards Ctrl-P and Ctrl-Q to the program', async () => {
    const inside = 'stty raw -echo; echo ready; od -An -tx1 -N3';
    const command = `${programPath('kubectl-1.36')} exec -it app -- sh -c '${inside}'`;
    const env = { ...process.env, KUBECONFIG: join(dir, 'kubeconfig'), HOME: dir };
    const child = spawn('script', ['-qec', command, '/dev/null'], { env, timeout: 60_000, killSignal: 'SIGKILL' });
    let out = '';
    child.stdout.on('data', (chunk: Buffer) => {
      if (!out.includes('ready') && `${out}${chunk.toString()}`.includes('ready')) child.stdin.write('\x10\x11q');
      out += chunk.toString();
    });
    await once(child, 'close');
    expect(out).toContain('10 11 71');
  });

  test('port-forward continues after the pod has reset a connection', async () => {
    const { child, said } = kubectl('1.36', ['port-forward', 'pod/app', `:${podPort}`]);
    const [first] = (await once(child.stdout!, 'data')) as [Buffer];
    const port = Number(first.toString().match(/127\.0\.0\.1:(\d+)/)?.[1]);
    const ask = async (words: string): Promise<string> => {
      const socket = connect(port, '127.0.0.1');
      socket.on('error', () => undefined);
      let answer = '';
      socket.on('data', (chunk: Buffer) => (answer += chunk.toString()));
      await once(socket, 'connect');
      if (words === 'reset') socket.write(words);
      else socket.end(words);
      await once(socket, 'close');
      return answer;
    };
    await ask('reset');
    expect(await ask('again')).toBe(`${hello}: again`);
    child.kill('SIGINT');
    await said;
  });

  test('patch --subresource resize changes a running container', async () => {
    const containers = [{ name: 'app', resources: { requests: { cpu: '200m' } } }];
    await kubectl136(
      'patch',
      'pod',
      'app',
      '--subresource=resize',
      `--patch=${JSON.stringify({ spec: { containers } })}`,
    );
    const { status } = await node.pod('app', (pod) => {
      return pod.status?.containerStatuses?.[0]?.resources?.requests?.['cpu'] === '200m';
    });
    const [container] = status?.containerStatuses ?? [];
    expect(container?.restartCount).toBe(0);
    const id = container?.containerID?.split('//')[1] ?? '';
    // In cgroup v2, runc converts the shares to a weight, and its formula has changed.
    expect([204, 8, 29]).toContain(await node.cgroupValue(id, 'cpu.shares', 'cpu.weight'));
  });

  test('debug adds a container that sees the processes of the pod, and starts a copy of the pod', async () => {
    const image = `--image=${node.image}`;
    await kubectl136('debug', 'app', image, '--container=debugger', '--target=app', '--', 'cat', '/proc/1/cmdline');
    await node.pod('app', ({ status }) => status?.ephemeralContainerStatuses?.[0]?.state?.terminated !== undefined);
    expect(await kubectl136('logs', 'app', '--container=debugger')).toContain('while read l');
    await kubectl136(
      'debug',
      'app',
      image,
      '--container=debugger',
      '--copy-to=copy',
      '--same-node',
      '--',
      'sleep',
      '1000',
    );
    const { status } = await node.pod('copy', (pod) => pod.status?.phase === 'Running');
    expect(status?.containerStatuses?.map(({ name }) => name)).toEqual(['app', 'debugger']);
  });
});

test('the JavaScript client can run commands and forward ports', async () => {
  const config = new KubeConfig();
  config.loadFromFile(node.kubeconfig);
  const out = new PassThrough();
  const status = await new Promise<{ status?: string }>((resolve, reject) => {
    new Exec(config)
      .exec('default', 'app', 'app', ['sh', '-c', 'echo hi'], out, null, null, false, resolve)
      .catch(reject);
  });
  expect(status.status).toBe('Success');
  expect((out.read() as Buffer).toString()).toBe('hi\n');
  const said = new PassThrough();
  // The input must not end, because the protocol of this client has no half-closed connections.
  const typed = new PassThrough();
  typed.write('typed');
  await new PortForward(config).portForward('default', 'app', [podPort], said, null, typed);
  let heard = '';
  said.on('data', (chunk: Buffer) => (heard += chunk.toString()));
  await eventually('the echo', () => (heard.includes('typed') ? Promise.resolve() : Promise.reject(new Error(heard))));
  expect(heard).toBe(`${hello}: typed`);
});
