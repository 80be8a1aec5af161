import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:http2';
import { createConnection } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { GrpcClient, GrpcServer, type Handlers } from '@wherry/grpc';
import { type Device, devicePluginService, deviceRegistrationService } from '@wherry/grpc/kubelet-plugins/devices';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { connectPlugin } from './connect-plugin.ts';
import { DeviceManager } from './device-manager.ts';
import { listenForDevicePlugins } from './kubelet-socket.ts';

const gpu = 'example.com/gpu';
const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
let dir: string;
let stop: AbortController;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'devices-'));
  stop = new AbortController();
});

afterEach(async () => {
  stop.abort();
  await rm(dir, { recursive: true });
});

async function startKubelet(): Promise<DeviceManager> {
  const options = { file: join(dir, 'allocations.json'), bootId: '', log, signal: stop.signal, changed: vi.fn() };
  const manager = await DeviceManager.open({ ...options, useOf: () => 'active', activePods: () => [] });
  await listenForDevicePlugins(dir, (plugin) => manager.register(plugin), log, stop.signal);
  return manager;
}

async function servePlugin(handlers: Handlers<typeof devicePluginService.methods> = {}): Promise<GrpcServer> {
  const server = new GrpcServer().add(devicePluginService, {
    GetDevicePluginOptions: () => ({}),
    ListAndWatch: listing([[{ ID: 'a', health: 'Healthy' }]]),
    ...handlers,
  });
  await server.listen(join(dir, 'gpu.sock'));
  return server;
}

function listing(lists: readonly Device[][]) {
  return async (_: unknown, send: (list: { devices: Device[] }) => void, signal: AbortSignal): Promise<void> => {
    for (const devices of lists) send({ devices });
    await once(signal, 'abort');
  };
}

async function register(changes: object = {}): Promise<void> {
  using client = new GrpcClient(`unix://${dir}/kubelet.sock`, deviceRegistrationService, 60_000);
  await client.call('Register', { version: 'v1beta1', endpoint: 'gpu.sock', resourceName: gpu, ...changes });
}

test('the kubelet removes the sockets of plugins at its start, and no other files', async () => {
  using _ = await servePlugin();
  await writeFile(join(dir, 'notes'), '');
  await startKubelet();
  expect(['gpu.sock', 'notes', 'kubelet.sock'].map((name) => existsSync(join(dir, name)))).toEqual([false, true, true]);
});

test('gRPC is not loaded before a plugin connects', async () => {
  const script = `
    const hasGrpc = () => Object.keys(require.cache).some((path) => path.includes('grpc-js'));
    const { acceptDevicePlugins } = require('${import.meta.dirname}/../../start/open-devices.ts');
    const context = { flags: { rootDir: '${dir}' }, log: console, signal: new AbortController().signal };
    acceptDevicePlugins(context).then(() => {
      console.log(hasGrpc());
      net.connect('${dir}/device-plugins/kubelet.sock').once('data', () => process.exit(console.log(hasGrpc())));
    });`;
  expect(await runProgram(process.execPath, ['-e', script], { timeoutMs: 60_000 })).toBe('false\ntrue\n');
});

test('a path that is too long for a socket gives a warning', async () => {
  await listenForDevicePlugins(join(dir, 'x'.repeat(100)), vi.fn(), log, stop.signal);
  const err = expect.objectContaining({ message: expect.stringContaining('use a shorter --root-dir') });
  expect(log.warn).toHaveBeenCalledWith(expect.objectContaining({ err }), 'socket for plugins not served');
});

test("a plugin registers although it sends the socket's path as the authority, as older Go programs do", async () => {
  const manager = await startKubelet();
  using _ = await servePlugin();
  const path = join(dir, 'kubelet.sock');
  const session = connect('http://localhost', { createConnection: () => createConnection(path) });
  const fields = ['v1beta1', 'gpu.sock', gpu].flatMap((text, at) => [8 * at + 10, text.length, ...Buffer.from(text)]);
  const request = session.request({ ':method': 'POST', ':path': '/v1beta1.Registration/Register', ':authority': path });
  const [trailers] = await once(request.end(Buffer.from([0, 0, 0, 0, fields.length, ...fields])).resume(), 'trailers');
  session.close();
  expect(trailers['grpc-status']).toBe('0');
  expect(manager.provides(gpu)).toBe(true);
});

test('bytes that are not HTTP/2 end only their connection', async () => {
  const manager = await startKubelet();
  using _ = await servePlugin();
  await once(createConnection(join(dir, 'kubelet.sock')).end('x'.repeat(100)).resume(), 'close');
  await register();
  await eventually(async () => expect(await manager.counts({})).toMatchObject({ allocatable: { [gpu]: '1' } }));
});

test.each([
  [{ version: 'v1alpha' }, 'requested API version "v1alpha" is not supported by kubelet'],
  [{ resourceName: 'memory' }, 'the ResourceName "memory" is invalid'],
  [{ resourceName: 'kubernetes.io/gpu' }, 'is invalid'],
  [{ resourceName: 'example.com/a b' }, 'is invalid'],
  [{ endpoint: '../gpu.sock' }, 'the endpoint must be a socket in'],
])('the registration %j is refused', async (changes, message) => {
  await startKubelet();
  await expect(register(changes)).rejects.toThrow(message);
});

const devices = (count: number): Device[] => Array.from({ length: count }, (_, at) => ({ ID: `${at}`, health: '' }));

test.each([
  ['at most 100000 are supported', () => [devices(100_001)]],
  ['whose ID is empty', () => [[{ ID: '', health: 'Healthy' }]]],
  ['sends its list too often', () => Array.from({ length: 2_001 }, () => devices(1))],
])('a plugin is disconnected with the message "%s"', async (message, lists) => {
  using _ = await servePlugin({ ListAndWatch: listing(lists()) });
  const plugin = await connectPlugin(join(dir, 'gpu.sock'));
  using _clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  await expect(plugin.watch(vi.fn(), stop.signal)).rejects.toThrow(message);
});

test.each([
  ['no containers return in allocation response', []],
  ['exceeds 256 KiB', [{ envs: { LARGE: 'x'.repeat(300_000) } }]],
  ['io.wherry.runtime is reserved', [{ annotations: { 'io.wherry.runtime': 'x' } }]],
])('a response of Allocate is refused with the message "%s"', async (message, containerResponses) => {
  using _ = await servePlugin({ Allocate: () => ({ containerResponses }) });
  const plugin = await connectPlugin(join(dir, 'gpu.sock'));
  void plugin.watch(vi.fn(), stop.signal).catch(log.debug);
  await expect(plugin.allocate(['a'])).rejects.toThrow(message);
});

test('calls of a plugin that hangs end at their deadline', async () => {
  const hang = () => new Promise<never>(vi.fn());
  using _ = await servePlugin({
    GetDevicePluginOptions: () => ({ getPreferredAllocationAvailable: true }),
    Allocate: hang,
    GetPreferredAllocation: hang,
    PreStartContainer: hang,
  });
  const plugin = await connectPlugin(join(dir, 'gpu.sock'), 50);
  void plugin.watch(vi.fn(), stop.signal).catch(log.debug);
  await expect(plugin.allocate(['a'])).rejects.toThrow('DeadlineExceeded');
  await expect(plugin.prefer(['a'], [], 1)).rejects.toThrow(/GetPreferredAllocation rpc failed.*DeadlineExceeded/);
  await expect(plugin.preStart(['a'])).rejects.toThrow(/PreStartContainer rpc failed.*DeadlineExceeded/);
});
