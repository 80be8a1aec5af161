import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream, mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { Container, Pod } from '@wherry/api';
import { createLogger } from '@wherry/daemon';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { RuntimeOptions } from '../../../apps/kubelet/src/runtime/container-config.ts';
import {
  type ContainerRuntime,
  type LogOptions,
  wholeLog,
} from '../../../apps/kubelet/src/runtime/container-runtime.ts';
import { openCri } from '../../../apps/kubelet/src/runtime/cri/open-cri.ts';
import { openDocker } from '../../../apps/kubelet/src/runtime/docker/docker-runtime.ts';
import type { ImageService } from '../../../apps/kubelet/src/runtime/image-service.ts';
import { RuntimeError } from '../../../apps/kubelet/src/runtime/runtime-error.ts';
import { startMirror } from '../../harness/node/mirror.ts';
import { runtimeNames } from '../../harness/node/containerd.ts';
import { type NodeRuntime, nodeRuntime } from '../../harness/node/node-runtime.ts';
import { testWorkerContract } from '../../harness/node/runtime-contract.ts';
import { loadTestImage, testImage, writeImageFiles, writeTestImage } from '../../harness/node/test-images.ts';
import { eventually } from '../../harness/wait.ts';
import { newFolder } from './support.ts';

/** What the interfaces ContainerRuntime and ImageService promise. All pods are in the host network, so no CNI is needed. */
describe.each(runtimeNames)('%s', (name) => {
  const stop = new AbortController();
  let dir: string;
  let node: NodeRuntime;
  let runtime: ContainerRuntime;
  let images: ImageService;
  let pods = 0;

  function open(home: string, sandboxImage = 'wherry/pause:1'): ReturnType<typeof openDocker> {
    const options: RuntimeOptions = {
      endpoint: node.endpoint,
      timeoutMs: 120_000,
      owner: { home, node: 'node' },
      sandboxImage,
      limits: {
        memoryBytes: 2 ** 32,
        lowestOomScore: 1000,
        logFileBytes: 2 ** 20,
        logFiles: 2,
        pids: -1,
        seccompDefault: false,
      },
      observe: () => undefined,
    };
    const log = createLogger('test', { v: 0, file: join(dir, 'log') });
    return name === 'docker'
      ? openDocker({ ...options, log }, stop.signal)
      : openCri({ ...options, podLogsDir: join(dir, 'pods'), log }, stop.signal);
  }

  beforeAll(async () => {
    dir = newFolder();
    node = nodeRuntime(name, dir, []);
    await node.start('--live-restore');
    await writeImageFiles(dir);
    await loadTestImage(node, dir, testImage);
    process.env['PATH'] = node.path;
    ({ runtime, imageService: images } = await open('/one'));
    await runtime.prepareSandboxImage();
  });
  afterAll(async () => {
    stop.abort();
    await node.remove(...(await node.ids({ all: true })));
    await node.kill();
  });

  async function createPod(script: string, fields: Partial<Container> = {}, on = runtime) {
    const container: Container = { name: 'app', image: testImage, command: ['sh', '-c', script], ...fields };
    const uid = `uid-${++pods}`;
    const spec = { hostNetwork: true, terminationGracePeriodSeconds: 7, containers: [container] };
    const pod: Pod = { metadata: { name: `pod-${pods}`, namespace: 'space', uid }, spec };
    const sandboxConfig = { pod, attempt: 0, hostname: 'host', placement: {} };
    const sandboxId = await on.createSandbox(sandboxConfig);
    await on.startSandbox(sandboxId);
    const messageFile = join(dir, uid);
    writeFileSync(messageFile, '');
    const config = {
      ...sandboxConfig,
      container,
      sandboxId,
      imageId: (await images.status(container.image!))!.id,
      imageUser: '',
      user: undefined,
      env: new Map([['WORD', 'grün']]),
      mounts: [{ source: messageFile, target: '/dev/termination-log', readOnly: false }],
      messageFile,
    };
    return { uid, sandboxId, sandboxConfig, config, id: await on.createContainer(config) };
  }

  async function startPod(...args: Parameters<typeof createPod>): ReturnType<typeof createPod> {
    const created = await createPod(...args);
    await (args[2] ?? runtime).startContainer(created.id);
    return created;
  }

  async function containerOf(id: string) {
    const found = await runtime.status(id);
    return found?.kind === 'container' ? found.container : undefined;
  }
  const exited = (id: string) => eventually(async () => expect((await containerOf(id))?.state).toBe('exited'));
  const logOf = (id: string, options: Partial<LogOptions> = {}): Promise<string> =>
    text(Readable.from(runtime.readLogs(id, false, { ...wholeLog, ...options }, stop.signal)));

  function client(input?: string) {
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    const stdin = input === undefined ? undefined : Readable.from([Buffer.from(input)]);
    const streams = { stdin, stdout, stderr, disconnected: stop.signal, onResize: () => undefined };
    return { streams, output: () => [stdout, stderr].map((stream) => String(stream.read() ?? '')) };
  }

  test('the runtime reports its name, version and handlers', () => {
    const [wanted, version = ''] = name.split('-');
    expect(runtime.info).toMatchObject({
      name: wanted,
      version: expect.stringContaining(version),
      cgroupDriver: 'cgroupfs',
    });
    expect(runtime.info.handlers.map((handler) => handler.name)).toEqual(expect.arrayContaining(['other', 'runc']));
    expect(runtime.info.imageFsPath).toContain(dir);
  });

  test('a container is created, runs and exits, and its status has all that the kubelet needs', async () => {
    const { uid, id, sandboxId } = await createPod(
      'until [ -e /go ]; do sleep 0.1; done; echo $(WORD) > /dev/termination-log; exit 3',
    );
    const pod = { uid, name: `pod-${pods}`, namespace: 'space', graceSeconds: 7 };
    expect(await runtime.status(sandboxId)).toMatchObject({
      kind: 'sandbox',
      pod,
      sandbox: { running: true, attempt: 0, hostNetwork: true },
    });
    expect(await runtime.status(id)).toMatchObject({
      pod,
      container: { name: 'app', state: 'created', sandboxId, image: testImage },
    });
    await runtime.startContainer(id);
    const running = await containerOf(id);
    expect(running).toMatchObject({
      state: 'running',
      qualifiedId: `${runtime.info.name}://${id}`,
      user: { uid: 0, gid: 0 },
    });
    expect(running?.pid).toBe(await node.pidOf(id));
    expect(await runtime.list(uid)).toEqual(
      expect.arrayContaining([
        { id, isSandbox: false, state: 'running' },
        { id: sandboxId, isSandbox: true, state: 'running' },
      ]),
    );
    writeFileSync(`/proc/${running?.pid}/root/go`, '');
    await exited(id);
    expect(await containerOf(id)).toMatchObject({ exitCode: 3, message: 'grün\n', startError: '', oomKilled: false });
  });

  testWorkerContract(async (script, fields) => {
    const { uid, id, sandboxId, config } = await createPod(script, fields);
    return {
      id,
      runtime,
      status: () => containerOf(id),
      log: () => logOf(id),
      async remove() {
        await runtime.removeContainer(id);
        expect(await node.ids({ pod: config.pod.metadata.name, all: true })).toEqual([]);
      },
      async removeSandbox() {
        await runtime.removeSandbox(sandboxId);
        expect(await runtime.status(sandboxId)).toBeUndefined();
        expect(await runtime.list(uid)).toEqual([{ id, isSandbox: false, state: 'exited' }]);
      },
    };
  });

  test('creating replaces a leftover with the same attempt', async () => {
    const { uid, id, sandboxId, config, sandboxConfig } = await createPod('exit 0');
    const second = await runtime.createContainer(config);
    expect([await runtime.status(id), (await containerOf(second))?.state]).toEqual([undefined, 'created']);
    const newSandbox = await runtime.createSandbox(sandboxConfig);
    expect((await runtime.list(uid)).filter(({ isSandbox }) => isSandbox).map((one) => one.id)).toEqual([newSandbox]);
    expect(newSandbox).not.toBe(sandboxId);
  });

  test('a failed start is refused, and its message has no value of a variable', async () => {
    const { id } = await createPod('', { command: ['$(WORD)'] });
    await expect(runtime.startContainer(id)).rejects.toThrow(RuntimeError);
    const failed = await containerOf(id);
    expect(failed).toMatchObject({
      state: 'exited',
      startedAtMs: 0,
      startError: expect.stringContaining('exec: "$(WORD)": executable'),
    });
    expect(failed?.startError).not.toContain('grün');
  });

  test.each([
    ['the signal of the spec', 'SIGUSR1', 60, 22],
    ['SIGKILL if it ignores that signal', 'SIGUSR2', 1, 137],
  ])('a container is stopped with %s', async (_, stopSignal, graceSeconds, exitCode) => {
    const script = "trap 'exit 21' TERM; trap 'exit 22' USR1; echo ready; while :; do sleep 0.1; done";
    const { id } = await startPod(script, { lifecycle: { stopSignal } });
    await eventually(async () => expect(await logOf(id)).toBe('ready\n'));
    await runtime.stopContainer(id, graceSeconds);
    await exited(id);
    expect((await containerOf(id))?.exitCode).toBe(exitCode);
  });

  test('events report the start and the exit, and each connection', async () => {
    const seen = { opened: 0, changed: [] as string[] };
    const until = new AbortController();
    onTestFinished(() => until.abort());
    void runtime.followEvents(
      { opened: () => seen.opened++, changed: (id) => seen.changed.push(id), failed: () => undefined },
      until.signal,
    );
    await eventually(() => expect(seen.opened).toBe(1));
    const { id } = await startPod('sleep 1000');
    await eventually(() => expect(seen.changed).toContain(id));
    await node.kill();
    await node.start('--live-restore');
    await eventually(() => expect(seen.opened).toBe(2));
    expect((await containerOf(id))?.state).toBe('running');
    seen.changed = [];
    process.kill(await node.pidOf(id), 'SIGKILL');
    await eventually(() => expect(seen.changed).toContain(id));
  });

  test('the containers of another kubelet are not listed', async () => {
    const { uid, id } = await startPod('sleep 1000', {}, (await open('/two')).runtime);
    expect(await runtime.list(uid)).toEqual([]);
    expect((await runtime.list()).map((one) => one.id)).not.toContain(id);
  });

  test('commands run with and without streams, and a slow one times out', async () => {
    const { id } = await startPod('sleep 1000');
    expect(await runtime.execSync(id, ['sh', '-c', 'echo $WORD; exit 4'], 60_000)).toEqual({
      exitCode: 4,
      output: 'grün\n',
    });
    await expect(runtime.execSync(id, ['absent'], 60_000)).rejects.toThrow('not found');
    expect(await runtime.execSync(id, ['sh', '-c', 'exit 126'], 60_000)).toMatchObject({ exitCode: 126 });
    expect(await runtime.execSync(id, ['sleep', '999'], 1_000)).toBe('timeout');
    const processes = async () => runtime.execSync(id, ['sh', '-c', 'cat /proc/[0-9]*/cmdline'], 60_000);
    await eventually(async () => expect(JSON.stringify(await processes())).not.toContain('999'));
    const { streams, output } = client('x'.repeat(10_000));
    const options = { input: true, output: true, error: true, tty: false };
    expect(await runtime.exec(id, ['sh', '-c', 'cat; echo oh >&2; exit 5'], options, streams)).toBe(5);
    expect(output()).toEqual(['x'.repeat(10_000), 'oh\n']);
  });

  test('a command that fails after the end of its input is no success', async () => {
    const { id } = await startPod('sleep 1000');
    const command = ['sh', '-c', 'sleep 2; exit 5'];
    const onlyInput = { input: true, output: false, error: false, tty: false };
    expect(await runtime.exec(id, command, onlyInput, client('x').streams)).toBe(5);
    // containerd hangs up the terminal, so the exit code can be that of SIGHUP.
    const terminal = { ...onlyInput, output: true, tty: true };
    expect([5, 129]).toContain(await runtime.exec(id, command, terminal, client('x').streams));
  });

  test('a client attaches to the input of a container', async () => {
    const { id } = await startPod('read line; echo got $line', { stdin: true, stdinOnce: true });
    await runtime.attach(id, { input: true, output: true, error: true, tty: false }, client('this\n').streams);
    await exited(id);
    expect(await logOf(id)).toBe('got this\n');
  });

  test('a port is forwarded, and a closed one gives an error', async () => {
    const status = await runtime.status((await startPod('sleep 1000')).sandboxId);
    if (status?.kind !== 'sandbox') throw new Error('no sandbox');
    const server = createServer((socket) => socket.once('data', (data) => socket.end(`got ${String(data)}`)));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const ask = async (): Promise<string> => {
      const stream = await runtime.portForward(status.sandbox, port);
      stream.once('end', () => stream.end()).write('this');
      return text(stream);
    };
    expect(await ask()).toBe('got this');
    await once(server.close(), 'close');
    await expect(ask()).rejects.toThrow(/refused/i);
  });

  test('logs are read with a tail, a limit, a stream, a time and timestamps, and can be followed', async () => {
    const long = 'x'.repeat(40_000);
    const { id } = await startPod(
      `echo one; echo ${long}; echo three; until [ -e /go ]; do sleep 0.1; done; echo four >&2`,
    );
    await eventually(async () => expect(await logOf(id)).toBe(`one\n${long}\nthree\n`));
    const following = logOf(id, { follow: true });
    expect(await logOf(id, { tailLines: 1 })).toBe('three\n');
    expect(await logOf(id, { limitBytes: 6 })).toBe('one\nxx');
    expect(await logOf(id, { sinceMs: Date.now() + 60_000 })).toBe('');
    expect(await logOf(id, { timestamps: true })).toMatch(/^(\d{4}-\S+\.\d{9}Z \w+\n){3}$/);
    writeFileSync(`/proc/${await node.pidOf(id)}/root/go`, '');
    expect(await following).toBe(`one\n${long}\nthree\nfour\n`);
    expect(await logOf(id, { stream: 'Stderr' })).toBe('four\n');
    expect(await runtime.logBytes((await containerOf(id))!)).toBeGreaterThan(long.length);
  });

  test('the files that a container writes are measured and found', async () => {
    const { id } = await startPod('od -v /usr/bin/tar > /written; echo done; sleep 1000');
    await eventually(async () => expect(await logOf(id)).toBe('done\n'));
    await eventually(async () => expect((await runtime.writableLayerSizes()).get(id) ?? 0).toBeGreaterThan(100_000));
    expect(await text(createReadStream(`${await runtime.writableLayerPath(id)}/written`, { end: 6 }))).toBe('0000000');
  });

  test('an image is loaded, described and removed, but not while a container uses it', async () => {
    const loads: string[] = [];
    const received = ({ action, name: id }: { action: string; name: string }) => action === 'load' && loads.push(id);
    const since = Date.now();
    void images.followEvents({ resume: () => since, received, failed: () => undefined }, stop.signal);
    await images.load(
      createReadStream(await writeTestImage(dir, 'loaded:latest', { user: '5:6', files: { a: 'b' } })),
      stop.signal,
    );
    const image = (await images.status('loaded'))!;
    expect(image).toMatchObject({
      user: '5:6',
      tags: [expect.stringMatching(/loaded:latest$/)],
      layers: [expect.any(String), expect.any(String)],
    });
    expect([await images.status(image.id), await images.status('absent:1')]).toEqual([image, undefined]);
    await eventually(() => expect(loads).toContain(image.id));
    const { id } = await createPod('exit 0', { image: 'loaded' });
    expect(await images.listUsed()).toContain(image.id);
    await expect(images.remove('loaded')).rejects.toThrow(RuntimeError);
    await runtime.removeContainer(id);
    await images.remove('loaded');
    expect((await images.list()).map((one) => one.id)).not.toContain(image.id);
    await expect(images.load(Readable.from([Buffer.alloc(2_000, 'no archive')]), stop.signal)).rejects.toThrow();
  });

  test('nothing is created or started after an abort', async () => {
    const { uid, id, sandboxConfig, config } = await createPod('sleep 1000');
    const signal = AbortSignal.abort();
    await expect(runtime.createSandbox({ ...sandboxConfig, attempt: 1 }, signal)).rejects.toBe(signal.reason);
    await expect(runtime.createContainer({ ...config, attempt: 1 }, signal)).rejects.toBe(signal.reason);
    await expect(runtime.startContainer(id, signal)).rejects.toBe(signal.reason);
    expect((await runtime.list(uid)).map(({ state }) => state).toSorted()).toEqual(['created', 'running']);
  });

  test('an abort ends a pull from a silent registry', async () => {
    const registry = createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void registry.close());
    await once(registry, 'listening');
    const pod = new AbortController();
    registry.on('connection', () => pod.abort());
    const image = `127.0.0.1:${(registry.address() as AddressInfo).port}/slow:1`;
    await expect(images.pull(image, undefined, pod.signal)).rejects.toThrow(/aborted|Cancelled/);
  });

  test('a private image is pulled only with its login, also by digest', async () => {
    const program = new URL('../../harness/node/registry.ts', import.meta.url).pathname;
    const registry = spawn(process.execPath, [program, join(dir, 'image.tar'), '5001', 'owner:hunter2'], {
      stdio: 'inherit',
    });
    onTestFinished(async () => void (registry.kill() && (await once(registry, 'exit'))));
    const image = '127.0.0.1:5001/private:1';
    const login = { username: 'owner', password: 'hunter2', server: '127.0.0.1:5001' };
    await eventually(async () =>
      expect(await fetch('http://127.0.0.1:5001/v2/').then(({ status }) => status, String)).toBe(401),
    );
    await expect(images.pull(image, undefined)).rejects.toThrow(RuntimeError);
    await images.pull(image, login);
    const [digest = ''] = (await images.status(image))?.digests ?? [];
    await images.verifyLogin(digest, login);
    await expect(images.verifyLogin(digest, { ...login, password: 'wrong' })).rejects.toThrow(RuntimeError);
  });

  test('an image for sandboxes under wherry/ is built, although a mirror offers it', async () => {
    await using mirror = await startMirror(join(dir, 'image.tar'));
    const image = 'docker.io/wherry/pause:2';
    await node.kill();
    if (node.containerd !== undefined) {
      node.containerd.sandboxImage = image;
      const folder = join(node.containerd.folder, 'certs.d/docker.io');
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, 'hosts.toml'), `server = "${mirror.url}"\n[host."${mirror.url}"]\n`);
    }
    await node.start('--live-restore', `--registry-mirror=${mirror.url}`);
    await createPod('true', {}, (await open('/one', image)).runtime);
    await node.pull('docker.io/other/app:1');
    expect(mirror.requested()).toEqual(['other/app']);
  });
});
